import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fromHome } from '../docker/home-folder.ts';
import { parseEtcdRequest } from '../docker/images/etcd-request.ts';
import { binariesIn } from '../docker/images/from-directory.ts';
import { durationMs } from '../lib/duration.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { readRun } from '../record/journal/read.ts';
import { eventsOf } from '../record/journal/recorded-run.ts';
import { holdMs } from './hold.ts';
import type { Rule } from './read-rules.ts';
import { recordedTest, type TestResult } from './recorded-test.ts';
import { stillFires } from './spans.ts';
import { type AlertTest, testsFor } from './tests.ts';

/**
 * The newest run of a test, in a folder of its name, that evaluated all rules of this test to the end, as they are now.
 * Undefined if there is none. `etcd` is the value of the flag: results of another version do not count.
 * Nor do those with an alert that had less than `clearWithinMs` to clear, and did not.
 */
export async function findResult(
  folder: string,
  test: AlertTest,
  rules: readonly Rule[],
  etcd = '',
  clearWithinMs = 0,
): Promise<TestResult | undefined> {
  const place = join(folder, test.id);
  const own = rules.filter((rule) => testsFor(rule).includes(test));
  const names = existsSync(place) ? readdirSync(place) : [];
  for (const name of names.toSorted().toReversed()) {
    const run = join(place, name);
    if (!existsSync(join(run, 'run.json'))) continue;
    const result = { test, run, journal: await readRun(run) };
    const [started] = eventsOf(result.journal, 'run.started');
    if (started === undefined || (etcd !== '' && !ranWith(started, etcd))) continue;
    if (!hadParameters(started, test, rules)) continue;
    const recorded = own.map((rule) => recordedTest(result, rule));
    if (waitedMs(started) < clearWithinMs && recorded.flat().some(stillFires)) continue;
    if (recorded.every(({ length }) => length > 0)) return result;
  }
  return undefined;
}

type Started = JournalEventOf<'run.started'>;

/** A fault lasts only as long as the rules needed then. */
function hadParameters(started: Started, test: AlertTest, rules: readonly Rule[]): boolean {
  const wasShort = test.lasts && Number(started.parameters[test.lasts]) < holdMs(test, rules);
  return !wasShort && !test.set?.some((setting) => differs(started, setting));
}

const waitedMs = ({ command }: Started): number =>
  durationMs(/--clear-within[ =](\S+)/.exec(command)?.[1] ?? '0s');

/** An earlier version of drill may have run the test with another value. Journals have durations in milliseconds. */
function differs({ parameters }: Started, setting: string): boolean {
  const [name = '', text = ''] = setting.split('=');
  const ran = parameters[name];
  return typeof ran === 'number' && ran !== (Number(text) || durationMs(text));
}

function ranWith({ versions: { etcd, etcdSource }, startedAt }: Started, asked: string): boolean {
  const request = parseEtcdRequest(asked);
  if ('version' in request) return etcd === request.version;
  if (request.kind !== 'dir') return etcdSource === asked;
  return (
    etcdSource === `dir:${resolve(fromHome(request.path))}` &&
    binariesIn(request.path).every((file) => statSync(file).ctimeMs < Date.parse(startedAt))
  );
}
