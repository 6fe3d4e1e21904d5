import gte from 'semver/functions/gte.js';
import { listRuns } from '../cluster/started/list-runs.ts';
import { findEngine } from '../docker/connect-engine.ts';
import { type Engine, labels } from '../docker/engine.ts';
import { defaultEtcdVersion, publishedImages } from '../docker/images/etcd-versions.ts';
import { findImage } from '../docker/images/find-or-build.ts';
import { toolboxRecipe } from '../docker/images/toolbox-recipe.ts';
import { messageOf } from '../lib/errors.ts';
import { amount } from '../lib/format.ts';
import { type DoctorLine, type ProbeContext, tryScript } from './doctor-line.ts';
import { kernelFeatures, probeFeature } from './kernel-features.ts';

/** Probes Docker and its host in short-lived containers, and changes neither. */
export async function examine(env: NodeJS.ProcessEnv): Promise<DoctorLine[]> {
  let found: Awaited<ReturnType<typeof findEngine>>;
  try {
    found = await findEngine({ env });
  } catch (error) {
    return [noEngineFinding(messageOf(error))];
  }
  if (found.state === 'none') return [noEngineFinding(found.slow)];
  const { engine } = found;
  const toolbox = await findImage(engine, (await toolboxRecipe()).key);
  return [
    await engineFinding(engine),
    { state: 'ok', subject: 'cgroups', detail: `version ${engine.cgroupVersion}` },
    ...(await hostFindings(engine, toolbox)),
    await imagesFinding(engine, toolbox),
    await leftovers(engine),
  ];
}

export async function hostFindings(
  engine: Engine,
  toolbox: string | undefined,
): Promise<DoctorLine[]> {
  if (toolbox === undefined)
    return [unchecked('kernel', 'the toolbox image is missing', 'run `drill setup`')];
  const context = { engine, toolbox };
  // Otherwise each probe would blame what it tests.
  const plain = await tryScript(context, 'true').catch(() => undefined); // each probe tells it
  if (plain?.ok === false)
    return [
      {
        state: 'missing',
        subject: 'containers',
        detail: `the engine cannot run one: ${plain.output}`,
        remedy: 'read the log of the engine',
        affects: 'every drill',
        blocks: true,
      },
    ];
  const probes: (readonly [string, Promise<DoctorLine>])[] = [
    ...kernelFeatures.map((feature) => [feature.subject, probeFeature(feature, context)] as const),
    ['capabilities', capabilities(context)],
    ['free disk', freeDisk(context)],
    ['load', load(context)],
  ];
  return Promise.all(
    probes.map(([subject, probe]) =>
      probe.catch((error: unknown) =>
        unchecked(subject, messageOf(error), 'stop other work on the Docker host'),
      ),
    ),
  );
}

const unchecked = (subject: string, why: string, first: string): DoctorLine => ({
  state: 'attention',
  subject,
  detail: `not checked: ${why}`,
  remedy: `${first}, then run \`drill doctor\` again`,
  isUnchecked: true,
});

const neededBytes = 2e9;

/** Free space where Docker stores containers. */
export async function freeDisk(context: ProbeContext): Promise<DoctorLine> {
  const subject = 'free disk';
  const { ok, output } = await tryScript(context, 'df --block-size=1 --output=avail / | tail -n 1');
  const freeBytes = ok ? Number(output) : 0;
  const detail = ok ? `${(freeBytes / 1e9).toFixed(1)} GB` : output;
  if (freeBytes >= neededBytes) return { state: 'ok', subject, detail };
  return {
    state: 'missing',
    subject,
    detail: `${detail}, but drill needs ${neededBytes / 1e9} GB`,
    remedy: 'run `docker system prune`, or use a larger disk',
    affects: 'every drill',
    blocks: true,
  };
}

/** Errors of slow runs send people here. A container sees the load of its host. */
async function load(context: ProbeContext): Promise<DoctorLine> {
  const { output } = await tryScript(context, 'cat /proc/loadavg');
  return loadFinding(output, context.engine.cpus);
}

/** `loadavg` is the content of `/proc/loadavg`, or why it could not be read. */
export function loadFinding(loadavg: string, processors: number): DoctorLine {
  const subject = 'load';
  const average = Number(/^\d+\.\d+ /.exec(loadavg)?.[0]);
  const detail = Number.isNaN(average)
    ? `not checked: ${loadavg}`
    : `${average} in the last minute, on ${amount(processors, 'processor')}`;
  if (average <= 2 * processors) return { state: 'ok', subject, detail };
  return {
    state: 'attention',
    subject,
    detail,
    remedy: 'stop other work on the Docker host: on a busy one, drills are inconclusive',
  };
}

