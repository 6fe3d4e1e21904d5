import {
  converges,
  durable,
  integer,
  membersSurvive,
  nameList,
  scenario,
  triggered,
  writeKeys,
} from '../../index.ts';

/** Every transaction compares this many keys, so that applying it takes milliseconds. */
const compared = 3000;
const prefix = 'drill/load/';

export default scenario(
  {
    summary:
      'Kill members in the middle of transactions that compare thousands of keys. All members must end with the same data (etcd #13766).',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      rounds: integer(
        { min: 1, max: 50 },
        6,
        'number of kills, alternating between one member and all',
      ),
    },
    // Short batches end more often in the middle of a transaction.
    cluster: { backendBatchIntervalMs: 10 },
    load: { clients: 12, mix: { 'range-txn': 1, get: 3 }, ratePerSecond: 800, prefix },
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async ({ cluster, client, load, step, trigger, random, parameters: { rounds } }) => {
    const leader = await cluster.leader();
    await step(`Write ${compared} keys to compare`, () =>
      writeKeys(client(leader), { prefix: `${prefix}compared/`, count: compared }),
    );
    let cutOff = 0;
    for (let round = 1; round <= rounds; round += 1) {
      const victims = round % 2 === 0 ? cluster.members : random.sample(cluster.members, 1);
      await step(
        {
          title: `Kill ${nameList(victims)} during transactions, round ${round}`,
          effect: 'members were killed during transactions',
        },
        async () => {
          await load.run('1s');
          const before = load.counts().unknownWrites;
          await Promise.all(victims.map((member) => member.kill()));
          cutOff += load.counts().unknownWrites - before;
          await Promise.all(victims.map((member) => member.start()));
          await cluster.converges({ within: '30s' });
        },
      );
    }
    trigger(cutOff > 0, `${cutOff} transactions were in flight when members were killed`);
    await step('Keep writing', () => load.run('5s'));
  },
);
