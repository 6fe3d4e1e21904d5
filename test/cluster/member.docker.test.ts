import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { sameOptions } from '../../src/cluster/started/original-options.ts';
import { replaceContainer } from '../../src/cluster/started/replace-container.ts';
import { revertRun } from '../../src/cluster/started/revert-run.ts';
import { labels } from '../../src/docker/engine.ts';
import { partition } from '../../src/faults/network/partition.ts';
import { kill } from '../../src/faults/process/kill.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { type TestMembers, etcdOf, healthy, startMembers } from '../fixtures/docker/members.ts';
import { until } from '../fixtures/until.ts';

const oldVersion = 'deb:bookworm';
const newVersion = 'deb:trixie';

let etcds: TestMembers;
beforeAll(async () => {
  etcds = await startMembers({}, { etcd: oldVersion, name: 'member' });
  const put = { kind: 'put', key: 'kept', value: 'through everything' } as const;
  const { client } = etcds.cluster.member('m1');
  await until('an acknowledged write', 30_000, async () => {
    const { status } = await client.perform(put, { deadlineMs: 5000 });
    return status === 'ok' || undefined;
  });
});
afterAll(() => etcds?.[Symbol.asyncDispose]());

const member = (name: string): Member => etcds.cluster.member(name);

/** A serializable read, which the member answers from its own data. */
const localValue = async (one: Member): Promise<unknown> => {
  const request = { kind: 'range', key: 'kept', serializable: true } as const;
  const outcome = await one.client.perform(request, { deadlineMs: 5000 });
  return outcome.status === 'ok' ? JSON.stringify(outcome.result) : outcome;
};

const statesOf = (name: string, since: number): string[] =>
  etcds.events
    .slice(since)
    .flatMap((event) =>
      event.type === 'member.state' && event.member === name ? [event.state] : [],
    );

/** Runs `act` on m1, which must keep its address and its data. */
async function keepsAddressAndData(act: (m1: Member) => Promise<void>): Promise<string[]> {
  const m1 = member('m1');
  const place = { address: m1.address, port: m1.clientAddress };
  const since = etcds.events.length;
  await act(m1);
  await healthy(m1);
  expect({ address: m1.address, port: m1.clientAddress }).toEqual(place);
  expect(await localValue(m1)).toContain('through everything');
  return statesOf('m1', since);
}

