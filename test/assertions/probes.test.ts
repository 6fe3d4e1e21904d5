import { describe, expect, test } from 'vitest';
import { probeAvailable } from '../../src/assertions/probe-available.ts';
import { probeCurrent } from '../../src/assertions/probe-current.ts';
import { probeDurable } from '../../src/assertions/probe-durable.ts';
import { probeExclusive } from '../../src/assertions/probe-exclusive.ts';
import { probesBack } from '../../src/assertions/probes-back.ts';
import { assertionsFrom } from '../../src/assertions/registry.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  attempts,
  downBetween,
  observation,
  probedRun,
  refused,
  upBetween,
} from '../fixtures/probed-run.ts';
import { faultEvents } from '../fixtures/run-builder.ts';

const probe = 'db';
const available = probeAvailable({ probe, maxGap: '3s' });
const back = probesBack({ within: { db: '5s' } });
const exclusive = probeExclusive({ probe });
const durable = probeDurable({ probe });
const current = probeCurrent({ probe, within: '2s' });
const all = [available, back, exclusive, durable, current];

test.each(all)('$name is inconclusive if the probe never ran', (check) => {
  expect(check.judge(probedRun([]))).toMatchObject({
    status: 'inconclusive',
    summary: 'db: not measured, because the application did not become ready',
  });
});

test('a saved run makes the same checks again', () => {
  expect(assertionsFrom(all).map(({ options }) => options)).toEqual(
    all.map(({ options }) => options),
  );
});

describe('probe-available', () => {
  const judge = (...events: JournalEvent[][]) => available.judge(probedRun(events.flat()));

  test('fails an outage above the limit, and says when it began', () => {
    expect(judge(attempts('a', downBetween(12_000, 17_000)))).toMatchObject({
      status: 'violated',
      summary: 'db: down for 5.01 s (limit 3 s), from 2.05 s after the start of “cut m1 off”',
      measurements: [{ name: 'probe.outage.db', value: 5010, bound: 3000 }],
    });
  });

  test('names the fault that began during the first attempt that failed', () => {
    expect(judge(attempts('a', downBetween(9800, 11_000))).summary).toContain(
      'from about the start of “cut m1 off”',
    );
  });

  test('only measures a probe without `maxGap`', () => {
    const run = probedRun(attempts('a', downBetween(12_000, 17_000)));
    expect(probeAvailable({ probe }).judge(run)).toMatchObject({
      status: 'not-exercised',
      summary: 'db: down for 5.01 s (no limit), from 2.05 s after the start of “cut m1 off”',
      measurements: [{ name: 'probe.outage.db', value: 5010 }],
    });
  });

  test('measures a single failed attempt', () => {
    expect(judge(attempts('a', downBetween(12_000, 12_200)))).toMatchObject({
      status: 'held',
      measurements: [{ value: 210 }],
    });
  });

  test('counts an answer that only came late', () => {
    const late = observation('probe-answer', 16_000, { probe, place: 'a', startMs: 12_000 });
    const others = attempts('a', (ms) => (ms >= 12_000 && ms < 16_200 ? undefined : {}));
    expect(judge(others, [late])).toMatchObject({
      status: 'violated',
      measurements: [{ value: 4000 }],
    });
  });

  test('takes neither a replica that refuses nor a clean failover for an outage', () => {
    const verdict = judge(
      attempts('a', upBetween(0, 12_000)),
      attempts('b', downBetween(0, 12_000)),
    );
    expect(verdict).toMatchObject({ status: 'held', summary: 'db: never down' });
  });

  test('measures the gap of a failover', () => {
    const verdict = judge(
      attempts('a', upBetween(0, 12_000)),
      attempts('b', downBetween(0, 16_000)),
    );
    expect(verdict).toMatchObject({ status: 'violated', measurements: [{ value: 4010 }] });
  });

  test('marks an outage without an end as a lower bound', () => {
    expect(judge(attempts('a', upBetween(0, 12_000))).measurements).toMatchObject([
      { value: 17_810, isLowerBound: true },
    ]);
  });

  test('does not blame the application for a stall of the machine', () => {
    const stall: JournalEvent = { type: 'stall', t: 16_000, where: 'Docker host', lastedMs: 3000 };
    const run = probedRun([...attempts('a', downBetween(12_000, 17_000)), stall]);
    expect(excuse(run, available.judge(run)).status).toBe('inconclusive');
  });

  test('does not pass a time in which drill did not ask', () => {
    expect(
      judge(attempts('a', (ms) => (ms >= 12_000 && ms < 17_000 ? undefined : {}))),
    ).toMatchObject({
      status: 'inconclusive',
      summary: 'db: drill could not ask for 4.99 s (limit 3 s)',
    });
  });
});

