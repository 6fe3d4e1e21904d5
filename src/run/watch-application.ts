import type { Application } from '../application/application.ts';
import type { RunningProbe } from '../application/start-probe.ts';
import { lookEveryMs, startProbes } from '../application/start-probes.ts';
import type { Client } from '../cluster/client.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sharedAddress } from '../cluster/external/pods/forward.ts';
import { placesBehind } from '../facts/probe-lags.ts';
import { addChain, dropRules, removeChain } from '../faults/network/iptables-rules.ts';
import { allSettled } from '../lib/all-settled.ts';
import { beginDisposable } from '../lib/begin.ts';
import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import { sleep } from '../lib/wait.ts';
import { openGate } from '../load/gate.ts';
import { asJson } from '../record/journal/events.ts';
import { unrecorded } from './record-direct-writes.ts';
import type { Recorder } from './recorder.ts';
import { watchServices } from './watch-services.ts';
import { watchControlPlane } from './with-api-servers.ts';

/** The application of a run, while its probes ask. */
export interface WatchedApplication {
  /** As in `Stage`. */
  client(name?: string): Client;
  readonly clients: readonly Client[];
  /** Waits until every probe succeeds; otherwise the run is inconclusive. */
  ready(): Promise<void>;
  isReady(): boolean;
  /** The scenario begins: every service that runs now must run at the end. */
  begin(): Promise<void>;
  /** Waits until every probe succeeds again or is late, stops them, and reads back what they wrote. */
  finish(): Promise<void>;
  /** Runs `body` while the application cannot write to etcd. Its services go on running. */
  whileShutOut<T>(body: () => Promise<T>): Promise<T>;
}

interface Context {
  readonly recorder: Recorder;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
}

/** Starts the probes, which record their answers in the journal. */
export async function watchApplication(
  application: Application,
  clients: readonly Client[],
  cluster: Cluster,
  { recorder, undo, signal }: Context,
): Promise<WatchedApplication> {
  const { nowMs, write } = recorder;
  const hosts = application.probes.flatMap(({ host }) => host ?? []);
  const recordRestarts = await watchControlPlane(hosts, recorder);
  const services = await watchServices(clients, recorder);
  const gate = openGate();
  const endpoints = await Promise.all(
    cluster.voters().map(async ({ clientAddress, hasTls }) => {
      return `${hasTls ? 'https' : 'http'}://${await sharedAddress(clientAddress)}`;
    }),
  );
  const probes = await beginDisposable(undo, 'stop the probes', () =>
    startProbes(application, {
      containers: clients,
      variables: { DRILL_ENDPOINTS: endpoints.join(',') },
      clients: () => cluster.voters().map(unrecorded),
      isShared: cluster.isShared,
      gate,
      nowMs,
      record: (name, { t, ...data }) => write({ type: 'observation', t, name, data: asJson(data) }),
    }),
  );
  let isReady = false;
  let begun: Promise<void> | undefined;
  const begin = () => (begun ??= services.forgetJobs());
  return {
    clients,
    client: (name) => chooseClient(name, clients, probes.all),
    async ready() {
      await probes.ready(signal);
      isReady = true;
    },
    isReady: () => isReady,
    begin,
    async finish() {
      await begin(); // if the cluster never became steady
      await sleep(application.settleMs, signal);
      const sinceMs = nowMs();
      while (!signal.aborted && probes.all.some((each) => isAwaited(each, sinceMs, nowMs())))
        await sleep(lookEveryMs, signal);
      signal.throwIfAborted();
      for (const each of probes.all) each.stop();
      await allSettled(probes.all.map((each) => each.readBack(signal)));
      const backWithinMs = Math.max(...application.probes.map((probe) => probe.backWithinMs));
      await allSettled([recordRestarts(), services.recordExits(backWithinMs, signal)]);
    },
    async whileShutOut(body) {
      const members = clients.length === 0 ? [] : [...cluster.members];
      const onAll = (script: string) =>
        allSettled(members.map(({ session }) => session.must(script)));
      const addresses = await allSettled(clients.map((client) => client.addresses()));
      const resume = gate.hold();
      try {
        await onAll(addChain(shutOut, dropRules(addresses.flat(), 'client')));
        return await body();
      } finally {
        resume();
        await onAll(removeChain(shutOut));
      }
    },
  };
}

/** In place of the id of a fault. */
const shutOut = 'app';

/** Beyond a limit, so that the record shows that it was missed. */
const marginMs = 2000;

function isAwaited(running: RunningProbe, sinceMs: number, nowMs: number): boolean {
  const { backWithinMs, timeoutMs, everyMs, shows } = running.probe;
  const waitedMs = nowMs - sinceMs - timeoutMs - everyMs - marginMs;
  if (!running.isUpSince(sinceMs)) return waitedMs < backWithinMs;
  if (shows === undefined) return false;
  return placesBehind(running.log, sinceMs).length > 0 && waitedMs < shows.withinMs;
}

function chooseClient(
  name: string | undefined,
  clients: readonly Client[],
  probes: readonly RunningProbe[],
): Client {
  const inside = probes.filter(({ probe }) => probe.services.length > 0);
  const isChosen = ({ probe }: RunningProbe): boolean =>
    name === undefined ? probe.atMostOne : probe.name === name;
  const holder = inside.find(isChosen)?.holder();
  const asked = inside[0]?.holder();
  const found =
    clients.find((client) => client.name === name) ??
    clients.find((client) => client.name === holder) ??
    clients.find((client) => client.service === name) ??
    (name === undefined ? (clients.find((each) => each.name === asked) ?? clients[0]) : undefined);
  if (found) return found;
  if (clients.length === 0) throw needsCompose('This drill');
  const known = [...clients.map((each) => each.name), ...inside.map(({ probe }) => probe.name)];
  throw new DrillError(`There is no client \`${name}\`. Name one of ${listed(known)}.`);
}

export const needsCompose = (drill: string): DrillError =>
  new DrillError(
    `${drill} breaks a client of etcd, which drill must start. Name an application file that has \`compose\` with \`--app\`.`,
  );
