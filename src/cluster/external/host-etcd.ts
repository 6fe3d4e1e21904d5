import { isAfterStart } from '../../diagnosis/edited.ts';
import { posix } from 'node:path';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { endpointOf, isLoopback, isOwnAddress, isWildcard } from '../../etcd/endpoint.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { hostIn } from '../../lib/own-address.ts';
import type { Session } from '../session.ts';
import { portsOf } from './describe/describe-member.ts';
import { describeHost } from './describe-host.ts';
import { type EtcdInvocation, settingOf, urlsIn } from '../../etcd/settings.ts';
import { BrokenSettings, parseFile, printFile } from './etcd-settings.ts';
import { dataFilesIn, isFull, printDataFiles, whyCannotStart } from './data-files.ts';
import {
  containerOf,
  isK3s,
  type Manifest,
  manifestsOf,
  mountsOfPod,
  mountsOfUnit,
} from './host-service.ts';
import { deletedFiles, orphaned, otherFolder, whyDataIsLost } from './limits.ts';
import { sectionsIn, type TaggedLines, taggedLines } from './tagged-lines.ts';
import { readUnitChanges } from './unit-changes.ts';
import type { HostEtcd } from './host-process.ts';

/** Finds every etcd of a host: in systemd units, in static pods, and in k3s. */
export async function findHostEtcds(session: Session, host: string): Promise<HostEtcd[]> {
  const lines = (await session.must(describeHost, 60_000)).split('\n').filter(Boolean);
  const missing = taggedLines(lines)('missing');
  if (missing.includes('pgrep'))
    throw new DrillError(
      `${host} has no \`pgrep\`, which drill needs to find etcd. Install procps there, or use \`--endpoints\`.`,
    );
  const processes = sectionsIn(lines, 'process');
  const members = processes.filter((each) => each('folder').length > 0);
  const own = members.filter((each) => each('network').length === 0);
  if (members.length === 0)
    throw new DrillError(
      `No etcd runs on ${host}: no process called etcd, etcd-VERSION or k3s-server has a database open. Start it, or name another host.`,
    );
  if (own.length === 0)
    throw new DrillError(
      `The etcd on ${host} has a network of its own, as in a container. Run \`drill attach compose:PROJECT\` or \`--label\` on that host.`,
    );
  const manifests = await Promise.all(
    taggedLines(lines)('manifest').map(async (name) => ({
      name,
      text: await session.must(`cat ${quoted(name)}`),
    })),
  );
  const place = { session, host, manifests, hasKubelet: !lines.includes('no kubelet') };
  return Promise.all(
    own.map(async (process) => {
      const etcd = await readEtcd(process, place);
      const namesakes = processes.filter((each) => each('process')[0] === etcd.processName);
      return { ...etcd, hasNamesake: namesakes.length > 1, missing };
    }),
  );
}

interface Host {
  readonly session: Session;
  readonly host: string;
  readonly manifests: readonly Manifest[];
  readonly hasKubelet: boolean;
}

type Process = Omit<HostEtcd, 'hasNamesake' | 'missing'>;

async function readEtcd(process: TaggedLines, place: Host): Promise<Process> {
  const [[processName = ''], [folder = ''], [unit], [replaced], [startedAt]] = [
    process('process'),
    process('folder'),
    process('unit'),
    process('replaced'),
    process('started'),
  ];
  const pid = Number(process('pid')[0]);
  const started = {
    command: process('word'),
    environment: process('variable'),
    isLiteral: true,
  } as const;
  const isEmbedded = isK3s({ processName });
  // k3s writes the settings of its etcd to this file.
  const path = isEmbedded ? `${folder}/config` : settingOf(started, 'config-file');
  const invocation = { ...started, ...(path && (await readSettings(place, pid, path))) };
  const print = printDataFiles(`/proc/${pid}`, invocation);
  const pods = manifestsOf(place.manifests, started.command);
  const container = pods.map(({ text }) => containerOf(text, started.command)).find(Boolean);
  const etcd = {
    processName,
    pid,
    cwd: process('cwd')[0] || '/',
    folder,
    manifests: pods.map(({ name }) => name),
    ...(container && { container }),
    invocation,
    ...(startedAt && { startedAtMs: 1000 * Number(startedAt) }),
    ...(unit !== undefined && { unit, boundUnits: process('bound') }),
    ...(replaced !== undefined && { replaced }),
    ...(!isEmbedded && { files: dataFilesIn(await place.session.must(print)) }),
  };
  const isOrphan = unit === undefined && pods.length > 0 && !place.hasKubelet;
  const lost = whyLost(etcd, process, pods) ?? (isOrphan ? orphaned : undefined);
  return { ...etcd, ...(lost && { lost }), ...(await changesOf(etcd, process, place)) };
}

