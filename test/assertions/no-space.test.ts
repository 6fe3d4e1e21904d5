import { describe, expect, test } from 'vitest';
import { noSpace } from '../../src/assertions/no-space.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { membership, notOk, ok, put, read, runOf, three, load } from '../fixtures/run-builder.ts';

const judge = (operations: readonly Operation[], seen: readonly JournalEvent[] = events) =>
  noSpace({ again: '2s' }).judge(runOf({ events: seen, operations }));

const raised: JournalEvent = {
  type: 'observation',
  t: 1000,
  name: 'alarm',
  data: { alarm: 'NOSPACE' },
};
const disarmed: JournalEvent = { type: 'observation', t: 5000, name: 'disarmed', data: {} };
const events = [raised, disarmed];
const full = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
const aPut = { kind: 'put', key: 'k', value: 'v' } as const;
const aDelete = { kind: 'delete', key: 'k' } as const;
const gone = { kind: 'delete', revision: 9, deleted: 1 } as const;

const refused = (member: string) => notOk('unknown', aPut, { at: 2000, member }, full);
const asked = three.flatMap((member) => [
  refused(member),
  read('k', 8, { at: 2100, member }),
  ok(aDelete, gone, { at: 2200, member }),
]);
const again = put('k', 10, { at: 5500 });
const stillFull = (at: number) => notOk('unknown', aPut, { at }, full);

