import minorOf from 'semver/functions/minor.js';
import type { Tool } from '../../backup/restore/find-tool.ts';
import { localMembers, type PlannedMember } from '../../backup/restore/planned-member.ts';
import { withoutLearners } from '../../backup/restore/refuse-unfit.ts';
import { restoredRevision } from '../../backup/restore/restored-revision.ts';
import type { Probed } from '../../backup/restore/running-members.ts';
import type { RestorePlan, SettledRestore } from '../../backup/restore/settle-plan.ts';
import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { defaultQuotaBytes } from '../../etcd/quota.ts';
import { canBump } from '../../etcd/restore-tool.ts';
import { quoted } from '../../lib/advice.ts';
import { amount, visible } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { sizeText, takenText } from '../backup/backup-lines.ts';
import { flawsOf } from '../backup/flaws.ts';
import { kubernetesLines } from '../backup/kubernetes-lines.ts';
import { rawRisks } from '../backup/verify.ts';
import { program } from '../screen.ts';
import { restoreCommand, type SharedFlags } from './restore-command.ts';

/** The plan of a restore, to decide by. */
export const planLines = (
  { plan, summary, manifest, probed }: SettledRestore,
  flags: SharedFlags,
): string[] => [
  ...sourceLines(plan.snapshot, { summary, ...(manifest && { manifest }) }),
  `  tool: ${toolText(plan.tool)}`,
  ...olderToolLines(plan.tool, summary.clusterVersion || (manifest?.etcdVersion ?? '')),
  `  cluster token: ${plan.token}`,
  '  members:',
  ...plan.members.map(
    (member) =>
      `    ${member.name} at ${member.peerUrls.join(',')}${member.dataDir === undefined ? ', on another host' : ` into ${placeOf(member)}`}`,
  ),
  ...promotedLines(plan, summary, manifest?.etcdVersion ?? summary.clusterVersion),
  ...logLines(plan),
  ...answerLines(probed),
  ...(summary.isRaw ? rawRisks.map((risk) => `  WARNING: ${risk}`) : []),
  ...revisionLines(plan, summary),
  ...inheritedLines(summary),
  ...neverStartedLines(summary),
  ...leaseLines(summary),
  ...quotaLines(summary, (bytes) => `start every member with \`--quota-backend-bytes=${bytes}\``),
  ...elsewhereLines(plan, flags),
];

export function sourceLines(path: string, { summary, manifest }: VerifiedBackup): string[] {
  const { keys, revision, sizeBytes, sha256 } = summary;
  return [
    `restore ${path}`,
    `  verified: ${amount(keys, 'key')} at revision ${revision}, ${sizeText(sizeBytes)}, sha256 of the database ${sha256}`,
    ...originLines(manifest),
    ...flawsOf(summary, manifest).map((flaw) => `  WARNING: ${flaw}`),
    ...kubernetesLines(summary.kubernetes),
  ];
}

/** What was restored, and the next steps. `ownerOf`: user id of the owner of a folder. */
export function doneLines(
  { plan, summary }: SettledRestore,
  ownerOf: (path: string) => number,
): string[] {
  const elsewhere = plan.members.filter(({ dataDir }) => dataDir === undefined);
  const others = elsewhere.map(({ name }) => name).join(' and ');
  const restored = localMembers(plan).map((member) => ({
    member,
    uids: new Set([member.dataDir, member.walDir ?? member.dataDir].map((each) => ownerOf(each))),
  }));
  const ofRoot = restored.some(({ uids }) => uids.has(0) || uids.size > 1)
    ? 'make the user of etcd the owner of the directories, unless it is root, '
    : '';
  return [
    ...restored.map(
      ({ member, uids }) =>
        `restored ${member.name} into ${placeOf(member)}; the files belong to ${[...uids].map((uid) => (uid === 0 ? 'root' : `user ${uid}`)).join(', and the log to ')}`,
    ),
    ...(others === ''
      ? []
      : [`Next: restore ${others} with the commands of the plan, unless that is done.`]),
    `${others === '' ? 'Next' : 'Then'}: ${ofRoot}start all members${quotaText(summary)}, and run${summary.authEnabled ? ', as a user with the role `root`,' : ''}`,
    `  ${program()} restore verify ${quoted(plan.snapshot)} --endpoints HOST:PORT,… --token ${plan.token}${verifyFlags(plan.members.length, summary)}`,
  ];
}

