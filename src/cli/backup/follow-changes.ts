import minorOf from 'semver/functions/minor.js';
import type { Position } from '../../backup/continuous/files/header.ts';
import type { FollowEvent } from '../../backup/continuous/follow/follow-event.ts';
import { follow, type FollowRequest } from '../../backup/continuous/follow/follow.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import { etcdAtHand } from '../../backup/rescue/replay/find-etcd.ts';
import type { Manifest } from '../../backup/take/manifest.ts';
import { type Retention, rotate } from '../../backup/take/rotate.ts';
import type { Backup } from '../../backup/take/take-backup.ts';
import { hasFlaw } from '../../etcd/releases/releases.ts';
import { type DrillError, exitCode, ifForUser, messageOf } from '../../lib/errors.ts';
import { count } from '../../lib/format.ts';
import { interruptSignal } from '../interrupt.ts';
import { say } from '../screen.ts';
import { openMonitor } from './follow-monitor.ts';
import { backupsBefore, newestBase, rotateByBase } from './newest-base.ts';
import { reportAndRotate, requireSound } from './report-and-rotate.ts';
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
  const report = isOnce ? monitor.warn : monitor.alarm;
  let inherited = await judgeBase(folder, monitor);
  const failures: DrillError[] = [];
  const onBackup = async (backup: Backup): Promise<void> => {
    try {
      const missing = await missingIn(backup);
      if (missing) monitor.warn(missing.message);
      const earlier = await backupsBefore(folder, backup);
      const rotateNow = (removed: string[]) =>
        rotate(folder, backup, retention, Date.now(), monitor.warn, removed);
      await reportAndRotate({ ...backup, earlier }, false, rotateNow, say);
      monitor.succeeded(backup.manifest);
      inherited = undefined;
    } catch (error) {
      // The changes are worth saving all the same.
      const failure = ifForUser(error);
      monitor.failed(failure.code);
      report(failure.message);
      if (isOnce) failures.push(failure);
    }
  };
  const makeRoom = (): Promise<void> =>
    rotateByBase(folder, retention, monitor.warn).catch((error: unknown) =>
      report(`The disk is nearly full, and old backups stay: ${ifForUser(error).message}`),
    );
  const tell = teller(monitor, isOnce);
  const end = await follow({ ...request, signal, onBackup, makeRoom, tell });
  if (end) say(endLine(end));
  if (!isOnce) return { exitCode: exitCode.held };
  signal.throwIfAborted();
  const failure = failures.at(-1) ?? inherited;
  return { exitCode: failure?.code ?? exitCode.held, cause: failure?.message };
}

type Monitor = ReturnType<typeof openMonitor>;

/** A flaw of the full backup from an earlier run counts until there is a good one. Returns that flaw. */
async function judgeBase(folder: string, monitor: Monitor): Promise<DrillError | undefined> {
  const base = await newestBase(folder);
  if (base === undefined) return undefined;
  try {
    requireSound(base);
    monitor.succeeded(base.manifest);
    return undefined;
  } catch (error) {
    const flaw = ifForUser(error);
    monitor.failed(flaw.code);
    monitor.warn(`${base.path}: ${flaw.message}`);
    return flaw;
  }
}

const endLine = ({ revision, currentMs }: Position): string =>
  `saved every write up to ${timeText(currentMs)}, revision ${count(revision)}`;

function teller(monitor: Monitor, isOnce: boolean) {
  /** An outage would repeat them every second. */
  const said = new Set<string>();
  let isChecked = isOnce;
  return (told: FollowEvent): void => {
    switch (told.event) {
      case 'saved':
        if (!isChecked)
          checkReplay(told.base, monitor.warn).catch((error) => monitor.warn(messageOf(error)));
        isChecked = true;
        return monitor.note(told.position);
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
        monitor.failed(exitCode.couldNotRun);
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
