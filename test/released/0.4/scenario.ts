import {
  type ClusterSpecInput,
  awaitLag,
  backUpThenWrite,
  choice,
  duration,
  elects,
  exercised,
  flag,
  fullServiceWithin,
  holdFaults,
  integer,
  oldWatches,
  partition,
  powerLoss,
  recover,
  repeatedly,
  resolveTargets,
  restoreBackup,
  resumeOldWatch,
  scenario,
  sound,
  syncDisks,
  transferLeadership,
  triggered,
  version,
  writeGapWithin,
  writeKeys,
} from 'etcd-drill';
import { everyAssertion, everyFault } from './made-only.ts';
import { marked } from './own-fault.ts';

export default scenario(
  {
    summary: 'Use everything that a scenario can import on one small cluster.',
    teaches: 'Nothing about etcd.',
    matrix: { members: [3, 5] },
    parameters: {
      cut: choice(['leader', 'follower'], 'follower', 'who is cut off'),
      hold: duration('2s', 'how long each fault is active', { min: 500, max: 60_000 }),
      keys: integer({ min: 1, max: 1000 }, 20, 'keys written before the backup'),
      bump: flag(true, 'whether the restore raises the revision'),
      next: version('3.6.16', 'not used'),
    },
    short: { hold: '1s' },
    compared: { hold: '1s', keys: '10' },
    control: {
      set: { bump: 'false' },
      violates: ['old-watches'],
      alongside: ['timeline'],
      because: 'a watch of the old cluster then hangs',
    },
    withoutPowerCuts: 'the drill cuts the power itself',
    cluster: ({ hold }): Omit<ClusterSpecInput, 'members'> => ({
      heartbeatMs: 100,
      electionMs: Math.max(1000, hold / 10),
      disks: { data: 320 * 1024 * 1024, cloneable: true },
      zones: ['a', 'b', 'c'],
    }),
    load: {
      clients: 4,
      ratePerSecond: 40,
      keys: 10,
      leases: { clients: 2, maxTtlSeconds: 2 },
      watches: { clients: 1 },
      lock: { clients: 1 },
      compaction: { everyMs: 5000, keepRevisions: 200 },
      defrag: false,
      users: false,
    },
    assertions: ({ hold, bump }) => [
      ...sound({ allowedLoss: { within: '20s' } }),
      elects({ within: '60s' }),
      writeGapWithin('5s', { during: 'transfer' }),
      fullServiceWithin('60s'),
      oldWatches({ expected: bump ? 'told' : 'silent' }),
      triggered(),
      exercised({ writesDuringFault: 1, faultLasted: Math.min(hold, 500) }),
    ],
  },
  async (stage) => {
    const { cluster, client, load, nowMs, observe, parameters, probe, step } = stage;
    const { cut, hold, keys, bump } = parameters;
    const leader = await cluster.leader();
    const [follower = leader, other = leader] = cluster.except(leader);
    const faults = everyFault(cluster.members, leader).length;
    observe('made', { faults, assertions: everyAssertion.length });

    const transfer = { id: 'transfer', title: 'Transfer leadership', effect: 'leadership moved' };
    await step(transfer, async () => {
      const { asked } = await transferLeadership(cluster, follower, { from: leader });
      observe('asked', { times: asked }, follower);
      await load.run('1s');
    });
    const duty = { onMs: 1000, offMs: 1000, cycles: 5 };
    await holdFaults(stage, [marked(other), repeatedly(marked(other), duty)], {
      hold,
      title: 'Hold a fault of my own, and repeat it',
    });
    const [target = other] = await resolveTargets(cluster, cut, stage.random);
    await using _probe = probe([target]);
    await holdFaults(stage, [partition([target], cluster.except(target), { heal: 'fast' })], {
      hold,
      first: async () => {
        await awaitLag(stage, target);
        stage.trigger(true, `${target.name} lacks a write`);
      },
      recoverWithin: '20s',
    });

    const writer = client(await cluster.leader());
    await step('Write keys', () => writeKeys(writer, { prefix: 'mine/', count: keys }));
    using old = stage.watch(other, { key: '\0', end: '\0' });
    await old.created();
    const backup = await backUpThenWrite(stage, '1s');
    await syncDisks(cluster.members);
    const lostMs = nowMs();
    await using _ = await cluster.inject(powerLoss(cluster.members));
    await restoreBackup(stage, backup, lostMs, bump ? 1_000_000 : undefined);
    await resumeOldWatch(stage, await cluster.leader(), {
      seenRevision: old.seenRevision(),
      expected: bump ? 'told' : 'silent',
    });
    await recover(stage, '20s');
  },
);
