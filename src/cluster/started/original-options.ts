import type Docker from 'dockerode';
import { labels } from '../../docker/engine.ts';

/** The label that stores the original command of a container with temporary settings. */
export const originalLabel = (command: readonly string[]): Record<string, string> => ({
  [labels.usual]: JSON.stringify(command),
});

/** The options to recreate a container with its original settings; undefined if they are not changed. */
export function originalOptions(
  info: Docker.ContainerInspectInfo,
): Docker.ContainerCreateOptions | undefined {
  const { [labels.usual]: usual, ...Labels } = info.Config.Labels;
  return usual === undefined
    ? undefined
    : {
        ...sameOptions(info),
        Labels,
        Entrypoint: JSON.parse(usual) as string[],
        HostConfig: { ...info.HostConfig, Ulimits: [] },
      };
}

/** The options to recreate the same container. */
export function sameOptions({
  Name,
  Config,
  HostConfig,
}: Docker.ContainerInspectInfo): Docker.ContainerCreateOptions {
  return {
    name: Name.slice(1),
    Image: Config.Image,
    Entrypoint: Config.Entrypoint ?? [],
    Cmd: [],
    User: Config.User,
    Env: Config.Env,
    Labels: Config.Labels,
    HostConfig,
  };
}