describe('probes-back', () => {
  const judge = (fromMs: number, toMs: number) =>
    back.judge(probedRun(attempts('a', downBetween(fromMs, toMs))));

  test.each([
    [15_000, 'held', 'Everything was up when etcd was back'],
    [25_000, 'held', 'Everything was back 4.01 s after etcd'],
    [27_000, 'violated', 'db: back 6.01 s after etcd (limit 5 s)'],
    [
      Infinity,
      'violated',
      'db: still down at the end, after 8.81 s with a working etcd (limit 5 s): exit code 1',
    ],
  ])('judges an outage that ends at %d ms', (toMs, status, summary) => {
    expect(judge(11_000, toMs)).toMatchObject({ status, summary });
  });

  test('fails a long outage that begins when etcd is back already, but not a short one', () => {
    expect(judge(22_000, 28_000)).toMatchObject({
      status: 'violated',
      summary: 'db: down for 6.01 s with a working etcd (limit 5 s)',
    });
    expect(judge(27_000, 28_000).status).toBe('held');
  });

  test('cannot tell whether an outage at the very end would have been too long', () => {
    expect(judge(29_000, Infinity).status).toBe('inconclusive');
  });

  test('counts from the injection of a fault that stays until the end', () => {
    const fault = faultEvents({ healingMs: 31_000 });
    expect(
      back.judge(
        probedRun(
          attempts('a', () => ({})),
          { fault },
        ),
      ).status,
    ).toBe('held');
  });

  test('does not blame the application if etcd never came back', () => {
    const run = probedRun(attempts('a', upBetween(0, 11_000)), { operations: [] });
    expect(back.judge(run).status).toBe('inconclusive');
  });
});

describe('probe-exclusive', () => {
  const judge = (untilMs: number) =>
    exclusive.judge(
      probedRun([
        ...attempts('a', upBetween(0, untilMs)),
        ...attempts('b', downBetween(0, 12_000)),
      ]),
    );

  test('fails a certain overlap', () => {
    expect(judge(18_000)).toMatchObject({
      status: 'violated',
      summary: 'db: on a and b at once for 5.79 s, from 2.06 s after the start of “cut m1 off”',
      measurements: [{ value: 5790, bound: 0 }],
    });
  });

  test('passes two successes at once that a handover between them explains', () => {
    expect(judge(12_200).status).toBe('held');
  });

  test('needs two places', () => {
    expect(exclusive.judge(probedRun(attempts('a', () => ({})))).status).toBe('inconclusive');
  });
});

describe('probe-durable', () => {
  const writes = attempts('a', (ms) => (ms < 1000 ? refused : { wrote: ms }));
  const judge = (read: { missing: number[]; error?: string }) =>
    durable.judge(
      probedRun([
        ...writes,
        observation('probe-read-back', 30_100, { probe, startMs: 30_000, ...read }),
      ]),
    );

  test('counts the acknowledged writes that are missing', () => {
    expect(judge({ missing: [12_000, 12_200] })).toMatchObject({
      status: 'violated',
      counts: { written: 145, lost: 2 },
    });
    expect(judge({ missing: [] }).summary).toBe('db: all 145 writes were read back');
  });

  test('cannot tell if the read failed, was left out, or printed nothing', () => {
    const missing = Array.from({ length: 150 }, (_, index) => 200 * index);
    const verdicts = [
      judge({ missing: [], error: 'exit code 2' }),
      durable.judge(probedRun(writes)),
      judge({ missing }),
    ];
    expect(verdicts.map(({ status }) => status)).toEqual(Array(3).fill('inconclusive'));
  });
});

describe('probe-current', () => {
  const keyWrites = (isWritten: (ms: number) => boolean = () => true) =>
    Array.from({ length: 150 }, (_, index) => 200 * index + 100)
      .filter(isWritten)
      .map((ms) => observation('probe-key', ms, { probe, value: ms }));
  const silentBetween = (fromMs: number, toMs: number) =>
    attempts('a', (ms) => ({ showed: (ms >= fromMs && ms < toMs ? fromMs : ms) - 100 }));

  test('fails a watch that is silent while etcd takes writes', () => {
    expect(
      current.judge(probedRun([...keyWrites(), ...silentBetween(21_000, 26_000)])),
    ).toMatchObject({
      status: 'violated',
      measurements: [{ name: 'probe.lag.db', value: 4600 }],
    });
  });

  test('does not count the time in which etcd took no write', () => {
    const writes = keyWrites((ms) => ms < 10_400 || ms > 21_000);
    expect(current.judge(probedRun([...writes, ...silentBetween(10_000, 22_000)]))).toMatchObject({
      status: 'held',
      measurements: [{ value: 600 }],
    });
  });

  test.each([
    ['a', 'held'],
    ['b', 'violated'],
  ])('excuses only the client that drill cut off: %s', (client, status) => {
    const fault = faultEvents().map((event): JournalEvent =>
      event.type === 'fault.injecting'
        ? { ...event, traits: ['parts-client'], parameters: { client } }
        : event,
    );
    const clients = ['a', 'b'].map((name) => observation('client', 0, { name }));
    const events = [...clients, ...keyWrites(), ...silentBetween(10_000, 20_400)];
    expect(current.judge(probedRun(events, { fault })).status).toBe(status);
  });

  test('needs a value from after the last fault', () => {
    const writes = keyWrites((ms) => ms < 10_000);
    expect(current.judge(probedRun([...writes, ...silentBetween(10_000, Infinity)])).status).toBe(
      'inconclusive',
    );
  });
});
