import { join } from 'node:path';
import { type Setup, setupNames } from '../facts/alerts.ts';
import { allSettled } from '../lib/all-settled.ts';
import { exitCode, messageOf } from '../lib/errors.ts';
import { eventually, sleep } from '../lib/wait.ts';
import { warmUpMs } from './hold.ts';
import { query } from './prometheus.ts';
import type { RuleFile } from './read-rules.ts';
import { type Journal, type Note, noteTo, recordValues } from './record-values.ts';
import { ruleStates } from './rule-states.ts';
import { type RunningPrometheus, runPrometheus } from './run-prometheus.ts';
import { serveMetrics, type Targets } from './serve-metrics.ts';
import { everySeconds, noticedWithinMs, prometheusConfig } from './setups.ts';
import { type TimerFault, timerMetrics, watchesTimers } from './timers.ts';

export interface AlertsPlan {
  readonly rules: RuleFile;
  /** The program. */
  readonly prometheus: string;
  /** How long alerts may take to clear after the drill. */
  readonly clearWithinMs: number;
  /** What is wrong with the timers of backups and rehearsals during the drill. */
  readonly timers?: TimerFault | undefined;
}

export interface AlertRecording extends AsyncDisposable {
  /** Sets what is wrong with the timers of backups and rehearsals from now on. */
  setTimers(fault: TimerFault | undefined): void;
  /** Waits until the rules have seen the end of the drill, and for up to `withinMs` until its alerts have cleared. */
  cleared(withinMs: number): Promise<void>;
  /** Ends the recording of alerts, and records the values that explain what the rules did. */
  explain(): Promise<void>;
}

const everyMs = 3000;

/** An alert that is active this soon has not waited for a fault. Prometheus evaluates each group at its own moment. */
export const activeFromStartMs = 2 * everySeconds * 1000;

