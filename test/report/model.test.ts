import { describe, expect, test } from 'vitest';
import { reportModel } from '../../src/report/model.ts';
import { partitionRun } from '../fixtures/recorded-run.ts';
import { memberState } from '../fixtures/run-builder.ts';
import { violatedVerdict } from '../fixtures/verdicts.ts';

describe('reportModel', () => {
  test('a journal without an end means that the run died in the open step', () => {
    const run = partitionRun();
    const model = reportModel({ ...run, events: run.events.filter((event) => event.t < 12_000) });
    expect(model.outcome).toEqual({
      kind: 'died',
      reasons: ['drill was killed during the run, so nothing was checked.'],
    });
    expect(model.headline).toContain('Drill was killed in “isolate m1”');
    expect(model.faults).toMatchObject([{ state: 'injected', endMs: model.durationMs }]);
    expect(model.steps.at(-1)).toMatchObject({ name: 'isolate m1', outcome: 'running' });
  });

  test('a journal that lacks only its end does not claim that nothing was checked', () => {
    const run = partitionRun();
    const events = run.events.filter(({ type }) => type !== 'run.ended');
    const { outcome, headline } = reportModel({ ...run, events });
    expect(outcome.kind).toBe('died');
    for (const text of [headline, outcome.reasons[0]])
      expect(text).toContain('results of checks or of the cleanup may be missing');
  });

  test('rejects a run without its first event', () => {
    const run = partitionRun();
    expect(() => reportModel({ ...run, events: run.events.slice(1) })).toThrow(
      'The run has no `run.started` event, so there is nothing to report.',
    );
  });

  test('includes the operations that prove a violation', () => {
    const run = partitionRun({ verdicts: [violatedVerdict] });
    const operations = [...run.history.operations()];
    const { proofs } = reportModel(run);
    expect(proofs.map(({ id, others, operations: shown }) => [id, others, shown])).toEqual([
      [
        'proof-1-1',
        1,
        [
          { position: 512, operation: operations[512] },
          { position: 513, operation: operations[513] },
        ].toSorted((a, b) => (a.operation?.invokedMs ?? 0) - (b.operation?.invokedMs ?? 0)),
      ],
    ]);
  });

  test('has no figure for a fault that was not verified', () => {
    const run = partitionRun();
    const events = run.events.filter(({ type }) => type !== 'fault.proved');
    const labels = reportModel({ ...run, events }).keyFigures.map(({ label }) => label);
    expect(labels).not.toContain('Fault active');
  });

  test('says that the figure for several faults is the longest', () => {
    const run = partitionRun();
    const events = run.events.flatMap((event): (typeof event)[] =>
      'fault' in event ? [event, { ...event, fault: 'second' }] : [event],
    );
    const labels = reportModel({ ...run, events }).keyFigures.map(({ label }) => label);
    expect(labels).toContain('Longest fault');
    expect(labels).not.toContain('Fault active');
  });

  test('a fault is not active after its member was removed', () => {
    const run = partitionRun();
    const events = run.events.flatMap((event) =>
      event.type === 'fault.injected'
        ? [event, memberState('m1', 'removed', event.t + 1000)]
        : event,
    );
    expect(reportModel({ ...run, events }).keyFigures).toContainEqual(
      expect.objectContaining({ label: 'Fault active', value: 1000 }),
    );
  });

  test('sorts the key figures by importance, and marks a missed limit', () => {
    const { keyFigures } = reportModel(partitionRun());
    expect(keyFigures.map(({ label }) => label)).toEqual([
      'Time to elect',
      'RTO of the cluster',
      'RPO: acknowledged writes lost',
      'Fault active',
      'Acknowledged writes',
    ]);
    expect(keyFigures.filter(({ missedBound }) => missedBound)).toEqual([]);
    expect(reportModel(partitionRun({ verdicts: [violatedVerdict] })).keyFigures).toContainEqual({
      label: 'RPO: acknowledged writes lost',
      isInSummary: true,
      value: 2,
      unit: 'count',
      bound: 0,
      missedBound: true,
    });
  });
});
