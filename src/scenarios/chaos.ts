import { drawSequence } from '../chaos/draw.ts';
import { earlierCombinations, keepSequence } from '../chaos/earlier-runs.ts';
import { performSequence } from '../chaos/perform.ts';
import { possibleOn, repertoire } from '../chaos/repertoire.ts';
import { faultNamed } from '../faults/registry.ts';
import { DrillError } from '../lib/errors.ts';
import { namesIn, someOf } from '../lib/parameters.ts';
import {
  choice,
  duration,
  integer,
  kill,
  membersSurvive,
  partition,
  pause,
  recover,
  scenario,
  sound,
  triggered,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Break the cluster at random, and look after it meanwhile: faults and operations that overlap or follow closely.',
    teaches:
      'Drills break what their authors had in mind, but bugs live in combinations: a member catches up from a snapshot while another defragments and the leader is paused. `drill shrink` reduces a failed run to the few actions that it takes.',
    external({ actions }) {
      if (actions === 'all') return [partition, pause];
      const names = chosen(actions, possibleOn({ isShared: true, members: [] }));
      return names.map((name) => ({ kind: faultNamed(name) }));
    },
    keepsData: true,
    matrix: { members: [3, 5] },
    parameters: {
      lasts: duration('1m', 'how long to go on, about'),
      together: integer({ min: 1, max: 5 }, 4, 'how many actions may overlap'),
      actions: someOf(Object.keys(repertoire), 'faults and operations to choose from'),
      choose: choice(
        ['well', 'by-chance'],
        'well',
        'whether to prefer new combinations, and moments at which something has just happened',
      ),
      leave: choice(['nothing', 'one-member-down'], 'nothing', 'what stays broken at the end'),
    },
    short: { lasts: '20s' },
    control: {
      set: { leave: 'one-member-down' },
      violates: ['timeline', 'converges'],
      because: 'a member that stays down does not have the latest writes',
    },
    cluster({ actions }) {
      if (namesIn(actions, Object.keys(repertoire)).every((name) => name === 'remove-member'))
        throw new DrillError(
          '`remove-member` removes only members that were added. Choose `actions=add-member,remove-member`.',
        );
      // Members that return soon need a snapshot from the leader, and a compaction lasts long enough to be interrupted.
      return {
        snapshotCount: 100,
        catchUpEntries: 20,
        portableFlags: ['--compaction-batch-limit=100'],
      };
    },
    // Old watches survive until `compact` is drawn.
    load: { compaction: false },
    assertions: [triggered(), membersSurvive(), ...sound()],
  },
  async (stage) => {
    const { cluster, random, parameters } = stage;
    const sequence = drawSequence({
      random,
      possible: chosen(parameters.actions, possibleOn(cluster)),
      members: cluster.members.length,
      lastsMs: parameters.lasts,
      together: cluster.isShared ? 1 : parameters.together,
      known: parameters.choose === 'well' ? earlierCombinations(stage.folder) : undefined,
    });
    keepSequence(stage.folder, sequence);
    await performSequence(stage, sequence);
    const [last] = cluster.except(await cluster.leader());
    if (parameters.leave === 'one-member-down' && last) {
      await cluster.inject(kill([last]), { untilEnd: true });
      await recover(stage, '5s');
    }
  },
);

/** Throws if an action that was named is not possible, or if none is. */
function chosen(actions: string, possible: readonly string[]): string[] {
  const asked = namesIn(actions, Object.keys(repertoire));
  const left = asked.filter((name) => !possible.includes(name));
  if (actions === 'all' ? possible.length === 0 : left.length > 0)
    throw new DrillError(`Not possible on this cluster: ${left.join(', ')}. Choose other actions.`);
  return possible.filter((name) => asked.includes(name));
}