/** Containers of crashed runs; live and kept runs are listed, too. */
export async function leftovers(engine: Engine): Promise<DoctorLine> {
  const subject = 'leftovers';
  const byState = Map.groupBy(await listRuns(engine), ({ state }) => state);
  const detail = (['dead', 'silent', 'kept', 'alive'] as const)
    .flatMap((state) => {
      const runs = byState.get(state)?.map(({ run }) => run) ?? [];
      return runs.length === 0 ? [] : `${said[state]}: ${runs.join(', ')}`;
    })
    .join('; ');
  if (!byState.has('dead') && !byState.has('silent'))
    return { state: 'ok', subject, detail: detail || 'none' };
  return {
    state: 'attention',
    subject,
    detail,
    remedy: 'run `drill clean` for crashed runs, `drill clean RUN` for any other',
  };
}

const said = { dead: 'crashed', silent: 'no answer', kept: 'kept', alive: 'alive' } as const;

/** What each capability is needed for. */
const uses: Readonly<Record<string, string>> = {
  NET_ADMIN: 'network faults, also `partition`',
  NET_RAW: 'legacy iptables',
  SYS_ADMIN: 'disk faults',
  SYS_PTRACE: 'disk and clock faults',
  KILL: 'process faults',
};

export async function capabilities(context: ProbeContext): Promise<DoctorLine> {
  const subject = 'capabilities';
  const names = Object.keys(uses);
  const grantable = async (wanted: readonly string[]) =>
    (await tryScript(context, 'true', { CapAdd: [...wanted] })).ok;
  const granted = (await grantable(names))
    ? []
    : await Promise.all(names.map((name) => grantable([name])));
  const refused = names.filter((_name, index) => granted[index] === false);
  if (refused.length === 0) return { state: 'ok', subject, detail: names.join(', ') };
  return {
    state: 'missing',
    subject,
    detail: `Docker denies containers ${refused.join(', ')}`,
    remedy: 'run Docker Engine as root, with these in its bounding set (`capsh --print`)',
    affects: refused.map((name) => uses[name]).join('; '),
    blocks: refused.includes('NET_ADMIN'),
  };
}

/** Images that the first run would otherwise have to build. */
async function imagesFinding(engine: Engine, toolbox: string | undefined): Promise<DoctorLine> {
  const subject = 'images';
  const label = [labels.version];
  const made = await engine.docker.listImages({ filters: { label } });
  const pulled = await engine.docker.listImages({
    filters: { reference: publishedImages(defaultEtcdVersion) },
  });
  const versions = [
    ...made.map(({ Labels }) => `${Labels[labels.version]} (${Labels[labels.source]})`),
    ...pulled.map(({ RepoTags }) => `${defaultEtcdVersion} (${RepoTags?.[0]})`),
  ].toSorted();
  const missing = [
    ...(toolbox === undefined ? ['toolbox'] : []),
    ...(versions.some((version) => version.startsWith(`${defaultEtcdVersion} `))
      ? []
      : [`etcd ${defaultEtcdVersion}`]),
  ];
  const here = versions.length === 0 ? 'no etcd' : `etcd ${versions.join(', ')}`;
  if (missing.length === 0) return { state: 'ok', subject, detail: `toolbox, ${here}` };
  return {
    state: 'attention',
    subject,
    detail: `${here}; missing: ${missing.join(', ')}`,
    remedy: 'run `drill setup`, or let the next run create them',
  };
}

/** The API version of Docker Engine 20.10; the versions of Podman itself differ. */
const oldest = '1.41';

async function engineFinding(engine: Engine): Promise<DoctorLine> {
  const { ApiVersion, Components } = await engine.docker.version();
  const subject = Components[0]?.Name === 'Podman Engine' ? 'Podman' : 'Docker Engine';
  const { version, source, architecture, kernel } = engine;
  const detail = `${version} (${source}), linux/${architecture}, kernel ${kernel}`;
  if (gte(`${ApiVersion}.0`, `${oldest}.0`)) return { state: 'ok', subject, detail };
  return {
    state: 'missing',
    subject,
    detail: `${detail}: its API ${ApiVersion} is older than ${oldest}`,
    remedy: 'install Docker Engine 20.10 or newer, or Podman 4 or newer',
    affects: 'every drill',
    blocks: true,
  };
}

/** `reason`: why the engine that DOCKER_HOST or DOCKER_CONTEXT names does not answer. */
const noEngineFinding = (reason?: string): DoctorLine => ({
  state: 'missing',
  subject: 'Docker Engine',
  detail: reason ?? 'not running on this machine',
  remedy:
    reason === undefined
      ? 'run `drill setup` as root on Debian or Ubuntu; elsewhere, install and start Docker Engine'
      : 'start that engine, or choose another with DOCKER_HOST or DOCKER_CONTEXT',
  affects: 'every drill',
  blocks: true,
});
