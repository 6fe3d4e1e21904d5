import { converges, duration, durable, mostSlowWatches, scenario, triggered } from '../../index.ts';

/** More than the 128 responses that etcd 3.5 buffers for one stream. */
const watches = 300;

export default scenario(
  {
    summary:
      'Compact while a client does not read its watches. They must deliver every event, or end with an error (etcd #17529).',
    matrix: { members: [3, 5, 7] },
    parameters: {
      lasts: duration('7s', 'how long the client keeps falling behind and catching up'),
    },
    load: {
      ratePerSecond: 200,
      valueBytes: 500,
      slowWatcher: { watches, pauseMs: 2000 },
      compaction: { everyMs: 500, keepRevisions: 20 },
      // These meet other bugs of the same releases.
      watches: false,
      leases: false,
    },
    assertions: [triggered(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, step, trigger, parameters } = stage;
    const title = 'Compact while watches are behind';
    await step({ title, effect: 'the keyspace was compacted past slow watches' }, async () => {
      const most = await mostSlowWatches(stage, cluster.members, parameters.lasts);
      trigger(most >= watches / 2, `up to ${most} of ${watches} watches were behind`);
    });
  },
);
