import { roleFor } from '../../cluster/external/pods/rights.ts';
import type { SurveyedMember } from '../../cluster/external/survey.ts';

/** The Role that would allow what rights exclude now. */
export function roleLines(members: readonly SurveyedMember[]): string[] {
  const missing = [...new Set(members.flatMap(({ missingRights = [] }) => missingRights))];
  const pods = members.flatMap(({ pod }) => pod ?? []);
  const [first] = pods;
  if (first === undefined || missing.length === 0) return [];
  const names = pods.map(({ name }) => name);
  const role = roleFor(first.namespace, names, missing).trimEnd().split('\n');
  return ['', 'This Role has the rights that you lack. Have it bound to your user:', '', ...role];
}
