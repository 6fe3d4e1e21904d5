import type { Engine } from './engine.ts';

/** Variables that every etcd needs on this engine: before 3.5, it refuses even `--version` on arm64 without one. */
export const etcdEnvironment = ({ architecture }: Pick<Engine, 'architecture'>): string[] =>
  architecture === 'amd64' ? [] : [`ETCD_UNSUPPORTED_ARCH=${architecture}`];
