import { createHash } from 'node:crypto';
import { z } from 'zod';
import { labelsFor, nameOf, type RunIdentity } from '../cluster/started/naming.ts';

const declared = z.object({
  name: z.string().optional(),
  external: z.union([z.boolean(), z.object({ name: z.string().optional() })]).optional(),
});
const resources = z.record(z.string(), declared.nullable()).default({});

/** What drill needs of the output of `compose config`. */
export const composeConfig = z.object({
  services: z.record(
    z.string(),
    z.object({
      image: z.string().optional(),
      network_mode: z.string().optional(),
      networks: z.record(z.string(), z.unknown()).optional(),
    }),
  ),
  networks: resources,
  volumes: resources,
});
export type ComposeConfig = z.infer<typeof composeConfig>;

export interface Additions {
  readonly identity: RunIdentity;
  /** The path of the user's file. */
  readonly file: string;
  /** Names only: Compose passes on their values from its own environment, so that no file holds a password. */
  readonly variables: readonly string[];
  /** The volume with the certificates, if the cluster has TLS. */
  readonly access: string | undefined;
}

/** Where every service finds its certificates. */
export const certificateFolder = '/run/drill-tls';

const key = 'drill-cluster';

/**
 * A second Compose file, which connects every service to the cluster. Everything gets the label of the run, by which it
 * is removed, and a name of the run, so that no volume of the user's own stack is used.
 */
export function composeOverride(
  { services, networks, volumes }: ComposeConfig,
  { identity, file, variables, access }: Additions,
): object {
  const own = (all: ComposeConfig['volumes'], kind: 'network' | 'data') =>
    Object.fromEntries(
      Object.entries(all)
        .filter(([, resource]) => !resource?.external)
        .map(([name]) => [
          name,
          { name: nameOf(identity, `${name}-app`), labels: labelsFor(identity, kind) },
        ]),
    );
  const extended = Object.entries(services).map(([name, service]) => {
    const joined = [...Object.keys(service.networks ?? { default: null }), key];
    const added = {
      labels: labelsFor(identity, 'application'),
      environment: variables,
      // Otherwise every run would leave an image with the name of its project.
      ...(service.image === undefined && { image: builtImage(file, name) }),
      ...(service.network_mode === undefined && {
        networks: Object.fromEntries(joined.map((network) => [network, {}])),
      }),
      ...(access !== undefined && { volumes: [`${key}:${certificateFolder}:ro`] }),
    };
    return [name, added];
  });
  return {
    services: Object.fromEntries(extended),
    networks: {
      ...own({ default: null, ...networks }, 'network'),
      [key]: { external: true, name: nameOf(identity, 'net') },
    },
    volumes: {
      ...own(volumes, 'data'),
      ...(access !== undefined && { [key]: { external: true, name: access } }),
    },
  };
}

const builtImage = (file: string, service: string): string =>
  `etcd-drill/application:${createHash('sha256').update(`${file}\0${service}`).digest('hex').slice(0, 12)}`;
