import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { type VerifiedRestore, verifyRestore } from '../../backup/restore/verify-restore.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { awaitServing } from '../../etcd/await-serving.ts';
import { openClient } from '../../etcd/client.ts';
import { exitCode } from '../../lib/errors.ts';
import { ifStale, looksStale, restoreAgain } from '../../etcd/stale-entries.ts';
import { listed } from '../../lib/listed.ts';
import { amount, count, visible } from '../../lib/format.ts';
import { accessFlags } from '../access.ts';
import { clusterNote, on, podFlags } from '../on/flags.ts';
import { readTargets } from '../on/read-named.ts';
import { program, say } from '../screen.ts';
import { command } from '../command.ts';
import { flag } from '../flag.ts';
import { restoreFlags, skipHashCheck } from './restore-flags.ts';

export default command({
  flags: {
    file: { kind: 'argument', required: true, help: 'The backup, or - for a pipe' },
    endpoints: flag.text('HOST:PORT,...', 'List every voter of the restored cluster'),
    on,
    'bump-revision': {
      ...restoreFlags['bump-revision'],
      help: 'Expect the revision to be raised by N',
      otherwise: 'found in the cluster',
    },
    token: flag.text('TOKEN', 'Give the token from the restore plan, to skip a snapshot download'),
    'skip-hash-check': skipHashCheck,
    'new-addresses': flag.switch('Allow one member where the backup lists several'),
    wait: { kind: 'duration', help: 'First wait this long for every member to start' },
    ...podFlags,
    ...accessFlags,
  },
  notes: [clusterNote],
  exitCodes: {
    0: 'The cluster serves what the backup contains',
    1: 'The cluster serves something else, or the backup does not match its manifest',
    2: 'Inconclusive: a member could not be checked, or the output names a doubt, such as an alarm',
    3: 'The backup could not be read, or a flag is wrong',
  },
  run: async (flags) => {
    const bump = flags['bump-revision'];
    const targets = await readTargets(flags, process.env);
    const path = backupPath(flags.file);
    const { wait: withinMs } = flags;
    // The comparison says what is wrong with a member that is late.
    if (withinMs !== undefined)
      await Promise.allSettled(
        targets.map((target) => awaitServing(target.member, async () => target, { withinMs })),
      );
    const [first, ...others] = targets.map((target) => openClient(target));
    if (first === undefined) throw new Error('a list of endpoints was empty');
    try {
      const proof = await verifyRestore(path, [first, ...others], {
        token: flags.token,
        skipHashCheck: flags['skip-hash-check'],
        ...(bump !== undefined && { bump }),
      });
      const expected = { isShrunk: flags['new-addresses'] };
      say(...verifiedLines(proof, flags.file, expected));
      return doubtsAbout(proof, expected).length === 0 && proof.keys > 0
        ? exitCode.held
        : exitCode.inconclusive;
    } finally {
      for (const client of [first, ...others]) await client?.[Symbol.asyncDispose]();
    }
  },
});

interface Expected {
  /** The backup of several members was restored as a single one on purpose. */
  readonly isShrunk?: boolean;
}

export function verifiedLines(
  proof: VerifiedRestore,
  file: string,
  expected: Expected = {},
): string[] {
  const doubts = doubtsAbout(proof, expected);
  return [headline(proof, file, doubts.length === 0), ...doubts, ...remarksAbout(proof)];
}

function headline(proof: VerifiedRestore, file: string, isVerified: boolean): string {
  const { keys, revision, hash, members, notAsked, goneKeys, changedKeys } = proof;
  if (keys === 0)
    return `inconclusive: ${file} has no keys, so there was nothing to compare. Is it the right file?`;
  const what =
    isVerified && goneKeys + changedKeys === 0 ? `${file} completely` : `the keys of ${file}`;
  const serves = `${what}: ${amount(keys, 'key')} at revision ${revision}${hash === undefined ? ',' : `; hash ${hash}`} at`;
  const asked = members - notAsked.length;
  if (asked < members)
    return `inconclusive: ${asked} of ${members} members ${asked === 1 ? `serves ${serves} it` : `serve ${serves} each`}`;
  return `${isVerified ? 'verified' : 'inconclusive'}: the cluster serves ${serves} ${members === 1 ? 'its endpoint' : `all ${members} members`}`;
}

/** Each of these lines makes the result inconclusive. */
function doubtsAbout(proof: VerifiedRestore, { isShrunk }: Expected): string[] {
  const { members, formerMembers, notAsked, missingAccess, extraAccess, alarms } = proof;
  const unstarted = notAsked.filter(looksStale);
  return [
    ...lineIf(
      notAsked.length > 0,
      `not asked: ${listed(notAsked.map(nameOf))}; verify again with every member`,
    ),
    ...lineIf(unstarted.length > 0, `never started: ${listed(unstarted.map(nameOf))}. ${ifStale}`),
    ...lineIf(
      members === 1 && formerMembers > 1 && !isShrunk,
      `it has one member, and the backup lists ${formerMembers}: if other hosts were restored, too, they run separate clusters. If one member is intended, run again with \`--new-addresses\``,
    ),
    ...lineIf(
      proof.hasOldIds === true,
      `it has the token of the old cluster, or etcd has ignored the restored log, so a member with old data could join. ${restoreAgain}`,
    ),
    ...lineIf(hasLostKeys(proof), goneText(proof)),
    ...onlyIn('backup', missingAccess, 'cluster'),
    ...onlyIn('cluster', extraAccess, 'backup'),
    ...[...new Set(alarms.map(({ alarm }) => alarm))].map(
      (alarm) =>
        `  the alarm ${alarm} is active, so the cluster refuses writes: \`${program()} diagnose\` says how to clear it`,
    ),
  ];
}

/** What was not compared, and what clients may have done since the restore. */
function remarksAbout(proof: VerifiedRestore): string[] {
  const { keys, leasedKeys, revision, newest, goneKeys, changedKeys, learners, users } = proof;
  return [
    ...lineIf(
      newest > revision,
      `it has ${amount(newest - revision, 'later revision')}: unless clients wrote or leases expired since, it was restored from a later backup`,
    ),
    ...lineIf(goneKeys > 0 && !hasLostKeys(proof), `WARNING: ${goneText(proof)}`),
    ...lineIf(
      changedKeys > 0,
      `WARNING: it now has other values for ${count(changedKeys)} of the backup's ${amount(keys - leasedKeys, 'key')} without a lease. They were written since, or etcd runs on another restore`,
    ),
    ...learners.map((learner) => `  not compared: the learner ${nameOf(learner)}`),
    ...lineIf(users > 0, 'not compared: passwords and roles'),
  ];
}

const lineIf = (applies: boolean, text: string): string[] => (applies ? [`  ${text}`] : []);

/** Whether most keys without a lease are gone. */
const hasLostKeys = ({ keys, leasedKeys, goneKeys }: VerifiedRestore): boolean =>
  goneKeys > (keys - leasedKeys) / 2;

const goneText = ({ keys, leasedKeys, goneKeys }: VerifiedRestore): string =>
  `it now lacks ${count(goneKeys)} of the backup's ${amount(keys - leasedKeys, 'key')} without a lease. They were deleted since, or etcd runs on another restore`;

const nameOf = ({ name, peerUrls }: MemberInfo): string => visible(name || peerUrls.join(','));

const onlyIn = (one: string, entries: readonly string[], other: string): string[] =>
  entries.length === 0
    ? []
    : [
        `  the ${one} has ${visible(listed(entries))}, but the ${other} does not: unless that was changed since, it was restored from another backup`,
      ];