function whyLost(etcd: Process, process: TaggedLines, pods: readonly Manifest[]) {
  const { folder, unit, invocation, files, startedAtMs } = etcd;
  if (process('deleted').length > 0) return deletedFiles;
  if (files?.place === 'other')
    return isAfterStart(invocation.fileChangedAtMs, startedAtMs) ? otherFolder : deletedFiles;
  const mounts =
    unit === undefined
      ? pods.flatMap(({ text }) => mountsOfPod(text, invocation.command))
      : mountsOfUnit(process('property'));
  return whyDataIsLost([folder, ...process('wal'), ...process('database')], mounts);
}

async function changesOf(
  { unit, pid = 0, invocation, startedAtMs }: Process,
  process: TaggedLines,
  place: Host,
): Promise<Pick<Process, 'changes' | 'replaced'>> {
  const isUnloaded = process('unloaded').length > 0;
  if (unit === undefined) return isUnloaded ? { changes: { isDirect: false, isEdited: true } } : {};
  const withFile = async (next: EtcdInvocation, workingFolder: string) => {
    const path = settingOf(next, 'config-file');
    if (!path) return next;
    // A script may write the file only at the start.
    const file = await readSettings(place, pid, posix.resolve(workingFolder, path)).catch(
      () => ({}),
    );
    return { ...next, ...file };
  };
  const running = { invocation, startedAtMs, withFile };
  const changes = await readUnitChanges(unit, running, (script) => place.session.must(script));
  if (!isUnloaded) return { changes };
  // systemd forgets a stopped unit that is not enabled, so it starts from the files even without a reload.
  const isOther = changes.program !== undefined && changes.program !== invocation.command[0];
  return {
    changes: { ...changes, isEdited: true },
    ...(isOther && { replaced: `the program in ${unit}` }),
  };
}

async function readSettings({ session, host }: Host, pid: number, path: string) {
  // Resolved as the process would: from its working directory, and inside its container.
  const from = `/proc/${pid}/${path.startsWith('/') ? 'root' : 'cwd/'}`;
  const isPipe = async () => (await session.run(`[ -p ${quoted(from + path)} ]`)).code === 0;
  if (/^\/(?:dev|proc\/self)\/(?:stdin$|fd\/)/.test(path) || (await isPipe()))
    throw new DrillError(
      `etcd on ${host} read its settings from ${path}, which drill cannot read again. Put them into a file, or use \`--endpoints\`.`,
    );
  const { code, stdout, stderr } = await session.run(printFile(from + path));
  const broken = (reason: string) => new BrokenSettings(`${path} on ${host}`, reason);
  if (code !== 0) throw broken(stderr.trim().split(': ').at(-1) ?? '');
  return explained(
    () => parseFile(stdout),
    (reason) => broken(reason).message,
  );
}

/** The etcd of a member on its host. `target` tells whether it needs a snapshot file. */
export async function readHostEtcd(
  session: Session,
  host: string,
  info: MemberInfo,
  target: EtcdTarget,
): Promise<HostEtcd> {
  const etcd = etcdOf(info, await findHostEtcds(session, host), host);
  // A full disk may be what stopped the kubelet.
  const isExplained = etcd.lost === orphaned && etcd.files && isFull(etcd.files);
  if (etcd.files === undefined || (etcd.lost !== undefined && !isExplained)) return etcd;
  const lost = await whyCannotStart(etcd.files, target);
  return { ...etcd, ...(lost !== undefined && { lost }) };
}

