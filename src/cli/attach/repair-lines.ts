import { obstaclesIn, uncheckedIn } from '../../diagnosis/rules/restorable.ts';
import type { Obstacle, RepairChecks } from '../../diagnosis/state/repairs.ts';

/** Which of these repairs would work, and why others would not. */
export function repairLines(
  repairs: Obstacle['repairs'],
  checks: readonly RepairChecks[] | undefined,
): string[] {
  if (checks === undefined) return ['Repairs none', '        They need hosts, containers or pods.'];
  const blocked = checks.flatMap(({ obstacles }) => obstacles).flatMap((each) => each.repairs);
  const possible = repairs.filter((name) => !blocked.includes(name)).join(', ') || 'none';
  return [
    `Repairs ${checks.every(({ isUnread }) => isUnread) ? 'unknown' : possible}`,
    ...obstaclesIn(checks).map(({ why, remedy }) => `        ${why}. ${remedy}.`),
    ...uncheckedIn(checks).map(({ what }) => `        Not checked: ${what}.`),
  ];
}
