import { type Assertion, conclude } from '../assertions/assertion.ts';
import { assertionNames, assertionsFrom, generalAssertions } from '../assertions/registry.ts';
import { controlPassed, controlStrayed, withControl } from '../record/control.ts';
import { readRun } from '../record/journal/read.ts';
import { beforeVerdicts, eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Verdict } from '../record/verdict.ts';
import { type OnProgress, historyChecker } from './history-checker.ts';
import { judge } from './judge.ts';
import { type Outcome, end, gravestOf, outcomeOf } from './outcome.ts';
import { isStillRunning } from './still-running.ts';

/** Up to this many operations, the history checker and the other checks work at the same time. */
const mostAtOnce = 250_000;

/**
 * Judges a saved run again, with its original checks and all general ones. A check defined in a
 * scenario file is inconclusive: only the scenario can run it.
 */
export async function judgeSaved(folder: string, onProgress?: OnProgress): Promise<Judged> {
  await using checker = historyChecker();
  checker.start();
  const saved = await readRun(folder);
  const byItself = isStillRunning(saved, folder)
    ? end('inconclusive', ['The run has not ended yet'])
    : endOf(saved);
  // Without a cluster, or with a mistake in the scenario, there was nothing to judge.
  if (byItself.outcome === 'error' && eventsOf(saved, 'verdict').length === 0)
    return { verdicts: [], outcome: byItself };
  const run: RecordedRun = { ...saved, events: beforeVerdicts(saved) };
  const checked = checker.check(run, folder, onProgress);
  // One after the other, because each needs about half of the memory.
  if (run.history.operationCount > mostAtOnce) await checked.then(checker[Symbol.asyncDispose]);
  const [started] = eventsOf(run, 'run.started');
  const stored = started?.assertions ?? [];
  // Older journals lack `custom`, but have the general check of the same name as well.
  const [known = [], foreign = []] = [true, false].map((isKnown) =>
    stored.filter(({ name, general: isGeneral, custom }) => {
      const isTaken = !isGeneral && stored.some((other) => other.general && other.name === name);
      return (assertionNames.includes(name) && !custom && !isTaken) === isKnown;
    }),
  );
  const then = new Set(stored.map(({ name }) => name));
  const general = generalAssertions.map((make) => make());
  // A drill without load is judged by its own assertions alone.
  const isBare = stored.length > 0 && !general.some(({ name }) => then.has(name));
  const since = isBare ? [] : general.filter(({ name }) => !then.has(name));
  const assertions = [...assertionsFrom(known), ...foreign.map(unknown), ...since];
  const verdicts = await judge(assertions, run, checked);
  const outcome = gravestOf([outcomeOf({ kind: 'done' }, verdicts, []), byItself]);
  const judged = withControl(outcome, verdicts, started ?? {});
  return { verdicts, outcome: judged, control: started?.control };
}

/** The new verdicts, and the outcome, which includes how the run itself ended. */
export interface Judged {
  readonly verdicts: readonly Verdict[];
  readonly outcome: Outcome;
  /** Why the run must fail; absent if it is no control run. */
  readonly control?: string | undefined;
}

/** How the run itself ended, without its old verdicts: they are the ones that give no reasons. */
function endOf(saved: RecordedRun): Outcome {
  const ended = eventsOf(saved, 'run.ended').at(-1);
  if (ended === undefined)
    return end('inconclusive', [
      'The journal lacks its end: drill was killed, or the file is incomplete',
    ]);
  const { outcome, apartFromChecks = outcome } = ended;
  const reasons = ended.reasons.filter(
    (reason) => reason !== controlPassed && reason !== controlStrayed,
  );
  const byItself = reasons.length > 0 || outcome === 'interrupted';
  return byItself ? end(apartFromChecks, reasons) : end('held');
}

function unknown({ name }: { readonly name: string }): Assertion {
  const check = { name, title: name };
  const why = 'This check is part of the scenario: run the scenario again to repeat it';
  return { ...check, options: {}, judge: () => conclude(check, { gaps: [why] }) };
}
