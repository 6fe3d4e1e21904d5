import type { Rule } from '../rule.ts';

/** Every member restarts, and one that has lost its data cannot join again under its id. */
export const volatileData: Rule = ({ members }) =>
  members.flatMap(({ name, lost }) =>
    lost === undefined
      ? []
      : {
          rule: 'volatile-data',
          why: `${name} would not come back: ${lost}`,
          first:
            'Take a backup. Then repair this, or replace the member by one whose data is on a disk.',
        },
  );
