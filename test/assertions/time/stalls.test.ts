import { describe, expect, test } from 'vitest';
import { elects } from '../../../src/assertions/elects.ts';
import { excuse } from '../../../src/assertions/time/excuses.ts';
import { stalledMs } from '../../../src/facts/stalled.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import {
  elected,
  faultEvents,
  flappingEvents,
  isolate,
  leaderSeen,
  membersDown,
  runOf,
  three,
  view,
} from '../../fixtures/run-builder.ts';

const stall = (t: number, lastedMs: number): JournalEvent => ({
  type: 'stall',
  t,
  where: 'Docker host',
  lastedMs,
});

describe('an election that took 0.8 s too long', () => {
  const late = [
    ...three.map((member) => view(member, 'm1', 2, 1050)),
    elected('m1', 2, 1000),
    leaderSeen('m1', 2, 1100),
    ...faultEvents({ cut: isolate(['m1']) }),
    elected('m2', 3, 15_000),
    leaderSeen('m2', 3, 15_100),
  ];
  const judged = (...more: JournalEvent[]) => {
    const run = runOf({ events: [...late, ...more] });
    return excuse(run, elects().judge(run));
  };

  test('is inconclusive if the machine was stalled for that long meanwhile', () => {
    const verdict = judged(stall(12_000, 1000));
    expect(verdict).toMatchObject({
      status: 'inconclusive',
      summary:
        'New leader in 5 s (limit 4.2 s): m2, term 3, but the machine was stalled for 1 s of that time',
    });
    expect(verdict).not.toHaveProperty('violations');
  });

  test('is inconclusive on a machine that lacks processors, where every process is late', () => {
    const each = [12_000, 12_500, 13_000].map((t) => stall(t, 150));
    expect(judged(...each).status).toBe('inconclusive');
    expect(judged(...each.slice(1)).status).toBe('violated');
  });

  test('fails after two short stalls that both drill and the Docker host recorded', () => {
    const both = [12_000, 13_000].flatMap((t) => [
      stall(t, 150),
      { ...stall(t + 10, 150), where: 'drill' } as const,
    ]);
    expect(judged(...both).status).toBe('violated');
  });

  test.each<[string, JournalEvent[]]>([
    ['without a stall', []],
    ['after a stall that is too short', [stall(12_000, 700)]],
    ['after a stall before the fault', [stall(9000, 3000)]],
  ])('fails %s', (_, stalls) => {
    expect(judged(...stalls).status).toBe('violated');
  });
});

test('an election without need is inconclusive only after a stall of an election timeout', () => {
  const events = [
    ...three.map((member) => view(member, 'm1', 2, 1050)),
    elected('m1', 2, 1000),
    leaderSeen('m1', 2, 1100),
    ...faultEvents({ cut: isolate(['m3']) }),
    elected('m2', 3, 14_000),
  ];
  const judged = (...more: JournalEvent[]) => {
    const run = runOf({ events: [...events, ...more] });
    return excuse(run, elects().judge(run)).status;
  };
  expect(judged(stall(13_500, 1200))).toBe('inconclusive');
  expect(judged(stall(13_500, 500))).toBe('violated');
  expect(judged(stall(10_500, 1200))).toBe('violated');
});

test('stalls that overlap count once, and those under a fault that loads the host not at all', () => {
  const stalls = [stall(12_000, 1000), stall(12_500, 1000), stall(25_000, 2000)];
  expect(stalledMs(runOf({ events: stalls }), { startMs: 0, endMs: 24_000 })).toBe(2500);
  const [injecting, ...life] = faultEvents();
  if (injecting === undefined) throw new Error('a fault has events');
  const burn = [{ ...injecting, loadsHost: true } as JournalEvent, ...life];
  expect(stalledMs(runOf({ events: [...burn, ...stalls] }), { startMs: 0, endMs: 24_000 })).toBe(
    1000,
  );
});

test('a member that waits for a processor because of its quota does not stall the machine', () => {
  const quota = faultEvents({ name: 'cpu-quota' }); // of m1
  const after = (member: string) => {
    const waited = { ...stall(12_000, 1000), member } as JournalEvent;
    return stalledMs(runOf({ events: [...quota, waited] }), { startMs: 0, endMs: 24_000 });
  };
  expect(after('m1')).toBe(0);
  expect(after('m2')).toBe(1000);
});

test('a stall counts while a repeated fault that loads the host is off', () => {
  const burn = flappingEvents(membersDown([]), [{ startMs: 12_000, endMs: 20_000 }]).map((event) =>
    event.type === 'fault.injecting' ? { ...event, loadsHost: true as const } : event,
  );
  const stalls = [stall(11_000, 500), stall(15_000, 1000), stall(25_000, 2000)];
  expect(stalledMs(runOf({ events: [...burn, ...stalls] }), { startMs: 0, endMs: 30_000 })).toBe(
    1000,
  );
});
