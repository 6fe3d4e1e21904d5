import type { EtcdTarget } from '../../etcd/client.ts';

/** etcd checks a password slowly on purpose, which takes many seconds on a busy machine. */
const loginWithinMs = 20_000;

export const withPatientLogin = ({ credentials, ...target }: EtcdTarget): EtcdTarget => ({
  ...target,
  ...(credentials && { credentials: { ...credentials, loginWithinMs } }),
});
