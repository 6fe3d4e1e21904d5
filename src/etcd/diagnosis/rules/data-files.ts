import { withoutFlags } from '../compare-members.ts';
import { judged, type Rule } from '../rule.ts';

/** A member keeps working with the files that it has open, so only its machine shows that they are lost. */
export const dataFiles: Rule = ({ members }) =>
  judged(
    members.flatMap(({ name, lost }) =>
      lost === undefined
        ? []
        : {
            severity: 'warning',
            member: name,
            why: `${name} would not come back from a restart: ${lost}`,
            remedy: `Take a backup, and do not restart ${name} until this is repaired`,
          },
    ),
    'no sign that a member has lost files, or would lose them in a restart',
    members.some(({ settings }) => settings === undefined) && withoutFlags,
  );
