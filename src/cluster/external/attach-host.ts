import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdImage } from '../../docker/engine.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { readHealth } from '../health.ts';
import { keepLease, registerUndo, warnLost } from '../leases/lease.ts';
import { openMemberLog } from '../member-log.ts';
import type { Member, MemberState } from '../member.ts';
import { noAbilities } from './abilities.ts';
import { inUsualFormat } from '../parse-log.ts';
import type { MemberAttachment } from './attachment.ts';
import { clientListenersOf } from './client-listeners.ts';
import { guardStop } from './guard-faults.ts';
import { pidOf } from './describe-host.ts';
import { etcdOf, findHostEtcds } from './host-etcd.ts';
import { endHostLease, requireNoLease, startHostLease, standbyUndo } from './host-lease.ts';
import { logOfHost } from './host-log.ts';
import { type HostService, serviceOf, stoppedWith } from './host-service.ts';
import { findHostDisk } from './own-disk.ts';
import { peerAddressOf, peerUrlOf } from './peer-address.ts';
import { openHostShell } from './ssh.ts';
import type { SurveyedMember } from './survey.ts';
import { crashAfterStart, exitOfUnit, isAboutExit } from './unit-exit.ts';
import { withoutRequests } from './without-requests.ts';

const lookEveryMs = 500;
/** How far apart an exit and its lines in the journal may be. */
const loggedWithinMs = 1500;
/** A host that does not answer must not hold up the end of a run. */
const lastLookMs = 4000;
const stopWithinMs = 100_000;

