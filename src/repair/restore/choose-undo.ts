import { DrillError } from '../../lib/errors.ts';
import { currentIn, isForgotten, nameOf, plansIn, progressOf } from './progress.ts';
import type { Plan } from './state.ts';
import type { Survey } from './survey.ts';
import { isUndone } from './undo-steps.ts';

export interface UndoRequest {
  /** `--id`. */
  readonly id: string | undefined;
  /** The file or folder that the command names, if any. */
  readonly backup: { readonly path: string; isOf(plan: Plan): boolean } | undefined;
  /** The whole command that undoes a restore. */
  commandFor(plan: Plan): string;
}

/** `unnamed`: the latest restore is undone only by its id, because the cluster may have served its data for a long time. */
export interface UndoChoice {
  readonly kind: 'undo' | 'undone' | 'unnamed';
  readonly plan: Plan;
}

/** Which restore `--undo` means. Throws a `DrillError` if it cannot be that one. */
export function chooseUndo(survey: Survey, { id, backup, commandFor }: UndoRequest): UndoChoice {
  const plans = plansIn(survey);
  const plan = id === undefined ? plans[0] : plans.find((each) => each.id === id);
  const refusal = (why: string): DrillError =>
    new DrillError([why, ...restoreLines(survey, commandFor)].join('\n'));
  if (plan === undefined)
    throw refusal(
      `The members know of no restore ${id === undefined ? 'by `--on`' : `with the id ${id}`}, so there is nothing to undo.`,
    );
  if (backup && !backup.isOf(plan))
    throw refusal(
      `${id === undefined ? 'The latest restore' : `The restore ${id}`} is that of ${plan.backup.path}, not of ${backup.path}. A restore that failed before its first step has nothing to undo.`,
    );
  if (isUndone(plan, survey)) return { kind: 'undone', plan };
  const current = currentIn(survey);
  if (current && plans.indexOf(current) < plans.indexOf(plan))
    throw refusal(`Undo ${nameOf(current)} first, because it came later.`);
  const progress = progressOf(survey, plan);
  const isRecent = progress === 'undoing' || (progress === 'unfinished' && !isForgotten(plan));
  return { kind: id !== undefined || isRecent ? 'undo' : 'unnamed', plan };
}

/** The restores that can be undone, in the order in which they must be. */
export function restoreLines(survey: Survey, commandFor: UndoRequest['commandFor']): string[] {
  const open = plansIn(survey).filter((plan) => !isUndone(plan, survey));
  if (open.length === 0) return [];
  return [
    'These restores can be undone, the latest first. An undo drops every write since that restore.',
    ...open.flatMap((plan) => [
      `  ${plan.startedAt}  ${plan.backup.path} (${progressOf(survey, plan) === 'finished' ? 'finished' : 'unfinished'})`,
      `    ${commandFor(plan)}`,
    ]),
  ];
}
