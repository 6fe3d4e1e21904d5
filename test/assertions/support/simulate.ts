import type { Operation } from '../../../src/record/history/operation.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import type { Random } from '../../checker/support/random.ts';
import * as build from '../../fixtures/run-builder.ts';
import { byDrill, eventsOfFault, type Fault, faultsFor, spanOf, tickMs } from './faults.ts';

/** What is true during one tick. */
interface Moment {
  readonly t: number;
  readonly voters: readonly string[];
  readonly up: readonly string[];
  /** Those that reach a majority. */
  readonly electable: readonly string[];
  /** Those that would if no member had crashed, and that a request of a client can reach. */
  readonly possible: readonly string[];
  /** Running members that reach none of them. */
  readonly isolated: readonly string[];
  /** Null if it has lost its majority. */
  readonly leader: string | null;
}

/** What may be wrong with etcd, or with the machine. */
const flaws = ['', '', '', 'slow', 'needless', 'twins', 'stale', 'outage', 'outage', 'stall'];

export type Simulation = ReturnType<typeof simulate>;

/** A small cluster of which everything is known, and the run that drill would record of it. */
export function simulate(random: Random) {
  const ms = spanOf(random);
  const members = random.pick([build.three, build.three, build.five, build.seven]);
  const plannedMs = ms(30_000, 50_000);
  const stoppedMs = random.chance(0.1) ? ms(10_000, plannedMs) : Infinity;
  const newcomer = random.chance(0.1) ? members.at(-1) : undefined;
  const initial = members.filter((one) => one !== newcomer);
  const faults = faultsFor(random, initial, plannedMs);
  // A member that no fault needs.
  const spare = initial.findLast((one) => faults.every(({ on }) => !on.includes(one)));
  const leaver = newcomer === undefined && random.chance(0.15) ? spare : undefined;
  const flaw = random.pick(flaws);
  const flawMs = ms(6000, plannedMs);
  const pausedMs = flaw === 'stall' ? ms(1000, 9000) : random.pick([Infinity, ms(400, 16_000)]);

  const events: JournalEvent[] = [build.elected('m1', 2, 0), ...build.load()];
  const operations: Operation[] = [];
  const moments: Moment[] = [];
  const views = new Map<
    string,
    { isHeard: boolean; leader: string | null; term: number; t: number }
  >();
  let majority: { leader: string | null; term: number } = { leader: null, term: 0 };
  let voters = initial;
  let leader: string | null = 'm1';
  let [term, lostMs, electedMs, revision, answeredMs, needlessMs] = [
    2,
    Infinity,
    Infinity,
    1,
    0,
    NaN,
  ];
  let t = 0;
  // At the end clients go on until a write is acknowledged.
  for (; t < Math.min(stoppedMs, plannedMs + 5000) && answeredMs < plannedMs; t += tickMs) {
    const isBusy = faults.some(({ injectingMs }) => Math.abs(injectingMs - t) <= 1000);
    const isSettled = !isBusy && moments.at(-1)?.leader;
    if (newcomer !== undefined && voters === initial && t >= flawMs && isSettled) {
      voters = members;
      events.push(
        build.membership(newcomer, 'voter', t),
        build.memberState(newcomer, 'starting', t),
        build.memberState(newcomer, 'running', t + 10),
      );
    }
    // etcd refuses a removal that would take the quorum away.
    const remaining = initial.filter((one) => one !== leaver);
    const left = moments.at(-1)?.electable.filter((one) => one !== leaver) ?? [];
    const mayLeave = isSettled && leaver !== leader && left.length > remaining.length / 2;
    if (leaver !== undefined && voters === initial && t >= flawMs && mayLeave) {
      voters = remaining;
      events.push(build.membership(leaver, 'out', t), build.memberState(leaver, 'removed', t));
    }
    for (const fault of faults)
      if (fault.injectingMs === t) events.push(...eventsOfFault(fault, voters, majority));
    const active = faults.filter(
      (fault) => t >= fault.injectedMs - tickMs && t < fault.endsMs + tickMs,
    );
    const struck = (...by: Fault['kind'][]) =>
      active.flatMap(({ kind, on }) => (by.includes(kind) ? on : []));
    const without = (down: readonly string[]) => voters.filter((one) => !down.includes(one));
    const up = without(struck('kill', 'pause', 'stop', 'crash'));
    const walls = active.filter(({ kind }) => kind === 'cut');
    const sideOf = (one: string) => walls.map(({ on }) => on.includes(one)).join();
    const severed = active.flatMap(({ links }) => links);
    const joined = (one: string, other: string) =>
      one === other ||
      (sideOf(one) === sideOf(other) &&
        !severed.some((link) => link.includes(one) && link.includes(other)));
    const linked = (one: string, other: string | null) =>
      other !== null && up.includes(one) && up.includes(other) && joined(one, other);
    const electableOf = (running: readonly string[]) =>
      running.filter(
        (one) => running.filter((other) => joined(one, other)).length > voters.length / 2,
      );
    const electable = electableOf(up);
    const silent = struck('clients');
    const uncrashed = without(struck('kill', 'pause', 'stop'));
    const possible = electableOf(uncrashed).filter((one) =>
      uncrashed.some((asked) => !silent.includes(asked) && joined(one, asked)),
    );
    const isolated = up.filter((one) => !electable.some((other) => linked(one, other)));

    // A leader steps down after an election timeout without a majority. Then the next one is elected.
    const before: string | null = leader;
    lostMs = electable.includes(leader ?? '') ? Infinity : Math.min(lostMs, t);
    if (t - lostMs >= 1000 || struck('kill', 'stop', 'crash').includes(leader ?? '')) leader = null;
    if (leader !== null || electable.length === 0) electedMs = Infinity;
    else if (electedMs === Infinity)
      electedMs = t + (flaw === 'slow' ? ms(1000, 14_000) : ms(200, 2200));
    if (t >= electedMs) leader = random.pick(electable);
    if (flaw === 'needless' && t === flawMs && leader === before && lostMs === Infinity) {
      leader = random.pick(electable.filter((one) => one !== before));
      needlessMs = t;
    }
    if (leader !== null && leader !== before) {
      [term, lostMs, electedMs] = [term + 1, Infinity, Infinity];
      events.push(build.elected(leader, term, t));
    }
    if (flaw === 'twins' && t === flawMs) events.push(build.elected('twin', term, t));
    const led = electable.includes(leader ?? '') ? leader : null;
    moments.push({ t, voters, up, electable, possible, isolated, leader: led });

    // What members report. They forget a leader after an election timeout of silence.
    const reports = voters.map((member) => {
      const last = views.get(member) ?? { isHeard: false, leader: null, term: 0, t };
      const known = t - last.t < 1000 ? last : { ...last, leader: null };
      const isHeard = up.includes(member) && !silent.includes(member);
      const view = { ...(linked(member, led) ? { leader: led, term, t } : known), isHeard };
      views.set(member, view);
      const report = { leader: isHeard ? view.leader : null, term: view.term };
      if (last.isHeard !== isHeard || last.leader !== view.leader || last.term !== view.term)
        events.push({ type: 'view', t: t + 10, member, reachable: isHeard, ...report });
      return report;
    });
    const agree = (one: typeof majority) =>
      reports.filter((other) => other.leader === one.leader && other.term === one.term).length;
    const most = reports.find((one) => one.leader !== null && agree(one) > voters.length / 2);
    const seen = most ?? { leader: null, term: Math.max(...reports.map((one) => one.term)) };
    if (seen.leader !== majority.leader || seen.term !== majority.term)
      events.push(build.leaderSeen(seen.leader, seen.term, t + 10));
    majority = seen;

    const member = voters[(t / tickMs) % voters.length]!;
    const isPaused = ['outage', 'stall'].includes(flaw) && t >= flawMs && t < flawMs + pausedMs;
    const isStale = flaw === 'stale' && isolated.includes(member);
    if (!silent.includes(member) && ((linked(member, led) && !isPaused) || isStale)) {
      revision += 1;
      answeredMs = t;
      operations.push(
        build.put('k', revision, { at: t, member }),
        build.read('k', revision, { at: t, member }),
      );
    } else {
      const when = { at: t, member, tookMs: 100 };
      operations.push(
        build.notOk('unknown', { kind: 'put', key: 'k', value: `${t}` }, when),
        build.notOk('failed', { kind: 'range', key: 'k' }, when),
      );
    }
  }

  const isCutShort = t >= stoppedMs;
  if (!isCutShort) events.push({ type: 'load.ended', t, sentUntilMs: t, counts: {} });
  const stall = {
    fromMs: flawMs,
    toMs: flaw === 'stall' && flawMs + pausedMs < t ? flawMs + pausedMs : 0,
  };
  if (stall.toMs > 0)
    events.push({ type: 'stall', t: stall.toMs, where: 'drill', lastedMs: pausedMs });
  const steps = ['work 1', 'work 2'].slice(random.below(3)).flatMap((step) => {
    const fromMs = ms(2000, plannedMs);
    const toMs = fromMs + ms(1000, 12_000);
    return toMs <= t ? [{ step, fromMs, toMs }] : [];
  });
  for (const { step, fromMs, toMs } of steps) {
    events.push({ type: 'step.started', t: fromMs, step, id: 'work' });
    events.push({ type: 'step.ended', t: toMs, step, id: 'work', outcome: 'done' });
  }
  const injected = faults.filter((fault) => byDrill(fault) && fault.injectingMs < t);
  // What is still active is reverted after the load.
  const late: JournalEvent[] = [];
  for (const { id: fault, endsMs, revertedMs } of injected) {
    if (endsMs > t) late.push({ type: 'fault.healing', t: t + 100, fault });
    if (revertedMs > t) late.push({ type: 'fault.healed', t: t + 200, fault, evidence: ['gone'] });
  }
  const recorded = [...events.filter((event) => event.t <= t), build.stillRunning(t), ...late];
  const run = build.runOf({ members: initial, events: recorded, operations });
  return {
    run,
    faults: injected,
    flaw,
    flawMs,
    needlessMs,
    moments,
    operations,
    stall,
    steps,
    isCutShort,
    endMs: t,
  };
}
