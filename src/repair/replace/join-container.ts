import type Docker from 'dockerode';
import { labels } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import { hostIn } from '../../lib/own-address.ts';
import { graceSeconds, type Host } from '../hosts/host.ts';
import { programShell } from '../shell.ts';
import { command } from '../step.ts';
import type { JoinSettings } from './join-settings.ts';
import { failWithLog, type Joiner } from './joiner.ts';

type Info = Docker.ContainerInspectInfo;

/** Starts a second container with the volumes, names and ports of the member's own, whose settings Docker cannot change. */
export function containerJoiner({ member }: Host, info: Info, settings: JoinSettings): Joiner {
  const own = info.Name.slice(1);
  const name = `${own}-drill-join`;
  const here = programShell(own, ['sh']);
  const [program, ...flags] = settings.command;
  const [first, ...more] = networksOf(info);
  const { User, WorkingDir } = info.Config;
  const options = [
    `--name=${name}`,
    `--label=${labels.kind}=repair`,
    '--no-healthcheck',
    `--volumes-from=${own}`,
    '--security-opt=label=disable',
    // A script of the image may have changed the user.
    `--user=${User || member.owner}`,
    `--workdir=${WorkingDir || '/'}`,
    `--network=${first?.network ?? info.HostConfig.NetworkMode}`,
    ...(first
      ? [...first.addresses, ...repeated('--network-alias', first.aliases), ...reachOf(info)]
      : []),
    ...repeated('--env', settings.environment),
    `--entrypoint=${program}`,
  ];
  const create = ['docker', 'create', ...options, info.Image, ...flags];
  const connect = more.map(({ network, addresses, aliases }) => {
    const names = repeated('--alias', aliases);
    return ['docker', 'network', 'connect', ...addresses, ...names, network, name];
  });
  const container = quoted(name);
  return {
    start: command(
      here,
      [create, ...connect, ['docker', 'start', name]].map(
        (words) => `${words.map(quoted).join(' ')} >/dev/null`,
      ),
    ),
    check: command(here, [
      `[ "$(docker inspect --format '{{.State.Running}}' ${container})" = true ] || ${failWithLog(`docker logs --tail 3000 ${container}`)}`,
    ]),
    stop: command(here, [
      `! docker container inspect ${container} >/dev/null 2>&1 ||`,
      `  { docker stop -t ${graceSeconds} ${container}; docker rm ${container}; } >/dev/null`,
    ]),
    container: name,
  };
}

/** None if it shares the network of its host or of another container. */
function networksOf({ HostConfig, NetworkSettings, Name, Config }: Info) {
  if (/^(?:host$|container:)/.test(HostConfig.NetworkMode ?? '')) return [];
  return Object.entries(NetworkSettings.Networks).map(([network, { Aliases, IPAMConfig }]) => {
    const { IPv4Address: v4, IPv6Address: v6 } = (IPAMConfig ?? {}) as Partial<
      Record<string, string>
    >;
    const names = [Name.slice(1), Config.Hostname, ...((Aliases ?? []) as string[])];
    return {
      network,
      addresses: [...(v4 ? [`--ip=${v4}`] : []), ...(v6 ? [`--ip6=${v6}`] : [])],
      // The default network has no names.
      aliases: network === 'bridge' ? [] : [...new Set(names)],
    };
  });
}

/** Its published ports, and how it resolves names. */
function reachOf({ HostConfig, Config }: Info): string[] {
  const bindings = (HostConfig.PortBindings ?? {}) as Record<string, Docker.PortBinding[] | null>;
  const published = Object.entries(bindings).flatMap(([port, all]) =>
    (all ?? []).map(({ HostIp, HostPort = '' }) =>
      `${HostIp ? `${hostIn(HostIp)}:` : ''}${HostPort}:${port}`.replace(/^:/, ''),
    ),
  );
  return [
    `--hostname=${Config.Hostname}`,
    ...repeated('--publish', published),
    ...repeated('--add-host', HostConfig.ExtraHosts),
    ...repeated('--dns', HostConfig.Dns),
    ...repeated('--dns-search', HostConfig.DnsSearch),
  ];
}

/** Docker has `null` for an empty list. */
const repeated = (flag: string, values: unknown): string[] =>
  ((values ?? []) as string[]).map((value) => `${flag}=${value}`);
