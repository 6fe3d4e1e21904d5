import type Docker from 'dockerode';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';

const volume = '/bitnami/etcd';
const configFolder = '/opt/bitnami/etcd/conf';
const defaults = {
  'data-dir': `ETCD_DATA_DIR=${volume}/data`,
  'listen-client-urls': 'ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379',
};

/** Adds the settings that the start script of Bitnami's image, and of its forks, gives etcd. A stopped container does not show them. */
export function withScriptDefaults(
  { Mounts }: Pick<Docker.ContainerInspectInfo, 'Mounts'>,
  declared: EtcdInvocation,
): EtcdInvocation {
  const { environment, isLiteral } = declared;
  const mounts = Mounts.map(({ Destination }) => Destination);
  const isBitnami =
    environment.includes('BITNAMI_APP_NAME=etcd') || mounts.some((path) => path.startsWith(volume));
  // The script then passes a configuration file, which replaces all variables.
  const hasFile =
    mounts.some((path) => path.startsWith(configFolder)) ||
    environment.some((each) => each.startsWith('ETCD_CFG_'));
  if (isLiteral || !isBitnami || hasFile) return declared;
  const added = Object.entries(defaults).flatMap(([setting, variable]) =>
    settingOf(declared, setting) === undefined ? variable : [],
  );
  return { ...declared, environment: [...added, ...environment] };
}