/** Attaches to a member that runs on a host of its own, through SSH. */
export async function attachHost(
  found: SurveyedMember,
  host: string,
  { undo, logFolder, log, nowMs, write, quorum, starts }: MemberAttachment,
): Promise<Member> {
  const { name, info, status, target } = found;
  const session = await beginDisposable(undo, `close the shell on ${host}`, () =>
    openHostShell(host, log),
  );
  const etcd = etcdOf(info, await findHostEtcds(session, host), host);
  await requireNoLease(session, host);
  undo.defer(`check the units of ${host}`, async () => {
    if (!etcd.boundUnits?.length) return;
    const { stdout } = await session.run(stoppedWith(etcd));
    for (const stopped of stdout.split('\n').filter(Boolean)) {
      const message = `${name} is not as before: ${stopped} has stopped. Start it on ${host}.`;
      write({ type: 'warning', t: nowMs(), message });
    }
  });
  undo.defer(`remove the lease of ${host}`, () => endHostLease(session));
  await startHostLease(session);
  await beginDisposable(undo, `release the lease of ${host}`, () =>
    keepLease(openHostShell(host), (error) => warnLost({ nowMs, write })(host, error)),
  );
  const memberLog = await beginDisposable(undo, `close the log of ${name}`, () =>
    openMemberLog(name, logFolder, nowMs, write, withoutRequests),
  );
  const { processName } = etcd;
  const service = serviceOf(etcd);
  const startAgain = async (): Promise<void> => {
    if (service === undefined) return;
    const undoing = { fault: standbyUndo, title: `Start ${name}`, script: service.revive };
    await registerUndo(session, undoing);
  };
  // Covers unplanned exits too, such as on a full disk.
  await startAgain();
  const exitLines: { readonly t: number; readonly line: string }[] = [];
  const onLine = (printed: string): void => {
    const line = withoutRequests(inUsualFormat(printed));
    if (isAboutExit(line)) exitLines.push({ t: nowMs(), line });
  };
  const linesSince = (sinceMs: number): string[] =>
    exitLines.filter(({ t }) => t > sinceMs).map(({ line }) => line);
  const output = logOfHost(host, etcd, onLine);
  if (output) await memberLog.follow(output);
  const client = openClient(target);
  const peerUrl = peerUrlOf(info);
  const address = await peerAddressOf(session, peerUrl);
  const disk = await findHostDisk(session, etcd);
  const guard = guardStop(found, quorum);

  let state: MemberState = 'running';
  const released = new AbortController();
  const become = (next: MemberState, detail?: string, t = nowMs()): void => {
    state = next;
    const changed = { type: 'member.state', t, member: name, state: next } as const;
    write({ ...changed, ...(detail !== undefined && { detail }) });
  };
  let pid = 0;
  const readPid = async (): Promise<number> => Number((await session.run(pidOf(etcd, pid))).stdout);
  pid = await readPid();

  let exitRecorded = Promise.resolve();
  let takenDownMs = Infinity;
  /** systemd may replace a process that crashes at its start before drill has seen it. */
  const crash = (): string | undefined =>
    crashAfterStart(linesSince(takenDownMs), etcd.changes?.isDirect);
  /** Ignores lines from before etcd was last seen: they are about earlier exits. */
  const recordExit = async (sinceMs: number, endedMs: number): Promise<void> => {
    await pause(loggedWithinMs);
    become('exited', crash() ?? exitOfUnit(linesSince(sinceMs - loggedWithinMs)), endedMs);
    takenDownMs = Infinity;
  };
  let seenMs = nowMs();
  /** Notices when etcd exits by itself, and when the host starts it again: one look later, so that drills see the exit. */
  const look = async (): Promise<void> => {
    const before = state;
    const now = await readPid();
    if (state !== before) return;
    const t = nowMs();
    if (state === 'running' && (now !== pid || crash() !== undefined)) {
      await (exitRecorded = recordExit(seenMs, t));
    } else if (state === 'exited' && now !== 0) {
      // It may have voted since the last look.
      become('running', 'started again', seenMs + 1);
      starts.add(member);
    }
    [pid, seenMs] = [now, t];
  };
  const watch = async (): Promise<void> => {
    const { signal } = released;
    while (!signal.aborted) {
      await look();
      await pause(lookEveryMs, undefined, { signal }).catch(() => undefined);
    }
    // A drill may end as soon as the next process answers.
    await look();
    if (state === 'exited') await look();
  };

  const scriptsOf = ({ start, stop }: HostService) => ({
    start,
    stop,
    kill: pid === 0 ? stop : `kill -KILL ${pid}; ${stop}`,
  });
  const takeDown = async (next: 'stopped' | 'killed', verb: 'stop' | 'kill'): Promise<void> => {
    if (service === undefined) return refuse();
    await guard.hold();
    await startAgain(); // the host may have done it once already
    await exitRecorded;
    become(next);
    takenDownMs = nowMs();
    pid = await readPid();
    await session.must(scriptsOf(service)[verb], stopWithinMs);
    const wait = { subject: `${name} to stop`, withinMs: stopWithinMs, code: exitCode.couldNotRun };
    await eventually(wait, async () => (await readPid()) === 0 || undefined);
    write({ type: 'observation', t: nowMs(), name: 'ended', member: name, data: {} });
  };
  const refuse = (): Promise<never> =>
    Promise.reject(
      new DrillError(`This is not supported on ${name}, because drill did not start it.`),
    );
  const start = async (): Promise<void> => {
    if (service === undefined) return refuse();
    await exitRecorded;
    become('starting');
    takenDownMs = Math.min(takenDownMs, nowMs());
    await session.must(service.start);
    const wait = {
      subject: `${name} to start`,
      withinMs: service.startsWithinMs,
      code: exitCode.notRemoved,
    };
    // `watch` records a crash.
    await eventually(wait, async () => (pid = await readPid()) || crash());
    become('running');
    guard.release();
    starts.add(member);
    await starts.answered();
  };
  const stop = (): Promise<void> => takeDown('stopped', 'stop');
  const image: EtcdImage = { reference: host, version: status.version, source: 'running cluster' };
  let watching = Promise.resolve();
  undo.defer(`stop watching ${name}`, async () => {
    released.abort();
    await Promise.race([watching, pause(lastLookMs, undefined, { ref: false })]);
    await exitRecorded;
  });
  watching = watch().catch(() => undefined); // the lease tells that the host cannot be reached

  const member: Member = {
    ...noAbilities(refuse),
    name,
    address,
    container: host,
    host,
    processName,
    session,
    ...('path' in disk && { disk: { container: host, host, session, image: '', path: disk.path } }),
    etcdContainer: service?.name ?? processName,
    get scripts() {
      return service && scriptsOf(service);
    },
    clientAddress: target.address,
    clientListeners: clientListenersOf(etcd.invocation),
    hasTls: target.tls !== undefined,
    peerUrl,
    client,
    application: target,
    admin: openAdmin(client),
    image,
    get state() {
      return state;
    },
    // Another etcd may run beside it.
    isUp: async () => (await readPid()) !== 0,
    health: () => readHealth(client),
    ...(output === undefined && { hasNoLog: true }),
    logExcerpt: () => memberLog.excerpt(),
    onLog: (listener) => memberLog.listen(listener),
    start,
    stop,
    kill: () => takeDown('killed', 'kill'),
    record: (next) => become(next),
    async restart(change = {}) {
      if (Object.keys(change).length > 0) await refuse();
      await stop();
      await start();
    },
    async [Symbol.asyncDispose]() {
      released.abort();
      await client[Symbol.asyncDispose]();
    },
  };
  return member;
}
