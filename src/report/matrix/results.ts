import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { explained } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import { readText, sizeLimits } from '../../lib/read-text.ts';
import { withControl } from '../../record/control.ts';
import { readRun } from '../../record/journal/read.ts';
import { type Plan, planFile, readPlan } from '../../record/plan.ts';
import { type RunJson, runJson, runJsonOf } from '../formats/run-json.ts';
import { reportModel } from '../model.ts';
import { migratedVerdict } from '../../record/migrate-verdict.ts';

/** The result of one run. */
export interface RunResult {
  readonly folder: string;
  readonly cell: string;
  readonly json: RunJson;
}

/** Whether the run came to a verdict. Any other run may be repeated. */
export const isFinished = ({ json: { outcome } }: RunResult): boolean =>
  outcome === 'held' ||
  outcome === 'violated' ||
  outcome === 'inconclusive' ||
  outcome === 'unhealed';

/**
 * Two jobs of a pipeline may run the same drill with the same seed, even at the same time. A job that did not finish may
 * be started again, but what was inconclusive is repeated only by the command itself.
 */
export const repeats = (later: RunResult, run: RunResult): boolean =>
  isFinished(later) &&
  isSameCluster(later.json, run.json) &&
  // All rehearsals have one seed.
  later.json.backup?.snapshot.sha256 === run.json.backup?.snapshot.sha256 &&
  Date.parse(later.json.startedAt) >= Date.parse(run.json.startedAt) + run.json.durationMs &&
  (sourceOf(later) === sourceOf(run) ||
    // Another job may have its checkout in another folder.
    (run.json.scenarioSha256 !== undefined &&
      run.json.scenarioSha256 === later.json.scenarioSha256)) &&
  (!isFinished(run) || brokeOff(run.json) || dirname(later.folder) === dirname(run.folder));

const brokeOff = ({ apartFromChecks }: RunJson): boolean =>
  apartFromChecks === 'error' || apartFromChecks === 'interrupted';

