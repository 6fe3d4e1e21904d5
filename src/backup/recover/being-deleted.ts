import { z } from 'zod';
import { spanOf, startsWith } from '../../lib/span.ts';

/**
 * Whether a value is an object that Kubernetes is deleting. Written back, it is deleted again, and a namespace with
 * everything in it.
 */
export function isBeingDeleted(value: Buffer | undefined): boolean {
  if (value === undefined) return false;
  if (startsWith(spanOf(value), protobufHead)) return markedProtobuf.test(value.toString('latin1'));
  if (!value.includes(jsonMark)) return false;
  try {
    // Other fields, and objects within the object, can have this name, too.
    return markedJson.safeParse(JSON.parse(value.toString())).success;
  } catch {
    return false;
  }
}

const protobufHead = Buffer.from('k8s\0');
const jsonMark = Buffer.from('"deletionTimestamp":"');
/** The time of the deletion (field 9) follows that of the creation (8). */
// oxlint-disable-next-line no-control-regex -- tags of protobuf
const markedProtobuf = /B\x08\x08[^]{2,5}\x10\0J\x08/;
const markedJson = z.object({
  apiVersion: z.string(),
  // Go writes the year 1 for a time that is not set.
  metadata: z.object({ deletionTimestamp: z.string().startsWith('2') }),
});

/** Its name, if the key is that of a namespace. */
export const namespaceIn = (key: string): string | undefined =>
  /\/namespaces\/([^/]+)$/.exec(key)?.[1];

/** The namespace of an object, if it has one. */
export const namespaceOf = (key: string): string | undefined => key.split('/').at(-2);
