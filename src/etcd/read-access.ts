import { messageOf } from '../lib/errors.ts';
import { openAdmin, patientMs } from './admin.ts';
import { type EtcdTarget, openClient } from './client.ts';
import { tlsRefusal } from './explain-silence.ts';
import { getHttp } from './get-http.ts';
import { Auth } from './proto/etcd_pb.js';
import { rpc } from './rpc.ts';

/** What a cluster requires of its clients. The lists name members. */
interface Access {
  hasAuth?: boolean | 'unknown';
  lacksRoot?: true;
  withoutAuth?: string[];
  withOpenV2?: string[];
  needsCertificate?: boolean;
  openMembers?: string[];
}

/** Tries to log in without a name, which tells what each member requires. */
export async function askForAccess(
  targets: readonly EtcdTarget[],
): Promise<Pick<Access, 'hasAuth' | 'lacksRoot' | 'withoutAuth'>> {
  if (targets.length === 0) return {};
  const refusals = await Promise.all(
    targets.map(({ member, address, tls }) => refusalOf({ member, address, ...(tls && { tls }) })),
  );
  const saying = (text: string) => targets.filter((_, at) => refusals[at]?.includes(text));
  const [locked] = saying('authentication failed');
  const withoutAuth = saying('authentication is not enabled').map(({ member }) => member);
  if (locked === undefined) return { hasAuth: withoutAuth.length > 0 ? false : 'unknown' };
  // Without a password, etcd takes the user from the certificate, even one that it does not know.
  const lacksRoot = await isRefusedHashes(locked);
  return {
    hasAuth: true,
    ...(lacksRoot && { lacksRoot }),
    ...(withoutAuth.length > 0 && { withoutAuth }),
  };
}

/** Authentication of the v3 API does not protect the v2 API. */
export async function askV2Api(
  targets: readonly EtcdTarget[],
): Promise<Pick<Access, 'withOpenV2'>> {
  const answers = await Promise.all(
    targets.map((target) => getHttp(target, '/v2/keys/', 2000).catch(() => undefined)),
  );
  const withOpenV2 = targets.flatMap(({ member }, at) =>
    answers[at]?.status === 200 ? member : [],
  );
  return withOpenV2.length > 0 ? { withOpenV2 } : {};
}

/** Tries the same without a certificate, on every member: each has its own flags. */
export async function askAsStranger(
  targets: readonly EtcdTarget[],
): Promise<Pick<Access, 'needsCertificate' | 'openMembers'>> {
  const needs = await Promise.all(
    targets.map(async ({ member, address, tls }) => {
      if (tls?.cert === undefined) return false;
      const { cert: _, key: __, ...stranger } = tls;
      const answer = await refusalOf({ member, address, tls: stranger });
      if (/authentication|not supported for learner/.test(answer)) return false;
      return tlsRefusal.test(answer) || undefined;
    }),
  );
  if (!needs.includes(false)) return needs.includes(undefined) ? {} : { needsCertificate: true };
  const openMembers = targets.flatMap(({ member }, at) => (needs[at] === false ? member : []));
  return { needsCertificate: false, ...(needs.includes(true) && { openMembers }) };
}

/**
 * Only the role root may ask for hashes, and none is computed for a revision of the future. Some releases let everybody list
 * the users during the alarm NOSPACE.
 */
async function isRefusedHashes(target: EtcdTarget): Promise<boolean> {
  await using client = openClient(target);
  const refusal = await openAdmin(client)
    .hashKv(Number.MAX_SAFE_INTEGER, patientMs)
    .then(() => '', messageOf);
  return /permission denied|user (?:name )?not found|user name is empty/.test(refusal);
}

async function refusalOf(target: EtcdTarget): Promise<string> {
  await using client = openClient(target);
  return await rpc(client, Auth.method.authenticate, {}, patientMs).then(() => '', messageOf);
}
