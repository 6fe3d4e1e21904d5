import { setTimeout as pause } from 'node:timers/promises';
import {
  choice,
  clockAheadMs,
  DrillError,
  duration,
  exitCode,
  firstWrite,
  fullHealth,
  fullServiceWithin,
  reconnect,
  requireAuthority,
  rotateCertificates,
  scenario,
  sound,
  triggered,
  withElection,
  writeGapWithin,
} from '../index.ts';

/** Each member takes about 2 s to get its certificate. */
const lifetimeMs = (members: number): number => 4000 + 3000 * members;

export default scenario(
  {
    summary:
      'Let all certificates expire. Nothing happens until connections are reset; then the cluster is down until it has new certificates.',
    teaches:
      'etcd and its clients check certificates only when they connect. A cluster whose certificates have expired works until the first network problem or restart, perhaps weeks later, and then fails completely. The members log `certificate has expired or is not yet valid`. They read new certificates for every connection, so replacing the files is enough: no restart is necessary.',
    withoutKubernetes: 'an API server reads the certificates of etcd only when it starts',
    matrix: { members: [3, 5, 7] },
    parameters: {
      hold: duration('5s', 'how long clients keep working with expired certificates'),
      lifetime: duration(
        '0s',
        'how long the certificates are valid; at least until every member has one',
      ),
      renew: choice(['all', 'clients'], 'all', 'who gets new certificates'),
    },
    short: { hold: '2s' },
    control: {
      set: { renew: 'clients' },
      violates: ['timeline', 'full-service-within'],
      alongside: ['write-gap-within'],
      because: 'members with expired certificates cannot connect to each other',
    },
    cluster: { tls: true },
    assertions: [
      triggered(),
      writeGapWithin('1s', { during: 'expire' }),
      fullServiceWithin('30s'),
      ...sound(),
    ],
  },
  async (stage) => {
    const { cluster, load, recovery, step, trigger, nowMs, parameters } = stage;
    const { hold, renew } = parameters;
    const authority = requireAuthority(stage);
    // Members go by the clock of the Docker host, clients by the one of this machine.
    const aheadMs = await clockAheadMs(await cluster.leader());
    const earlyMs = (): number => Date.now() + Math.min(0, aheadMs);
    const lateMs = (): number => Date.now() + Math.max(0, aheadMs);
    const expiry = new Date(
      lateMs() + Math.max(parameters.lifetime, lifetimeMs(cluster.members.length)),
    );
    authority.expireAt(expiry);
    await rotateCertificates(stage, 'Replace all certificates with ones that expire soon');
    if (lateMs() > expiry.getTime())
      throw new DrillError(
        'The certificates expired before every member had one, because this machine is too slow. Run again with fewer `--members`.',
        exitCode.inconclusive,
      );
    let expiredMs = 0;
    const effect = 'all certificates expired';
    await step({ id: 'expire', title: 'Let them expire, and keep working', effect }, async () => {
      await pause(Math.max(0, expiry.getTime() - earlyMs()));
      expiredMs = nowMs();
      await load.run(hold);
    });
    await load.run('200ms'); // the next write ends the step above, not the outage below
    const lostMs = nowMs();
    await step('Reset all connections', async () => {
      await Promise.all(cluster.members.map(reconnect));
      await load.run('1s');
      const before = load.counts().acknowledgedWrites;
      await load.run('1s');
      const acknowledged = load.counts().acknowledgedWrites - before;
      trigger(
        acknowledged === 0,
        `The certificates expired at ${seconds(expiredMs)}, and ${acknowledged === 0 ? 'every client failed' : 'clients still wrote'} after the first reconnect at ${seconds(lostMs)}`,
      );
    });
    await recovery('Replace the expired certificates', lostMs, async (phase) => {
      authority.expireAt();
      await phase('clients', () => authority.renewClients());
      if (renew === 'all')
        await phase('members', () =>
          Promise.all(cluster.members.map((member) => member.renewCertificates())),
        );
      const leader = await phase('elect', () =>
        cluster.elects({ within: withElection(cluster, 30_000) }),
      );
      await phase('first write', () => firstWrite(stage, leader));
      await phase('full health', () => fullHealth(stage));
    });
  },
);

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
