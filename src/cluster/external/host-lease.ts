import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { hostLeaseHolder, leaseAge, leaseTtlS } from '../leases/lease-holder.ts';
import { revertNow } from '../leases/undo-scripts.ts';
import type { Session } from '../session.ts';
import { startLeftPods } from './control/static-pod.ts';

/** The undo that starts a member again whenever it is down. It is registered without a fault, too. */
export const standbyUndo = 'up';

const unit = 'drill-lease';
const file = '/run/drill/holder';
const revertWithinMs = 60_000;

/** Throws if another drill breaks this host. The lease of one that was killed ends soon. */
export async function requireNoLease(session: Session, host: string): Promise<void> {
  let isLeased = false;
  const isFree = async (): Promise<true | undefined> => {
    const { code, stdout } = await session.run(leaseAge);
    isLeased = code === 0 && !(Number(stdout.split('\n', 1)[0]) >= leaseTtlS);
    return !isLeased || undefined;
  };
  const wait = { subject: host, withinMs: 1000 * (leaseTtlS + 2), everyMs: 1000 };
  await eventually({ ...wait, code: exitCode.couldNotRun }, isFree).catch((error: unknown) => {
    throw isLeased ? new DrillError(`Another drill runs on ${host}. Wait until it ends.`) : error;
  });
}

/**
 * Starts the process that reverts the faults of a host if drill dies: a transient systemd unit, or a process in a
 * session of its own. It ends by itself.
 */
export async function startHostLease(session: Session): Promise<void> {
  await endHostLease(session); // of a drill that was killed
  await session.must(`mkdir -p /run/drill && cat >${file} <<'DRILL_HOLDER'
${hostLeaseHolder}
DRILL_HOLDER
if [ -d /run/systemd/system ]; then systemd-run --quiet --collect --setenv=PATH="$PATH" --setenv=LC_ALL=C --unit=${unit} /bin/sh ${file}
else setsid sh ${file} >/dev/null 2>&1 & fi`);
}

/** Reverts what is left, and removes every trace of drill. Otherwise the host goes on trying. */
export async function endHostLease(session: Session): Promise<void> {
  await revertAll(session);
  await session.must(
    `if [ -d /run/systemd/system ]; then systemctl stop ${unit} 2>/dev/null
else pkill -f '^sh ${file}$'; while pgrep -f '^sh ${file}$' >/dev/null; do sleep 0.1; done; fi
rm -rf /run/drill
${startLeftPods}`,
    revertWithinMs,
  );
}

/** Runs every undo on a machine, and throws if one fails. */
export async function revertAll(session: Session): Promise<void> {
  const { stdout, stderr } = await session.run(revertNow(), revertWithinMs);
  const left = stdout.split('\n').flatMap((line) => /^on \S+ (.*)/.exec(line)?.[1] ?? []);
  const why = stderr.trim() && `: ${stderr.trim()}`;
  if (left.length > 0)
    throw new DrillError(
      `could not revert "${left.join('", "')}"${why}. The host tries again every second`,
    );
}
