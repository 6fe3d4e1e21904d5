import { type HostConfig, confined } from './confined.ts';
import type Docker from 'dockerode';
import type { Logger } from 'pino';
import type { Engine } from '../../docker/engine.ts';
import { beginDisposable } from '../../lib/begin.ts';
import type { UndoStack } from '../../lib/undo-stack.ts';
import { docker, isConflict, needHostRights } from '../../docker/docker-errors.ts';
import { keepLease, runner } from '../leases/lease.ts';
import { leaseHolder } from '../leases/lease-holder.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';
import type { Tools, ToolsAbility, ToolsOpener } from '../member.ts';
import { openSession } from '../session.ts';

const access: Record<ToolsAbility, HostConfig> = {
  cgroups: { CgroupnsMode: 'host', Binds: ['/sys/fs/cgroup:/cg'] },
  signals: { PidMode: 'host', CapAdd: ['KILL'] },
  processes: {
    PidMode: 'host',
    CapAdd: ['SYS_PTRACE'],
    // Docker's AppArmor profile forbids ptrace across containers.
    SecurityOpt: ['no-new-privileges', 'apparmor=unconfined'],
  },
};

export interface ToolsContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly toolbox: string;
  readonly undo: UndoStack;
  readonly log: Logger;
  /** Whose lease the container holds; default: the run's. */
  readonly owner?: string;
  /** Creates containers that are not shared, and removes them when the undo stack unwinds. */
  readonly temporary?: boolean;
  /** First process of the container; default: `leaseHolder`. */
  readonly holder?: string;
  /** Called once if a lease can no longer be renewed. */
  readonly onLost: (container: string, error: unknown) => void;
}

/** Starts one tools container per ability, on first use. */
export function toolsOf(context: ToolsContext): ToolsOpener {
  const open = new Map<ToolsAbility, Promise<Tools>>();
  return (ability) => {
    const known = open.get(ability);
    if (known) return known;
    const started = startTools(ability, context);
    open.set(ability, started);
    return started;
  };
}

async function startTools(
  ability: ToolsAbility,
  {
    engine,
    identity,
    toolbox,
    undo,
    log,
    owner,
    temporary,
    holder = leaseHolder,
    onLost,
  }: ToolsContext,
): Promise<Tools> {
  needHostRights(
    engine,
    ability === 'signals'
      ? 'Faults that freeze a client'
      : 'Faults that limit resources or change clocks',
  );
  const shared = nameOf(identity, ability);
  const name = temporary ? `${shared}-${owner ?? runner}` : shared;
  let made: Docker.Container | undefined;
  // Other containers are removed with the run.
  if (temporary)
    undo.defer(`remove ${name}`, async () => void (await made?.remove({ force: true })));
  const container = await docker(engine, `start ${name}`, async () => {
    made = await engine.docker
      .createContainer({
        name,
        Image: toolbox,
        Entrypoint: ['sh', '-c', holder],
        Labels: labelsFor(identity, 'tools'),
        HostConfig: {
          AutoRemove: holder !== leaseHolder,
          ...confined,
          ...access[ability],
        },
      })
      .catch((error: unknown) => {
        // The run, or a fault that was injected by hand, has already created it.
        if (isConflict(error)) return undefined;
        throw error;
      });
    if (made) await made.start();
    return made ?? startedAlready(engine.docker.getContainer(name));
  });
  const session = await beginDisposable(undo, `close the session with ${name}`, () =>
    openSession(container, name, log),
  );
  await beginDisposable(undo, `release the lease of ${name}`, () =>
    keepLease(openSession(container, name), (error) => onLost(name, error), owner),
  );
  return { container: shared, session };
}

/** A container that another process has created: it is running, or about to. */
async function startedAlready(container: Docker.Container): Promise<Docker.Container> {
  await container.start().catch((error: unknown) => {
    if ((error as { statusCode?: number }).statusCode !== 304) throw error;
  });
  return container;
}
