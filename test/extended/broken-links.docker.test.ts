import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SurveyedMember } from '../../src/cluster/external/survey.ts';
import { requireLinks } from '../../src/cluster/external/warnings.ts';
import { accessFolder } from '../../src/cluster/tls-flags.ts';
import { healthy, startMembers } from '../fixtures/docker/members.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('breaks nothing while followers cannot reach each other', { timeout: 240_000 }, async () => {
  using folder = temporaryFolder();
  await using started = await startMembers({}, { name: 'cut-followers' });
  const { cluster, run } = started;
  const [file, plan] = [join(folder.path, 'staging.yaml'), join(folder.path, 'day.yaml')];
  await drill(['attach', '--label', `io.etcd-drill.run=${run}`, '--save', file]);
  const writes = [{ check: 'writes', maxGap: '30s' }];
  const day = {
    name: 'day',
    cluster: file,
    roles: { owner: 'a', coordinator: 'b', reporter: 'c' },
    backup: false,
    hypothesis: writes,
    stopConditions: writes,
    stages: [{ drill: 'kill' }],
  };
  writeFileSync(plan, JSON.stringify(day));
  expect(await drill(['gameday', 'check', plan])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('Health of the members\n'),
  });

  const followers = cluster.except(await cluster.leader());
  for (const [index, { session }] of followers.entries())
    await session.must(
      `iptables -A INPUT -s ${followers[1 - index]?.address} -p tcp -j REJECT --reject-with tcp-reset`,
    );
  const kill = ['run', 'kill', '--on', file, '--yes', '--without-backup', '--output', folder.path];
  for (const words of [['gameday', 'check', plan], kill]) {
    const { exitCode, stdout, stderr } = await drill(words);
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain('cannot connect to each other');
    expect(exitCode).not.toBe(0);
  }
});

test('breaks nothing while a peer certificate has expired', async () => {
  await using started = await startMembers({ tls: true }, { name: 'expired-peer' });
  const { members, authority, member } = started.cluster;
  const surveyed = members.map(
    ({ client: { target } }) => ({ target, info: {} }) as SurveyedMember,
  );
  // Clients get a copy, which stays valid.
  const m2 = member('m2');
  await m2.files((shell) =>
    shell.must(
      `cd ${accessFolder} && cp -p member.pem old.pem && cp -p member-key.pem old-key.pem`,
    ),
  );
  await m2.restart({
    flags: [`--cert-file=${accessFolder}/old.pem`, `--key-file=${accessFolder}/old-key.pem`],
  });
  await healthy(m2);
  await requireLinks(surveyed);

  authority?.expireAt(new Date(Date.now() - 60_000));
  await m2.renewCertificates();
  await expect(requireLinks(surveyed)).rejects.toThrow('The peer certificate of m2 has expired');
});
