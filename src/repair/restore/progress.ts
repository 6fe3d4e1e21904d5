import { hasMark, marksOf, stateOf } from './member-state.ts';
import type { Mark, Plan } from './state.ts';
import type { Site, Survey } from './survey.ts';

// Where a whole cluster stands in its restores. Each restore lies on top of the earlier ones, and is undone before them.

type Sites = Pick<Survey, 'sites'>;

export type Progress = 'unfinished' | 'finished' | 'undoing' | 'undone';

/** An undo is marked on the hosts that it reached, and only after all of them have their old data. */
export function progressOf(survey: Sites, plan: Plan): Progress {
  if (anyHasMark(survey, plan, 'undone')) return 'undone';
  if (anyHasMark(survey, plan, 'undoing')) return 'undoing';
  const placed = survey.sites.filter((site) => hasMark(site, plan, 'placed'));
  const isFinished = placed.length > 0 && placed.every((site) => hasMark(site, plan, 'finished'));
  return isFinished ? 'finished' : 'unfinished';
}

/** Every restore that a host knows of, the latest first. */
export function plansIn({ sites }: Sites): Plan[] {
  const all = sites
    .flatMap(({ restores }) => restores)
    .toSorted((a, b) => b.beganAtMs - a.beganAtMs);
  return [...new Map(all.map(({ plan }) => [plan.id, plan])).values()];
}

/** The latest restore that is not undone. */
export const currentIn = (survey: Sites): Plan | undefined =>
  plansIn(survey).find((plan) => progressOf(survey, plan) !== 'undone');

/** The current restore, if it or its undo has not ended. */
export function unfinishedIn(survey: Sites): Plan | undefined {
  const current = currentIn(survey);
  return current && progressOf(survey, current) !== 'finished' ? current : undefined;
}

/** A restore that has been unfinished for a day was probably forgotten, and is not the one that a command means. */
export const isForgotten = ({ startedAt }: Plan): boolean =>
  Date.now() - Date.parse(startedAt) > 86_400_000;

export const anyHasMark = ({ sites }: Sites, plan: Plan, mark: Mark): boolean =>
  sites.some((site) => hasMark(site, plan, mark));

/** Whether the restore has moved the live data of any member. */
export const hasMovedData = ({ sites }: Sites, plan: Plan): boolean =>
  sites.some((site) => stateOf(site, plan).live !== 'old');

export const isBegun = ({ sites }: Sites, plan: Plan): boolean =>
  sites.some((site) => marksOf(site, plan));

export const membersIn = ({ sites }: Sites, { members }: Plan): Site[] =>
  sites.filter((site) => members.some(({ name }) => name === site.name));

/** `the restore of backups/etcd.db that began at …` */
export const nameOf = ({ backup, startedAt }: Plan): string =>
  `the restore of ${backup.path} that began at ${startedAt}`;

/** The ids that the cluster has, and those of the clusters that it was restored from or over. */
export const clusterIdsOf = (survey: Survey): string[] =>
  [
    ...survey.sites.map(({ status }) => status?.clusterId),
    ...plansIn(survey).flatMap(({ backup, old }) => [backup.clusterId, old.clusterId]),
  ].filter((id) => id !== undefined);
