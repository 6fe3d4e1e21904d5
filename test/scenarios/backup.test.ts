import { describe, expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { DrillError, exitCode } from '../../src/lib/errors.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import {
  MemberListResponseSchema,
  MoveLeaderResponseSchema,
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import type { Fault } from '../../src/cluster/fault.ts';
import type { Stage } from '../../src/run/stage.ts';
import backup from '../../src/scenarios/backup.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { goldenAnswers, goldenSnapshot, temporaryFolder } from '../fixtures/snapshots.ts';

const { revision } = goldenAnswers('3.7.3').file;
const good = goldenSnapshot('3.7.3');
const damaged = Buffer.from(good).fill(0, good.length - 32);

/** The revision and snapshot that a member returns. */
interface Served {
  revision: number;
  blob: Buffer;
}

async function fakeMember(
  name: string,
  served: Served,
  moved: () => void,
): Promise<Member & AsyncDisposable> {
  const etcd = await startFakeEtcd((method) => {
    const header = { clusterId: 1n, memberId: 2n, revision: BigInt(served.revision) };
    const now = { ...header, revision: BigInt(revision) };
    switch (method) {
      case 'Range':
        return answer(RangeResponseSchema, { header: now });
      case 'Status':
        return answer(StatusResponseSchema, { header, version: '3.7.3' });
      case 'MemberList':
        return answer(MemberListResponseSchema, { header, members: [{ ID: 2n, name }] });
      case 'MoveLeader':
        moved();
        return answer(MoveLeaderResponseSchema, { header });
      default:
        return answer(SnapshotResponseSchema, { header, blob: served.blob });
    }
  });
  const client = openClient({ member: name, address: etcd.address });
  const close = async (): Promise<void> => {
    await client[Symbol.asyncDispose]();
    await etcd[Symbol.asyncDispose]();
  };
  const member = { name, address: name, client, admin: openAdmin(client) };
  return { ...member, [Symbol.asyncDispose]: close } as unknown as Member & AsyncDisposable;
}

/**
 * Runs the drill with m1 as leader until m2 takes over, and m3 as the chosen follower. The isolated
 * member serves `whileCut`, while the others continue to write.
 */
async function performed(
  served: readonly Served[],
  whileCut: Partial<Served> = {},
  target: 'follower' | 'leader' = 'follower',
  change: 'move' | 'kill' = 'move',
) {
  using folder = temporaryFolder();
  await using closed = new AsyncDisposableStack();
  const members: Member[] = [];
  let leading = 0;
  for (const [index, each] of served.entries())
    members.push(closed.use(await fakeMember(`m${index + 1}`, each, () => (leading = 1))));
  let isRejoining = false;
  for (const member of members)
    Object.assign(member, {
      kill: async () => (leading = 1),
      start: async () => (isRejoining = true),
    });
  const follower = members[2];
  const triggers: [boolean, string][] = [];
  const restored = served.map((each) => ({ ...each }));
  const heal = async (): Promise<void> => {
    for (const [index, each] of served.entries()) Object.assign(each, restored[index]);
  };
  const stage = {
    cluster: {
      members,
      leader: () => Promise.resolve(members[leading]),
      view: () => ({ leader: `m${leading + 1}`, term: 2 }),
      member: () => members[leading],
      except: (not: Member) => members.filter((each) => each !== not),
      elects: () => Promise.resolve(),
      converges: async () => (isRejoining = false),
      inject: async ({ targets: [cut] }: Fault) => {
        if (isRejoining) throw new Error('the restarted member does not serve clients yet');
        for (const [index, each] of served.entries()) {
          if (cut?.name === `m${index + 1}`) Object.assign(each, { revision, ...whileCut });
          else each.revision += 1;
        }
        return { id: 'f1', heal, [Symbol.asyncDispose]: heal };
      },
    },
    load: { run: () => Promise.resolve() },
    step: (_: unknown, body: () => Promise<void>) => body(),
    random: { sample: () => [follower] },
    trigger: (proved: boolean, evidence: string) => triggers.push([proved, evidence]),
    observe: () => undefined,
    nowMs: () => 0,
    folder: folder.path,
    parameters: { change, verify: true, target, cut: 0 },
  } as unknown as Parameters<typeof backup.timeline>[0] & Stage;
  await backup.timeline(stage);
  return triggers;
}

const current = (): Served => ({ revision, blob: good });

describe('the backup drill', { timeout: 20_000 }, () => {
  test.each([0, 1, 2])('fails if the backup of a healthy member is rejected (%i)', async (bad) => {
    const served = [current(), current(), current()];
    served[bad] = { revision, blob: damaged };
    const performing = performed(served);
    await expect(performing).rejects.toBeInstanceOf(DrillError);
    await expect(performing).rejects.toMatchObject({
      code: exitCode.violated,
      message: expect.stringContaining(
        `The backup of m${bad + 1} was rejected although it is healthy: The snapshot of m${bad + 1} is invalid`,
      ) as string,
    });
  });

  test('is triggered only by a stale snapshot of the isolated member', async () => {
    const served = (): Served[] => [current(), current(), current()];
    expect(await performed(served(), { revision: revision - 1 })).toEqual([
      [true, expect.stringContaining('m3 lags or is isolated') as string],
    ]);
    expect(await performed(served(), { blob: damaged })).toEqual([
      [false, expect.stringContaining('The snapshot of m3 is invalid') as string],
    ]);
  });

  test('isolates a member only after the killed leader has rejoined', async () => {
    const served = [current(), current(), current()];
    expect(await performed(served, { blob: damaged }, 'follower', 'kill')).toHaveLength(1);
  });

  test('isolates the leader with `target=leader`', async () => {
    const served = [current(), current(), current()];
    expect(await performed(served, { revision: revision - 1 }, 'leader')).toEqual([
      [true, expect.stringContaining('m2 lags or is isolated') as string],
    ]);
  });
});
