import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { knownObjects } from '../record/objects.ts';
import { amount } from '../lib/format.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { compareObjects, wrongAt } from './evidence/stale-objects.ts';

/**
 * Informers list all objects once and then follow a watch, as controllers do. What they were told must add up to what
 * etcd has at the end. Those whose API server does not answer then are left to `api-servers-current`.
 */
export const informersCurrent = defineCheck(
  'informers-current',
  'Every informer ends with the objects that etcd has',
  judge,
);

function judge(run: RecordedRun): Findings {
  const read = observed(run, 'stored-objects').at(-1);
  if (read === undefined) return { gaps: ['The objects in etcd were not read'] };
  const { objects: stored, t: readMs } = read;
  const informed = observed(run, 'api-server').flatMap(({ member, consistent, events }) =>
    consistent ? { member, objects: knownObjects(events), events: events.length } : [],
  );
  return {
    violations: compareObjects(run, 'Informer', informed, stored).map((message) =>
      wrongAt(readMs, message),
    ),
    gaps: [informed.length === 0 && 'No informer followed the objects until the end'],
    counts: {
      informers: informed.length,
      events: informed.reduce((sum, { events }) => sum + events, 0),
    },
    held: `${amount(informed.length, 'informer')} ended with the ${amount(Object.keys(stored).length, 'object')} of etcd`,
  };
}
