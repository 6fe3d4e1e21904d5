import { listed } from '../../lib/listed.ts';
import { repairAdvice } from '../commands.ts';
import { defineRule, type Gap, type Problem } from '../rule.ts';
import { needsShell, type RepairChecks } from '../state/repairs.ts';

/** The cluster works today, so every finding is a risk. */
export const restorable = defineRule({
  name: 'restorable',
  summary: 'Nothing stands in the way of `restore` and `replace`',
  needs: ['repairs'],
  judge(state) {
    const { repairs, lacksRoot, backups } = state;
    const folder = backups.value?.folder ?? 'backups';
    const stage = repairAdvice(state, ['restore', folder, '--stage-only']);
    return {
      problems: [...(lacksRoot ? [withoutRoot] : []), ...obstaclesIn(repairs.value)],
      gaps: uncheckedIn(repairs.value, stage),
      passed: `the checks of the repairs pass; to try the disks, too, run ${stage}`,
    };
  },
});

const withoutRoot: Problem = {
  code: 'login',
  severity: 'warning',
  why: '`replace` needs the role root, which this user lacks',
  remedy: 'For repairs, keep a cluster file whose `user` has that role',
};

/** Members with the same obstacle share a problem. */
export function obstaclesIn(checks: readonly RepairChecks[]): Problem[] {
  const all = checks.flatMap(({ member, obstacles }) =>
    obstacles.map((obstacle) => ({ member, ...obstacle })),
  );
  const groups = Map.groupBy(all, ({ repairs, message }) => `${repairs.join()} ${message}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const repairs = listed(first.repairs.map((name) => `\`${name}\``));
    const members = listed([first, ...others].map(({ member }) => member));
    return {
      code: first.code,
      severity: 'warning',
      ...(others.length === 0 && { member: first.member }),
      why: `${repairs} may fail on ${members}`,
      remedy: first.message.replaceAll('\n', ' ').replace(/\.$/, ''),
    } as const;
  });
}

/** `stage`: the command that stages a backup. */
export function uncheckedIn(
  checks: readonly RepairChecks[],
  stage = '`drill restore --stage-only`',
): Gap[] {
  const all = checks.flatMap(({ member, unchecked }) => unchecked.map((why) => ({ member, why })));
  return [...Map.groupBy(all, ({ why }) => why)].map(([why, same]) => ({
    code: 'repairs',
    what: `repairs of ${listed(same.map(({ member }) => member))} (${why === needsShell ? `${why}; to check them, run ${stage}` : why})`,
  }));
}
