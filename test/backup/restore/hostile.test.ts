import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { openBackup } from '../../../src/backup/take/open-backup.ts';
import { messageOf } from '../../../src/lib/errors.ts';
import type { Tool } from '../../../src/backup/restore/find-tool.ts';
import { readMembers } from '../../../src/backup/restore/planned-member.ts';
import { draftPlan, settlePlan } from '../../../src/backup/restore/settle-plan.ts';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { goldenSnapshot, temporaryFolder, withPeers, written } from '../../fixtures/snapshots.ts';
import { treeHash } from '../../fixtures/tree-hash.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';

const whole = goldenSnapshot('3.7.3');
const pageBytes = 4096;
const folder = temporaryFolder();
const host = join(folder.path, 'host');
const path = join(folder.path, 'backup.db');
let right: Manifest;
let before: string;

beforeAll(async () => {
  // Existing files next to the planned directory, which must stay unchanged.
  mkdirSync(join(host, 'old/member/snap'), { recursive: true });
  writeFileSync(join(host, 'old/member/snap/db'), whole.subarray(0, -32));
  before = treeHash(host);
  const summary = await openSnapshot(written(folder.path, whole));
  const { sizeBytes, sha256, revision, keys, version, members } = summary;
  right = {
    format: 1,
    drillVersion: '0.1.0',
    file: 'backup.db',
    takenAt: '2026-06-30T12:00:00Z',
    verifiedAt: '2026-06-30T12:00:01Z',
    sizeBytes,
    sha256,
    revision,
    acknowledgedRevision: revision,
    keys,
    clusterId: 'c1',
    member: { id: members[0]?.id ?? '', name: members[0]?.name ?? '' },
    members: members.map(({ name, peerUrls }) => ({ name, peerUrls: [...peerUrls] })),
    etcdVersion: '3.7.3',
    storageVersion: version,
  };
});
afterAll(() => folder[Symbol.dispose]());

const tool = (version: string): Tool => ({
  kind: 'host',
  path: '/nowhere/etcdutl',
  program: 'etcdutl',
  version,
  environment: [],
});
const members = [`m1=http://127.0.0.1:1=${join(host, 'new')}`];
type Request = Omit<Parameters<typeof settlePlan>[0], 'snapshot'> & { snapshot: string };
const plan = async ({ snapshot = path, ...over }: Partial<Request> = {}) => {
  await using backup = await openBackup(snapshot);
  const request = {
    snapshot: backup,
    members: readMembers(members),
    endpoints: [],
    newAddresses: true,
    oldClusterStopped: false,
    skipHashCheck: false,
    yes: false,
    findTool: () => Promise.resolve(tool('3.7.3')),
    ...over,
  };
  return await (request.yes ? (await draftPlan(request)).verify() : settlePlan(request));
};

/** The error of a restore, after checking that it changed and created no files. */
async function refusal(work: Promise<unknown>): Promise<string> {
  const message = await work.then(() => 'not refused', messageOf);
  expect(treeHash(host)).toBe(before);
  return message.replaceAll(folder.path, '');
}

const flipped = (offset: number): Buffer => {
  const bytes = Buffer.from(whole);
  bytes[offset] = (bytes[offset] ?? 0) ^ 1;
  return bytes;
};
const again = 'Copy it again, or use another backup.';
const names = 'Name the file that `etcdctl snapshot save` or `drill backup` wrote.';
const cut = (length: number): string =>
  `The snapshot /backup.db is truncated: it has ${length} bytes of ${whole.length}. ${again}`;
const notWhatEtcdWrote =
  /^The snapshot \/backup\.db is damaged: its SHA-256 is [0-9a-f]{64}, expected [0-9a-f]{64}\. Copy it again, or use another backup\.$/;

test('accepts an intact snapshot', async () => {
  written(folder.path, whole);
  written(folder.path, JSON.stringify(right), 'backup.db.json');
  expect(await plan()).toMatchObject({ summary: { keys: right.keys }, plan: { snapshot: path } });
  expect(await verifiedAt(path)).toMatchObject({ manifest: right });
});

test('restores a snapshot without a manifest with the minor version of its cluster', async () => {
  using other = temporaryFolder();
  const asked: (string | undefined)[] = [];
  for (const version of ['3.4.23', '3.5.35'] as const)
    await plan({
      snapshot: written(other.path, goldenSnapshot(version), `${version}.db`),
      findTool: (usual) => {
        asked.push(usual);
        return Promise.resolve(tool('3.7.3'));
      },
    });
  expect(asked).toEqual([
    expect.stringMatching(/^3\.4\.\d+$/),
    expect.stringMatching(/^3\.5\.\d+$/),
  ]);
});

