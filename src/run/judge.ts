import { z } from 'zod';
import { type Assertion, conclude, shorten } from '../assertions/assertion.ts';
import { historyChecks } from '../assertions/history-checks.ts';
import { membersSurvive } from '../assertions/members-survive.ts';
import { generalAssertions, kubernetesAssertions } from '../assertions/registry.ts';
import { survivesPowerCuts } from '../assertions/survives-power-cuts.ts';
import { excuse } from '../assertions/time/excuses.ts';
import type { PropertyResult } from '../checker/result.ts';
import { messageOf } from '../lib/errors.ts';
import type { History } from '../record/history/history.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Verdict, verdict as verdictSchema } from '../record/verdict.ts';
import { applicationChecks } from './application-checks.ts';
import { type Cell, settled } from './cells.ts';

/** `general` checks judge every run with load; the others belong to the drill. */
export interface Check {
  readonly assertion: Assertion;
  readonly general: boolean;
}

/** The drill's own checks, then the general ones that it does not name itself. */
export function checksOf(cell: Cell): readonly Check[] {
  const declared = settled(cell.scenario.definition.assertions, cell);
  const cuts = cell.powerCuts === undefined ? [] : [survivesPowerCuts({ expected: true })];
  const own = [
    ...(cell.application ? applicationChecks(cell.application) : []),
    ...declared.filter(({ name }) => cuts.every((cut) => cut.name !== name)),
    ...cuts,
    ...(cell.kubernetes ? kubernetesAssertions.map((make) => make()) : []),
    // Elsewhere, a member that crashed is down at the end. Here, its host starts it again.
    ...(cell.isExternal && declared.every(({ name }) => name !== 'members-survive')
      ? [membersSurvive()]
      : []),
  ];
  const checks = own.map((assertion) => ({ assertion, general: false }));
  if (cell.scenario.kind === 'bare-scenario') return checks;
  // A check of the scenario may have the same name by chance, but not the same title.
  const general = generalAssertions
    .map((make) => make())
    .filter(({ name, title }) => !own.some((one) => one.name === name && one.title === title));
  return [...checks, ...general.map((assertion) => ({ assertion, general: true }))];
}

export const assertionsOf = (cell: Cell): readonly Assertion[] =>
  checksOf(cell).map(({ assertion }) => assertion);

/**
 * Runs every check, whatever the others find. Those that report what the history checker found come last: its
 * thread works meanwhile, until `checked`.
 */
export async function judge(
  assertions: readonly Assertion[],
  run: RecordedRun,
  checked?: Promise<readonly PropertyResult[]>,
): Promise<Verdict[]> {
  const early = assertions.map((assertion) =>
    assertion.name in historyChecks ? undefined : judgeOne(assertion, run),
  );
  const properties = await checked;
  return Promise.all(
    assertions.map((assertion, index) => early[index] ?? judgeOne(assertion, run, properties)),
  );
}

/** A check that crashes is inconclusive, and so is one of a scenario that returns anything but a verdict. */
async function judgeOne(
  assertion: Assertion,
  run: RecordedRun,
  properties?: readonly PropertyResult[],
): Promise<Verdict> {
  const { cut } = run.history;
  const { history, wasRead } = noteReads(run.history);
  try {
    // A scenario's own check may be asynchronous: Node.js strips types without checking them.
    const given: unknown = assertion.judge(
      cut === undefined ? run : { ...run, history },
      properties,
    );
    const found = verdictSchema.safeParse(await given);
    if (!found.success) throw new Error(`it returned no verdict. ${z.prettifyError(found.error)}`);
    const verdict =
      cut !== undefined && (wasRead() || lacksStart(run))
        ? provenPart(found.data, cut)
        : found.data;
    return shorten(excuse(run, verdict));
  } catch (error) {
    return conclude(assertion, { gaps: [`The check itself failed: ${messageOf(error)}`] });
  }
}

/** Whether the history ends before a restore, or before it says that others use the cluster. Checks of the journal need both. */
function lacksStart(run: RecordedRun): boolean {
  const { began, epochStarts = [] } = run.history;
  const [started] = eventsOf(run, 'run.started');
  const isShared =
    started?.versions.etcdSource === 'running cluster' ||
    started?.spec['kubernetes'] === true ||
    started?.application !== undefined;
  const epochs = eventsOf(run, 'observation').filter(({ name }) => name === 'epoch');
  return epochs.length > epochStarts.length || (isShared && began === undefined);
}

function noteReads(history: History): { history: History; wasRead: () => boolean } {
  let isRead = false;
  const noted = <T>(records: T): T => {
    isRead = true;
    return records;
  };
  const operations = () => noted(history.operations());
  const watchRecords = () => noted(history.watchRecords());
  return { history: { ...history, operations, watchRecords }, wasRead: () => isRead };
}

/** The missing end of a history looks like an outage, and may hide one. Only recorded operations prove something. */
function provenPart(verdict: Verdict, cut: string): Verdict {
  const all = verdict.status === 'violated' ? verdict.violations : [];
  const violations = all.filter(({ operations = [] }) => operations.length > 0);
  return conclude({ name: verdict.assertion, title: verdict.title }, { violations, gaps: [cut] });
}
