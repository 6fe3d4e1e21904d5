import type Docker from 'dockerode';

/** dockerode's types do not know `CgroupnsMode`. */
export type HostConfig = Docker.HostConfig & { readonly CgroupnsMode?: 'host' };

/** No network, no capability, and only temporary files. */
export const confined: HostConfig = {
  NetworkMode: 'none',
  ReadonlyRootfs: true,
  Tmpfs: { '/run': '', '/tmp': '' },
  SecurityOpt: ['no-new-privileges'],
  CapDrop: ['ALL'],
};
