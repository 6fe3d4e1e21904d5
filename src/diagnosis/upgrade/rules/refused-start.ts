import type { Rule } from '../rule.ts';

/** Only the new release itself knows all that it refuses. */
export const refusedStart: Rule = ({ members }, to) =>
  members.flatMap(({ name, trial }) =>
    trial?.state === 'refused'
      ? {
          rule: 'refused-start',
          why: `${to} does not start with the settings of ${name}: ${trial.reason.replace(/\.$/, '')}`,
          first:
            'Correct that setting, and run this command again: etcd names only the first one. Addresses, paths and texts in its message are stand-ins.',
        }
      : [],
  );
