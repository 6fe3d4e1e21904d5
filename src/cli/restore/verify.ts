import { resolve } from 'node:path';
import { type VerifiedRestore, verifyRestore } from '../../backup/restore/verify-restore.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { openClient } from '../../etcd/client.ts';
import { exitCode } from '../../lib/errors.ts';
import { ifStale, looksStale } from '../../etcd/stale-entries.ts';
import { listed } from '../../lib/listed.ts';
import { amount, count, visible } from '../../lib/format.ts';
import { accessFlags, on, readTargets } from '../access.ts';
import { say } from '../screen.ts';
import { restoreAgain } from '../../etcd/stale-entries.ts';
import { command } from '../command.ts';
import { flag } from '../flag.ts';
import { restoreFlags, skipHashCheck } from './restore-flags.ts';

export default command({
  flags: {
    file: { kind: 'argument', required: true, help: 'The backup' },
    endpoints: flag.text('HOST:PORT,...', 'List every voter of the restored cluster'),
    on,
    'bump-revision': {
      ...restoreFlags['bump-revision'],
      help: 'Expect the revision to be raised by N',
      otherwise: 'found in the cluster',
    },
    'skip-hash-check': skipHashCheck,
    ...accessFlags,
  },
  exitCodes: {
    0: 'The cluster serves what the backup contains',
    1: 'The cluster serves something else, or the backup does not match its manifest',
    2: 'Inconclusive: a member could not be checked, users differ, most keys are missing, or the backup is empty',
    3: 'The backup could not be read, or a flag is wrong',
  },
  run: async (flags) => {
    const bump = flags['bump-revision'];
    const targets = await readTargets(flags, process.env);
    const [first, ...others] = targets.map((target) => openClient(target));
    if (first === undefined) throw new Error('a list of endpoints was empty');
    try {
      const proof = await verifyRestore(resolve(flags.file), [first, ...others], {
        skipHashCheck: flags['skip-hash-check'],
        ...(bump !== undefined && { bump }),
      });
      say(...verifiedLines(proof, flags.file));
      const { notAsked, missingAccess, extraAccess, keys } = proof;
      const isWhole = notAsked.length + missingAccess.length + extraAccess.length === 0 && keys > 0;
      return isWhole && !hasLostKeys(proof) ? exitCode.held : exitCode.inconclusive;
    } finally {
      for (const client of [first, ...others]) await client?.[Symbol.asyncDispose]();
    }
  },
});

/** Whether most keys without a lease are gone. */
const hasLostKeys = ({ keys, leasedKeys, goneKeys }: VerifiedRestore): boolean =>
  goneKeys > (keys - leasedKeys) / 2;

const nameOf = ({ name, peerUrls }: MemberInfo): string => visible(name || peerUrls.join(','));

const onlyIn = (one: string, entries: readonly string[], other: string): string[] =>
  entries.length === 0
    ? []
    : [
        `  the ${one} has ${visible(listed(entries))}, but the ${other} does not: unless that was changed since, it was restored from another backup`,
      ];

export function verifiedLines(proof: VerifiedRestore, file: string): string[] {
  const {
    keys,
    revision,
    newest,
    leasedKeys,
    goneKeys,
    changedKeys,
    hash,
    members,
    formerMembers,
    users,
    missingAccess,
    extraAccess,
    notAsked,
    learners,
    alarms,
    hasOldIds,
  } = proof;
  const asked = members - notAsked.length;
  const unstarted = notAsked.filter(looksStale);
  const isVerified = missingAccess.length + extraAccess.length === 0 && !hasLostKeys(proof);
  const word = isVerified ? 'verified' : 'inconclusive';
  const what =
    isVerified && goneKeys + changedKeys === 0 ? `${file} completely` : `the keys of ${file}`;
  const serves = `${what}: ${amount(keys, 'key')} at revision ${revision}${hash === undefined ? ',' : `; hash ${hash}`} at`;
  const empty = `inconclusive: ${file} has no keys, so there was nothing to compare. Is it the right file?`;
  return [
    keys === 0
      ? empty
      : notAsked.length === 0
        ? `${word}: the cluster serves ${serves} ${members === 1 ? 'its endpoint' : `all ${members} members`}`
        : `inconclusive: ${asked} of ${members} members ${asked === 1 ? 'serves' : 'serve'} ${serves} ${asked === 1 ? 'it' : 'each'}`,
    ...(notAsked.length === 0
      ? []
      : [`  not asked: ${listed(notAsked.map(nameOf))}; verify again with every member`]),
    ...(unstarted.length === 0
      ? []
      : [`  never started: ${listed(unstarted.map(nameOf))}. ${ifStale}`]),
    ...learners.map((learner) => `  not compared: the learner ${nameOf(learner)}`),
    ...(members === 1 && formerMembers > 1
      ? [
          `  WARNING: it has one member, and the backup lists ${formerMembers}: if other hosts were restored, too, they run separate clusters`,
        ]
      : []),
    ...(hasOldIds
      ? [
          '  WARNING: it was restored or started with the old token, so a member with old data could join: move every old data directory away',
          `    If the restore had a new token, etcd has ignored the restored log. ${restoreAgain}`,
        ]
      : []),
    ...(newest > revision
      ? [
          `  it has ${amount(newest - revision, 'later revision')}: unless clients wrote or leases expired since, it was restored from a later backup`,
        ]
      : []),
    ...(goneKeys > 0
      ? [
          `  WARNING: it now lacks ${count(goneKeys)} of the backup's ${amount(keys - leasedKeys, 'key')} without a lease. They were deleted since, or etcd runs on another restore`,
        ]
      : []),
    ...(changedKeys > 0
      ? [
          `  WARNING: it now has other values for ${count(changedKeys)} of the backup's ${amount(keys - leasedKeys, 'key')} without a lease. They were written since, or etcd runs on another restore`,
        ]
      : []),
    ...onlyIn('backup', missingAccess, 'cluster'),
    ...onlyIn('cluster', extraAccess, 'backup'),
    ...(users > 0 ? ['  not compared: passwords and roles'] : []),
    ...[...new Set(alarms.map(({ alarm }) => alarm))].map(
      (alarm) => `  WARNING: the alarm ${alarm} is active, so the cluster refuses writes`,
    ),
  ];
}
