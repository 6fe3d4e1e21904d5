import { DrillError, exitCode } from '../../../lib/errors.ts';
import { eventually } from '../../../lib/wait.ts';
import type { Member } from '../../member.ts';
import { attachEndpoint } from '../attach-endpoint.ts';
import type { MemberAttachment } from '../attachment.ts';
import { guardStop } from '../guard-faults.ts';
import type { Need } from '../limits.ts';
import type { SurveyedMember } from '../survey.ts';
import { kubectlText, type PodName } from './api.ts';
import {
  allowStart,
  awaitGone,
  awaitStopped,
  deletePod,
  evictPod,
  forbidStart,
  podCommands,
} from './lifecycle.ts';
import { podShell } from './pod-shell.ts';
import { trackEtcd } from './track-etcd.ts';
import { waitOnPod } from './wait-on-pod.ts';

const budgetWithinMs = 120_000;

/** Attaches to a member in a pod. Kubernetes starts it again after everything but `stop`. */
export async function attachPod(
  found: SurveyedMember,
  where: PodName,
  attachment: MemberAttachment,
): Promise<Member> {
  const { undo, nowMs, write, quorum, starts, signal } = attachment;
  const { name, lacks } = found;
  const { hasNoLog: _, ...endpoint } = await attachEndpoint(found, attachment);
  const guard = guardStop(found, quorum);
  const etcd = await trackEtcd(found, where, attachment, () => {
    guard.release();
    starts.add(member);
  });
  const shell = podShell(name, where, attachment);
  undo.defer(`leave the network of ${name} as it was`, shell.close);

  /** Whatever `ask` does, etcd gets SIGTERM first, and may go on leading until it has `ended`. */
  const takeDown = async (need: Need, ask: () => Promise<unknown>, ended: () => Promise<void>) => {
    if (lacks[need] !== undefined) throw new DrillError(`Cannot stop ${name}: ${lacks[need]}.`);
    await guard.hold();
    const subject = `the disruption budget of ${name} to allow its eviction`;
    const wait = { subject, withinMs: budgetWithinMs, everyMs: 1000, code: exitCode.couldNotRun };
    await eventually(wait, async () => {
      if (signal.aborted) throw new DrillError(`${name} was not stopped.`, exitCode.interrupted);
      const askedMs = nowMs();
      if ((await ask()) === false) return undefined;
      etcd.become('stopped', askedMs);
      return true;
    });
    await ended();
    write({ type: 'observation', t: nowMs(), name: 'ended', member: name, data: {} });
  };
  /** Kubernetes creates the next pod as soon as this one is gone. */
  const replace = async (need: Need, remove: typeof evictPod | typeof deletePod) => {
    const old = etcd.pod();
    await takeDown(
      need,
      () => remove(where, old),
      () => awaitGone(where, old),
    );
    etcd.become('starting');
  };
  const stop = (): Promise<void> => {
    undo.defer(`leave ${name} running`, async () => void (await allowStart(where, 'fault')));
    return takeDown(
      'hold',
      () => forbidStart(where, etcd.pod(), 'fault'),
      () => awaitStopped(where, 'fault'),
    );
  };
  const start = async (): Promise<void> => {
    if (etcd.state() === 'stopped') etcd.become('starting');
    await allowStart(where, 'fault');
    await waitOnPod(`etcd in the pod ${where.name} to start`, () => etcd.state() !== 'starting');
    await etcd.awaitScript(signal);
    await starts.answered();
  };

  const member: Member = {
    ...endpoint,
    get address() {
      return etcd.pod().status.podIP ?? '';
    },
    get state() {
      return etcd.state();
    },
    get session() {
      return shell.session;
    },
    get exec() {
      return kubectlText(where, 'exec', where.name, '-c', shell.container, '--');
    },
    openShell: shell.open,
    container: where.name,
    etcdContainer: where.name,
    scripts: podCommands(where, etcd.pod()),
    isUp: async () => etcd.state() === 'running',
    ...(!etcd.hasLog && { hasNoLog: true }),
    logExcerpt: () => etcd.log.excerpt(),
    onLog: (listener) => etcd.log.listen(listener),
    start,
    stop,
    kill: () => replace('deletion', deletePod),
    evict: () => replace('eviction', evictPod),
    async restart(change = {}) {
      if (Object.keys(change).length > 0) await endpoint.restart(change);
      await stop();
      await start();
    },
  };
  return member;
}
