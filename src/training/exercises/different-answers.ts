import { flipBit } from '../../faults/disk/bit-flip.ts';
import { exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { type Exercise, awaitedMember, replaceMember, rescueAll, restoreAll } from '../exercise.ts';

const key = 'prices/tea';

export const differentAnswers: Exercise = {
  title: 'Customers see different prices',
  topic: 'Data',
  level: 3,
  alert:
    'A ticket from support: tea has another price whenever customers reload the page. No alert fires, and every member is healthy.',
  users: 'They take screenshots of the lower price.',
  async break({ cluster, traffic, random }) {
    const leader = await cluster.leader();
    const [wrong] = random.sample(cluster.except(leader), 1);
    const price = traffic.written.get(key)?.value.replace(/ cents$/, '');
    if (!wrong || price === undefined) throw new Error('there is no price to change');
    await wrong.stop();
    await cluster.inject(flipBit(wrong, 'db', { text: price }), { untilEnd: true });
    await wrong.start();
    const subject = `${wrong.name} to serve the wrong price`;
    await eventually({ subject, withinMs: 10_000, code: exitCode.couldNotRun }, async () => {
      const outcome = await wrong.client.perform({ kind: 'range', key }, { deadlineMs: 1000 });
      if (outcome.status !== 'ok' || outcome.result.kind !== 'range') return undefined;
      return outcome.result.kvs[0]?.value.startsWith(price) === false ? true : undefined;
    });
    const [other] = cluster.except(leader, wrong);
    return { names: { wrong: wrong.name, good: leader.name, other: `${other?.name}` } };
  },
  hints: [
    awaitedMember,
    {
      say: [
        'Ask every member for the price of tea: `for m in m1 m2 m3; do etcdctl get prices/tea --endpoints=$m:2379; done`',
        'Do the members have the same data? `etcdctl endpoint hashkv -w table --rev=REVISION` shows who differs. Take a revision that all have, from `etcdctl endpoint status -w fields`: orders go on.',
        'The database of {wrong} was damaged, and etcd does not repair it. Until you replace it, two members agree, and {wrong} does not.',
        'Replace the data of {wrong}: remove it with `etcdctl member remove`, delete /members/{wrong}/data/etcd, add it with `etcdctl member add`, set `--initial-cluster-state=existing`, and start it.',
      ],
    },
  ],
  explanation:
    'A bit flipped in the database file of {wrong}. The file has no checksums, so {wrong} serves what it reads, and its health is green. `etcdctl endpoint hashkv` shows the difference, and the majority is right. Let {wrong} copy the data from the others. Turn on the corruption checks of etcd, which would have raised an alarm.',
  solutions: [
    {
      title: 'Remove {wrong}, and add it with empty data',
      commands: replaceMember('{wrong}'),
    },
    {
      title: 'Stop everything, and restore the data of {good} and {other} on all members',
      commands: `
for m in {wrong} {other} {good}; do member stop $m; done
${rescueAll('{good} {other}')}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore a snapshot of {wrong} on all members',
      commands: `
etcdctl snapshot save /backups/now.db --endpoints={wrong}:2379
${restoreAll('/backups/now.db')}`,
      losesData: true,
    },
    { title: 'Restart {wrong}', commands: 'member stop {wrong}; member start {wrong}' },
  ],
};
