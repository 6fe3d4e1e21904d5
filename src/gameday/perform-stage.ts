import { accessSync, constants } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { onlyOwnKeys } from '../backup/rehearse/only-own-keys.ts';
import { type Identity, oldestBackupMs } from '../backup/take/newest-backup.ts';
import { readClusterFile } from '../cluster/attached/cluster-file.ts';
import { type IdentifiedMember, identifyMembers } from '../cluster/attached/identify-members.ts';
import { readHealth } from '../cluster/health.ts';
import { readQuota } from '../cluster/metrics.ts';
import { openClient } from '../etcd/client.ts';
import { requireSameMembers } from '../etcd/same-members.ts';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { durationMs, durationText, formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { retryWithin } from '../lib/wait.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { emptyHistory } from '../record/journal/read.ts';
import { recordedRun } from '../record/journal/recorded-run.ts';
import { duration, sentenceCase } from '../lib/format.ts';
import { defaultReporterFlags } from '../report/formats/create.ts';
import { readResult } from '../report/matrix/results.ts';
import { type CellEnd, runCell } from '../run/run-cell.ts';
import { identityOf, requireNewest } from './choose-backup.ts';
import { disturbancesOf, laterCauses } from './disturbances.ts';
import { longestFaultMs } from './expect-alert.ts';
import { recoversWithinMs, type StageEnd, stageState } from './judge-day.ts';
import type { Plan, Stage } from './plan.ts';
import { problemWith, settleDrill, waitsOf } from './settle-stage.ts';
import { isOwnDrill } from './try-strike.ts';

export interface Place extends Identity {
  /** The cluster file. */
  readonly cluster: string;
  /** Who drill logs in as. */
  readonly user?: string | undefined;
  /** drill started the cluster for this day. */
  readonly isOwn: boolean;
  /** The etcd that it started with, if the plan names one. */
  readonly etcd?: string | undefined;
  /** The quota of an external cluster, if known. `Infinity` if it is switched off. */
  readonly quotaBytes?: number | undefined;
  readonly backup: Plan['backup'];
  /** The folder of the day. */
  readonly folder: string;
  /** Time of the day. */
  readonly nowMs: () => number;
  /** Tells people what is wrong beside the stage. */
  readonly note: (notice: string) => void;
  readonly print: (line: string) => void;
}

/** For everything in a drill besides waiting. */
const aroundMs = 600_000;

/** The facts about a cluster that may change during a day. */
export async function factsOf(members: readonly IdentifiedMember[], isOwn: boolean) {
  const target = members[0]?.target;
  const quotaBytes = isOwn ? undefined : target && (await readQuota(target));
  return { ...identityOf(members), user: target?.credentials?.user, quotaBytes };
}

/** People replace members and restore clusters during a day. While members are missing, the old facts are the best guess. */
export async function current(place: Place): Promise<Place> {
  const members = await readClusterFile(place.cluster, process.env)
    .then((places) => identifyMembers(places.map(({ target }) => ({ target }))))
    .catch(() => undefined);
  if (members === undefined) return place;
  const facts = await factsOf(members, place.isOwn);
  return { ...place, ...facts, quotaBytes: facts.quotaBytes ?? place.quotaBytes };
}

/** Runs a stage in a process of its own. */
export async function performStage(
  stage: Stage,
  atStart: Place,
  stop: AbortSignal,
): Promise<StageEnd> {
  const place = (stage.fault ?? stage.rehearse) === undefined ? atStart : await current(atStart);
  let words: string[];
  try {
    words = await wordsOf(stage, place);
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return { state: stageState(error.code, stop.aborted), result: error.message };
  }
  /** The time of the day for each time of the run. */
  const dayMs = new Map<number, number>();
  const events: JournalEvent[] = [];
  // A rehearsal would install Docker on this machine, which may be a member of an external cluster.
  const env = place.isOwn ? process.env : { ...process.env, DRILL_NO_SETUP: '1' };
  const end = await runCell(words, env, stop, (event, agoMs) => {
    if (!dayMs.has(event.t)) dayMs.set(event.t, place.nowMs() - agoMs);
    if (isInjection(event) && !events.some(isInjection)) place.print(faultBegins(stage));
    events.push(event);
  });
  const run = recordedRun(events, emptyHistory);
  const [faults, disturbances] = [faultsOf(run), disturbancesOf(run)];
  const [first] = disturbances;
  const causesMs = laterCauses(run).flatMap((t) => dayMs.get(t) ?? []);
  const firstMs = first && dayMs.get(first.injectingMs);
  const faultMs = longestFaultMs(disturbances);
  const laterMs = untilNextFaultMs(faults);
  const onsets = disturbances.map((each) => each.injectedMs - each.injectingMs);
  // Without a fault, any of the stops may be the one that lasted.
  const onsetMs = first && faults.length === 0 ? Math.max(...onsets) : (onsets[0] ?? Infinity);
  const injected = {
    ...(firstMs !== undefined && {
      [faults.length > 0 ? 'injectedMs' : 'actedMs']: firstMs,
      ...(laterMs !== undefined && { againMs: firstMs + laterMs }),
      ...(causesMs.length > 0 && { causesMs }),
    }),
    ...(onsetMs < Infinity && { onsetMs }),
    ...(faultMs < Infinity && { faultMs }),
  };
  if (stage.fault !== undefined && end.code === exitCode.held)
    return { ...(await afterFault(faults, place.targets, stop)), ...injected };
  if (stage.rehearse !== undefined && end.folder !== undefined)
    await noteRehearsal(end.folder, place);
  const report = end.folder && relative(place.folder, join(end.folder, 'report.html'));
  const isAboutBackup =
    stage.rehearse === undefined
      ? stage.backup !== undefined
      : end.code === exitCode.couldNotRun && (await isDamaged(words[1] ?? '', stop));
  return {
    state: foundDifference(end) ? 'failed' : stageState(end.code, stop.aborted, isAboutBackup),
    result: resultOf(end),
    ...(report && { report }),
    ...injected,
  };
}

const isInjection = ({ type }: JournalEvent): boolean => type === 'fault.injecting';

const faultBegins = ({ expect }: Stage): string =>
  expect === undefined
    ? '  the fault begins now'
    : `  the fault begins now: note whether this happens: ${expect}`;

/** From the first fault to the next one that began after its end. */
function untilNextFaultMs([first, ...others]: readonly Fault[]): number | undefined {
  if (first === undefined) return undefined;
  const next = others.find(({ injectingMs }) => injectingMs > first.endsMs);
  return next && next.injectingMs - first.injectingMs;
}

/** `rehearse` also passes with another version than that of the backup, and without data of applications. */
async function noteRehearsal(folder: string, { note, isOwn }: Place): Promise<void> {
  const result = await readResult(folder).catch(() => undefined);
  if (!isOwn && result?.json.notices.includes(onlyOwnKeys)) note(onlyOwnKeys);
  const notice = result?.json.notices.find((each) => each.startsWith('Using etcd '));
  if (notice !== undefined)
    note(`The rehearsal did not use the etcd of the backup: set \`etcd\` in its stage. ${notice}`);
}

/** A drill checks that every member recovers; a fault alone does not, and a majority meets the hypothesis. Exported for its test. */
export async function afterFault(
  [fault]: readonly Fault[],
  targets: Place['targets'],
  stop: AbortSignal,
  withinMs = recoversWithinMs,
): Promise<StageEnd> {
  const result = fault?.isLasting
    ? `It was verified, lasted ${duration(fault.endMs - fault.startMs)}, and was reverted.`
    : 'It was verified.';
  await using clients = new AsyncDisposableStack();
  const members = targets.map((target) => clients.use(openClient(target)));
  const problem = await retryWithin(withinMs, async () => {
    for (const client of stop.aborted ? [] : members) {
      const { healthy, reason } = await readHealth(client);
      if (!healthy)
        throw new Error(
          `${client.target.member} is unhealthy ${withinMs / 1000} s later: ${reason}.`,
        );
    }
    // A member that lost its data may start a separate cluster, which also looks healthy.
    if (stop.aborted) return;
    await requireSameMembers(await identifyMembers(targets.map((target) => ({ target }))));
  }).catch(messageOf);
  if (problem !== undefined) return { state: 'failed', result: `${result} ${problem}` };
  return { state: stop.aborted ? 'stopped' : 'passed', result };
}

/**
 * `backup` succeeds if it could keep a file. Its warnings mean that the file does not restore or a member is damaged, except that of
 * unlisted members, which a removal explains. Exported for its test.
 */
export const foundDifference = ({ code, output }: Pick<CellEnd, 'code' | 'output'>): boolean =>
  code === exitCode.held && /^saved [\s\S]*^ +WARNING: (?!the database has)/m.test(output);

/** `rehearse` has one exit code for a damaged backup and for a rehearsal that cannot run, for example without Docker. */
async function isDamaged(backup: string, stop: AbortSignal): Promise<boolean> {
  if (problemWith(() => accessSync(backup, constants.R_OK)) !== undefined) return false;
  const { code } = await runCell(['backup', 'verify', backup], process.env, stop);
  return code === exitCode.violated || code === exitCode.couldNotRun;
}

/** The arguments of `drill`; throws if there is no backup to rehearse. Exported for its test. */
export async function wordsOf(stage: Stage, place: Place): Promise<string[]> {
  const { cluster, isOwn, folder } = place;
  const { drill, fault, target = 'leader', backup, rehearse, exercise, set = {} } = stage;
  const sets = (settings: readonly string[]): string[] =>
    settings.flatMap((setting) => ['--set', setting]);
  const guest = [
    '--yes',
    `--on=${cluster}`,
    ...(place.backup === false ? ['--without-backup'] : ['--backup', place.backup]),
  ];
  const output = ['--output', join(folder, 'stages')];
  if (drill !== undefined) {
    const settled = await settleDrill(stage);
    for (const setting of isOwnDrill(stage) ? (settled.forEtcd ?? []) : [])
      place.note(`In ${drill}, \`${setting}\` does not change the settings of etcd.`);
    const timeoutMs = Math.max(waitsOf(settled, cluster) + aroundMs, settled.timeoutMs ?? 0);
    const timeout = ['--timeout', durationText(timeoutMs)];
    const results = [...defaultReporterFlags(process.env), ...output];
    return ['run', drill, ...guest, ...sets(settled.settings), ...timeout, ...results];
  }
  if (fault !== undefined) {
    const settings = Object.entries(set).map(([name, value]) => `${name}=${value}`);
    const extent = ['--target', target, '--for', lengthOf(stage, '30s')];
    return ['fault', 'inject', fault, ...guest, ...sets(settings), ...extent];
  }
  if (exercise !== undefined)
    return ['train', exercise, '--without-shell', '--for', lengthOf(stage, '30m'), ...output];
  if (backup !== undefined) return ['backup', '--on', cluster, '--to', backup];
  const found = await requireNewest(rehearse ?? '', place, isOwn);
  const ageMs = Date.now() - Date.parse(found.manifest.takenAt);
  if (ageMs > oldestBackupMs)
    place.note(
      `The newest backup, ${found.path}, is ${formatDuration(ageMs)} old. Check that backups are still taken.`,
    );
  // The restored cluster has the same users; the password is in DRILL_PASSWORD.
  const { user, quotaBytes } = place;
  const login = user === undefined ? [] : [`--user=${user}`];
  // `rehearse` needs a quota, so a cluster without one gets enough room.
  const room =
    quotaBytes === Infinity ? 2 * Math.max(2 ** 30, found.manifest.sizeBytes) : quotaBytes;
  const quota = room === undefined ? [] : [`--quota=${room}`];
  // The version in a backup does not tell where a build came from.
  const etcd =
    stage.etcd ?? (found.manifest.clusterId === place.clusterId ? place.etcd : undefined);
  const version = etcd === undefined ? [] : [`--etcd=${etcd}`];
  return ['rehearse', found.path, ...login, ...quota, ...version, ...output];
}

const lengthOf = ({ for: length }: Stage, otherwise: string): string =>
  durationText(durationMs(length ?? otherwise));

/** The headline of the run, all that a backup says, or why the command failed. Exported for its test. */
export function resultOf({ folder, output, code }: CellEnd): string {
  const found =
    /^(?:PASSED|FAILED|INCONCLUSIVE|INTERRUPTED|COULD NOT RUN|CLEANUP FAILED) +([\s\S]*?)\n\n/m.exec(
      output,
    );
  if (found?.[1]) return found[1].replaceAll(/\s+/g, ' ').trim();
  if (folder !== undefined) return `See ${basename(folder)}.`;
  const lines = output.split('\n').flatMap((line) => line.trim() || []);
  const saved = lines.findIndex((line) => line.startsWith('saved '));
  if (saved >= 0) return `${sentenceCase(lines.slice(saved).join('; '))}.`;
  if (code === exitCode.interrupted) return 'It ended early.';
  // A fault has no report, and prints the evidence of its revert last.
  const [ofFault] =
    /^ {2}could not be reverted: [\s\S]*/m.exec(output) ??
    /^ {2}(?:no effect|already reverted|not recovered): .*/m.exec(output) ??
    [];
  if (ofFault !== undefined) return sentenceCase(ofFault.trim());
  const [, ...errors] = output.split(/^drill: /m);
  return errors.at(-1)?.trim() ?? lines.at(-1) ?? 'It printed nothing.';
}