/** Evaluates alert rules on a cluster, in one Prometheus for each set of labels, and records every change. */
export async function recordAlerts(
  { rules, prometheus }: AlertsPlan,
  targets: Targets,
  folder: string,
  journal: Journal,
  signal: AbortSignal,
): Promise<AlertRecording> {
  await using starting = new AsyncDisposableStack();
  let timerFault: TimerFault | undefined;
  const timers = (): string => timerMetrics(timerFault, Date.now());
  const { address } = starting.use(await serveMetrics(targets, timers));
  const names = [...targets.keys()];
  const secured = () => [...targets].flatMap(([name, { tls }]) => (tls ? name : []));
  const expressions = rules.alerts.map(({ expr }) => expr);
  const configOf = (setup: Setup): object =>
    prometheusConfig(setup, expressions, address, [...targets.keys()], secured(), names);
  const servers = new Map<Setup, RunningPrometheus>();
  await allSettled(
    setupNames.map(async (setup) => {
      const config = configOf(setup);
      const place = join(folder, `prometheus-${setup}`);
      const server = starting.use(await runPrometheus(prometheus, place, config, [], signal));
      servers.set(setup, server);
      // Members that were not scraped yet would look missing to a rule that counts them.
      await scraped(
        server.url,
        names.length * (setup === 'pods' ? 2 : 1),
        secured().length + Number(expressions.some(watchesTimers)),
        signal,
      );
      await server.load(config, rules.groups);
    }),
  );
  await sleep(warmUpMs(rules.alerts), signal);
  signal.throwIfAborted();
  const note = noteTo(journal);
  for (const { group, index, unfit: _, readsRecorded: __, keepsMs = 0, ...rule } of rules.alerts)
    note('alert-rule', { rule: `${group}#${index}`, ...rule, keepsMs });

  const startedMs = journal.nowMs();
  const chosen = new Set(rules.alerts.map(({ group, index }) => `${group}#${index}`));
  const watches = [...servers].map(([setup, server]) => {
    let loaded = names.join();
    return watchAlerts(setup, server.url, chosen, note, async () => {
      const current = [...targets.keys()].join();
      if (current !== loaded) await server.load(configOf(setup), rules.groups);
      loaded = current;
    });
  });
  for (const watch of watches) starting.defer(() => watch.stop());
  const running = starting.move();
  return {
    setTimers: (fault) => void (timerFault = fault),
    async cleared(withinMs) {
      const untilMs = journal.nowMs() + withinMs;
      const slowestMs = Math.max(...rules.alerts.map((rule) => rule.everyMs));
      const seenMs = journal.nowMs() + noticedWithinMs + Math.min(withinMs, slowestMs);
      const isActive = (): boolean => watches.some((watch) => watch.active() > 0);
      while (journal.nowMs() < (isActive() ? Math.max(seenMs, untilMs) : seenMs)) {
        await sleep(everyMs, signal);
        signal.throwIfAborted();
      }
    },
    async explain() {
      // Members that stop after the drill, or are read late, would look like an end of their alerts.
      await allSettled(watches.map((watch) => watch.stop()));
      const server = servers.get('hosts');
      if (server) await recordValues(rules, server.url, startedMs, journal, signal);
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

const scraped = (
  url: string,
  members: number,
  others: number,
  signal: AbortSignal,
): Promise<true> =>
  eventually(
    {
      subject: 'Prometheus to read the metrics of every member',
      withinMs: 240_000,
      everyMs: 500,
      code: exitCode.inconclusive,
      signal,
    },
    async () => {
      const { values } = await query(url, 'count(etcd_server_has_leader) + count(up)');
      return (values[0] ?? 0) >= 2 * members + others ? true : undefined;
    },
  );

/** Prometheus puts this in place of the text. */
const templateError = '<error expanding template';

interface Watch {
  /** Number of active alerts that were silent at some time. */
  active(): number;
  stop(): Promise<void>;
}

/** Records each change of the `chosen` rules. `follow` tells Prometheus about members that joined or left. */
function watchAlerts(
  setup: Setup,
  url: string,
  chosen: ReadonlySet<string>,
  note: Note,
  follow: () => Promise<void>,
): Watch {
  const stopping = new AbortController();
  let known = new Map<string, { rule: string; series: string; state: string }>();
  let problem: string | undefined;
  const always = new Set<string>();
  const failed = new Set<string>();
  const firstUntilMs = performance.now() + activeFromStartMs;
  const look = async (): Promise<void> => {
    const current: typeof known = new Map();
    const rules = (await ruleStates(url)).filter(({ id }) => chosen.has(id));
    for (const { id: rule, alerts, error } of rules) {
      if (error !== undefined && !failed.has(rule)) {
        failed.add(rule);
        note('alert-error', { rule, setup, reason: error });
      }
      for (const { state, labels, annotations, value } of alerts) {
        const series = JSON.stringify(labels);
        const key = `${rule} ${series}`;
        current.set(key, { rule, series, state });
        if (performance.now() < firstUntilMs) always.add(key);
        const unreadable = [...Object.entries(labels), ...Object.entries(annotations)].find(
          ([, text]) => text.includes(templateError),
        )?.[0];
        if (known.get(key)?.state !== state)
          note('alert', { rule, setup, series, state, value, unreadable });
      }
    }
    for (const [key, { rule, series }] of known)
      if (!current.has(key)) {
        always.delete(key);
        note('alert', { rule, setup, series, state: 'inactive' });
      }
    known = current;
  };
  const loop = (async () => {
    while (!stopping.signal.aborted) {
      try {
        await follow();
        await look();
        problem = undefined;
      } catch (error) {
        const reason = messageOf(error);
        if (reason !== problem) note('alerts-unknown', { setup, reason });
        problem = reason;
      }
      await sleep(everyMs, stopping.signal);
    }
  })();
  return {
    active: () => [...known.keys()].filter((key) => !always.has(key)).length,
    async stop() {
      stopping.abort();
      await loop;
    },
  };
}
