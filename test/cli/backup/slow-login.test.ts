import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import {
  AuthenticateResponseSchema,
  MemberListResponseSchema,
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { drillHere } from '../../fixtures/drill.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

test(
  'a backup waits for logins that take longer than a read may',
  { timeout: 60_000 },
  async () => {
    using folder = temporaryFolder();
    const header = { clusterId: 7n, memberId: 1n, revision: 10n };
    const members = [{ ID: 1n, name: 'm1', clientURLs: ['http://127.0.0.1:1'] }];
    const answers: Readonly<Record<string, FakeAnswer>> = {
      Authenticate: answer(AuthenticateResponseSchema, { token: 'token' }),
      Range: answer(RangeResponseSchema, { header, count: 191n }),
      MemberList: answer(MemberListResponseSchema, { header, members }),
      Snapshot: answer(SnapshotResponseSchema, { blob: goldenSnapshot() }),
    };
    const status = answer(StatusResponseSchema, { header, version: '3.7.3', leader: 1n });
    await using etcd = await startFakeEtcd(async (method) => {
      if (method === 'Authenticate') await sleep(2200);
      return answers[method] ?? status;
    });
    const login = ['--user', 'root', '--password-file', written(folder.path, 'secret', 'password')];
    const to = ['--to', folder.path, '--without-v2'];
    expect(await drillHere(['backup', '--endpoints', etcd.address, ...to, ...login])).toMatchObject(
      {
        exitCode: 0,
        stdout: expect.stringContaining('191 keys at revision 10'),
        stderr: '',
      },
    );
  },
);
