import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import {
  choice,
  DrillError,
  duration,
  hasFlaw,
  leaderLast,
  membersSurvive,
  pathOf,
  patientMs,
  rebuildMember,
  republishMembers,
  runPreflight,
  scenario,
  sound,
  type Stage,
  upgradeCluster,
  version,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Upgrade a cluster one member after another under load. No acknowledged write may be lost, and writes pause only briefly.',
    teaches:
      'An upgrade interrupts writes for a few hundred milliseconds if the leader is upgraded last and transfers leadership first. You can roll back until the last member runs the new version. Then the cluster version changes, and going back requires a downgrade. etcd itself prevents few mistakes: 3.7 before 3.7.4 panics on WAL entries written by 3.5, members promoted from learners before 3.5.26 turn back into learners under 3.6, and skipping a minor version may even appear to work. The pre-flight check blocks all three and says what to do first.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      from: version('3.5.35', 'version at the start'),
      to: version('3.7.3', 'version at the end'),
      path: choice(
        ['safe', 'straight'],
        'safe',
        'through every minor version and required patch release, or directly',
      ),
      preflight: choice(
        ['on', 'off'],
        'on',
        'whether to run the pre-flight check before each step and do what it requires',
      ),
      rollback: choice(
        ['never', 'each-step'],
        'never',
        'whether to roll each member back and upgrade it again, as long as that is possible',
      ),
      learners: choice(
        ['none', 'promoted'],
        'none',
        'whether two members joined as learners and were promoted',
      ),
      ending: choice(
        ['stop', 'kill'],
        'stop',
        'how to stop a member; a graceful stop takes 7 s while watches are open',
      ),
      rest: duration('2s', 'pause between two members'),
    },
    short: { ending: 'kill', rest: '200ms' },
    control: {
      set: { preflight: 'off' },
      violates: ['timeline', 'members-survive', 'converges'],
      because:
        'no member writes a snapshot under 3.6, so 3.7 replays entries written by 3.5 and panics',
    },
    cluster: ({ from }) => ({ etcd: [from] }),
    images: ({ from, to, path, preflight }) => {
      const versions = pathOf(from, to, path);
      if (!lt(from, to))
        throw new DrillError(
          `${to} is not newer than ${from}. Use \`drill run downgrade\` to downgrade.`,
        );
      if (preflight === 'on') refuseSkipped(versions);
      return versions.slice(1);
    },
    // Members whose releases check permissions differently would diverge.
    load: { defrag: false, users: false },
    assertions: [membersSurvive(), writeGapWithin('3s', { during: 'change-version' }), ...sound()],
  },
  async (stage) => {
    const { from, to, path, preflight, rollback, learners, rest, ending } = stage.parameters;
    const pace = { rest, ending };
    const promoted = learners === 'promoted' ? await promoteTwo(stage) : [];
    let oldEntriesUpTo: number | 'unknown' = minorOf(from) < 6 ? 'unknown' : 0;
    let now = from;
    for (const next of pathOf(from, to, path).slice(1)) {
      const needsPublishing = promoted.length > 0 && minorOf(now) === 5 && minorOf(next) === 6;
      if (preflight === 'on' && needsPublishing && !hasFlaw(now, '19557'))
        await republishMembers(stage, pace);
      if (preflight === 'on') await runPreflight(stage, next, { oldEntriesUpTo, promoted }, pace);
      await upgradeCluster(stage, next, { rollBack: rollback === 'each-step', ...pace });
      if (oldEntriesUpTo === 'unknown' && minorOf(next) >= 6)
        oldEntriesUpTo = await lastEntry(stage);
      now = next;
    }
    await stage.step('Keep writing', () => stage.load.run(rest));
  },
);

/** Throws before the run for what the pre-flight check would block in the middle of it. */
function refuseSkipped(versions: readonly string[]): void {
  for (const [index, next] of versions.entries()) {
    const before = versions[index - 1] ?? next;
    if (minorOf(next) - minorOf(before) <= 1) continue;
    throw new DrillError(
      `${before} to ${next} skips a minor version, which etcd does not support. Remove \`--set path=straight\`, or add \`--set preflight=off\` to see what happens.`,
    );
  }
}

/** Rebuilds two followers as learners and promotes them. */
async function promoteTwo(stage: Stage): Promise<string[]> {
  const chosen = (await leaderLast(stage)).slice(0, 2);
  for (const member of chosen) await rebuildMember(stage, member);
  return chosen.map(({ name }) => name);
}

/** The highest index of all entries written so far. */
async function lastEntry({ cluster }: Stage): Promise<number> {
  const statuses = await Promise.all(cluster.members.map(({ admin }) => admin.status(patientMs)));
  return Math.max(...statuses.map(({ raftIndex }) => raftIndex));
}