/** What `restore verify` has to know about a restore, each flag after a space. */
export function verifyFlags(members: number, summary: SettledRestore['summary']): string {
  const isShrunk = members === 1 && summary.members.length > 1;
  return `${summary.isRaw ? ' --skip-hash-check' : ''}${isShrunk ? ' --new-addresses' : ''}`;
}

function placeOf({ dataDir, walDir }: PlannedMember): string {
  if (walDir === undefined) return `${dataDir}`;
  return `${dataDir}, with its log in ${walDir} (start it with \`--wal-dir=${walDir}\`)`;
}

/** etcd starts without an error, but ignores what was restored. */
const logLines = (plan: RestorePlan): string[] =>
  localMembers(plan).every(({ walDir }) => walDir !== undefined)
    ? []
    : [
        '  if etcd starts with `--wal-dir`, name that folder here, too: with the old log, it serves the old data',
        '  (if that folder is inside the data directory, move the restored `member/wal` there instead)',
      ];

function toolText(tool: Tool): string {
  const place = tool.kind === 'host' ? tool.path : `in Docker, image ${tool.image.source}`;
  return `${tool.program} ${tool.version} (${place}); start the members with etcd ${tool.version}`;
}

/** `version` is that of the cluster: during an upgrade, some members are ahead. */
const olderToolLines = (tool: Tool, version: string): string[] =>
  version !== '' && minorOf(tool.version) < minorOf(version)
    ? [
        `  WARNING: the cluster ran etcd 3.${minorOf(version)}, so this is a downgrade. To avoid it, name the tool of that version with \`--etcdutl\``,
      ]
    : [];

/** Whether the old cluster still runs. */
function answerLines(probed: readonly Probed[]): string[] {
  const line = (answer: Probed['answer'], tell: (places: string) => string): string[] => {
    const found = probed.filter((each) => each.answer === answer);
    return found.length === 0 ? [] : [`  ${tell(found.map(({ text }) => text).join(', '))}`];
  };
  return [
    ...line('refused', (places) => `nothing is listening at ${places}`),
    ...line(
      'silent',
      (places) =>
        `no answer from ${places}: make sure that etcd is stopped there, not just unreachable`,
    ),
    ...line('restored', (places) => `restored before, and running: ${places}`),
    ...line('unresolvable', (places) => `old addresses that no longer resolve: ${places}`),
    ...line(
      'running',
      (places) =>
        `WARNING: a cluster is running at ${places}: the restore creates a second one, and clients must not write to both. To add a member to the first, use the tool that set it up, or \`etcdctl member add\``,
    ),
    ...line(
      'accepted',
      (places) =>
        `WARNING: something accepts connections at ${places}: if it is the old cluster, clients must not write to both`,
    ),
  ];
}

function revisionLines({ bump, tool }: RestorePlan, summary: SettledRestore['summary']): string[] {
  if (bump !== undefined)
    return [
      `  the revision continues from ${restoredRevision(summary, bump)}; older ones count as compacted, so watchers read everything again`,
    ];
  const reason = canBump(tool.version) ? '' : `, because etcd ${tool.version} cannot raise it`;
  const clients = summary.kubernetes
    ? 'all API servers, controllers and kubelets, or they go on showing deleted objects'
    : 'all clients that watch, or they miss changes without an error';
  return [`  WARNING: the revision goes back to ${summary.revision}${reason}: restart ${clients}`];
}

