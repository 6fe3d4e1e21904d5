import { describe, expect, test } from 'vitest';
import { onEngine } from '../fixtures/docker/docker.ts';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

interface Variant {
  readonly title: string;
  readonly words: string;
  readonly members: number;
  /** Number of isolated members. */
  readonly cutOff: number;
  /** Whether the leader is in the minority, so that the majority must elect a new one. */
  readonly elects: boolean;
  readonly etcd?: string;
}

// Larger clusters have fewer clients on the majority side, so they need the default of 10 s.
const variants: readonly Variant[] = [
  {
    title: 'a follower without any traffic',
    words: '--set hold=6s --set target=follower --set scope=all',
    members: 3,
    cutOff: 1,
    elects: false,
  },
  {
    title: 'a majority of three',
    words: '--set hold=6s --set target=majority',
    members: 3,
    cutOff: 2,
    elects: false,
  },
  {
    title: 'the largest minority of five, with the leader',
    words: '--members 5 --set target=minority',
    members: 5,
    cutOff: 2,
    elects: true,
  },
  { title: 'the leader of seven', words: '--members 7', members: 7, cutOff: 1, elects: true },
  {
    title: 'reconnecting as after a real outage',
    words: '--set hold=6s --set heal=natural',
    members: 3,
    cutOff: 1,
    elects: true,
  },
  {
    title: 'etcd 3.5',
    words: '--set hold=6s --etcd 3.5.16',
    members: 3,
    cutOff: 1,
    elects: true,
    etcd: '3.5.16',
  },
  {
    title: 'etcd 3.4',
    words: '--set hold=6s --etcd 3.4.23',
    members: 3,
    cutOff: 1,
    elects: true,
    etcd: '3.4.23',
  },
];

describe('`drill run partition` passes for', () => {
  const small = variants.filter(({ members }) => members === 3);
  const large = variants.filter(({ members }) => members > 3);
  test.concurrent.each(small)('$title', expectPass);
  test.each(large)('$title', expectPass);
});

test('a scenario whose faults overlap is judged by what was cut and down at each moment', async () => {
  await using file = await scenarioFile('overlapping-faults');
  await using run = await startRun([file.path]);
  const { exitCode, stdout } = await run.ended;
  expect(exitCode, endingWithReasons(stdout)).toBe(0);
  expect(stdout).toMatch(/New leader .*slowest of 2 elections/);
});

async function expectPass({ words, members, cutOff, elects, etcd }: Variant): Promise<void> {
  await using run = await startRun(['partition', ...words.split(' ')]);
  const { exitCode, stdout } = await run.ended;
  const json = run.json();
  // Now and then, 3.4.23 really sends progress notifications too early, or hides a deletion.
  const violated = json.verdicts.filter(({ status }) => status === 'violated');
  const hasKnownBug =
    etcd === '3.4.23' &&
    violated.length > 0 &&
    violated.every((verdict) => /Known etcd bug (?:15220|18089)/.test(JSON.stringify(verdict)));
  expect(exitCode, endingWithReasons(stdout)).toBe(hasKnownBug ? 1 : 0);
  expect(json.members).toHaveLength(members);
  expect(json.members.every(({ version }) => etcd === undefined || version === etcd)).toBe(true);
  expect(json.faults).toMatchObject([{ state: 'healed', proof: 'proved' }]);
  const cut = run.events().find((event) => event.type === 'fault.injecting')?.cut;
  expect(cut?.links).toHaveLength(2 * cutOff * (members - cutOff));
  const terms = new Set(json.leaders.flatMap(({ leader, term }) => (leader ? [term] : [])));
  expect(terms.size > 1).toBe(elects);
  const exercised = json.verdicts.find(({ assertion }) => assertion === 'exercised');
  expect(exercised?.status).toBe('held');
  const short = exercised?.summary.includes('(usually 10 s)');
  expect(short).toBe(words.includes('hold=6s'));
  expect(await onEngine(run.name)).toEqual([]);
}