describe('a member', () => {
  test('reports its version, its peers and its leader after the start', async () => {
    const started = etcds.events.find(({ type }) => type === 'cluster.started');
    expect(started).toMatchObject({
      members: ['m1', 'm2', 'm3'].map((name) => ({
        name,
        id: expect.stringMatching(/^[0-9a-f]+$/) as string,
        version: '3.4.23',
        clientAddress: expect.stringMatching(/^127\.0\.0\.1:\d+$/) as string,
        peerAddress: expect.stringMatching(/^[\d.]+:2380$/) as string,
      })),
    });
    const leader = await etcds.cluster.leader();
    expect(etcds.cluster.view()).toMatchObject({ leader: leader.name });
    expect(etcds.cluster.except(leader)).toHaveLength(2);
    // From its log, which arrives later.
    await expect
      .poll(() => etcds.events, { timeout: 30_000 })
      .toContainEqual(expect.objectContaining({ type: 'elected', member: leader.name }));
  });

  test('with an unknown name is an error that lists the members', () => {
    expect(() => member('m9')).toThrow('There is no member `m9`, only m1, m2, m3.');
  });

  test('can be killed and restarted with the same address and data', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await m1.kill();
      expect(await m1.health()).toMatchObject({ healthy: false });
      await m1.kill(); // killing it again has no effect
      await m1.start();
    });
    expect(states).toEqual(['killed', 'killed', 'starting', 'running']);
  });

  test('can be stopped cleanly and restarted', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await m1.stop();
      await m1.stop();
      await expect
        .poll(() => m1.logExcerpt().join('\n'), { timeout: 30_000 })
        .toContain('closed etcd server');
      await m1.start();
    });
    expect(states).toEqual(['stopped', 'stopped', 'starting', 'running']);
  });

  test('can be paused and resumed', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await m1.pause();
      expect(await m1.health()).toMatchObject({ healthy: false });
      const stateAtAnswer = m1.admin.status(20_000).then(() => m1.state);
      await m1.resume();
      expect(await stateAtAnswer).toBe('running');
    });
    expect(states).toEqual(['paused', 'running']);
  });

  test('can be killed and restarted while paused', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await m1.pause();
      await m1.restart();
    });
    expect(states).toEqual(['paused', 'starting', 'running']);
  });

  test('can be restarted with other flags, and then without them', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await m1.restart({ flags: ['--metrics=extensive', '--experimental-initial-corrupt-check'] });
      expect(await commandOf('m1')).toEqual(
        expect.arrayContaining([
          '--metrics=extensive',
          '--experimental-initial-corrupt-check',
          '--name=m1',
        ]),
      );
      await m1.restart();
      expect((await commandOf('m1')).join(' ')).not.toContain('--metrics');
    });
    expect(states).toEqual(['stopped', 'starting', 'running', 'stopped', 'starting', 'running']);
  });

  test('keeps running if drill sets one of the new flags itself', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await expect(m1.restart({ flags: ['--data-dir=/elsewhere'] })).rejects.toThrow(
        'restart contains `--data-dir=/elsewhere`, which drill sets itself: use the field of the cluster instead, or leave it out.',
      );
    });
    expect(states).toEqual([]);
  });

  test('keeps running if its version lacks one of the new flags', async () => {
    const states = await keepsAddressAndData(async (m1) => {
      await expect(m1.restart({ flags: ['--no-such-flag'] })).rejects.toThrow(
        'etcd 3.4.23 has no flag `--no-such-flag`: ' +
          'leave it out, or choose another version with `--etcd`.',
      );
    });
    expect(states).toEqual([]);
  });

  test('that exits by itself is recorded with its exit code and last log line', async () => {
    const m1 = member('m1');
    const since = etcds.events.length;
    const container = etcds.engine.docker.getContainer(`drill-${etcds.run}-m1`);
    await container.kill({ signal: 'SIGABRT' }); // not requested by drill
    await expect.poll(() => m1.state, { timeout: 30_000 }).toBe('exited');
    expect(etcds.events.slice(since)).toContainEqual(
      expect.objectContaining({
        type: 'member.state',
        member: 'm1',
        state: 'exited',
        detail: expect.stringMatching(/^exit code (2|134): \S/) as string,
      }),
    );
    await m1.start();
    await healthy(m1);
    await expect
      .poll(() => readFileSync(join(etcds.logFolder, 'm1.log'), 'utf8'), { timeout: 30_000 })
      .toContain('SIGABRT: abort');
  });

  test.each([
    ['before its new container was created', async (name: string) => rename(name)],
    [
      'before its old container was removed',
      async (name: string) => {
        const container = etcds.engine.docker.getContainer(name);
        const same = sameOptions(await container.inspect());
        await rename(name);
        await etcds.engine.docker.createContainer(same);
      },
    ],
  ])('whose restart was interrupted %s is repaired by `drill fault heal`', async (_, die) => {
    const name = `drill-${etcds.run}-m1`;
    const states = await keepsAddressAndData(async (m1) => {
      await m1.stop();
      await die(name);
      const { members } = await revertRun(etcds.engine, etcds.run);
      expect(members).toEqual([{ member: 'm1', done: 'started' }]);
      expect(await containersOf('m1')).toEqual([`/${name}`]);
      await m1.stop();
      await m1.start();
    });
    expect(states).toEqual(['stopped', 'stopped', 'starting', 'running']);
  });

  test('keeps its container if the new one cannot be created', async () => {
    const name = `drill-${etcds.run}-m1`;
    const container = etcds.engine.docker.getContainer(name);
    const before = (await container.inspect()).Id;
    const create = (): Promise<never> => Promise.reject(new Error('no space left on device'));
    await expect(replaceContainer(etcds.engine, container, create)).rejects.toThrow(
      'no space left',
    );
    expect(await container.inspect()).toMatchObject({ Id: before, State: { Running: true } });
  });

  test('can be restarted with another version, with the same address and data', async () => {
    const image = await etcdOf(etcds.engine, newVersion);
    const states = await keepsAddressAndData(async (m1) => {
      await m1.restart({ image });
      await healthy(m1);
      expect(m1.image.version).toBe('3.5.16');
      expect((await m1.admin.status()).version).toBe('3.5.16');
      // The cluster version is still 3.4, so a downgrade is possible.
      await m1.restart({ image: await etcdOf(etcds.engine, oldVersion) });
    });
    expect(states).toEqual(['stopped', 'starting', 'running', 'stopped', 'starting', 'running']);
    expect(
      etcds.events.filter((event) => 'name' in event && event.name === 'version'),
    ).toMatchObject([
      { name: 'version', member: 'm1', data: { from: '3.4.23', to: '3.5.16' } },
      { name: 'version', member: 'm1', data: { from: '3.5.16', to: '3.4.23' } },
    ]);
  });
});

