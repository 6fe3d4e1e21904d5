import { globSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../test/fixtures/free-port.ts';
import { temporaryFolder } from '../../test/fixtures/snapshots.ts';
import { measure } from '../lib/measure.ts';
import { fill, type Kind } from './fill.ts';
import { type Addresses, startMember } from './member.ts';
import { earlierCommit, type Programs } from './programs.ts';
import { deletePart, listingRows, writeBackRow } from './recover.ts';
import { type Row, timeRow } from './rows.ts';

export const quickRows = ['backup', 'verify', 'restore'];
export const allRows = [...quickRows, 'restore-verify', 'rehearse', 'list', 'write-back'];

interface Setting extends Programs {
  readonly folder: string;
  readonly addresses: Addresses;
  readonly goals: Kind['goals'];
}

/** Fills a member, and measures these rows. */
export async function* measureCase(
  programs: Programs,
  keys: number,
  kind: Kind,
  rows: readonly string[],
): AsyncGenerator<Row, void> {
  using folder = temporaryFolder();
  const addresses = {
    client: `127.0.0.1:${await freePort()}`,
    peer: `127.0.0.1:${await freePort()}`,
  };
  const setting = { ...programs, folder: folder.path, addresses, goals: kind.goals };
  const start = () => startMember(programs.etcd, join(folder.path, 'data'), addresses);
  let revision: number;
  {
    await using member = await start();
    await fill(member.client, keys, kind);
    const backup = await backupRow(setting);
    if (rows.includes('backup')) yield backup;
    revision = await deletePart(member);
  }
  const [file = ''] = globSync(join(folder.path, 'backups/*.db'));
  if (rows.includes('verify')) yield await verifyRow(setting, file);
  if (rows.includes('restore') || rows.includes('restore-verify'))
    yield await restoreRow(setting, file);
  if (rows.includes('restore-verify')) yield await restoreVerifyRow(setting, file);
  if (rows.includes('rehearse')) yield await rehearseRow(setting, file);
  if (rows.includes('list')) yield* await listingRows(programs, start);
  if (!rows.includes('write-back')) return;
  await using member = await start();
  yield await writeBackRow(programs, member, revision);
}

async function backupRow({ drill, etcdctl, folder, addresses, goals }: Setting): Promise<Row> {
  const from = `--endpoints=${addresses.client}`;
  const other = await measure([etcdctl, from, 'snapshot', 'save', join(folder, 'saved.db')]);
  const own = await measure([...drill, 'backup', from, '--to', join(folder, 'backups')]);
  return timeRow('backup / etcdctl snapshot save', own, other, goals.backup);
}

async function verifyRow({ drill, etcdutl }: Setting, file: string): Promise<Row> {
  const other = await measure([etcdutl, 'snapshot', 'status', file]);
  const own = await measure([...drill, 'backup', 'verify', file]);
  return timeRow('backup verify / etcdutl snapshot status', own, other, 0.5);
}

const bump = '--bump-revision=1000000000';
const token = '--token=drill-bench';

async function restoreRow({ drill, etcdutl, folder, addresses, goals }: Setting, file: string) {
  const usual = [`--data-dir=${join(folder, 'usual')}`, bump, '--mark-compacted'];
  const other = await measure([etcdutl, 'snapshot', 'restore', file, ...usual]);
  const member = `--member=m1=http://${addresses.peer}=${join(folder, 'restored')}`;
  const words = [member, bump, token, `--etcdutl=${etcdutl}`, '--yes'];
  const own = await measure([...drill, 'restore', file, ...words]);
  return timeRow('restore / etcdutl snapshot restore', own, other, goals.restore);
}

async function restoreVerifyRow(setting: Setting, file: string): Promise<Row> {
  const { etcd, folder, addresses } = setting;
  await using _ = await startMember(etcd, join(folder, 'restored'), addresses);
  const words = ['verify', file, bump, `--endpoints=${addresses.client}`];
  return await againstEarlier(setting, 'restore verify', ['restore', ...words], [token]);
}

function rehearseRow(setting: Setting, file: string): Promise<Row> {
  const words = ['rehearse', file, '--members=1', `--output=${join(setting.folder, 'reports')}`];
  return againstEarlier(setting, 'rehearse', words);
}

/** `newFlags` are those that drill advises, and the earlier one lacks. */
async function againstEarlier(
  { drill, earlier }: Setting,
  title: string,
  words: string[],
  newFlags: string[] = [],
) {
  const own = await measure([...drill, ...words, ...newFlags]);
  const other = await measure([...earlier, ...words]);
  return timeRow(`${title} / ${earlierCommit}`, own, other, 0.5);
}
