import { objectGaps } from '../facts/objects.ts';
import { lengthOf } from '../facts/span.ts';
import { agreesWithinMs, type ObjectWrite } from '../record/objects.ts';

/** gRPC waits up to 144 s between two attempts, and then the cache has to be filled again. */
const reconnectsWithinMs = 180_000;

/** How long API servers with these writes may take to catch up. They reconnect with delays that grow with the outage. */
export const catchUpMs = (servers: readonly (readonly ObjectWrite[])[]): number =>
  servers
    .flatMap((writes) => objectGaps(writes.map((write) => ({ ...write, member: '' }))))
    .reduce((ms, gap) => Math.max(ms, Math.min(lengthOf(gap), reconnectsWithinMs)), agreesWithinMs);
