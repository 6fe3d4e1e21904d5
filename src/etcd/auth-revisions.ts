import { listed } from '../lib/listed.ts';
import { openAdmin } from './admin.ts';
import { type EtcdTarget, openClient } from './client.ts';
import { findLacking } from './compare-unhashed.ts';
import { askForAccess } from './read-access.ts';

/** Why a write could reach only some members: they drop those from a member whose auth revision is behind their own. */
export async function whyWritesDiverge(
  targets: readonly EtcdTarget[],
): Promise<string | undefined> {
  if (targets.length < 2) return undefined;
  await using clients = new AsyncDisposableStack();
  const admins = targets.map((target) => openAdmin(clients.use(openClient(target))));
  const revisions = await Promise.all(admins.map((admin) => admin.authRevision()));
  if (new Set(revisions.flatMap((each) => each ?? [])).size < 2) return undefined;
  const lacking = await findLacking(admins, async (admin) => {
    // This goes through the log, so the member has caught up. One that does not answer takes no writes.
    const revision = await admin.alarms().then(admin.authRevision, () => undefined);
    return revision === undefined ? undefined : [`${revision}`];
  });
  if (lacking.every((each) => !each?.length) || (await askForAccess(targets)).hasAuth === false)
    return undefined;
  const found = targets.flatMap(({ member }, at) =>
    revisions[at] === undefined ? [] : `${member} has ${revisions[at]}`,
  );
  return `The members have different auth revisions, so a write could reach only some of them: ${listed(found)}. \`drill diagnose\` says what to do, if its etcd user has the role root.`;
}
