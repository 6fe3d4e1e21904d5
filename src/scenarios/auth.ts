import {
  asRootByCertificate,
  changePassword,
  choice,
  dataLoss,
  grantPrefix,
  type LoggedIn,
  logIn,
  loginsAccepted,
  type Member,
  membersSurvive,
  newPassword,
  rebuildMember,
  recover,
  requireLogin,
  requireMajorityWithoutOne,
  restoreBackup,
  saveBackup,
  scenario,
  sound,
  type Stage,
  switchAuth,
  transferLeadership,
  tryLogin,
  withElection,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Enable authentication under load, then log in after a leader change, a restart, a replaced member, a restore and a lost root password.',
    teaches:
      '`etcdctl role grant-permission ROLE read /app/` grants a single key; with `--prefix`, it grants everything below. Users log in once and send a token, which a member forgets when it restarts, so clients must log in again. After a restore, requests with an old token hang (etcd #11377), so restart the clients. The restore also brings back the users and passwords of that time. If the root password is lost, restart one member with a second client URL over HTTPS and `--client-cert-auth`, and connect with a certificate whose common name is `root`.',
    withoutPowerCuts: 'the drill starts members with other ports',
    matrix: { members: [3, 5, 7] },
    parameters: {
      grant: choice(['prefix', 'key'], 'prefix', 'what an application is granted'),
    },
    short: {},
    control: {
      set: { grant: 'key' },
      violates: ['timeline'],
      because: 'a grant without `--prefix` covers one key',
    },
    cluster: { auth: true },
    // Their permissions are suspended while authentication is disabled.
    load: { users: false },
    assertions: [
      loginsAccepted(),
      writeGapWithin('1s', { during: 'enable-auth' }),
      membersSurvive(),
      ...sound({ allowedLoss: 'after-restore' }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, parameters } = stage;
    requireMajorityWithoutOne(cluster);
    const leader = await cluster.leader();
    const followers = cluster.except(leader);
    const [heir = leader, other = leader] = random.sample(followers, 2);
    const title = 'Disable authentication, and enable it under load';
    await step({ id: 'enable-auth', title, effect: 'authentication was enabled' }, async () => {
      await switchAuth(leader.client, 'off');
      await load.run('1s');
      await switchAuth(leader.client, 'on');
      await load.run('1s');
    });
    await step(`Grant an application its ${parameters.grant}`, () =>
      grantPrefix(leader, parameters.grant),
    );
    const user = await logIn(leader, 'drill-login');
    await step(`Transfer leadership to ${heir.name}`, async () => {
      await transferLeadership(cluster, heir, { from: leader });
      await tryLogin(stage, user, 'a leader change');
    });
    await step(`Restart ${other.name}`, async () => {
      await other.kill();
      await other.start();
      await cluster.converges({ within: withElection(cluster, 15_000) });
      await tryLogin(stage, user, 'a restart');
    });
    // A graceful stop takes 7 s while watches are open.
    await other.kill();
    await rebuildMember(stage, other);
    await tryLogin(stage, user, 'it was replaced');
    await restoreUsers(stage, user);
    await loseRootPassword(stage, other);
    await recover(stage);
  },
);

/** A backup contains the passwords of its time. */
async function restoreUsers(stage: Stage, user: LoggedIn): Promise<void> {
  const { cluster, nowMs } = stage;
  const backup = await stage.step('Take a backup, then change a password', async () => {
    const saved = await saveBackup(stage);
    const { client } = await cluster.leader();
    await changePassword(client, user.user, newPassword());
    return saved;
  });
  const lostMs = nowMs();
  await using _ = await cluster.inject(dataLoss(cluster.members));
  await restoreBackup(stage, backup, lostMs);
  await tryLogin(stage, user, 'a restore');
}

async function loseRootPassword({ cluster, step }: Stage, member: Member): Promise<void> {
  const title = 'Reset the lost password of root';
  await step({ title, effect: 'the password of root was reset' }, () =>
    asRootByCertificate(cluster, member, async (root) => {
      const password = newPassword();
      const [another = member] = cluster.except(member);
      await changePassword(root, 'root', password);
      try {
        await requireLogin(another, { user: 'root', password });
      } finally {
        // drill's own clients go on with the old one.
        const { credentials } = member.client.target;
        if (credentials) await changePassword(root, 'root', credentials.password);
      }
    }),
  );
}