/** Scenario files in different folders may have one name, and so one cell. */
export const sourceOf = ({ json }: RunResult): string | undefined =>
  / run ((?:'[^']*'|\\.|\S)+)/.exec(json.command)?.[1]?.replaceAll(/'([^']*)'|\\(.)/g, '$1$2');

/** A running drill writes to its journal every second, except while it checks the history. */
export const silentMs = 120_000;

/** A flag with its value, as a command line has it. */
export const flagIn = (command: string, name: string): string | undefined =>
  new RegExp(` --${name}(?: (?!--)(?:'[^']*'|\\S)+)?(?= |$)`).exec(command)?.[0];

/** External clusters of the same size and version share a cell. A run that ended early names no members. */
function isSameCluster(one: RunJson, other: RunJson): boolean {
  const [file, otherFile] = [one, other].map(({ command }) => flagIn(command, 'on'));
  if (!file || !otherFile || one.members.length === 0 || other.members.length === 0)
    return file === otherFile;
  return one.members.some(({ id }) => other.members.some((each) => each.id === id));
}

/** The checks that lack evidence, even if they also failed. */
export const inconclusiveIn = ({ verdicts }: RunJson): string[] =>
  verdicts
    .filter((each) => each.status === 'inconclusive' || (each.status === 'violated' && each.gaps))
    .map(({ assertion }) => assertion);

/** Whether a run went on to its end, with enough evidence. Its outcome does not tell if a check failed, too. */
export const isConclusive = (run: RunJson): boolean =>
  run.outcome === 'held' ||
  (run.outcome === 'violated' &&
    (run.apartFromChecks ?? run.outcome) === 'violated' &&
    inconclusiveIn(run).length === 0);

/** The runs in these folders and their subfolders, oldest first. Of several copies, one that has an end counts. */
export async function readRuns(folders: readonly string[]): Promise<RunResult[]> {
  const runs = new Map<string, RunResult>();
  // People may keep the result without the journal.
  for (const folder of new Set(filesIn(folders, ofRun).map(dirname))) {
    const result = await readResult(folder);
    if (result === undefined) continue;
    // People may rename the folder, too.
    const { run } = result.json;
    if ((runs.get(run)?.json.outcome ?? 'died') === 'died') runs.set(run, result);
  }
  return [...runs.values()].toSorted((one, other) =>
    one.json.startedAt.localeCompare(other.json.startedAt),
  );
}

/** Whether a folder has a run, a plan or a merged result. */
export const hasResults = (folder: string): boolean =>
  filesIn([folder], [...ofRun, 'matrix.json', planFile]).length > 0;

/** Folders of runs that recorded nothing, for example on a full disk. A plan itself tells which runs are missing. */
export const emptyRuns = (folders: readonly string[]): string[] =>
  filesIn(folders, ['journal.jsonl'])
    .map(dirname)
    .filter((folder) => !hasResult(folder) && !existsSync(join(dirname(folder), planFile)));

function hasResult(folder: string): boolean {
  const journal = join(folder, 'journal.jsonl');
  return (
    existsSync(join(folder, 'run.json')) ||
    (existsSync(journal) && readFileSync(journal, 'utf8').includes('\n'))
  );
}

export const readPlans = (folders: readonly string[]): Plan[] =>
  filesIn(folders, [planFile]).flatMap((path) => readPlan(dirname(path)) ?? []);

/**
 * Reads `run.json`, or makes it from the journal if it is missing or was cut off. A run that died before
 * its first event has no result.
 */
export async function readResult(folder: string): Promise<RunResult | undefined> {
  const path = join(folder, 'run.json');
  if (!hasResult(folder)) return undefined;
  const journal = join(folder, 'journal.jsonl');
  const isLost =
    !existsSync(path) ||
    (existsSync(journal) && isOutdated(readText(path, sizeLimits.recorded), journal));
  const json = isLost
    ? runJsonOf(reportModel(await readRun(folder)))
    : explained(
        // 0.1 had no rehearsals.
        () =>
          withOldControl(
            runJson.parse({ backup: null, ...JSON.parse(readText(path, sizeLimits.recorded)) }),
          ),
        (reason) => `Could not read ${path}: ${reason}`,
      );
  const verdicts = json.verdicts.map(migratedVerdict);
  return { folder, cell: json.cell ?? cellOf(json), json: { ...json, verdicts } };
}

/** Whether a result was cut off, or made of a journal that had no end yet. */
function isOutdated(result: string, journal: string): boolean {
  const json = parseJson(result) as { readonly outcome?: unknown } | null | undefined;
  return (
    json === undefined ||
    (json?.outcome === 'died' && readFileSync(journal).includes('"run.ended"'))
  );
}

/** Older results call a control run `held` if it passed. */
const withOldControl = (json: RunJson): RunJson =>
  withControl(json, json.verdicts, isControl(json) ? { control: json.command } : {});

/** A control run must fail. */
export const isControl = ({ command }: RunJson): boolean =>
  command.split(' ').includes('--control');

/** Of a run that an older drill recorded. */
const cellOf = ({ drill, spec, versions }: RunJson): string =>
  `${drill} members=${Number(spec['members'] ?? 0)} etcd=${versions.etcd.replaceAll(' ', '')}`;

export const ofRun = ['journal.jsonl', 'run.json'];

/**
 * The files of these names in the folders and their subfolders, also in hidden and linked ones. Throws a `DrillError` if
 * one cannot be read, because a failed run may be in it.
 */
export function filesIn(folders: readonly string[], names: readonly string[]): string[] {
  const searched = new Set<string>();
  const search = (folder: string): string[] => {
    const place = realpathSync(folder);
    if (searched.has(place)) return [];
    searched.add(place);
    const entries = readdirSync(folder);
    // The data of members in the folder of a run may belong to another user, and so does `lost+found`.
    const isRun = ofRun.some((name) => entries.includes(name));
    const below = entries
      .filter((name) => name !== 'lost+found' && !(isRun && name === 'data'))
      .map((name) => join(folder, name));
    return [
      ...entries.filter((name) => names.includes(name)).map((name) => join(folder, name)),
      ...below.filter(isFolder).flatMap(read),
    ];
  };
  const read = (folder: string): string[] =>
    explained(
      () => search(folder),
      (reason) => `Cannot read ${folder}: ${reason}. Run the command as the owner of the folder.`,
    );
  return folders.flatMap((folder) => read(resolve(folder)));
}

export const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
