import { nameList } from '../../../lib/listed.ts';
import { withoutFlags } from '../compare-members.ts';
import { judged, type Rule } from '../rule.ts';

/** A member keeps working with the files that it has open, so only its machine shows that they are lost. */
export const dataFiles: Rule = ({ members }) => {
  if (members.every(({ settings }) => settings === undefined)) return { unseen: withoutFlags };
  const hidden = members.filter(({ settings, hidesFiles }) => settings === undefined || hidesFiles);
  return judged(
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
    hidden.length > 0 &&
      `the files of ${nameList(hidden)}, which drill sees only with \`--on\`, and not in k3s or in an image without a shell`,
  );
};
