import type { Client } from '../cluster/client.ts';
import {
  type JoinedSidecar,
  joinMember,
  type SidecarContext,
} from '../cluster/external/joined-sidecar.ts';
import type { ToolsOpener } from '../cluster/member.ts';
import { openSession } from '../cluster/session.ts';
import { nameOf } from '../cluster/started/naming.ts';
import { docker } from '../docker/docker-errors.ts';
import { labels } from '../docker/engine.ts';
import { beginDisposable } from '../lib/begin.ts';
import { DrillError } from '../lib/errors.ts';
import type { UndoStack } from '../lib/undo-stack.ts';

export interface ClientContext extends SidecarContext {
  readonly undo: UndoStack;
  readonly tools: ToolsOpener;
  readonly warn: (message: string) => void;
}

/** The containers that Compose has created for a run, by name. */
export async function clientsOf(context: ClientContext): Promise<Client[]> {
  const { engine, identity } = context;
  const label = [`${labels.run}=${identity.run}`, `${labels.kind}=application`];
  const found = await docker(engine, 'find the containers of the application', () =>
    engine.docker.listContainers({ all: true, filters: { label } }),
  );
  const byService = Map.groupBy(found, ({ Labels }) => Labels['com.docker.compose.service'] ?? '');
  return [...byService]
    .flatMap(([service, containers]) =>
      containers.map(({ Id, Labels }) => {
        const number = Labels['com.docker.compose.container-number'];
        const name = containers.length === 1 ? service : `${service}-${number}`;
        return clientOf({ name, service, containerId: Id }, context);
      }),
    )
    .toSorted((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
}

function clientOf(
  named: Pick<Client, 'name' | 'service' | 'containerId'>,
  context: ClientContext,
): Client {
  const { name, containerId } = named;
  const { engine, identity, undo, tools } = context;
  const container = engine.docker.getContainer(containerId);
  const inspect = () => docker(engine, `inspect ${name}`, () => container.inspect());
  const state = async () => (await inspect()).State;
  const cluster = nameOf(identity, 'net');
  const addresses = async (): Promise<string[]> => {
    const { [cluster]: first, ...others } = (await inspect()).NetworkSettings.Networks;
    if (first === undefined) return [];
    return [first, ...Object.values(others)].flatMap(({ IPAddress }) => IPAddress || []);
  };
  /** A sidecar for each start of the container. */
  const sidecars = new Map<string, Promise<JoinedSidecar>>();
  const join = async (): Promise<JoinedSidecar> => {
    const { Running, Restarting, StartedAt } = await state();
    if (!Running || Restarting) throw new DrillError(`${name} is not running. See its log.`);
    const joined =
      sidecars.get(StartedAt) ??
      beginDisposable(undo, `leave ${name}`, () => joinMember(name, container, 'net', context));
    sidecars.set(StartedAt, joined);
    return joined;
  };
  return {
    ...named,
    state,
    addresses,
    async sidecar() {
      const sidecar = await join();
      const [address] = await addresses();
      if (address === undefined)
        throw new DrillError(
          `${name} has a \`network_mode\`, so a fault on its network would hit others, too. Choose another service.`,
        );
      return { name, address, container: sidecar.name, session: sidecar.session };
    },
    // Without a log, which would get the commands of probes.
    openShell: async (where) =>
      openSession(where === 'own' ? container : (await join()).container, name),
    tools,
  };
}
