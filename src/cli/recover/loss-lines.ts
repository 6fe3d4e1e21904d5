import type { Losses } from '../../backup/recover/lost-keys.ts';
import type { UnfitNamespace } from '../../backup/recover/namespaces.ts';
import type { WrittenBack } from '../../backup/recover/write-back.ts';
import { amount, count, visible } from '../../lib/format.ts';

interface Plan {
  readonly revision: number;
  readonly given: { readonly prefix: string; readonly changed: boolean };
  readonly wanted: number;
  /** Keys that are left out because they had a lease. */
  readonly leased: number;
  /** A changed key that is left out had a lease. */
  readonly needsBoth?: boolean;
  /** Objects that Kubernetes was deleting. */
  readonly doomed: number;
  /** Namespaces of lost objects that are gone, or that it is deleting now. */
  readonly namespaces?: readonly UnfitNamespace[];
}

/** What can be written back. `again`: the command that does it. */
export function lossLines(losses: Losses, plan: Plan, again: string): string[] {
  const { deleted, changed, added } = losses;
  const where = plan.given.prefix === '' ? '' : `, below ${visible(plan.given.prefix)}`;
  return [
    `Since revision ${plan.revision}${where}: ${count(deleted)} deleted, ${count(changed)} changed, ${count(added)} new`,
    ...exampleLines(losses, 'deleted', '-'),
    ...exampleLines(losses, 'changed', '~'),
    ...(plan.wanted === 0
      ? ['Nothing to write back.', ...leftOutLines(losses, plan)]
      : [
          ...leftOutLines(losses, plan),
          `Nothing was written. To write ${amount(plan.wanted, 'key')} back:`,
          `  ${again}`,
        ]),
  ];
}

export function writtenLines(
  { written, skipped, examples, failure }: WrittenBack,
  losses: Losses,
  plan: Plan,
): string[] {
  const of = failure ? '' : ` of ${count(plan.wanted)}`;
  return [
    `wrote ${failure ? 'at least ' : ''}${count(written)}${of} keys back as they were at revision ${plan.revision}`,
    ...examples.map(
      ({ key, reason }) => `  not written, because ${reason}: ${visible(String(key))}`,
    ),
    ...(skipped > examples.length ? [`  and ${count(skipped - examples.length)} more`] : []),
    ...(failure
      ? [
          '  not finished: once the cause is fixed, run the same command again, and it writes the keys that are still missing',
        ]
      : leftOutLines(losses, plan)),
  ];
}

function exampleLines({ examples, ...totals }: Losses, fate: 'deleted' | 'changed', mark: string) {
  const some = examples.filter((example) => example.fate === fate);
  const more = totals[fate] - some.length;
  return [
    ...some.map(
      ({ key, hasLease }) => `  ${mark} ${visible(String(key))}${hasLease ? ' (had a lease)' : ''}`,
    ),
    ...(more > 0 ? [`  ${mark} and ${count(more)} more`] : []),
  ];
}

const mostNamespaces = 10;

const leftOutLines = (
  { kept, deleted, changed }: Losses,
  { revision, leased, needsBoth, doomed, namespaces = [], given }: Plan,
): string[] => [
  ...(kept + deleted + changed === 0
    ? [
        `There were no keys${given.prefix && ` below ${visible(given.prefix)}`} at revision ${revision}. Check the prefix, or name another revision or backup.`,
      ]
    : []),
  ...(doomed > 0
    ? [
        `Left out: ${amount(doomed, 'object')} that Kubernetes was deleting, and would delete again (name an earlier revision or a backup)`,
      ]
    : []),
  ...namespaces
    .slice(0, mostNamespaces)
    .map(({ key, isGone, objects }) =>
      isGone
        ? `The namespace ${visible(key)} is gone: recover it, too, or create it.`
        : `Left out: ${amount(objects, 'object')} of ${visible(key)}, which Kubernetes is still deleting. Run this again when the namespace is gone, or after you have recovered it with \`--changed\`.`,
    ),
  ...(namespaces.length > mostNamespaces
    ? [`${count(namespaces.length - mostNamespaces)} more namespaces are gone, or being deleted.`]
    : []),
  ...(leased > 0
    ? [
        `Left out: ${amount(leased, 'key')} with a lease, such as locks (\`--without-lease\` includes them)`,
      ]
    : []),
  ...(changed > 0 && !given.changed
    ? [
        `Left out: ${amount(changed, 'key')} with another value or a lease now (\`--changed\` includes them${needsBoth ? ', and `--without-lease` those that had a lease' : ''})`,
      ]
    : []),
];
