import { randomUUID } from 'node:crypto';
import { localMembers } from '../../backup/restore/planned-member.ts';
import type { RestorePlan } from '../../backup/restore/settle-plan.ts';
import { requireUnchanged } from '../../backup/snapshot/open-snapshot.ts';
import { quoted } from '../../lib/advice.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { unlessAborted } from '../../lib/wait.ts';
import { type Folders, hasSeparateLog } from '../data-folder.ts';
import type { DataHost } from '../hosts/data-host.ts';
import { toolWithinMs } from '../hosts/host.ts';
import { isRoot, thisMachine } from '../hosts/this-machine.ts';
import { command, runCommand } from '../step.ts';
import { keeping, restoring, swapping, untagging } from './data-commands.ts';
import { byHand, claimFolders, refuseStarted, unfinished } from './local-folders.ts';
import { suffixes } from './state.ts';

/**
 * Creates the data directories of the members on this machine, either all of them or none. `verify` runs beside the
 * tools, and nothing is put in place unless it passes. Returns its result.
 */
export async function restoreLocal<Verified>(
  plan: RestorePlan,
  verify: () => Promise<Verified>,
  interrupt: AbortSignal,
): Promise<Verified> {
  const { snapshot: path, copy, sha256, tool, isRaw } = plan;
  const members = localMembers(plan);
  await using _ = await claimFolders(members);
  const rejected = new AbortController();
  const signal = AbortSignal.any([interrupt, rejected.signal]);
  const backup = { path, copy };
  const hosts = members.map((member) => thisMachine(member, { tool, backup, signal }));
  // The tool of a killed restore may still be writing to its own.
  const attempt = `${unfinished}/${randomUUID()}`;
  const cluster = { ...plan, version: tool.version };
  const tools = hosts.map((host) => runCommand(restoring(host, cluster, host.backupPath, attempt)));
  const verifying = unlessAborted(verify(), interrupt);
  verifying.catch((error: unknown) => rejected.abort(error));
  // A damaged backup is reported first, because it explains why a tool failed.
  const [verified] = await allSettled([verifying, ...tools]);
  // The tool has compared its copy with the checksum.
  await requireUnchanged({ ...backup, sha256 }, { isVerified: !isRaw });
  await onEach(hosts, (member) => [
    ignoring(`${attempt}/data/member`),
    ...keeping(member, byHand, attempt),
  ]);
  interrupt.throwIfAborted();
  refuseStarted(members);
  await onEach(hosts, (member) => [...swapping(member, byHand), ...finishing(member)]);
  return verified;
}

const onEach = (hosts: readonly DataHost[], linesOf: (member: Folders) => string[]) =>
  allSettled(
    hosts.map(({ member, files }) =>
      runCommand(
        command(files, [...entering(member), ...linesOf(member)], { withinMs: toolWithinMs }),
      ),
    ),
  );

/** Unlike `enterFolder`, it stages a log inside its folder: the one above may belong to root. */
const entering = (member: Folders): string[] => [
  `cd ${quoted(member.dataFolder)}`,
  ...(hasSeparateLog(member) ? [`log=${quoted(member.logFolder)} logs=$log/${unfinished}/`] : []),
];

/** Beside `member`, the file would survive `rm -r DATA-DIR/*`, and kubeadm would then find the folder not empty. */
const ignoring = (folder: string): string => `echo '*' >${folder}/.gitignore`;

function finishing(member: Folders): string[] {
  const giveLog = 'chown "$(stat -Lc %u:%g "$log")" "$log"/*.wal "$log/.gitignore"';
  const ofLog = [ignoring('"$log"'), ...(isRoot() ? [giveLog] : []), 'chmod 700 "$log"'];
  return [
    untagging(member, byHand),
    `rmdir member.${suffixes(byHand).old}`,
    'chmod 700 .',
    ...(hasSeparateLog(member) ? ofLog : []),
  ];
}
