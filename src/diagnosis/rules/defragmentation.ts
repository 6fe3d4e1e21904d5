import { briefMs } from '../activity.ts';
import { defineRule } from '../rule.ts';

/** A member answers no client while it defragments its database. */
export const defragmentation = defineRule({
  name: 'defragmentation',
  summary: 'No member stops serving to defragment its database',
  needs: ['watch', 'activity'],
  judge: (_, members) => ({
    problems: members
      .filter(({ activity }) => {
        const { defragmentations, defragmentedMs = Infinity } = activity.value;
        return defragmentations > 0 && defragmentedMs >= briefMs;
      })
      .map(({ name }) => ({
        code: 'defragmented',
        severity: 'failure',
        member: name,
        why: `${name} defragmented its database while drill watched, and did not answer clients meanwhile`,
        remedy: 'Defragment one member at a time, the leader last, and only after a compaction',
      })),
    passed: 'no member defragmented its database for a second or more',
  }),
});