describe('membership changes', () => {
  test('add a learner, record that it is one, remove it, and leave no containers', async () => {
    const learner = await etcds.cluster.add({ learner: true });
    expect(learner.name).toBe('m4');
    await expect
      .poll(() => localValue(learner), { timeout: 30_000 })
      .toContain('through everything');
    const listed = await member('m1').admin.memberList();
    expect(listed.filter((each) => each.isLearner)).toHaveLength(1);
    expect(etcds.cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3', 'm4']);
    const viewsOf = (name: string) =>
      etcds.events.filter((event) => event.type === 'view' && event.member === name);
    // It may answer before it has read the member list.
    await expect
      .poll(() => viewsOf('m4'), { timeout: 30_000 })
      .toContainEqual(expect.objectContaining({ learner: true }));
    expect(viewsOf('m1')[0]).not.toHaveProperty('learner');

    const since = etcds.events.length;
    await etcds.cluster.remove(learner);
    expect(statesOf('m4', since)).toEqual(['removed']);
    expect(etcds.cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3']);
    expect(await member('m1').admin.memberList()).toHaveLength(3);
    expect(await podOf('m4')).toEqual([]);
  });

  test('add a voter with a new name', async () => {
    const voter = await etcds.cluster.add();
    expect(voter.name).toBe('m5');
    await healthy(voter);
    await etcds.cluster.converges({ within: '30s' });
    await etcds.cluster.remove(voter);
    await expect(etcds.cluster.remove(voter)).rejects.toThrow(
      'm5 is not a member of this cluster.',
    );
    await etcds.cluster.converges({ within: '30s' });
    expect(etcds.cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3']);
  });

  test('end the faults of a removed member', async () => {
    const [leaving, m1] = [await etcds.cluster.add(), member('m1')];
    await healthy(leaving);
    const cut = await etcds.cluster.inject(partition([leaving], [m1]));
    const killed = await etcds.cluster.inject(kill([leaving]));
    const since = etcds.events.length;
    await etcds.cluster.remove(leaving);
    await killed.heal();
    await cut.heal();
    const ended = etcds.events.slice(since).map(({ type }) => type);
    expect(ended.filter((type) => type.startsWith('fault.'))).toEqual([
      'fault.healing',
      'fault.healed',
      'fault.healing',
      'fault.healed',
    ]);
    expect(await m1.session.must('iptables -S')).not.toContain('DRILL');
    await expect.poll(() => podOf(leaving.name), { timeout: 10_000 }).toEqual([]);
  });
});

describe('a missing leader is a violation', () => {
  test('without a quorum no leader is elected, and restarted members converge', async () => {
    const [m2, m3] = [member('m2'), member('m3')];
    await Promise.all([m2.kill(), m3.kill()]);
    await expect(etcds.cluster.elects({ within: '2s', other: member('m2') })).rejects.toMatchObject(
      {
        code: 1,
      },
    );
    await expect(etcds.cluster.converges({ within: '1s' })).rejects.toMatchObject({ code: 1 });
    await Promise.all([m2.start(), m3.start()]);
    await etcds.cluster.converges({ within: '30s' });
    const changes = etcds.events.filter((event: JournalEvent) => event.type === 'leader');
    expect(changes.some((event) => event.type === 'leader' && event.leader === null)).toBe(true);
  });
});

test('`drill fault heal` restarts what it can, and names a member that cannot be repaired', async () => {
  await member('m2').kill();
  await etcds.engine.docker.getContainer(`drill-${etcds.run}-m3`).remove({ force: true });
  await expect(revertRun(etcds.engine, etcds.run)).rejects.toThrow(
    `m3 of ${etcds.run} has no etcd container and cannot be repaired`,
  );
  const { State } = await etcds.engine.docker.getContainer(`drill-${etcds.run}-m2`).inspect();
  expect(State.Running).toBe(true);
});

/** The first step of `replaceContainer`. */
const rename = (name: string): Promise<unknown> =>
  etcds.engine.docker.getContainer(name).rename({ name: `${name}-replaced` });

/** The names of the member's containers, without its sidecar. */
const containersOf = async (name: string): Promise<string[]> =>
  (await podOf(name)).filter((each) => !each.endsWith('-net'));

/** With the sidecar. */
async function podOf(name: string): Promise<string[]> {
  const filters = { label: [`${labels.run}=${etcds.run}`, `${labels.member}=${name}`] };
  const listed = await etcds.engine.docker.listContainers({ all: true, filters });
  return listed.flatMap(({ Names }) => Names);
}

async function commandOf(name: string): Promise<string[]> {
  const { Config } = await etcds.engine.docker.getContainer(`drill-${etcds.run}-${name}`).inspect();
  return [Config.Entrypoint ?? []].flat();
}
