import type Docker from 'dockerode';
import type { Engine } from '../../docker/engine.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { allSettled } from '../../lib/all-settled.ts';
import type { ClusterStart } from './cluster-start.ts';
import { createDiskStore } from './disks.ts';
import { docker, needHostRights } from '../../docker/docker-errors.ts';
import { mapperMajor } from './device-mapper.ts';
import { type HelperAbility, startHelper } from './helper.ts';
import { keepLease, warnLost } from '../leases/lease.ts';
import { createNetwork } from './network.ts';
import { removeRun } from './remove-run.ts';
import { type Session, openSession } from '../session.ts';
import type { ToolsOpener } from '../member.ts';
import { toolsOf } from './tools-container.ts';

/** What the members of a run share: the helper with the run's lease, and the tools containers. */
export interface RunResources {
  /** Starts while the members' containers do. */
  readonly helper: Promise<Session>;
  readonly tools: ToolsOpener;
  /** Keeps all containers when the run ends. */
  keep(): Promise<void>;
}

/**
 * Creates the run's network, and starts the helper. Registers the removal first, which finds everything by label.
 */
export async function createRunResources(start: ClusterStart): Promise<RunResources> {
  const { engine, identity, removal } = start;
  let kept = false;
  removal.defer(`remove the containers of ${identity.run}`, async () => {
    await Promise.allSettled([helper]); // creates nothing afterwards
    if (!kept) await removeRun(engine, identity.run);
  });
  const helper = openHelper(start);
  helper.catch(() => undefined); // reported to everybody who needs the helper
  await createNetwork(engine, identity);
  return {
    helper,
    tools: toolsOf({ ...start, onLost: warnLost(start) }),
    async keep() {
      await (await helper).must('touch /run/drill/kept');
      kept = true;
    },
  };
}

/** Starts the helper and keeps the lease of the run in it. */
async function openHelper(start: ClusterStart): Promise<Session> {
  const { engine, removal, fail, log } = start;
  const container = await createHelper(start);
  const endRun = async (error: unknown): Promise<void> => fail(await whyLost(engine, error));
  const [session] = await allSettled([
    beginDisposable(removal, 'close the session with the helper', () =>
      openSession(container, 'the helper', log),
    ),
    beginDisposable(removal, 'release the lease of the run', () =>
      keepLease(openSession(container, 'the helper'), (error) => void endRun(error)),
    ),
  ]);
  return session;
}

/** Usually the Docker Engine is gone. */
async function whyLost(engine: Engine, error: unknown): Promise<DrillError> {
  try {
    await docker(engine, "renew the run's lease", () => engine.docker.ping());
  } catch (gone) {
    if (gone instanceof DrillError) return gone;
  }
  return new DrillError(
    `Lost the run's helper container (${messageOf(error)}): was it removed, by \`drill clean\` or by hand?`,
    exitCode.couldNotRun,
    error,
  );
}

async function helperAbility({ engine, toolbox, spec }: ClusterStart): Promise<HelperAbility> {
  const { data, wal, mapper } = spec.disks;
  if (data === undefined && wal === undefined) return 'lease';
  needHostRights(engine, 'Members with disks of their own');
  return mapper ? { mapperMajor: await mapperMajor(engine, toolbox) } : 'disks';
}

async function createHelper(start: ClusterStart): Promise<Docker.Container> {
  const { engine, identity, toolbox, signal } = start;
  const ability = await helperAbility(start);
  if (ability !== 'lease') await createDiskStore(engine, identity);
  signal.throwIfAborted();
  return startHelper(engine, identity, toolbox, ability);
}
