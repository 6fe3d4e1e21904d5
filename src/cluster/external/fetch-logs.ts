import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { connectEngine } from '../../docker/connect-engine.ts';
import { docker } from '../../docker/docker-errors.ts';
import { openLog } from '../../docker/read-log.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, explained, ifForUser } from '../../lib/errors.ts';
import type { ClusterFile } from './cluster-file.ts';
import { describeMember, NotInstalled } from './describe/describe-member.ts';
import { containerOf } from './host-service.ts';
import { printPodLogs } from './pod-log.ts';
import { ask, ifStatus, pathOf, type PodName, send } from './pods/api.ts';
import { etcdContainerOf } from './pods/etcd-container.ts';
import type { Pod } from './pods/objects.ts';
import { openHostShell, runOnHost } from './ssh.ts';

type Save = (log: Readable, suffix?: string) => Promise<void>;

/** Reading a log that has stopped coming is given up after this time. */
const withinMs = 600_000;

/**
 * Saves the logs of the members of a cluster file in the folder that `makeFolder` returns. It needs neither a running etcd
 * nor a login there. A journal is fetched from `sinceMs` on, and the logs of containers as a whole.
 */
export async function fetchLogs(
  { members, kubernetes }: ClusterFile,
  sinceMs: number,
  makeFolder: () => string,
): Promise<{ readonly files: readonly string[]; readonly failures: readonly string[] }> {
  const folder = makeFolder();
  const names = members.map(
    ({ pod, host, container, endpoint }) => pod ?? host ?? container ?? endpoint ?? '',
  );
  const fetched = members.map(async (member, index) => {
    const name = names[index] ?? '';
    const isShared = names.indexOf(name) !== names.lastIndexOf(name);
    const base =
      name.replace(/^.*[@/]/, '').replaceAll(/[^\w.-]/g, '-') + (isShared ? `-${index + 1}` : '');
    const files: string[] = [];
    const save: Save = (log, suffix = '') => {
      const file = join(folder, `${base}${suffix}.log`);
      files.push(file);
      return pipeline(log, createWriteStream(file, { mode: 0o600 }), {
        signal: AbortSignal.timeout(withinMs),
      });
    };
    const pod = kubernetes && member.pod !== undefined && { ...kubernetes, name: member.pod };
    const failure = await explained(
      () => (pod ? ofPod(pod, save) : ofMachine(member, sinceMs, save)),
      (reason) => `${reason}.`,
    ).catch(ifForUser);
    if (!failure) return { files, failures: [] };
    // A part of a log would look like a member that went silent.
    for (const file of files) await rm(file, { force: true });
    return { files: [], failures: [`Cannot fetch the log of ${name}: ${failure.message}`] };
  });
  const all = await Promise.all(fetched);
  return {
    files: all.flatMap(({ files }) => files),
    failures: all.flatMap(({ failures }) => failures),
  };
}

/** The kubelet keeps the log of one earlier container. */
async function ofPod(pod: PodName, save: Save): Promise<void> {
  const { name: container } = etcdContainerOf(await ask<Pod>(pod, pathOf(pod)));
  const open = (previous: boolean) => {
    const query = new URLSearchParams({ container, timestamps: 'true' });
    if (previous) query.set('previous', 'true');
    return send(pod, `${pathOf(pod)}/log?${query.toString()}`, { withinMs });
  };
  const earlier = await open(true).catch(ifStatus(400));
  if (earlier) await save(earlier, '.previous');
  // A container that waits for its next start has no log yet.
  const current = await (earlier ? open(false).catch(ifStatus(400)) : open(false));
  if (current) await save(current);
}

async function ofMachine(
  { host, container, endpoint = '' }: ClusterFile['members'][number],
  sinceMs: number,
  save: Save,
): Promise<void> {
  if (host !== undefined) return ofHost(host, await printLog(host, endpoint, sinceMs), save);
  if (container === undefined)
    throw new DrillError(
      'drill knows only its client port. Add its `host` or `container` to the cluster file.',
    );
  const engine = await connectEngine({ env: process.env });
  const found = engine.docker.getContainer(container);
  const log = await docker(engine, `read the log of ${container}`, async () =>
    openLog(found, await found.inspect(), { timestamps: true }),
  );
  return save(log);
}

/** A shell script that prints the log of the member on a host. */
async function printLog(host: string, endpoint: string, sinceMs: number): Promise<string> {
  await using shell = await openHostShell(host);
  const target = { member: endpoint, address: endpoint };
  const member = await describeMember({ host, target }, shell).catch((error: unknown) =>
    error instanceof NotInstalled ? undefined : Promise.reject(error),
  );
  if (member?.runner.kind === 'unit') return printJournal([member.runner.unit], sinceMs);
  const container =
    member?.runner.kind === 'static-pod' &&
    containerOf(member.runner.text, member.invocation.command);
  if (container) return printPodLogs(container);
  // k3s and k0s log for their etcd, and RKE2 runs a pod that is not among the usual manifests.
  const ofRke2 = printPodLogs({ namespace: 'kube-system', pod: 'etcd', container: 'etcd' });
  return `${printJournal(['k3s.service', 'k0scontroller.service'], sinceMs)}\n${ofRke2}`;
}

/** Earlier lines show that the journal reaches back far enough, and whose it is. */
function printJournal(units: readonly string[], sinceMs: number): string {
  const journal = `journalctl -q --all --no-pager -o short-iso-precise ${units.map((unit) => `-u ${quoted(unit)}`).join(' ')}`;
  const since = `@${Math.floor(sinceMs / 1000)}`;
  return `${journal} --until ${since} --reverse -n 500 | tac\n${journal} --since ${since} || exit`;
}

async function ofHost(host: string, script: string, save: Save): Promise<void> {
  const child = runOnHost(host, `sh -c ${quoted(script)}`);
  const { stdin, stdout, stderr } = child;
  if (!stdin || !stdout || !stderr) throw new Error('ssh has no pipes');
  const ended = new Promise((resolve, reject) =>
    child.once('close', resolve).once('error', reject),
  );
  stdin.end();
  try {
    const [code, said] = await Promise.all([ended, text(stderr), save(stdout)]);
    if (code !== 0)
      throw new DrillError(said.trim().split('\n').at(-1) || `ssh exited with ${String(code)}.`);
  } finally {
    child.kill();
  }
}