/** The etcd of a host that `which` names by its unit or client port; needed if there are several. */
export function chooseEtcd(
  found: readonly HostEtcd[],
  host: string,
  which: string | undefined,
): HostEtcd {
  const fits = found.filter(
    (etcd) =>
      which === undefined ||
      [which, `${which}.service`].includes(etcd.unit ?? '') ||
      portsOf(etcd.invocation).includes(which),
  );
  const [only, another] = fits;
  if (only !== undefined && another === undefined) return only;
  const list = found.map(
    (etcd) => `${host}/${portsOf(etcd.invocation)[0]} (${etcd.unit ?? etcd.folder})`,
  );
  throw new DrillError(
    only === undefined
      ? `${host} runs no etcd \`${which}\`, only ${list.join(', ')}.`
      : `${host} runs ${found.length} etcds: choose one by adding its client port or unit to the host: ${list.join(', ')}.`,
  );
}

/** The etcd of a host that is this member. Otherwise a fault would hit another one than the checks expect. */
export function etcdOf(
  { name, peerUrls, clientUrls }: MemberInfo,
  found: readonly HostEtcd[],
  host: string,
): HostEtcd {
  const fits = found.filter(({ invocation }) => {
    const all = urlsIn(invocation, 'initial-advertise-peer-urls', 'advertise-client-urls');
    // Members of any cluster may advertise `localhost` or `0.0.0.0`.
    const urls = all.every(isOwnUrl) ? all : all.filter((url) => !isOwnUrl(url));
    const isSame = urls.some((url) => [...peerUrls, ...clientUrls].includes(url));
    return (settingOf(invocation, 'name') ?? 'default') === name && (isSame || urls.length === 0);
  });
  const [only, another] = fits;
  if (only !== undefined && another === undefined) return only;
  // k3s writes that file after its own start.
  const isEdited = (etcd: HostEtcd) =>
    !isK3s(etcd) && isAfterStart(etcd.invocation.fileChangedAtMs, etcd.startedAtMs);
  if (found.some(isEdited)) throw new DrillError(editedIdentity(name, host));
  const names = found.map(({ invocation }) => settingOf(invocation, 'name') ?? 'default');
  throw new DrillError(
    `The member ${name} (${peerUrls.join(', ')}) does not run on ${host}, but ${names.join(', ')}. Correct the cluster file, or write it again with \`drill attach --save\`.`,
  );
}

export const editedIdentity = (name: string, place: string): string =>
  `No etcd of ${place} has the name and URLs of the member ${name}, and a configuration file there has changed since its start. Correct that file before a restart, or else the cluster file.`;

/** The URLs at which other machines may reach its client port, the most likely first. `address` is that of the host. */
export function clientUrlsOf(
  { invocation }: Pick<HostEtcd, 'invocation'>,
  address: string,
): string[] {
  const announced = urlsIn(invocation, 'advertise-client-urls');
  const listening = urlsIn(invocation, 'listen-client-urls');
  const isHere = isLoopback(`${hostIn(address)}:0`);
  const elsewhere = [...announced, ...listening].filter((url) => isHere || !isOwnUrl(url));
  const everywhere = listening
    .filter((url) => isWildcard(endpointOf(url, 'http').address))
    .map((url) => url.replace(/\/\/.*:/, `//${hostIn(address)}:`));
  return [...new Set([...elsewhere, ...everywhere])];
}

const isOwnUrl = (url: string): boolean => isOwnAddress(endpointOf(url, 'http').address);

/** Files of the host that clients can use, if it demands certificates. */
export function clientFilesOf({ invocation, cwd = '/' }: Pick<HostEtcd, 'invocation' | 'cwd'>) {
  const read = (name: string): string | undefined => {
    const path = settingOf(invocation, name);
    return path && (posix.isAbsolute(path) ? path : posix.join(cwd, path));
  };
  const ca = read('trusted-ca-file');
  // The certificate for peers is always valid for clients, too, if the same authority has signed it.
  const kind = ca !== undefined && read('peer-trusted-ca-file') === ca ? 'peer-' : '';
  const [cert, key] = [read(`${kind}cert-file`), read(`${kind}key-file`)];
  return { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
}
