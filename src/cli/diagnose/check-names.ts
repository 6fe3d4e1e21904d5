import { whyMistyped } from '../../cluster/external/find/misnamed.ts';
import { type Attendance, listedIn } from '../../cluster/external/read-attendance.ts';
import { DrillError } from '../../lib/errors.ts';

/**
 * For names that were typed, and that `attach` has never checked. Throws if one leads to no member, and returns a warning if
 * members are left out.
 */
export function checkNames(attendance: Attendance, named: number): string | undefined {
  const mistyped = whyMistyped(attendance);
  if (mistyped !== undefined) throw new DrillError(mistyped);
  const { length } = listedIn(attendance).filter(({ name }) => name !== '');
  if (length <= named) return undefined;
  return `The cluster has ${length} members, but \`--on\` names only ${named}. Name all of them: otherwise drill cannot tell why one is down, and cannot repair it.`;
}
