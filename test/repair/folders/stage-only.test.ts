import { expect, test } from 'vitest';
import type { GivenFlags } from '../../../src/cli/restore/restore-flags.ts';
import { requireStageable } from '../../../src/cli/restore/stage-only.ts';
import { performSteps } from '../../../src/repair/perform.ts';
import { unfinishedIn } from '../../../src/repair/restore/progress.ts';
import { stageOnlySteps } from '../../../src/repair/restore/stage-only.ts';
import { watchLeader } from '../../../src/repair/restore/watch-leader.ts';
import { runCommand, type Step } from '../../../src/repair/step.ts';
import { copyOf, find, type Hosts, names, newHosts, useHosts } from './hosts.ts';
import { everywhere, perform, restoredBy, serving } from './perform.ts';
import { lapseLocks, planned, restore, surveyOf } from './repairs.ts';
import { brokenRules } from './rules.ts';

useHosts();

interface Raft {
  leader: string | undefined;
  raftTerm: number;
  answering: readonly string[];
}
const ledBy = (leader: string | undefined): Raft => ({ leader, raftTerm: 2, answering: names });

async function stepsOf(hosts: Hosts, held: AsyncDisposableStack, raft: Raft) {
  const plan = await planned(hosts);
  const ask = async () =>
    raft.answering.map((name) => ({
      name,
      memberId: name,
      raftTerm: raft.raftTerm,
      ...(raft.leader && { leader: raft.leader }),
    }));
  const watch = await watchLeader(plan.survey.sites, held, ask);
  return { watch, steps: stageOnlySteps({ ...plan, lock: { ...plan.lock, held } }, watch) };
}

interface Staged {
  readonly raft?: Raft;
  readonly signal?: AbortSignal;
  /** Happens after the first command that copies the backup. */
  readonly meanwhile?: () => void;
  readonly begun?: string[];
}

/** Performs the steps as drill does, with their cleanup. */
async function stage(hosts: Hosts, options: Staged = {}): Promise<void> {
  const { raft = ledBy('m1'), signal = new AbortController().signal, begun = [] } = options;
  await using held = new AsyncDisposableStack();
  held.defer(() => lapseLocks(hosts));
  const { steps, watch } = await stepsOf(hosts, held, raft);
  const happen = async (): Promise<string> => {
    options.meanwhile?.();
    await watch.check();
    return '';
  };
  const happening = { script: '', shell: { run: happen, print: () => '' } };
  const withEvent = (step: Step): Step =>
    step.id === 'stage'
      ? { ...step, commands: (step.commands ?? []).map((all) => all.toSpliced(2, 0, happening)) }
      : step;
  await performSteps(steps.map(withEvent), {
    recorder: { nowMs: () => 0, write: () => undefined },
    signal,
    onStart: ({ id, title }) => void (id === 'stage' && begun.push(title.slice(-2))),
    onProgress: () => undefined,
    onEnd: () => expect(brokenRules(hosts)).toEqual([]),
  });
}

const filesOf = (hosts: Hosts): string[] =>
  find(hosts, '**').filter((path) => !path.includes('drill-lock.'));

test('stages on one host at a time, the leader last, and leaves the files as they were', async () => {
  const hosts = newHosts();
  const [before, begun, copies] = [filesOf(hosts), [], [] as number[]];
  const meanwhile = () => copies.push(find(hosts, '**/{backup.db,*.restored-*}').length);
  await stage(hosts, { begun, meanwhile });
  expect({ begun, copies }).toEqual({ begun: ['m2', 'm3', 'm1'], copies: [1, 1, 1] });
  expect(filesOf(hosts)).toEqual(before);
  expect(serving(hosts)).toEqual(everywhere('old'));
});

