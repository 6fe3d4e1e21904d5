import { text } from 'node:stream/consumers';
import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { machineName, type MemberLocation } from '../../cluster/external/identify-members.ts';
import { overlookedFolders, strandedMembers } from '../../diagnosis/data/unserved.ts';
import type { Disk, MemberFolder } from '../../diagnosis/state/disk.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import { unnamedFile } from '../../lib/unnamed-file.ts';
import { openSnapshot } from '../snapshot/open-snapshot.ts';
import { foldersIn, printFolders } from './member-folders.ts';
import { runBeside } from './run-beside.ts';

/** A member of a cluster file. */
export interface Holder extends Pick<Disk, 'serves'> {
  readonly place: MemberLocation;
}

/** Lists the `member` folders of these members, and counts the keys of those that the cluster may lack. Changes nothing. */
export async function readDisks(holders: readonly Holder[]): Promise<Disk[]> {
  const listed = await Promise.all(holders.map(listFolders));
  const disks = listed.map(({ disk }) => disk);
  const suspects = [...strandedMembers(disks), ...overlookedFolders(disks)];
  // One at a time, because each needs a copy of its database on this machine.
  for (const { place, member, disk } of listed)
    for (const { folder, live } of suspects.filter(({ name }) => name === disk.name)) {
      if (member) folder.keys = await countStored(member, folder).catch(uncounted);
      if (live === disk.folders.value?.own) live.keys = await countServed(place).catch(uncounted);
    }
  return disks;
}

async function listFolders({ place, serves }: Holder) {
  try {
    const member = await describeMember(place);
    const script = printFolders(member);
    const value = foldersIn(await runBeside(member, { script, withinMs: 20_000, consume: text }));
    return { place, member, disk: { name: member.name, serves, folders: { value } } as Disk };
  } catch (error) {
    const name = machineName(place) ?? place.target.member;
    const disk: Disk = { name, serves, folders: { unseen: ifForUser(error).message } };
    return { place, member: undefined, disk };
  }
}

async function countStored(member: MemberDescription, { path }: MemberFolder): Promise<number> {
  await using copy = await unnamedFile();
  await runBeside(member, {
    script: `cat ${quoted(`${path}/snap/db`)}`,
    withinMs: 600_000,
    consume: (output) => copy.writeFile(output),
  });
  const source = { path, copy: { path: `/dev/fd/${copy.fd}` } };
  return (await openSnapshot(source, { skipHashCheck: true })).keys;
}

async function countServed({ target }: MemberLocation): Promise<number> {
  await using client = openClient(target);
  return await openAdmin(client).countKeys(0);
}

/** The finding then says that the keys could not be counted. */
function uncounted(error: unknown): undefined {
  if (error instanceof DrillError || error instanceof EtcdError) return undefined;
  throw error;
}
