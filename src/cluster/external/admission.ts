import type { Login } from '../../diagnosis/commands.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import type { SurveyedMember } from './survey.ts';
import { whyNotWrite } from './warnings.ts';

/** Rules out the faults that keep a pod stopped, because no lease reverts them. `path` is the cluster file. */
export function withoutStopOfPods(
  members: readonly SurveyedMember[],
  path: string,
): SurveyedMember[] {
  const hold = `if drill dies, a pod stays stopped until ${advice`fault heal --all --on ${path}`}. Confirm that with \`--allow-stop\` (in a game day, with \`allowStop: true\` in the plan)`;
  return members.map((each) => (each.pod ? { ...each, lacks: { hold, ...each.lacks } } : each));
}

/** Throws if the cluster has no room for the writes of drill. */
export async function requireRoom(members: readonly SurveyedMember[], login: Login): Promise<void> {
  const reason = await whyNotWrite(members, login);
  if (reason !== undefined) throw new DrillError(reason);
}
