import minorOf from 'semver/functions/minor.js';
import type { Position } from '../../backup/continuous/files/header.ts';
import type { FollowEvent } from '../../backup/continuous/follow/follow-event.ts';
import { follow, type FollowRequest } from '../../backup/continuous/follow/follow.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import { etcdAtHand } from '../../backup/rescue/replay/find-etcd.ts';
import { backupsIfAny, takenMs } from '../../backup/take/backup-folder.ts';
import type { Manifest } from '../../backup/take/manifest.ts';
import { type Retention, rotate } from '../../backup/take/rotate.ts';
import type { Backup } from '../../backup/take/take-backup.ts';
import { hasFlaw } from '../../etcd/releases/releases.ts';
import { exitCode, gravestCode, ifForUser, messageOf } from '../../lib/errors.ts';
import { count } from '../../lib/format.ts';
import { interruptSignal } from '../interrupt.ts';
import { say } from '../screen.ts';
import { openMonitor } from './follow-monitor.ts';
import { reportAndRotate } from './report-and-rotate.ts';
import { gapText } from './span-lines.ts';
import type { JobResult, UnattendedFlags } from './unattended.ts';

interface Request extends Pick<FollowRequest, 'folder' | 'isOnce' | 'readTargets'> {
  readonly retention: Retention;
  /** What else a full backup lacks. */
  readonly missingIn: (backup: Backup) => Promise<{ readonly message: string } | undefined>;
}

/** `backup --follow` and `backup --incremental`. */
export async function followChanges(request: Request, flags: UnattendedFlags): Promise<JobResult> {
  const { folder, isOnce, retention, missingIn } = request;
  const signal = interruptSignal({
    doing: 'saving the last changes',
    left: 'the next start goes on where the folder ends',
  });
  await using monitor = openMonitor(flags, isOnce);
  const failures: JobResult[] = [];
  const onBackup = async (backup: Backup): Promise<void> => {
    try {
      const missing = await missingIn(backup);
      if (missing) monitor.warn(missing.message);
      const startedMs = Date.parse(backup.manifest.takenAt);
      const earlier = (await backupsIfAny(folder)).filter((each) => takenMs(each) < startedMs);
      const rotateNow = (removed: string[]) =>
        rotate(folder, backup, retention, Date.now(), monitor.warn, removed);
      await reportAndRotate({ ...backup, earlier }, false, rotateNow, say);
    } catch (error) {
      const { code, message } = ifForUser(error);
      // The changes are worth saving all the same.
      if (!isOnce) return monitor.alarm(message);
      monitor.warn(message);
      failures.push({ exitCode: code, cause: message });
    }
  };
  const end = await follow({ ...request, signal, onBackup, tell: teller(monitor, isOnce) });
  if (end) say(endLine(end));
  if (isOnce) signal.throwIfAborted();
  return {
    exitCode: gravestCode([exitCode.held, ...failures.map((each) => each.exitCode)]),
    cause: failures[0]?.cause,
  };
}

const endLine = ({ revision, currentMs }: Position): string =>
  `saved every write up to ${timeText(currentMs)}, revision ${count(revision)}`;

function teller(monitor: ReturnType<typeof openMonitor>, isOnce: boolean) {
  /** An outage would repeat them every second. */
  const said = new Set<string>();
  let isChecked = isOnce;
  return (told: FollowEvent): void => {
    switch (told.event) {
      case 'saved':
        if (!isChecked)
          checkReplay(told.base, monitor.warn).catch((error) => monitor.warn(messageOf(error)));
        isChecked = true;
        return monitor.note(told);
      case 'following':
        said.clear();
        return say(`following ${told.member} from revision ${told.revision}`);
      case 'interrupted':
        if (!said.has(told.member)) monitor.warn(`Cannot follow ${told.member}: ${told.why}.`);
        return void said.add(told.member);
      case 'gap':
        return monitor.alarm(
          `The changes have a gap${told.after === undefined ? '' : ` after revision ${told.after}`}, because ${gapText[told.reason]}. They go on from a new full backup.`,
        );
      case 'backup-failed':
        return monitor.alarm(`A full backup failed, and drill will try again: ${told.why}`);
      case 'warning':
        return monitor.warn(told.message);
    }
  };
}

async function checkReplay({ etcdVersion }: Manifest, warn: (message: string) => void) {
  if (hasFlaw(etcdVersion, '18089') || hasFlaw(etcdVersion, '19179'))
    warn(
      `Warning: after a compaction, etcd ${etcdVersion} can hide a deletion from a watch, so a moment may have a key too many. Upgrade to a current patch release; \`drill rehearse\` finds such a key.`,
    );
  const minor = minorOf(etcdVersion);
  const needs = `A restore replays the changes with etcd 3.${minor}`;
  const found = await etcdAtHand(minor);
  if (found === 'program') say(`${needs}, which this machine has in PATH.`);
  else if (found === 'docker')
    say(`${needs} in Docker, which runs on this machine. \`drill rehearse\` gets the image.`);
  else
    warn(
      `${needs}, and this machine has neither that program in PATH nor Docker. Install one, or plan to copy the folder to a machine that has one.`,
    );
}
