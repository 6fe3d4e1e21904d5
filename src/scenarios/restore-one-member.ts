import {
  backUpThenWrite,
  choice,
  dataLoss,
  exercised,
  fullHealth,
  fullServiceWithin,
  keepsQuorum,
  rebuildMember,
  requireMajorityWithoutOne,
  restoreAlone,
  scenario,
  sound,
  triggered,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Restore a single member of a running cluster from a snapshot, a common mistake. It cannot rejoin, and is then rebuilt correctly.',
    teaches:
      'A snapshot restores a whole cluster, never a single member. Restored with the token of the cluster, the member lacks entries that it had acknowledged: etcd panics at every start (`tocommit(N) is out of range`), or, if the leader has changed since, it joins silently and serves data that no client wrote. Restored with a new token it belongs to a different cluster and never joins this one (`cluster ID mismatch`). As long as a majority is running you need no backup: remove the member, wipe it, add it as a learner, promote it.',
    withoutPowerCuts: 'the drill damages data itself',
    matrix: { members: [3, 5, 7] },
    parameters: {
      token: choice(
        ['own', 'new'],
        'own',
        'restore with the `--initial-cluster-token` of the cluster, or with a new one',
      ),
      afterwards: choice(
        ['rebuild', 'leave'],
        'rebuild',
        'rebuild the member afterwards, or leave it as restored',
      ),
    },
    short: {},
    control: {
      set: { afterwards: 'leave' },
      violates: ['converges', 'full-service-within'],
      alongside: ['timeline'],
      because: 'a member that was restored alone never becomes a healthy member',
    },
    assertions: [
      triggered(),
      fullServiceWithin('90s'),
      keepsQuorum(),
      ...sound(),
      exercised({ writesDuringFault: 0, faultLasted: 0 }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, recovery, trigger, random, nowMs, parameters } = stage;
    requireMajorityWithoutOne(cluster);
    const leader = await cluster.leader();
    const [victim = leader] = random.sample(cluster.except(leader), 1);
    const { name } = victim;
    const backup = await backUpThenWrite(stage, '2s');
    const lostMs = nowMs();
    await using _ = await cluster.inject(dataLoss([victim]));
    const { kind, because } = await step(`Restore only ${name} from the backup`, () =>
      restoreAlone(stage, victim, backup.path, parameters.token),
    );
    const how = `${name}, restored alone with ${named[parameters.token]}, ${shown[kind]}`;
    trigger(true, `${how}: ${because}`);
    await recovery(`Rebuild ${name}`, lostMs, async (phase) => {
      if (victim.state === 'running') await phase('stop', () => victim.kill());
      if (parameters.afterwards === 'rebuild')
        await rebuildMember({ ...stage, step: phase }, victim);
      await phase('full health', () => fullHealth(stage));
    });
    await step('Keep writing', () => load.run('2s'));
  },
);

const shown = {
  ended: 'exited',
  apart: 'does not join the cluster',
  diverged: 'serves wrong data',
};
const named = { own: 'the token of the cluster', new: 'a new token' };
