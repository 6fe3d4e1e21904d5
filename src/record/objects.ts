import { z } from 'zod';

/** How long API servers and informers may take at the end until they agree with etcd, unless an outage was longer. */
export const agreesWithinMs = 45_000;

const ms = z.number();
/** Kubernetes uses the revision of etcd as the version of an object. */
const revision = z.number();

/** Objects of Kubernetes by name, each with the revision of its last change. */
export const objects = z.record(z.string(), revision);
export type Objects = Readonly<z.infer<typeof objects>>;

/** One request of a client. No two clients write the same object. */
export const objectWrite = z.object({
  verb: z.enum(['create', 'update', 'delete']),
  name: z.string(),
  invokedMs: ms,
  returnedMs: ms,
  /** After `unknown`, which includes time-outs, no client writes the object again. */
  outcome: z.enum(['acknowledged', 'refused', 'unknown']),
  /** Of an acknowledged create or update. */
  revision: revision.optional(),
  /** What the API server answered otherwise. */
  error: z.string().optional(),
});
export type ObjectWrite = Readonly<z.infer<typeof objectWrite>>;

/** What an informer is told: all objects at first and whenever its watch cannot be resumed, then every change. */
export const informerEvent = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('listed'), t: ms, objects }),
  z.object({ kind: z.literal('changed'), t: ms, name: z.string(), revision }),
  z.object({ kind: z.literal('deleted'), t: ms, name: z.string() }),
]);
export type InformerEvent = Readonly<z.infer<typeof informerEvent>>;

/** The objects that an informer knows after these events. */
export function knownObjects(events: readonly InformerEvent[]): Objects {
  let known: Record<string, number> = {};
  for (const event of events)
    if (event.kind === 'listed') known = { ...event.objects };
    else if (event.kind === 'changed') known[event.name] = event.revision;
    else delete known[event.name];
  return known;
}

/** Whether two lists have the same objects in the same version. */
export function sameObjects(one: Objects | undefined, other: Objects | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  const names = Object.keys(one);
  return (
    names.length === Object.keys(other).length && names.every((name) => one[name] === other[name])
  );
}
