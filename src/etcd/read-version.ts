import { z } from 'zod';
import type { EtcdTarget } from './client.ts';
import { getHttp } from './get-http.ts';

const answer = z.object({ etcdcluster: z.string(), storage: z.string().optional() });

/** A member's `/version`. */
export interface MemberVersion {
  /** `3.6.0`, or `not_decided` at first. */
  readonly cluster: string;
  /** Version of its database format, `3.6.0`; from 3.6 on. */
  readonly storage?: string;
}

/** Reads `/version`, because no gRPC call returns the cluster version. Fails after 2 s. */
export async function readVersion(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
): Promise<MemberVersion> {
  const { body } = await getHttp(target, '/version', 2000);
  const { etcdcluster, storage } = answer.parse(JSON.parse(body));
  return { cluster: etcdcluster, ...(storage === undefined ? {} : { storage }) };
}