test('killed after any command on a host, it is no restore, and the next one or a restore cleans up', async () => {
  const hosts = newHosts();
  const before = filesOf(hosts);
  const { steps } = await stepsOf(hosts, new AsyncDisposableStack(), ledBy('m1'));
  const [lock, , first] = steps.map(({ commands = [] }) => commands.flat());
  for (const each of lock ?? []) await runCommand(each);
  for (const each of first ?? []) {
    await runCommand(each);
    const killed = copyOf(hosts);
    lapseLocks(killed);
    expect(filesOf(killed)).not.toEqual(before);
    expect(unfinishedIn(await surveyOf(killed))).toBeUndefined();
    await stage(killed);
    expect(filesOf(killed)).toEqual(before);
  }
  lapseLocks(hosts);
  const { length } = find(hosts, '**/*stage-only*');
  const restored = await perform(hosts, restore(hosts, { backup: 'b' }));
  expect(serving(hosts)).toEqual(restoredBy(restored));
  expect([length > 0, find(hosts, '**/*stage-only*')]).toEqual([true, []]);
});

test('keeps the state and the old data of a finished restore', async () => {
  const hosts = newHosts();
  await perform(hosts, restore(hosts));
  const before = filesOf(hosts);
  await stage(hosts);
  expect(filesOf(hosts)).toEqual(before);
});

test.for([
  ['a new term', { raftTerm: 3 }, 'An election began, so drill ended the staging.'],
  ['a lost leader', { leader: undefined }, 'An election began'],
  ['silence', { answering: [] }, 'No member answers any more'],
] as const)('ends at %s, and removes its copy', async ([, change, message]) => {
  const hosts = newHosts();
  const [before, begun, raft] = [filesOf(hosts), [], ledBy('m3')];
  const meanwhile = () => Object.assign(raft, change);
  await expect(stage(hosts, { raft, begun, meanwhile })).rejects.toThrow(message);
  expect(begun).toEqual(['m1']);
  expect(filesOf(hosts)).toEqual(before);
});

test('removes its copy after Ctrl-C, and after a failed write', async () => {
  const hosts = newHosts();
  const before = filesOf(hosts);
  const pressed = new AbortController();
  const press = () => pressed.abort(new Error('interrupted'));
  await expect(stage(hosts, { signal: pressed.signal, meanwhile: press })).rejects.toThrow(
    'interrupted',
  );
  expect(filesOf(hosts)).toEqual(before);
  await expect(stage(hosts, { meanwhile: () => (hosts.failingWrite = 1) })).rejects.toThrow(
    'No space left',
  );
  expect(filesOf(hosts)).toEqual(before);
});

test('refuses without a leader or a spare member, unless no member runs', async () => {
  const hosts = newHosts();
  await expect(stage(hosts, { raft: ledBy(undefined) })).rejects.toThrow('No leader answers');
  const raft = { ...ledBy('m1'), answering: ['m1', 'm2'] };
  await expect(stage(hosts, { raft })).rejects.toThrow('Only 2 of 3 members have the leader');
  hosts.running.clear();
  await expect(stage(hosts, { raft: ledBy(undefined) })).resolves.toBeUndefined();
});

test('refuses during an unfinished restore, also one that began after its plan', async () => {
  const hosts = newHosts();
  await using held = new AsyncDisposableStack();
  const [lock] = (await stepsOf(hosts, held, ledBy('m1'))).steps;
  const { id } = await perform(hosts, restore(hosts), 'stop');
  const survey = await surveyOf(hosts);
  expect(() => requireStageable(survey, { on: 'prod.yaml' } as GivenFlags)).toThrow(
    new RegExp(`^Cannot stage a backup, because .* is unfinished\\..*--undo --id ${id}$`, 's'),
  );
  for (const each of lock?.commands?.flat() ?? [])
    await expect(runCommand(each)).rejects.toThrow('Another restore has begun here');
});

test('refuses if it would leave out a host', async () => {
  const unreachable = [{ host: 'h4', reason: 'No route.', answers: false }];
  const survey = { ...(await surveyOf(newHosts())), unreachable };
  expect(() => requireStageable(survey, {} as GivenFlags)).toThrow(
    'Cannot stage a backup on every host, because drill does not reach h4. No route.',
  );
});
