import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { memberAt } from '../../src/etcd/find-members.ts';
import { withAdmin } from '../../src/repair/replace/change-members.ts';
import {
  type BreakableCluster,
  breakableClusters,
  damage,
} from '../fixtures/docker/breakable-cluster.ts';
import { startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { freePort } from '../fixtures/free-port.ts';
import { startOtherApplication } from '../fixtures/other-application.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

describe.for(Object.entries(breakableClusters))('on %s', ([kind, start]) => {
  const folder = temporaryFolder();
  let cluster: BreakableCluster;
  const options = () => ({ env: cluster.env, cwd: folder.path });
  const replace = (name: string, ...flags: string[]) => [
    'replace',
    name,
    '--on',
    'our cluster.yaml',
    ...flags,
  ];
  beforeAll(async () => {
    cluster = await start('replace');
    const attached = await drill(
      ['attach', ...cluster.found, '--save', 'our cluster.yaml'],
      options(),
    );
    expect(attached.exitCode, attached.stderr).toBe(0);
  }, 600_000);
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  /** Lets `repair` work under load. Afterwards the member must have a new id, every write, and its old configuration. */
  async function expectReplaced(name: string, repair: () => Promise<void>): Promise<void> {
    const [oldId, configuration] = [
      await memberAt(await cluster.targetOf(name)),
      await cluster.configurationOf(name),
    ];
    await makeRoom(name);
    await using opened = new AsyncDisposableStack();
    const clientOf = async (each: string) => opened.use(openClient(await cluster.targetOf(each)));
    const others = cluster.names.filter((each) => each !== name);
    const application = startOtherApplication(await Promise.all(others.map(clientOf)), 20);
    try {
      await repair();
      await cluster.stop(name);
      await cluster.start(name);
    } catch (error) {
      await application.stop();
      throw error;
    }
    const { acknowledged, lost, foreign } = await application.stop(await clientOf(name));
    expect({ lost, foreign }).toEqual({ lost: [], foreign: [] });
    expect(acknowledged).toBeGreaterThan(50);
    const listed = await withAdmin(await cluster.targetOf(name), (admin) => admin.memberList());
    expect(listed.map((each) => `${each.name} ${each.isLearner}`).toSorted()).toEqual(
      cluster.names.map((each) => `${each} false`),
    );
    expect(listed.map(({ id }) => id)).not.toContain(oldId);
    expect(await cluster.configurationOf(name)).toBe(configuration);
    expect(await cluster.inData(name, 'ls -A')).not.toContain('drill');
    expect(await docker(['ps', '--all', '--quiet', '--filter', 'name=^replace.*drill-join'])).toBe(
      '',
    );
  }

  /** The disks of the hosts hold only a few logs. */
  const makeRoom = (name: string) => cluster.inData(name, 'rm -rf member.replaced-*');

  async function perform(name: string): Promise<string> {
    const { exitCode, stdout, stderr } = await drill(replace(name, '--yes'), options());
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  }

  test('prints a plan and changes nothing, and refuses what would cost the quorum', async () => {
    const [first, , third] = cluster.names;
    const id = await memberAt(await cluster.targetOf(first));
    const plan = await drill(replace(first), options());
    expect(plan.stdout, plan.stderr).toContain(
      `drill replace ${first} --on 'our cluster.yaml' --yes`,
    );
    await cluster.stop(third);
    const refused = await drill(replace(first, '--yes'), options());
    await cluster.start(third);
    await cluster.targetOf(third);
    expect(refused.stderr).toContain('would cost the quorum');
    expect([plan.exitCode, refused.exitCode]).toEqual([0, 3]);
    expect(await memberAt(await cluster.targetOf(first))).toBe(id);
  });

  test('repairs a member with an empty data folder', async () => {
    const [name] = cluster.names;
    await expectReplaced(name, async () => {
      await cluster.stop(name);
      await cluster.inData(name, damage.empty);
      await cluster.start(name);
      await perform(name);
    });
  });

  test('repairs a member with a damaged database, and keeps that', async () => {
    const [, , name] = cluster.names;
    await expectReplaced(name, async () => {
      await cluster.stop(name);
      const sum = await cluster.inData(
        name,
        `{ ${damage.database}; } >/dev/null; cksum <member/snap/db`,
      );
      await cluster.start(name);
      expect(await perform(name)).toMatch(/Its old data is in \S+\/member\.replaced-/);
      expect(await cluster.inData(name, 'cat member.replaced-*/snap/db | cksum')).toBe(sum);
    });
  });

  test(
    'replaces the leader, and goes on after `kill -9` in each step',
    { timeout: 600_000 },
    async () => {
      const leaders = await Promise.all(
        cluster.names.map(async (each) => {
          const { leader, memberId } = await withAdmin(await cluster.targetOf(each), (admin) =>
            admin.status(),
          );
          return leader === memberId ? [each] : [];
        }),
      );
      const [name = ''] = leaders.flat();
      await expectReplaced(name, async () => {
        // Each is the step before the one that is killed.
        for (const done of ['Check', 'Stop', 'Remove', 'Add', 'Let', 'Restart']) {
          await using started = startDrill(replace(name, '--yes'), options());
          await until(
            `the step "${done}"`,
            120_000,
            () =>
              started.says(`✓ ${done} `) ||
              started.says('✓ Restart ') ||
              !started.running() ||
              undefined,
          );
          started.signal('SIGKILL');
          expect((await started.ended).stderr).toBe('');
          await makeRoom(name);
        }
        await perform(name);
      });
    },
  );

  test('adds a member that is not in the member list', async () => {
    const [first, name] = cluster.names;
    await expectReplaced(name, async () => {
      const id = await memberAt(await cluster.targetOf(name));
      const voter = await cluster.targetOf(first);
      await until('the removal', 30_000, () =>
        withAdmin(voter, (admin) => admin.memberRemove(id)).then(() => true),
      );
      expect(await perform(name)).toContain('is not in the member list');
    });
  });

  test('prints a script that does the same', async () => {
    const [, name] = cluster.names;
    // Hosts have the certificates, so the script runs etcdctl there.
    const etcdctl =
      kind === 'systemd hosts' ? '' : `etcdctl() { docker exec replace-etcd1-1 etcdctl "$@"; }\n`;
    await expectReplaced(name, async () => {
      const { stdout, stderr } = await drill(replace(name, '--script'), options());
      expect(stdout, stderr).toMatch(/^#!\/bin\/sh\n/);
      writeFileSync(join(folder.path, 'replace.sh'), etcdctl + stdout);
      const PATH = `${process.cwd()}:${cluster.env['PATH'] ?? process.env['PATH']}`;
      await execa('sh', ['replace.sh'], { ...options(), env: { ...cluster.env, PATH } });
    });
  });
});

test.for(['3.5.16', '3.7.5'])(
  'goes on after a failed join, with a password, a published port and a separate log, on %s',
  async (version) => {
    using folder = temporaryFolder();
    await using project = await startComposeProject('replace-odd', version);
    const options = { cwd: folder.path, env: { DRILL_PASSWORD: 'secret' } };
    const etcdctl = (words: string) =>
      docker(['exec', project.containerOf('etcd1'), 'etcdctl', ...words.split(' ')]);
    for (const words of ['put a b', 'user add root:secret', 'auth enable']) await etcdctl(words);
    const ports = [`127.0.0.1:${await freePort()}:2379`];
    const replaceWith = async (environment: object, volumes: string[] = []) => {
      const changes = join(folder.path, 'changes.json');
      writeFileSync(
        changes,
        JSON.stringify({ services: { etcd2: { ports, environment, volumes } } }),
      );
      await project.compose(
        '-f',
        'compose.yaml',
        '-f',
        changes,
        'up',
        '--no-start',
        '--timeout=2',
        'etcd2',
      );
      return drill(['replace', 'etcd2', '--on', 'cluster.yaml', '--yes'], options);
    };
    const attached = await drill(
      ['attach', 'compose:replace-odd', '--user', 'root', '--save', 'cluster.yaml'],
      options,
    );
    expect(attached.exitCode, attached.stderr).toBe(0);

    const mounted = await replaceWith({ ETCD_WAL_DIR: '/log' }, [`${folder.path}:/log`]);
    expect(mounted.stderr).toContain('where etcd cannot create a log');
    const failed = await replaceWith({ ETCD_HEARTBEAT_INTERVAL: 'often' });
    const repaired = await replaceWith({ ETCD_WAL_DIR: '/data/our log' });
    expect(failed.stderr).toMatch(/etcd exited while it joined: .*often/);
    expect([failed.exitCode, repaired.exitCode], repaired.stdout + repaired.stderr).toEqual([3, 0]);
    expect(repaired.stdout).toContain('1 key at revision 2');
    expect(await project.inVolume('etcd2', 'ls "/data/our log"')).toContain('.wal');
  },
);