describe('no-space', () => {
  test('passes if only puts are refused, and puts are accepted again later', () => {
    expect(judge([...asked, again])).toMatchObject({
      status: 'held',
      summary:
        'Puts accepted 505 ms after the alarm was cleared (limit 2 s); 3 puts refused before',
      counts: { puts: 3, reads: 3, deletes: 3 },
      measurements: [
        { name: 'puts.outage', value: 4505, unit: 'ms' },
        { name: 'puts.again', value: 505, unit: 'ms', bound: 2000 },
      ],
    });
  });

  test('does not pass if the database is full again after one put', () => {
    expect(judge([...asked, again, stillFull(6000)])).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('The database was full again at 6 s'),
    });
    expect(judge([...asked, stillFull(5200), again]).status).toBe('held');
  });

  test.for(['NOSPACE', 'CORRUPT'])('%s during the outage begins no second one', (alarm) => {
    const more = { ...raised, t: 3000, data: { alarm } } as JournalEvent;
    expect(judge([...asked, again], [raised, more, disarmed]).status).toBe('held');
  });

  test('does not blame etcd if the scenario left out the end of the alarm', () => {
    expect(judge([...asked, again], [raised])).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('did not record that it was cleared'),
    });
    const undeleted = notOk('unknown', aDelete, { at: 2300 }, full);
    expect(judge([...asked, undeleted, again], [raised]).status).toBe('violated');
    const late = [stillFull(8000), put('k', 10, { at: 9000 }), put('k', 11, { at: 15_000 })];
    expect(judge([...asked, ...late], [...events, { ...raised, t: 12_000 }]).status).toBe(
      'violated',
    );
  });

  test('nor if it left out the end of the first of two alarms', () => {
    const second = [raised, { ...raised, t: 4000 }, disarmed];
    expect(judge([...asked, put('k', 9, { at: 3000 }), again], second)).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('did not record that it was cleared'),
    });
    expect(judge([...asked, put('k', 9, { at: 4500 }), again], second).status).toBe('violated');
    const slow = second.with(2, { ...disarmed, data: { beganMs: 2900 } });
    expect(judge([...asked, put('k', 9, { at: 3000 }), again], slow).status).toBe('held');
    const twice = [...asked, put('k', 9, { at: 3000 }), stillFull(4200), again];
    expect(judge(twice, slow).summary).toContain('did not record that it was cleared');
    const later = second.with(2, { ...disarmed, data: { beganMs: 3500 } });
    expect(judge([...asked, put('k', 9, { at: 3000 }), again], later).status).toBe('inconclusive');
  });

  test('fails a delete that is refused while the alarm is being cleared', () => {
    const slow = events.with(1, { ...disarmed, data: { beganMs: 2900 } });
    const undeleted = notOk('unknown', aDelete, { at: 4200 }, full);
    expect(judge([...asked, undeleted, again], slow).summary).toContain('Delete refused');
    expect(judge([...asked, stillFull(4200), again], slow).status).toBe('held');
  });

  test('counts no request that was rightly answered while the alarm was being cleared', () => {
    const slow = events.with(1, { ...disarmed, data: { beganMs: 2900 } });
    const meanwhile = [stillFull(4200), read('k', 8, { at: 4300 })];
    expect(judge([...asked, ...meanwhile, again], slow).counts).toEqual({
      puts: 3,
      reads: 3,
      deletes: 3,
    });
  });

  test('takes an alarm for a second one only if a put was refused before its end', () => {
    const slow = [raised, { ...raised, t: 4000 }, { ...disarmed, data: { beganMs: 2900 } }];
    const afterwards = [put('k', 9, { at: 3000 }), read('k', 9, { at: 4200 }), stillFull(5200)];
    expect(judge([...asked, ...afterwards, again], slow).status).toBe('held');
  });

  test('reports a delete that is refused during the second alarm once', () => {
    const twice = [...events, { ...raised, t: 6000 }, { ...disarmed, t: 7000 }];
    const undeleted = notOk('unknown', aDelete, { at: 6500 }, full);
    const operations = [...asked, again, undeleted, put('k', 11, { at: 7500 })];
    expect(judge(operations, twice)).toHaveProperty('violations.length', 1);
  });

  test('ignores other alarms', () => {
    const corrupt = { ...raised, data: { alarm: 'CORRUPT' } } as JournalEvent;
    expect(judge([again], [corrupt]).status).toBe('not-exercised');
  });

  test('does not expect requests to a learner', () => {
    const learner = membership('m4', 'learner', 500);
    expect(judge([...asked, again], [learner, ...events]).status).toBe('held');
  });

  test('rejects a put acknowledged during the alarm', () => {
    expect(judge([...asked, put('k', 9, { at: 3000 }), again])).toMatchObject({
      status: 'violated',
      summary:
        'Put acknowledged while out of space: put #9 of client 1 (key "k", acknowledged at revision 9 by m1), sent at 3 s',
      violations: [{ operations: [9] }],
    });
  });

  test('accepts a put acknowledged while the alarm is being cleared', () => {
    const began: JournalEvent = { ...disarmed, data: { beganMs: 4990 } };
    const operations = [...asked, put('k', 9, { at: 4988 }), again];
    expect(judge(operations, [raised, began])).toMatchObject({ status: 'held' });
    expect(judge(operations, [raised, disarmed])).toMatchObject({ status: 'violated' });
  });

  test('rejects a refused delete, because deletes free space', () => {
    const stuck = notOk('failed', aDelete, { at: 3000, member: 'm2' }, full);
    expect(judge([...asked, stuck, again])).toMatchObject({ status: 'violated' });
  });

  test('treats a timeout as no evidence, and names the member that did not answer', () => {
    const late = notOk('failed', { kind: 'range', key: 'k' }, { at: 2100, member: 'm3' });
    const others = asked.filter(
      ({ member, request }) => member !== 'm3' || request.kind !== 'range',
    );
    expect(judge([...others, late, again])).toMatchObject({
      status: 'inconclusive',
      summary: 'No read was tried on m3 while out of space',
    });
  });

  test('rejects puts that are accepted again too late or never', () => {
    expect(judge([...asked, stillFull(7500), put('k', 10, { at: 8000 })])).toMatchObject({
      status: 'violated',
      summary: 'Puts accepted only 3 s after the alarm was cleared (limit 2 s)',
    });
    expect(judge([...asked, stillFull(7500)])).toMatchObject({
      status: 'violated',
      summary: 'No put was acknowledged after the alarm was cleared at 5 s',
    });
    expect(judge(asked, [raised])).toMatchObject({
      status: 'violated',
      summary: 'The alarm NOSPACE was never cleared',
    });
  });

  test('does not blame etcd for a time in which no client sent a put', () => {
    for (const later of [[], [stillFull(5100)], [put('k', 10, { at: 8000 })]])
      expect(judge([...asked, ...later])).toMatchObject({
        status: 'inconclusive',
        summary:
          'Too few puts were tried to tell whether they were accepted within 2 s after the alarm was cleared',
      });
  });

  test('is inconclusive if the run was stopped before puts could be accepted again', () => {
    for (const seen of [[raised], events])
      expect(judge(asked, [...load(), ...seen])).toMatchObject({
        status: 'inconclusive',
        summary: 'The run was stopped before puts were accepted again',
      });
    const ended = [...load({ endMs: 9000 }), ...events];
    expect(judge([...asked, stillFull(7500)], ended).status).toBe('violated');
  });

  test('is inconclusive if the drill broke off before it cleared the alarm', () => {
    const step = 'Compact to the current revision';
    const judged = (exitCode: number, lastedMs = 0) =>
      judge(asked, [
        ...load({ endMs: 40_000 }),
        raised,
        { type: 'step.started', t: 3000, step },
        { type: 'stall', t: 30_000, where: 'drill', lastedMs },
        { type: 'step.ended', t: 33_000, step, outcome: 'failed', exitCode },
      ]);
    expect(judged(2)).toMatchObject({
      status: 'inconclusive',
      summary: `The alarm was not cleared, because "${step}" failed`,
    });
    expect(judged(1).status).toBe('violated');
    expect(judged(1, 20_000).status).toBe('inconclusive');
  });

  test('judges every time that the database is full', () => {
    const later = (event: JournalEvent): JournalEvent => ({ ...event, t: event.t + 10_000 });
    const twice = [...events, ...events.map(later)];
    const moved = asked.map((operation) => ({
      ...operation,
      invokedMs: operation.invokedMs + 10_000,
      returnedMs: operation.returnedMs + 10_000,
    }));
    const operations = [...asked, again, ...moved];
    expect(judge([...operations, put('k', 12, { at: 15_600 })], twice)).toMatchObject({
      status: 'held',
      summary: expect.stringMatching(/505 ms .* 605 ms/),
      counts: { puts: 6 },
    });
    expect(judge([...operations, put('k', 12, { at: 16_000, tookMs: 2000 })], twice)).toMatchObject(
      {
        status: 'violated',
        summary: 'Puts accepted only 3 s after the alarm was cleared (limit 2 s)',
      },
    );
    expect(judge([...asked, again, stillFull(17_500)], twice).status).toBe('violated');
  });

  test('is skipped without the alarm', () => {
    expect(judge([again], [])).toMatchObject({ status: 'not-exercised' });
  });
});

test('is inconclusive if the database was full, but the scenario recorded no alarm', () => {
  expect(judge(asked, [])).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining("observe('alarm', { alarm: 'NOSPACE' })") as string,
  });
});

test('does not blame etcd for a time from another clock', () => {
  const wrong = { ...disarmed, data: { beganMs: 1.8e12 } };
  expect(judge([...asked, again], [raised, wrong]).status).toBe('inconclusive');
});
