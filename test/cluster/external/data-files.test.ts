import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from 'vitest';
import {
  type DataFiles,
  dataFilesIn,
  isFull,
  printDataFiles,
  remarksOn,
  whyCannotStart,
} from '../../../src/cluster/external/data-files.ts';
import { withFlags } from '../../../src/etcd/settings.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

/** The files of a shell that has them open as etcd does, after a change. Its log has the files 0 to 2. */
function after(change: string, ...flags: string[]): DataFiles {
  using folder = temporaryFolder();
  const script = `wal() { printf d/member/wal/%016x-%016x.wal $1 $1; }
mkdir -p d/member/snap d/member/wal; seq 99 | tee d/member/snap/1.snap $(wal 0) $(wal 1) >$(wal 2)
exec 7>d/member/wal/0.tmp 8<$(wal 2) 9>d/member/snap/db
${change}
${printDataFiles('/proc/$$', withFlags(['--data-dir=d', ...flags]))}`;
  return dataFilesIn(
    spawnSync('sh', ['-c', script], { cwd: folder.path, encoding: 'utf8' }).stdout,
  );
}

const healthy: DataFiles = {
  place: 'same',
  deleted: [],
  log: 'whole',
  lacksSnapshot: false,
  spare: 'open',
  freeBytes: 1e9,
  freeDataBytes: 1e9,
  missing: [],
  denied: [],
  hidesKeys: false,
  hasOtherOwner: false,
};

describe.runIf(process.platform === 'linux')('the files of a running etcd', () => {
  test.for<[string, Partial<DataFiles>]>([
    ['true', {}],
    ['mv d/member ssd; ln -s "$PWD/ssd" d/member', {}],
    ['rm $(wal 0)', { log: 'purged' }],
    [': >$(wal 0)', { log: 'purged' }],
    ['rm $(wal 1)', { log: 'gap' }],
    ['echo >$(wal 1)', { log: 'gap' }],
    [': >$(wal 2)', { log: 'gap' }],
    ['rm d/member/snap/1.snap', { lacksSnapshot: true }],
    [': >d/member/snap/1.snap', { lacksSnapshot: true }],
    ['rm d/member/wal/0.tmp', { spare: 'deleted' }],
    ['exec 7>&-', { spare: 'none' }],
    ['mv d old; cp -r old d', { place: 'other' }],
    ['mv $(wal 2) .', { place: 'other' }],
    ['rm d/member/snap/db', { place: 'other', deleted: [expect.stringMatching(/\/db$/)] }],
    ['rm $(wal 2)', { place: 'other', deleted: [expect.stringMatching(/2\.wal$/)] }],
  ])('after `%s`', ([change, found]) => {
    expect(after(change)).toEqual({
      ...healthy,
      freeBytes: expect.any(Number),
      freeDataBytes: expect.any(Number),
      ...found,
    });
  });

  /** etcd runs as 998, and these files belong to root. */
  const ofRoot = (files: string) =>
    `stat() { case $2$3 in %u${files}) echo 0 ;; %u*) echo 998 ;; *) command stat "$@" ;; esac; }; id() { echo 0; }`;

  test('a database of another user is a doubt if others may use it', () => {
    const files = after(`chmod 660 d/member/snap/db; ${ofRoot('*/db')}`);
    expect(files.denied).toEqual([]);
    expect(remarksOn(files)).toEqual({
      doubt: 'its database belongs to another user than its process',
      freeBytes: expect.any(Number),
    });
  });

  const peers = ['--peer-cert-file=crt', '--peer-key-file=my key'];
  const clients = ['--cert-file=tls/gone'];

  test.for<[string, string[], Partial<DataFiles>]>([
    ['true', peers, {}],
    ['rm crt', peers, { missing: ['crt'] }],
    [': >"my key"', peers, { missing: ['my key'] }],
    ['ln -sf gone crt', peers, { missing: ['crt'] }],
    ['true', clients, {}],
    ['true', [...clients, '--listen-client-urls=https://127.0.0.1:1'], { missing: ['tls/gone'] }],
    ['true', ['--auth-token=jwt,priv-key=gone,sign-method=RS256'], { missing: ['gone'] }],
    [`chmod 600 "my key"; ${ofRoot('*key')}`, peers, { denied: ['my key'] }],
    [`chmod 640 "my key"; ${ofRoot('*key')}`, peers, {}],
    [`chmod 600 d/member/snap/db; ${ofRoot('*/db')}`, [], { denied: ['d/member/snap/db'] }],
  ])('what the next start lacks after `%s`, with %j', ([change, flags, found]) => {
    const files = after(`seq 9 | tee crt >"my key"; ${change}`, ...flags);
    expect(files).toMatchObject({ missing: [], denied: [], hidesKeys: false, ...found });
  });
});

test('files that drill cannot see are not called lost, and not intact', () => {
  const files = dataFilesIn('open /var/lib/etcd/member/snap/db');
  expect(files.place).toBe('unknown');
  expect(remarksOn(files)).toEqual({ hidesFiles: true });
});

test('nor is a certificate that drill cannot see', () => {
  expect(remarksOn({ ...healthy, hidesKeys: true })).toEqual({ hidesFiles: true, freeBytes: 1e9 });
});

test.for([
  ['0 0 4096 51200 0', true],
  ['5 4096 4096 51200 0', true],
  ['0 100000 4096 2000000 998', true],
  ['0 100000 4096 2000000 0', false],
  ['256 256 4096 51200 998', false],
  ['0 0 4096 0 0', false],
] as const)('a disk with the blocks and the user %s is full: %s', ([disk, full]) => {
  expect(isFull(dataFilesIn(`disk ${disk}`))).toBe(full);
});

test.for<[Partial<DataFiles>, number, string | undefined]>([
  [{}, 1, undefined],
  [{ freeBytes: 0 }, 0, 'is full'],
  [{ log: 'gap' }, 0, 'deleted or truncated'],
  [{ missing: ['a.pem'] }, 0, 'it needs a.pem to start, and that is gone or empty. Put it back'],
  [{ denied: ['a.key'] }, 0, 'only another user may read a.key. Correct the owner or the mode'],
  [{ lacksSnapshot: true }, 0, undefined],
  [{ lacksSnapshot: true }, 1, '`*.snap` files'],
  [{ lacksSnapshot: true, log: 'purged' }, 0, '`*.snap` files'],
])('with %j and %i snapshots from the leader, it cannot start: %s', async ([found, count, why]) => {
  await using server = createServer((_, response) =>
    response.end(`etcd_network_snapshot_receive_success{From="a"} ${count}\n`),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await whyCannotStart({ ...healthy, ...found }, { member: 'm1', address })).toEqual(
    why && expect.stringContaining(why),
  );
});

test.for([
  ['3.6.16', true],
  ['3.7.3', false],
] as const)('etcd %s without metrics needs a snapshot file: %s', async ([version, needs]) => {
  await using cluster = await startFakeMembers([{ version }]);
  expect(
    await whyCannotStart({ ...healthy, lacksSnapshot: true, log: 'purged' }, cluster.at(1)[0]!),
  ).toEqual(needs ? expect.stringContaining('files were deleted') : undefined);
});
