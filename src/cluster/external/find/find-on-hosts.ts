import { type ClusterFile, readTlsOfAny } from '../cluster-file.ts';
import { chooseMember, describeHostMembers, portsOf } from '../describe/describe-member.ts';
import { chooseEtcd, clientFilesOf, clientUrlsOf, findHostEtcds } from '../host-etcd.ts';
import type { HostEtcd } from '../host-process.ts';
import type { MemberLocation } from '../identify-members.ts';
import { addressOfHost, hostPattern, openHostShell } from '../ssh.ts';
import type { Session } from '../../session.ts';
import type { EtcdTarget } from '../../../etcd/client.ts';
import type { Tls } from '../../../etcd/connection.ts';
import { askStatus, isAnswer, isSilence } from '../../../etcd/locate-member.ts';
import { withFlags } from '../../../etcd/settings.ts';
import { DrillError, ifForUser, messageOf } from '../../../lib/errors.ts';
import { hostIn } from '../../../lib/own-address.ts';
import type { Found, GivenAccess } from './found.ts';

interface OnHost {
  readonly host: string;
  readonly urls: readonly string[];
  /** The client port that it listens on, perhaps only on loopback. */
  readonly port?: string | undefined;
  readonly files: ReturnType<typeof clientFilesOf>;
}

/** Finds the member on each host, whether or not it runs. Uses the certificates of the first, unless others are given. */
export async function findOnHosts(hosts: readonly string[], given: GivenAccess): Promise<Found> {
  const { read, first } = await readHosts(hosts);
  const found = await Promise.all(
    read.map(async (each) => ('urls' in each ? each : like(first, each))),
  );
  const isSecured = found.some(({ urls }) => urls.some((url) => url.startsWith('https:')));
  const own = given.files;
  const tls = own ?? (isSecured ? { host: first.host, ...first.files } : undefined);
  const access = tls && !own ? await readTlsOfAny(tls, found) : undefined;
  const places = await Promise.all(
    found.map(async ({ host, urls }): Promise<MemberLocation> => {
      const targets = urls.flatMap(given.targetsAt).map((target) => withFiles(target, access));
      return { target: await likeliest(host, targets), host };
    }),
  );
  return { places, ...(tls && { tls }) };
}

/** The members on these hosts, for work in a shell there. An endpoint only tells the etcds of one host apart. */
export async function membersOnHosts(hosts: readonly string[]): Promise<ClusterFile['members']> {
  const { read } = await readHosts(hosts);
  return read.map((each) => ({
    host: each.host,
    ...('port' in each && { endpoint: `localhost:${each.port}` }),
  }));
}

/** Throws if no host can be read. */
async function readHosts(hosts: readonly string[]) {
  const read = await Promise.all(hosts.map(readHost));
  const first = read.find((each) => 'urls' in each);
  if (first === undefined)
    throw read.find((each) => 'error' in each)?.error ?? new DrillError('No host is named.');
  return { read, first };
}

/** Only `--insecure-skip-tls-verify` holds beside the certificates of a host. */
function withFiles(target: EtcdTarget, files: Tls | undefined): EtcdTarget {
  if (files === undefined || target.tls === undefined) return target;
  const acceptsAny = target.tls.rejectUnauthorized === false;
  return { ...target, tls: { ...files, ...(acceptsAny && { rejectUnauthorized: false }) } };
}

async function readHost(text: string): Promise<OnHost | { host: string; error: DrillError }> {
  const [name = '', which] = text.replace('ssh://', '').split('/');
  if (!hostPattern.test(name))
    throw new DrillError(
      `\`${text}\` is no host: expected names for \`ssh\`, separated by commas.`,
    );
  const host = text.startsWith('ssh://') ? `ssh://${name}` : name;
  const opened = await openHostShell(host).catch(ifForUser);
  if (opened instanceof DrillError) return { host, error: opened };
  await using session = opened;
  const { files, ...etcd } = await etcdOn(session, host, which);
  const urls = clientUrlsOf(etcd, await addressOfHost(host));
  if (urls.length === 0) await refuseStray(session, host, which);
  return { host, urls, port: portsOf(etcd.invocation)[0], files };
}

/** An etcd that listens only on loopback may be a stray one, beside a member that is down. */
async function refuseStray(session: Session, host: string, which?: string): Promise<void> {
  const installed = await describeHostMembers(session, host);
  if (installed.length > 1) chooseMember(installed, host, which);
}

async function etcdOn(
  session: Session,
  host: string,
  which: string | undefined,
): Promise<Pick<HostEtcd, 'invocation'> & Pick<OnHost, 'files'>> {
  const running = await findHostEtcds(session, host)
    .then((found) => chooseEtcd(found, host, which))
    .catch(ifForUser);
  if (!(running instanceof DrillError))
    return { invocation: running.invocation, files: clientFilesOf(running) };
  const installed = await describeHostMembers(session, host);
  if (installed.length === 0) throw running;
  const { invocation, tls } = chooseMember(installed, host, which);
  const paths = withFlags(Object.entries(tls).map(([name, path]) => `--${name}=${path}`));
  return { invocation, files: clientFilesOf({ invocation: paths }) };
}

/** The member on a host that is down probably has the scheme and the port of another one. */
async function like({ urls, files }: OnHost, { host }: { host: string }): Promise<OnHost> {
  const address = hostIn(await addressOfHost(host));
  return {
    host,
    files,
    urls: urls.slice(0, 1).map((url) => url.replace(/\/\/.*:/, `//${address}:`)),
  };
}

/** The first address that answers, or else one that leads to a machine. */
async function likeliest(host: string, targets: readonly EtcdTarget[]): Promise<EtcdTarget> {
  const asked = await Promise.all(targets.map(askStatus));
  const refused = asked
    .filter(isSilence)
    .find(({ error }) => /ECONNREFUSED/.test(messageOf(error)));
  const best = asked.find(isAnswer) ?? refused ?? asked[0];
  if (best) return best.target;
  throw new DrillError(
    `The etcd on ${host} listens only on loopback. Forward its client port, for example with \`ssh -N -L 2379:127.0.0.1:2379 ${host}\`, and write a cluster file with \`endpoint: 127.0.0.1:2379\` and \`host: ${host}\` for this member.`,
  );
}