/** What the backup restores besides keys. */
export function inheritedLines({ alarms, authEnabled }: SettledRestore['summary']): string[] {
  const raised = new Set(alarms.map(({ alarm }) => alarm));
  return [
    ...(authEnabled
      ? ['  authentication is enabled, with the users and passwords of the backup']
      : []),
    ...(raised.has('CORRUPT')
      ? [
          '  the alarm CORRUPT is active again: writes are refused until `etcdctl alarm disarm`, and the backup may have wrong data',
        ]
      : []),
    ...(raised.has('NOSPACE')
      ? [
          `  the alarm NOSPACE is active again, and writes are refused. After the start, \`${program()} diagnose\` says how to free space`,
        ]
      : []),
  ];
}

function originLines(manifest: SettledRestore['manifest']): string[] {
  if (manifest === undefined)
    return ['  no manifest: when it was taken is unknown, and later writes are lost'];
  return [
    `  ${takenText(manifest)}: later writes are lost${manifest.survivor ? ', and perhaps the last ones before, because no leader confirmed its data' : ''}`,
    ...silentLines(manifest.silentMembers ?? []),
  ];
}

const silentLines = (members: readonly string[]): string[] =>
  members.length === 0
    ? []
    : [
        `  WARNING: ${visible(listed(members))} did not answer when this backup was taken, and may have newer data. If their files are left, run \`${program()} rescue\` first`,
      ];

function promotedLines(plan: RestorePlan, { members }: SettledRestore['summary'], version: string) {
  const voters = withoutLearners(members, version);
  const learners = members.filter((each) => !voters.includes(each));
  return plan.members
    .filter(({ peerUrls }) =>
      learners.some((old) => old.peerUrls.some((url) => peerUrls.includes(url))),
    )
    .map(
      ({ name }) =>
        `  WARNING: ${name} was a learner, and will vote. To keep it a learner, leave it out, and add it afterwards with \`etcdctl member add --learner\``,
    );
}

/** etcd 3.5.15 also leaves out the names of added members that run. */
const neverStartedLines = ({ members }: SettledRestore['summary']): string[] =>
  members
    .filter(({ name }) => name === '')
    .map(
      ({ peerUrls }) =>
        `  the backup does not name the member at ${peerUrls.join(',')}: it was added later, and may never have started`,
    );

const leaseLines = ({ leasedKeys }: SettledRestore['summary']): string[] =>
  leasedKeys === 0
    ? []
    : [
        `  with a lease: ${amount(leasedKeys, 'key')}, deleted up to one TTL after the start unless the owners return`,
      ];

/** From here on `drill diagnose` warns. */
const roomyBytes = 0.8 * defaultQuotaBytes;

const quotaText = ({ databaseBytes }: SettledRestore['summary']): string =>
  databaseBytes < roomyBytes ? '' : ` with \`--quota-backend-bytes=${quotaFor(databaseBytes)}\``;

/** Room for twice the data, in whole GiB. */
const quotaFor = (databaseBytes: number): number =>
  2 * Math.ceil(databaseBytes / 2 ** 30) * 2 ** 30;

/** `raise` says how a larger quota is set. */
export function quotaLines(
  { databaseBytes }: Pick<SettledRestore['summary'], 'databaseBytes'>,
  raise: (bytes: number) => string,
): string[] {
  if (databaseBytes < roomyBytes) return [];
  const [does, end] =
    databaseBytes < defaultQuotaBytes
      ? ['almost fills', 'writes soon fail']
      : ['exceeds', 'the first write fails'];
  return [
    `  the database (${sizeText(databaseBytes)}) ${does} the default quota of 2 GiB: ${raise(quotaFor(databaseBytes))}, or ${end}`,
  ];
}

/** The command for each other host, with the same token. */
function elsewhereLines(plan: RestorePlan, flags: SharedFlags): string[] {
  const others = plan.members.filter(({ dataDir }) => dataDir === undefined);
  if (others.length === 0) return [];
  return [
    '  on the other hosts, with drill installed as on this one and a copy of the same file:',
    ...others.map(({ name }) => `    ${restoreCommand(plan, flags, name)}`),
  ];
}
