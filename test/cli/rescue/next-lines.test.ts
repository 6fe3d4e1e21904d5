import { expect, test } from 'vitest';
import type { Copied } from '../../../src/backup/rescue/copy-cluster.ts';
import type { Doubt } from '../../../src/backup/rescue/judge/doubt.ts';
import { judge } from '../../../src/backup/rescue/judge/judge.ts';
import { readDatabase } from '../../../src/backup/rescue/read-database.ts';
import { readLog } from '../../../src/backup/rescue/wal/read-log.ts';
import { nextLines } from '../../../src/cli/rescue/next-lines.ts';
import { manifest } from '../../fixtures/rehearsal.ts';
import { change, logWriter } from '../../fixtures/rescue/log-writer.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const place = { target: { member: 'm1', address: '127.0.0.1:0' } };

/** The advice for the only member of a cluster of etcd 3.5, whose files are whole. */
async function adviceFor(
  name: string,
  copy?: Partial<Copied>,
  doubts: Doubt[] = [],
): Promise<string> {
  using folder = temporaryFolder();
  const read = await readDatabase(
    name,
    written(folder.path, goldenSnapshot('3.5.35').subarray(0, -32)),
  );
  const database = {
    ...read,
    index: 2,
    term: 2,
    revision: 1,
    puts: { revisions: [], places: [], hashes: [] },
  };
  const writer = logWriter(1);
  writer.entries([
    { index: 1, term: 1, ...change('add', 1) },
    { index: 2, term: 2, data: Buffer.of() },
  ]);
  writer.state(2, 2);
  const evidence = {
    folders: [{ name, database, log: await readLog(writer.save(folder.path)) }],
    backups: [],
  };
  const examined = { ...evidence, unread: [], judgement: judge(evidence) };
  const copies = copy ? [{ name, place, dataFolder: '', state: 'stopped' as const, ...copy }] : [];
  return nextLines({ path: 'rescued.db', manifest, doubts }, examined, copies).join('\n');
}

test('a start is advised only with a release that reads the data', async () => {
  expect(await adviceFor('m1', { release: { version: '3.5.35' } })).toContain('Next: start them');
  expect(await adviceFor('m1')).toContain('Next: start them, with etcd 3.5 and the same addresses');
  expect(await adviceFor('m1', { release: { version: '3.4.23' } })).toMatch(
    /^The data is whole, but it is that of etcd 3\.5, and the older etcd of m1 does not start on it\.\nNext: install etcd 3\.5 there and start the members, or `.*restore rescued\.db /,
  );
});

test('the keys in a folder that a restore has set aside are to be written back', async () =>
  expect(await adviceFor('m1/member.before-0a1b2c3d')).toContain(
    'recover --from rescued.db --prefix PREFIX --other-cluster',
  ));

test('members that answer are no reason against a restore if they have another history', async () => {
  const histories = [['m2'], ['m1']].map((names) => ({ names, last: 2 }));
  expect(await adviceFor('m1', { answers: true })).toContain('may need no restore');
  expect(await adviceFor('m1', { answers: true }, [{ code: 'histories', histories }])).toMatch(
    /^Next, if you find nothing better: .*restore rescued\.db/,
  );
});
