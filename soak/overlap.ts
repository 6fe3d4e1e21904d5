/**
 * Two random faults or steps at once, on a healthy etcd. A run that fails shows a false alarm of a check, or a bug of etcd.
 * Some combinations cannot be judged, and are inconclusive.
 */
import type { Fault } from '../src/cluster/fault.ts';
import type { Member } from '../src/cluster/member.ts';
import * as drill from '../src/index.ts';

/** Does something to a member, and returns how to undo it. */
type Action = (stage: drill.Stage, member: Member) => Promise<() => Promise<void>>;

const fault =
  (make: (member: Member, others: Member[]) => Fault): Action =>
  async ({ cluster }, member) => {
    const made = make(member, cluster.except(member));
    const active = await cluster.inject(made, { untilEnd: true });
    return () => (made.undo === 'irreversible' ? member.start() : active.heal());
  };

const step =
  (down: 'kill' | 'stop' | 'pause', up: 'start' | 'resume'): Action =>
  async (_, member) => {
    await member[down]();
    return () => member[up]();
  };

/** A cut cannot be verified on a link that another one of these has taken away. */
const exclusive = [
  fault((member) => drill.crashLoop(member)),
  fault((member, others) => drill.partition([member], others)),
  fault((member, others) => drill.partition([member], others, { direction: 'inbound' })),
  fault((member, others) => drill.partition([member], others, { heal: 'natural' })),
  fault((member, others) => drill.partition([member], others.slice(1))),
  fault((member, others) =>
    drill.repeatedly(drill.partition([member], others), { onMs: 2500, offMs: 1500 }),
  ),
];

const rest = [
  fault((member, others) => drill.partition([member], others, { scope: 'client' })),
  ...[drill.kill, drill.stop, drill.pause, drill.powerLoss].map((make) =>
    fault((member) => make([member])),
  ),
  ...[drill.diskStall, drill.diskReadOnly, drill.wrongFlag].map((make) =>
    fault((member) => make(member)),
  ),
  step('kill', 'start'),
  step('stop', 'start'),
  step('pause', 'resume'),
];

export default drill.scenario(
  {
    summary: 'Break two members at once, each in a random way. No check may fail.',
    matrix: { members: [3] },
    cluster: { disks: { data: 400 * 2 ** 20 } },
    load: { defrag: false, ratePerSecond: 120 },
    assertions: [
      drill.elects(),
      drill.recoversWithin('6s'),
      drill.isolatedRefuses(),
      drill.membersSurvive(),
      ...drill.sound(),
    ],
  },
  async (stage) => {
    const { cluster, load, random } = stage;
    const pick = <T>(items: readonly T[]): T => items[random.integer(items.length)]!;
    const inAnyOrder = <T>(two: T[]): T[] => pick([two, two.toReversed()]);
    const members = inAnyOrder(random.sample(cluster.members, 2));
    const one = pick([...exclusive, ...rest]);
    // An outage by two stalls or two forced exits counts in full.
    const actions = inAnyOrder([one, pick(rest.filter((other) => other !== one))]);
    await stage.step('Break two members', async () => {
      const undos = [];
      for (const [index, action] of actions.entries()) {
        undos.push(await action(stage, members[index]!));
        await load.run(pick(index === 0 ? ['200ms', '2s'] : ['1s', '3s', '7s']));
      }
      for (const undo of inAnyOrder(undos)) {
        await undo();
        await load.run(pick(['200ms', '3s']));
      }
    });
    await drill.recover(stage);
  },
);
