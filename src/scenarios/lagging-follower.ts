import {
  bandwidth,
  catchUpBySnapshot,
  choice,
  elects,
  exercised,
  integer,
  othersSpared,
  recover,
  requireWritten,
  scenario,
  sound,
  triggered,
  writeGapWithin,
  writeVersions,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Let a follower lag until it needs a snapshot of the whole database. The other members keep their response times meanwhile.',
    teaches:
      'A leader keeps 5,000 entries for slow followers. A follower that missed more receives a snapshot of the whole database, over the network and disk that also serve clients. How long this takes depends on the size of the database and the bandwidth. If the bandwidth is too low, the follower never catches up, because the cluster keeps writing.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      megabytes: integer({ min: 1, max: 1000 }, 64, 'size of the database, in MiB'),
      link: choice(
        ['full', 'thin'],
        'full',
        'bandwidth to the follower: unlimited, or 1 Mbit/s per member',
      ),
    },
    short: { megabytes: '8' },
    control: {
      set: { link: 'thin' },
      violates: ['timeline', 'converges'],
      because: 'at 1 Mbit/s the snapshot does not arrive in time',
    },
    // Without pre-vote, the follower would depose the leader when it returns.
    cluster: { snapshotCount: 100, preVote: true },
    // Later writes would reuse the space of compacted ones.
    load: { compaction: false, defrag: false },
    assertions: [
      triggered(),
      othersSpared({ by: '1s' }),
      writeGapWithin('1s', { during: 'catch-up' }),
      elects(),
      ...sound(),
      exercised({ writesDuringFault: 100, faultLasted: '1s' }),
    ],
  },
  async (stage) => {
    const { cluster, client, load, step, observe, nowMs, random, parameters } = stage;
    const leader = await cluster.leader();
    const [follower = leader] = random.sample(cluster.except(leader), 1);
    const others = cluster.except(follower);
    await step(`Write ${parameters.megabytes} MiB`, async () => {
      const totalBytes = parameters.megabytes * 1024 ** 2;
      requireWritten(await writeVersions(client(leader), { totalBytes }));
    });
    const beforeFromMs = nowMs();
    await step('Measure normal response times', () => load.run('4s'));
    const beforeToMs = nowMs();
    await using _ =
      parameters.link === 'thin'
        ? await cluster.inject(bandwidth(others, [follower], { kbit: 1000 }))
        : undefined;
    const { fromMs, toMs } = await catchUpBySnapshot(stage, follower);
    // A quick snapshot leaves too few answers to compare, so measure for at least 1 s.
    const untilMs = Math.max(toMs, fromMs + 1000);
    await step('Measure response times', () => load.run(Math.max(0, untilMs - nowMs())));
    observe('spared', { beforeFromMs, beforeToMs, fromMs, toMs: untilMs }, follower);
    await recover(stage);
  },
);