describe('rejects', () => {
  test.each<[string, Buffer, string | RegExp]>([
    [
      'an empty file',
      Buffer.alloc(0),
      'The snapshot /backup.db is empty. Copy it again, or use another backup.',
    ],
    [
      'a snapshot truncated in its first meta page',
      whole.subarray(0, 40),
      `The snapshot /backup.db is truncated: only 40 bytes are there. ${again}`,
    ],
    [
      'a snapshot truncated after its meta pages',
      whole.subarray(0, 2 * pageBytes),
      cut(2 * pageBytes),
    ],
    [
      'a snapshot truncated in its trees',
      whole.subarray(0, 9 * pageBytes + 7),
      cut(9 * pageBytes + 7),
    ],
    ['a snapshot truncated in its hash', whole.subarray(0, -16), cut(whole.length - 16)],
    [
      'a snapshot without its hash',
      whole.subarray(0, -32),
      '/backup.db has no checksum: it is a raw copy of the database (`member/snap/db`), not a snapshot, so damaged values cannot be detected. It may also lack the last writes: give the data folders of the members to `drill rescue`. If nothing else is left, accept it with `--skip-hash-check`.',
    ],
    ['a snapshot with a flipped bit in a meta page', flipped(pageBytes + 40), notWhatEtcdWrote],
    ['a snapshot with a flipped bit in a tree', flipped(7 * pageBytes + 1000), notWhatEtcdWrote],
    [
      'a snapshot with a flipped bit in its last page',
      flipped(whole.length - 33),
      notWhatEtcdWrote,
    ],
    ['a snapshot with a flipped bit in its hash', flipped(whole.length - 3), notWhatEtcdWrote],
    [
      'a snapshot with bytes after its hash',
      Buffer.concat([whole, Buffer.alloc(7)]),
      'The snapshot /backup.db is damaged: 7 extra bytes at its end. Copy it again, or use another snapshot.',
    ],
    [
      'a snapshot that was compressed twice',
      gzipSync(gzipSync(whole)),
      '/backup.db is packed with gzip. Unpack it, and name the file inside.',
    ],
    [
      'another file',
      Buffer.from('hello\n'),
      `/backup.db is not an etcd snapshot: it does not begin with a bbolt database. ${names}`,
    ],
  ])('%s', async (_what, bytes, message) => {
    // oxfmt-ignore
    written(folder.path, bytes);
    expect(await refusal(plan())).toMatch(message);
    expect(await refusal(plan({ yes: true }))).toMatch(message);
    expect(await refusal(verifiedAt(path))).toMatch(message);
  });

  test('a directory', async () => {
    expect(await refusal(plan({ snapshot: host }))).toBe(
      '/host is a directory, not a snapshot: name the file that `etcdctl snapshot save` or `drill backup` wrote.',
    );
  });

  test('a file that this user cannot read', async () => {
    written(folder.path, whole);
    chmodSync(path, 0o000);
    const isRoot = process.geteuid?.() === 0;
    // Root can read everything, so switch to another user.
    chmodSync(folder.path, 0o711);
    if (isRoot) process.seteuid?.(65_534);
    try {
      await expect(verifiedAt(path)).rejects.toThrow(
        `Could not open the snapshot ${path}: EACCES: permission denied, open '${path}'. Name a file that you may read.`,
      );
    } finally {
      if (isRoot) process.seteuid?.(0);
      chmodSync(path, 0o600);
    }
  });
});

describe('rejects a manifest', () => {
  const remedy = 'Copy it again, or remove it to check the file alone.';
  const notAbout = (wrong: string): string =>
    `/backup.db does not match its manifest /backup.db.json: ${wrong}. The file itself is intact. Find its manifest, or remove this one to use the file alone.`;
  test.each<[string, () => string, string | RegExp]>([
    [
      'with invalid JSON',
      () => '{"format": 1,',
      /^Could not read the manifest \/backup\.db\.json: .*JSON.*/,
    ],
    [
      'of a newer format',
      () => JSON.stringify({ ...right, format: 2 }),
      `/backup.db.json is not a manifest of a backup: manifest.format is 2: Invalid input: expected 1. ${remedy}`,
    ],
    [
      'without a hash',
      () => JSON.stringify({ ...right, sha256: '' }),
      `/backup.db.json is not a manifest of a backup: manifest.sha256 is "": expected 64 hexadecimal digits. ${remedy}`,
    ],
    [
      'of another file',
      () => JSON.stringify({ ...right, sha256: '0'.repeat(64) }),
      notAbout(`sha256 is ${whole.subarray(-32).toString('hex')}, expected ${'0'.repeat(64)}`),
    ],
    [
      'of another revision',
      () => JSON.stringify({ ...right, revision: 99 }),
      notAbout(`revision is 10, expected 99`),
    ],
    [
      'of another version',
      () => JSON.stringify({ ...right, storageVersion: '' }),
      notAbout('its storage version is "3.7.0", expected ""'),
    ],
    [
      'of another cluster',
      () => JSON.stringify({ ...right, member: { id: 'abc', name: 'm1' } }),
      notAbout('it is from another cluster, without member abc'),
    ],
    [
      'of other members',
      () =>
        JSON.stringify({ ...right, members: [{ name: 'm1', peerUrls: ['http://10.0.0.1:1'] }] }),
      notAbout('its members are default=http://localhost:2380, expected m1=http://10.0.0.1:1'),
    ],
    [
      'of a backup that misses acknowledged writes',
      () => JSON.stringify({ ...right, acknowledgedRevision: 50 }),
      notAbout('it ends at revision 10, but revision 50 was acknowledged before the backup'),
    ],
  ])('%s', async (_what, manifest, message) => {
    // oxfmt-ignore
    written(folder.path, whole);
    written(folder.path, manifest(), 'backup.db.json');
    for (const work of [plan, () => plan({ yes: true }), () => verifiedAt(path)]) {
      const said = await refusal(work());
      if (typeof message === 'string') expect(said).toBe(message);
      else expect(said).toMatch(message);
    }
  });

  test('of a file without a checksum, and does not call that file intact', async () => {
    written(folder.path, whole.subarray(0, -32));
    written(folder.path, JSON.stringify(right), 'backup.db.json');
    expect(await refusal(verifiedAt(path, { skipHashCheck: true }))).toMatch(
      /does not match its manifest .* The file has no checksum, so it may be truncated or damaged/,
    );
  });
});

