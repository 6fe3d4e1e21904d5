import minorOf from 'semver/functions/minor.js';
import { restoreTool } from '../../etcd/restore-tool.ts';
import type { Announce, Engine, EtcdImage } from '../../docker/engine.ts';
import { findEngine } from '../../docker/connect-engine.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { resolveEtcdImage } from '../../docker/images/resolve-etcd-image.ts';
import { hasProgram, runProgram } from '../../docker/setup/run-program.ts';

/** The program that restores: on this host, or in an etcd image. */
export type Tool = {
  readonly program: 'etcdutl' | 'etcdctl';
  readonly version: string;
  readonly environment: readonly string[];
} & (
  | { readonly kind: 'host'; readonly path: string }
  | { readonly kind: 'image'; readonly engine: Engine; readonly image: EtcdImage }
);

/**
 * Chooses the tool, in this order: the given program, the given image, an `etcdutl` or `etcdctl` in PATH of the minor
 * version that wrote the backup, an image of that version, a newer program in PATH.
 */
export async function findTool({
  etcdutl,
  etcd,
  usual,
  bump,
  announce,
}: {
  readonly etcdutl?: string | undefined;
  readonly etcd?: string | undefined;
  /** The version of the backed-up cluster, if it is known. */
  readonly usual?: string | undefined;
  readonly bump?: number | undefined;
  readonly announce: Announce;
}): Promise<Tool> {
  if (etcdutl !== undefined && etcd !== undefined)
    throw new DrillError('`--etcdutl` and `--etcd` both name what restores: choose one.');
  if (etcdutl !== undefined) return onHost(etcdutl, bump);
  if (etcd !== undefined) return inImage(etcd, usual, bump, announce);
  const tool = await bestAtHand(usual, bump, announce);
  if (usual !== undefined && minorOf(tool.version) < minorOf(usual)) throw tooOld(tool, usual);
  return tool;
}

async function bestAtHand(
  usual: string | undefined,
  bump: number | undefined,
  announce: Announce,
): Promise<Tool> {
  const reasons: string[] = [];
  let other: Tool | undefined;
  for (const program of ['etcdutl', 'etcdctl'].filter(hasProgram))
    try {
      const tool = await onHost(program, bump);
      if (usual === undefined || minorOf(usual) === minorOf(tool.version)) return tool;
      other ??= tool;
    } catch (error) {
      reasons.push(messageOf(error));
    }
  try {
    return await inImage(undefined, usual, bump, announce);
  } catch (error) {
    if (other) return other;
    if (reasons.length === 0) throw error;
    throw new DrillError([...reasons, messageOf(error)].join('\n'), undefined, error);
  }
}

function tooOld(tool: Tool, usual: string): DrillError {
  const flag = tool.kind === 'host' ? `--etcdutl ${tool.path}` : `--etcd ${tool.version}`;
  return new DrillError(
    `The cluster ran etcd 3.${minorOf(usual)}, but drill found only ${tool.program} ${tool.version}, which would downgrade it. Name the \`etcdutl\` of your etcd with \`--etcdutl FILE\`. To downgrade, add \`${flag}\`.`,
  );
}

async function onHost(path: string, bump: number | undefined): Promise<Tool> {
  const answer = await runProgram(path, ['version'], {
    env: { ETCDCTL_API: '3' },
    signal: AbortSignal.timeout(10_000),
  });
  const [, name, version] = /^(etcdutl|etcdctl) version: (\d+\.\d+\.\d+)/m.exec(answer) ?? [];
  if (name === undefined || version === undefined)
    throw new DrillError(
      `\`${path} version\` said "${answer.trim()}": name an \`etcdutl\`, or before etcd 3.5 an \`etcdctl\`, with \`--etcdutl\`.`,
    );
  const { program, environment } = restoreTool(version, { bump });
  // etcdctl can restore up to 3.5.
  const restores = name === program || version.startsWith('3.5.');
  if (!restores)
    throw new DrillError(
      `${path} is ${name} ${version}, which cannot restore snapshots: name its \`${program}\` with \`--etcdutl\`, or an image with \`--etcd ${version}\`.`,
    );
  return { kind: 'host', path, program, version, environment };
}

async function inImage(
  request: string | undefined,
  preferred: string | undefined,
  bump: number | undefined,
  announce: Announce,
): Promise<Tool> {
  // This is the host of a real cluster, where installing Docker may replace the container runtime or change the firewall.
  const found = await findEngine({ env: process.env });
  if (found.state === 'none')
    throw new DrillError(
      `${found.slow ?? 'No Docker Engine is running on this machine, and a restore neither installs nor starts one.'} Name the \`etcdutl\` of your etcd (before 3.5, its \`etcdctl\`) with \`--etcdutl FILE\`: it is in the same release archive and image as etcd.`,
    );
  const { engine } = found;
  if (engine.location.kind !== 'local')
    throw new DrillError(
      `The Docker Engine (${engine.source}) cannot reach the files that drill sees here: name an \`etcdutl\` of this host with \`--etcdutl\`.`,
    );
  const image = await resolveEtcdImage({ engine, announce, request, preferred, mayInstall: false });
  const { version } = image;
  return { kind: 'image', engine, image, version, ...restoreTool(version, { bump }) };
}
