import { upAt } from '../facts/cluster.ts';
import { amount } from '../lib/format.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { compareObjects, wrongAt } from './evidence/stale-objects.ts';

/**
 * At the end every API server lists the objects that etcd has, whether it is asked for the newest state or for what it
 * remembers. One whose member is down or cut off cannot be judged, nor one that never started.
 */
export const apiServersCurrent = defineCheck(
  'api-servers-current',
  'Every API server lists what etcd has',
  judge,
);

function judge(run: RecordedRun): Findings {
  const read = observed(run, 'stored-objects').at(-1);
  if (read === undefined) return { gaps: ['The objects in etcd were not read'] };
  const { objects: stored, t: readMs } = read;
  const servers = observed(run, 'api-server');
  const listed = servers.flatMap(({ member, consistent, cached }) =>
    consistent && cached
      ? [
          { member, how: 'in consistent reads', objects: consistent },
          { member, how: 'in cached reads', objects: cached },
        ]
      : [],
  );
  const silent = servers.flatMap(({ member, t, error, events, writes }) => {
    if (error === undefined) return [];
    const text = `The API server of ${member} does not answer: ${error}`;
    const hasStarted = events.length + writes.length > 0;
    const isCutOff = observed(run, 'final-state').some(
      (state) => state.member === member && state.error !== undefined,
    );
    return { isWrong: hasStarted && upAt(run, t).has(member) && !isCutOff, text };
  });
  return {
    violations: [
      ...compareObjects(run, 'API server', listed, stored),
      ...silent.flatMap(({ isWrong, text }) => (isWrong ? text : [])),
    ].map((message) => wrongAt(readMs, message)),
    gaps: [
      ...silent.flatMap(({ isWrong, text }) => (isWrong ? [] : text)),
      listed.length + silent.length === 0 && 'No API server was asked for its objects',
    ],
    counts: { apiServers: listed.length / 2, objects: Object.keys(stored).length },
    held: `${amount(listed.length / 2, 'API server')} listed the ${amount(Object.keys(stored).length, 'object')} of etcd`,
  };
}
