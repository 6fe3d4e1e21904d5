import { bytes, count } from '../../lib/format.ts';
import { defineRule, type Problem } from '../rule.ts';

/** Almost a million a day. */
const leakPerSecond = 10;

/** etcd keeps a watch until its client closes it. Clients that start open many at once, but then stop. */
export const leakedWatches = defineRule({
  name: 'leaked-watches',
  summary: 'No member gains watches steadily',
  needs: ['watch', 'watchGrowth'],
  judge: (_, members) => ({
    problems: members.flatMap(({ name, watchGrowth }): Problem | [] => {
      const { gained, leastPerSecond, memoryGrownBytes, seconds } = watchGrowth.value;
      if (leastPerSecond < leakPerSecond) return [];
      return {
        code: 'leak',
        severity: 'failure',
        member: name,
        why: `${name} gains watches steadily: ${count(gained)} more in ${Math.round(seconds)} s, while its memory grew by ${bytes(Math.max(0, memoryGrownBytes))}. At this rate it runs out of memory`,
        remedy: `Find the client of ${name} that opens watches and does not close them, and restart it`,
      };
    }),
    passed: `no member steadily gains ${leakPerSecond} watches a second`,
  }),
});
