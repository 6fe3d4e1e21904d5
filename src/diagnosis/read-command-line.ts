import { z } from 'zod';
import type { EtcdTarget } from '../etcd/client.ts';
import { flagsIn, flagValue, withTakenFlags } from '../etcd/flags.ts';
import { getHttp } from '../etcd/get-http.ts';
import { type Seen, seenOr } from './seen.ts';

export const urlFlags = [
  'initial-advertise-peer-urls',
  'listen-client-http-urls',
  'listen-client-urls',
  'listen-metrics-urls',
  'listen-peer-urls',
];

/** Flags whose values rules read. Those of others may be secret. */
const valued = [
  'auth-token',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'client-cert-auth',
  'client-cert-file',
  'client-crl-file',
  'discovery-fallback',
  'election-timeout',
  'experimental-corrupt-check-time',
  'experimental-enable-v2v3',
  'experimental-warning-apply-duration',
  'feature-gates',
  'force-new-cluster',
  'initial-cluster',
  'logger',
  'max-request-bytes',
  'peer-cert-allowed-cn',
  'peer-crl-file',
  'raft-read-timeout',
  'unsafe-no-fsync',
  'v2-deprecation',
  'warning-apply-duration',
  ...urlFlags,
];

/** Also with the parts that the names of releases have, as in `etcd-v3.6.16-linux-amd64`. */
const etcdProgram =
  /(?:^|\/)etcd(?:[-_.]?(?:v?\d|linux|darwin|amd64|arm64|ppc64le|s390x|bin|server))*$/;

const variables = z.object({ cmdline: z.array(z.string()) });

const notReported = 'not reported on the client port';

/** The flags of a member. What is absent can still be set in a file or a variable. */
export async function readCommandLine(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
  isFileKnown = false,
): Promise<Seen<string[]>> {
  try {
    const { body } = await getHttp(target, '/debug/vars', 2000);
    const words = withTakenFlags(variables.parse(JSON.parse(body)).cmdline);
    return seenOr(knownFlags(words, isFileKnown), notReported);
  } catch {
    return { unseen: notReported };
  }
}

function knownFlags([program = '', ...words]: readonly string[], isFileKnown: boolean) {
  // A program that embeds etcd, such as k3s, has different flags.
  if (!etcdProgram.test(program)) return undefined;
  // With such a file, etcd ignores all other flags, but still refuses those that it does not know.
  const hasFile = isFileKnown || Boolean(flagValue(words, 'config-file'));
  return flagsIn(words)
    .flatMap(({ name }) => name ?? [])
    .map(
      (name) => `--${name}${valued.includes(name) && !hasFile ? `=${flagValue(words, name)}` : ''}`,
    );
}
