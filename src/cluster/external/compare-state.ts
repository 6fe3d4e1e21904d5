import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import type { Member } from '../member.ts';

/** What faults change outside etcd: firewall rules, queueing disciplines, and files of drill. */
const readState = `
for table in filter raw mangle; do iptables-save -t $table 2>/dev/null; done | sed '/^#/d; s/ \\[[0-9:]*\\]$//'
tc qdisc show 2>/dev/null | sed 's/ refcnt [0-9]*//'
ls -d /tmp/f[0-9]*.end* /run/drill/fill-* 2>/dev/null
true`;

/** drill's chains, queueing disciplines and fill files. Others change rules, too, above all Kubernetes. */
const ofFault = /\bDRILL_|\bd411:|^\/run\/drill\/fill-/;

type Shell = Pick<Member, 'name' | 'session' | 'hasNoShell'>;

/**
 * Remembers how the machines of members are. The returned function warns of what has changed since, and throws if a
 * fault is still there.
 */
export async function rememberState(
  members: readonly Shell[],
  warn: (message: string) => void,
): Promise<() => Promise<void>> {
  const shells = members.filter(({ hasNoShell }) => !hasNoShell);
  const before = await Promise.all(shells.map(read));
  return async () => {
    const left = await Promise.all(
      shells.map((member, index) => compare(member, before[index] ?? [], warn)),
    );
    if (left.flat().length === 0) return;
    throw new DrillError(
      `a fault is still there: ${summarize(left.flat()).join('; ')}. Run \`drill fault heal --all\` with the same \`--on\``,
      exitCode.notRemoved,
    );
  };
}

/** Returns what faults have left on the member. */
async function compare(
  member: Shell,
  before: readonly string[],
  warn: (message: string) => void,
): Promise<string[]> {
  const now = await read(member).catch((error: unknown) => {
    warn(`Cannot tell whether ${member.name} is as before: ${messageOf(error)}`);
    return before;
  });
  const added = now.filter((line) => !before.includes(line));
  const changes = [
    ...added.filter((line) => !ofFault.test(line)).map((line) => `\`${line}\` is new`),
    ...before.filter((line) => !now.includes(line)).map((line) => `\`${line}\` is gone`),
  ];
  for (const change of summarize(changes)) warn(`${member.name} is not as before: ${change}`);
  return added.filter((line) => ofFault.test(line)).map((line) => `\`${line}\` on ${member.name}`);
}

async function read({ session }: Shell): Promise<string[]> {
  return (await session.must(readState)).split('\n').filter(Boolean);
}

const mostListed = 5;

function summarize(changes: readonly string[]): string[] {
  const more = changes.length - mostListed;
  return [...changes.slice(0, mostListed), ...(more > 0 ? [`${more} more`] : [])];
}
