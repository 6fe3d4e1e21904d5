import { randomUUID } from 'node:crypto';
import type { PeekedSnapshot } from '../../backup/snapshot/open-snapshot.ts';
import { hashBytes } from '../../backup/snapshot/snapshot-file.ts';
import { quoted } from '../../lib/advice.ts';
import { type Folders, workFolderOf } from '../data-folder.ts';
import { type Host, toolWithinMs } from '../hosts/host.ts';
import { type RepairLock, underLock } from '../lock.ts';
import { refuse } from '../shell.ts';
import { type Command, command } from '../step.ts';
import { when } from '../stores.ts';
import { keeping, restoring, swapping } from './data-commands.ts';
import type { Restorer } from './find-restorer.ts';
import { canMove, moves, removingCopies, removingStageOnly } from './moves.ts';
import { restoringFromHere } from './stage-from-here.ts';
import { isMarked, marking, type Plan, stageOnlyId, stateFolder, tokenOf } from './state.ts';

export interface Staging {
  readonly plan: Plan;
  readonly summary: PeekedSnapshot;
  readonly restorer: Restorer;
  readonly lock: RepairLock;
}

/** The commands that restore a backup beside the data of a member, which may go on running. */
export interface StagingCommands {
  /** Their folder, whose name is unique. */
  readonly attempt: string;
  /** They copy the backup and run the tool, and may begin before the backup is verified. */
  readonly prepare: readonly Command[];
  /** Makes the result the staged data, once the backup is verified. */
  readonly keep: Command;
  /** Instead of that, removes the result. */
  readonly discard: Command;
}

export function staging(host: Host, request: Staging): StagingCommands {
  const { member } = host;
  const { plan, summary, restorer, lock } = request;
  // Each attempt has a folder of its own, because the tool of a killed drill may still write.
  const attempt = `${stateFolder(plan)}/attempt-${randomUUID().slice(0, 8)}`;
  const isNeeded = `! ${isMarked(plan, 'placed')} && ! { ${canMove(moves.place, member, plan)}; }`;
  const checkCopy = restorer.here ? [] : requireSame(summary, attempt);
  return {
    attempt,
    prepare: [
      underLock(lock, host, beginning(member, plan, attempt)),
      ...making(host, request, attempt),
    ],
    keep: underLock(lock, host, [
      ...when(isNeeded, [...checkCopy, ...keeping(member, plan, attempt)]),
      `rm -rf ${attempt}`,
    ]),
    discard: underLock(lock, host, [`rm -rf ${attempt}`]),
  };
}

/** The commands that leave the result of the tool in the folder of the attempt. */
function making(host: Host, { plan, summary, restorer }: Staging, attempt: string): Command[] {
  const { member, files } = host;
  const { program, version, here: tool } = restorer;
  const cluster = { ...plan, token: tokenOf(plan), isRaw: summary.isRaw, program, version };
  const folder = `${workFolderOf(member)}/${attempt}`;
  if (tool) {
    const restore = { backup: summary, cluster, name: member.name, tool };
    return [restoringFromHere(host, restore, `${folder}/data/member`)];
  }
  const copy = `${folder}/backup.db`;
  const restore = restoring(host, cluster, copy, attempt);
  // The tool logs a page even if all is well.
  const quietly = `said=$({\n${restore.script}\n} 2>&1) || { echo "$said" >&2; exit 1; }`;
  return [
    command(files, [`cat >${quoted(copy)}`], {
      input: summary,
      withinMs: toolWithinMs,
      doing: 'copying',
    }),
    { ...restore, script: quietly, doing: `running ${program}` },
  ];
}

/** The command that moves the data of a stopped member aside, and its staged data into that place. */
export const placing = (host: Host, plan: Plan, lock: RepairLock): Command =>
  underLock(lock, host, [...swapping(host.member, plan), ...marking(plan, 'placed')]);

const beginning = (member: Folders, plan: Plan, attempt: string): string[] => [
  'rm -rf restore-*/attempt-*',
  'for other in restore-*; do',
  `  [ "$other" = ${stateFolder(plan)} ] || [ ! -f "$other/plan.json" ] || ${removingCopies(member, '"${other#restore-}"')}`,
  'done',
  ...removingStageOnly(member),
  `mkdir -p -m 700 ${stateFolder(plan)} ${attempt}`,
  ...(plan.id === stageOnlyId ? [] : recording(plan, attempt)),
];

/** The time of the file tells which restore is the latest. */
const recording = (plan: Plan, attempt: string): string[] =>
  when(`[ ! -e ${stateFolder(plan)}/plan.json ]`, [
    `printf %s ${quoted(JSON.stringify(plan))} >${attempt}/plan.json`,
    `sync ${attempt}/plan.json`,
    `mv ${attempt}/plan.json ${stateFolder(plan)}/`,
  ]);

/** The tool has compared its copy with the checksum at the end, so only a raw copy is hashed here. */
function requireSame(summary: PeekedSnapshot, attempt: string): string[] {
  const checksum = summary.isRaw
    ? `sha256sum <${attempt}/backup.db`
    : `tail -c ${hashBytes} ${attempt}/backup.db | od -An -v -tx1 | tr -d ' \\n'`;
  return [
    `${checksum} | grep -q ^${summary.sha256} ||`,
    `  ${refuse(`${summary.path} was replaced while drill used it. Copy it to a name that no job writes to.`)}`,
  ];
}
