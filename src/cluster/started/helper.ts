import { type HostConfig, confined } from './confined.ts';
import type Docker from 'dockerode';
import type { Engine } from '../../docker/engine.ts';
import { containersOf } from '../../docker/containers-of.ts';
import { docker, isGone } from '../../docker/docker-errors.ts';
import { hostStalls } from '../stalls.ts';
import { leaseHolder } from '../leases/lease-holder.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';

/** What a run's helper can do: only hold the lease, use disks, or also use their device-mapper layers. */
export type HelperAbility = 'lease' | 'disks' | { readonly mapperMajor: number };

/**
 * Starts the run's helper, the first container of a run and the last one to be removed. Its lease shows whether the
 * run is alive. It is never privileged, and has SYS_ADMIN only if the cluster has separate disks.
 */
export async function startHelper(
  engine: Engine,
  identity: RunIdentity,
  toolbox: string,
  ability: HelperAbility,
): Promise<Docker.Container> {
  const options: Docker.ContainerCreateOptions = {
    name: nameOf(identity, 'helper'),
    Image: toolbox,
    Entrypoint: ['sh', '-c', `${hostStalls}\n${leaseHolder}`],
    Labels: labelsFor(identity, 'helper'),
    HostConfig: {
      ...confined,
      ...(ability === 'lease' ? {} : diskAccess(ability, [`${nameOf(identity, 'disks')}:/disks`])),
    },
  };
  return docker(engine, 'start the helper container', async () => {
    const container = await engine.docker.createContainer(options);
    await container.start();
    return container;
  });
}

/** Access to loop devices, mounts and cgroups. */
export function diskAccess(
  ability: Exclude<HelperAbility, 'lease'>,
  volumes: readonly string[],
): HostConfig {
  const mapper =
    ability === 'disks' ? [] : [`b ${ability.mapperMajor}:* rwm`, `c 10:${mapperControl} rwm`];
  return {
    CapAdd: ['SYS_ADMIN'],
    CgroupnsMode: 'host',
    // Docker's AppArmor profile forbids mounts.
    SecurityOpt: ['no-new-privileges', 'apparmor=unconfined'],
    DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm', ...mapper],
    Binds: ['/dev:/dev', '/sys/fs/cgroup:/cg', ...volumes],
  };
}

/** Minor device number of `/dev/mapper/control`. */
const mapperControl = 236;

/** The run's helper, restarted if necessary; undefined if there is none. */
export async function findHelper(
  engine: Engine,
  run: string,
): Promise<Docker.Container | undefined> {
  const helper = (await containersOf(engine, run)).find(({ kind }) => kind === 'helper');
  if (!helper) return undefined;
  try {
    if (!helper.isRunning) await helper.container.start();
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
  return helper.container;
}
