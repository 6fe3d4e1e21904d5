import { remembered } from '../../../lib/remembered.ts';
import { ask, ifStatus, type Namespace, pathIn } from './api.ts';

/** The keys of a ConfigMap or a Secret. Undefined if it is missing, or drill may not read it. */
export type ReadKeys = (resource: string) => Promise<Record<string, Buffer> | undefined>;

/** Asks for each object, such as `secrets/etcd`, once. */
export const keysIn = (where: Namespace): ReadKeys =>
  remembered(async (resource: string) => {
    type Keys = { readonly data?: Record<string, string> };
    const object = await ask<Keys>(where, pathIn(where, resource)).catch(ifStatus(403, 404));
    if (object === undefined) return undefined;
    const encoding = resource.startsWith('secrets/') ? 'base64' : 'utf8';
    const entries = Object.entries(object.data ?? {});
    return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, encoding)]));
  });
