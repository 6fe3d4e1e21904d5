import { expect, test } from 'vitest';
import { stepsWithId } from '../../src/facts/steps.ts';
import { runOf } from '../fixtures/run-builder.ts';

// As in stored journals, whose steps have no roles.
const steadyStep = 'Wait for a steady state';
const finalStep = 'Check the final state';
const steps = [
  { step: 'Start the cluster' },
  { step: steadyStep },
  { step: 'Start m1' },
  { step: 'Start m2', id: 'second' },
  { step: 'Start the cluster' },
  { step: 'Keep the load running until m1 is back' },
  { step: 'Keep the load running until 500 operations' },
  { step: finalStep },
];
const run = runOf({ events: steps.map((step, t) => ({ type: 'step.started', t, ...step })) });

test.for([
  ['second', ['Start m2']],
  ['Start', ['Start m1', 'Start m2', 'Start the cluster']],
  ['Keep', ['Keep the load running until m1 is back']],
  ['Wait', []],
  ['Check', []],
] as const)('`%s` names the steps %j', ([id, names]) => {
  expect(stepsWithId(run, id).map(({ name }) => name)).toEqual(names);
});

test('steps with roles are known by these, and not by their titles', () => {
  const own = [
    { step: 'Boot', role: { kind: 'added' } },
    { step: 'Calm down', role: { kind: 'steady' } },
    { step: steadyStep },
    { step: finalStep },
    { step: 'Compare', role: { kind: 'added' } },
  ] as const;
  const events = own.map((step, t) => ({ type: 'step.started', t, ...step }) as const);
  expect(stepsWithId(runOf({ events }), '').map(({ name }) => name)).toEqual([
    steadyStep,
    finalStep,
  ]);
});

test('attaching to a cluster is no step of the scenario', () => {
  const titles = ['Attach to the cluster', steadyStep, 'Attach keys to leases'];
  const events = titles.map((step, t) => ({ type: 'step.started', t, step }) as const);
  expect(stepsWithId(runOf({ events }), 'Attach')).toMatchObject([{ name: titles[2] }]);
});

test.for([
  [[steadyStep, steadyStep, finalStep], 'Wait', [1]],
  [[steadyStep, finalStep, finalStep], 'Check', [1]],
  [[steadyStep, 'Rest', 'Start Prometheus'], 'Start', [2]],
  [[steadyStep, 'Start Prometheus'], 'Start', []],
  [['Start the cluster'], 'Start', []],
  [['Start the cluster', 'Start an API server', steadyStep, 'Start m1'], 'Start', [3]],
  [[steadyStep, 'Start Prometheus', 'Evaluate the alert rules'], 'Start', []],
] as const)(
  'of the steps %j, those of the scenario that begin with %s are %j',
  ([all, id, own]) => {
    const events = all.map((step, t) => ({ type: 'step.started', t, step }) as const);
    expect(stepsWithId(runOf({ events }), id).map(({ startMs }) => startMs)).toEqual(own);
  },
);

test('the wait for alerts does not hide a step that begins like its id', () => {
  const own = [
    { step: steadyStep },
    { step: 'Start Prometheus' },
    { step: 'Evaluate the alert rules' },
    { step: 'clear the cache' },
    { step: 'Wait until the alerts have cleared', id: 'clear' },
  ];
  const events = own.map((step, t) => ({ type: 'step.started', t, ...step }) as const);
  expect(stepsWithId(runOf({ events }), 'clear')).toMatchObject([{ name: 'clear the cache' }]);
});