describe('rejects a plan with', () => {
  beforeAll(() => {
    written(folder.path, whole);
    written(folder.path, JSON.stringify(right), 'backup.db.json');
  });

  test('an etcd older than the backup', async () => {
    const findTool = () => Promise.resolve(tool('3.6.16'));
    expect(await refusal(plan({ findTool }))).toBe(
      '/backup.db was written by etcd 3.7, and etcd 3.6.16 does not start from it. Choose etcd 3.7 or newer with `--etcd`.',
    );
  });

  test('the token of the old cluster', async () => {
    const same = readMembers([`default=http://localhost:2380=${join(host, 'new')}`]);
    expect(await refusal(plan({ members: same, token: 'etcd-cluster' }))).toBe(
      'The backed-up cluster has the token etcd-cluster, so a member with old data could join the restored one. Make a new plan without `--token`.',
    );
  });

  test('swapped hosts, unless the addresses changed', async () => {
    written(folder.path, withPeers('http://127.1:1'));
    rmSync(`${path}.json`);
    const planned = readMembers([`m2=http://127.1:1=${join(host, 'new')}`]);
    expect(await refusal(plan({ members: planned, newAddresses: false }))).toBe(
      'The plan has m2 at http://127.1:1, but in the backed-up cluster default is at http://127.1:1. Are two hosts mixed up? Correct `--member`, or confirm the new addresses with `--new-addresses`.',
    );
    await expect(plan({ members: planned })).resolves.toMatchObject({ summary: { revision: 10 } });
  });

  test('an address that accepts connections, old or new', async () => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const bound = server.address();
    const port = typeof bound === 'object' ? bound?.port : 0;
    const lives = new RegExp(
      `^127\\.0\\.0\\.1:${port} accepts connections: the old cluster is still running, or something else uses the address\\. A restore creates a new cluster, so stop all members of the old one first, for good\\. .*To replace one lost member of a running cluster, do not restore it, .*\`etcdctl member remove ID\``,
    );
    try {
      expect(await refusal(plan({ endpoints: [`127.0.0.1:${port}`] }))).toMatch(lives);
      const planned = readMembers([`m1=http://127.0.0.1:${port}=${join(host, 'new')}`]);
      expect(await refusal(plan({ members: planned }))).toMatch(lives);
      // The address is not in the plan, but in the snapshot, as another address of a planned
      // member.
      written(folder.path, withPeers('http://127.1:1', `http://127.1:${port}`));
      rmSync(`${path}.json`, { force: true });
      const lost = readMembers([`default=http://127.1:1=${join(host, 'new')}`]);
      const former = new RegExp(
        `^127\\.1:${port} accepts connections: the old cluster is still running`,
      );
      expect(await refusal(plan({ members: lost }))).toMatch(former);
      // A copy at other addresses does not affect the old cluster.
      expect(await plan()).toMatchObject({
        probed: [
          { answer: 'refused', isUnrelated: false },
          { answer: 'refused', isUnrelated: true },
          { answer: 'accepted', isUnrelated: true },
        ],
      });
    } finally {
      server.close();
    }
  });
});

test.each([
  ['3.7.1', /^3\.7\.1$/],
  ['3.8.0', /^3\.7\./],
])('restores the backup of a member on %s with the version of its cluster', async (own, usual) => {
  written(folder.path, whole);
  written(folder.path, JSON.stringify({ ...right, etcdVersion: own }), 'backup.db.json');
  const findTool = (version = '') => Promise.resolve(tool(version));
  expect((await plan({ findTool })).plan.tool.version).toMatch(usual);
});
