import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '../cluster/cluster.ts';
import { count } from '../lib/format.ts';
import type { Responder } from './desk.ts';
import { examine, type Patient, readMissing } from './examine.ts';
import { type Exercise, filled, type Names, type Situation } from './exercise.ts';
import { leaderOf } from './leader.ts';
import { fateText } from './missing-writes.ts';
import { newlyLost, type TrainingRecord } from './record.ts';

/** What the answers are about. */
export interface Case {
  readonly exercise: Exercise;
  readonly names: Names;
  readonly patient: Patient;
  readonly record: TrainingRecord;
  readonly nowMs: () => number;
}

/** The next hint for the state of the cluster. */
export const hint =
  (about: Case): Responder =>
  async (_, say) => {
    const { exercise, names, patient, record, nowMs } = about;
    const text = nextHint(exercise, await situationOf(patient.cluster), names, record);
    record.hints.push({ t: nowMs(), text });
    say(text);
    const last = record.lost.at(-1);
    const gone = newlyLost(last?.keys, record.lost[0]?.keys);
    if (gone > 0)
      say(
        `${count(gone)} acknowledged writes are ${fateText(last?.hasUnread)} since you began. If you have no copy of them, \`restart\`.`,
      );
    return 0;
  };

/** What works and what does not. `onFixed` is called each time the cluster is found repaired. */
export const check =
  (about: Case, signal: AbortSignal, onFixed: () => void): Responder =>
  async (_, say) => {
    const findings = await examine(about.patient, say, signal);
    for (const { ok, text } of findings) say(`  ${ok ? '✓' : '✗'} ${text}`);
    const isFixed = findings.every(({ ok }) => ok);
    await countLost(about);
    if (isFixed) onFixed();
    say(isFixed ? 'FIXED. `exit` ends the exercise and writes the debriefing.' : 'Not fixed yet.');
    return isFixed ? 0 : 1;
  };

/** What happened, and the recommended commands. */
export const solution =
  ({ exercise, names, record, nowMs }: Case): Responder =>
  async (_, say) => {
    record.solutionMs ??= nowMs();
    const [{ title, commands }] = exercise.solutions;
    for (const text of [exercise.explanation, '', `${title}:`, '', commands.trim()])
      for (const line of filled(text, names).split('\n')) say(line);
    return 0;
  };

/** Records which acknowledged writes are lost, if that has changed. */
export async function countLost({ patient, record, nowMs }: Case): Promise<void> {
  const beganMs = nowMs();
  const missing = await readMissing(patient);
  const now = {
    t: nowMs(),
    readMs: nowMs() - beganMs,
    keys: missing?.lost,
    hasUnread: missing?.unread.length !== 0,
    allowed: missing?.allowed,
  };
  const { lost } = record;
  const last = lost.at(-1);
  if (!isDeepStrictEqual({ ...last, t: now.t, readMs: now.readMs }, now)) lost.push(now);
}

async function situationOf(cluster: Cluster): Promise<Situation> {
  const leader = (await leaderOf(cluster)) ?? undefined;
  // The leader comes first: another member may be in a separate cluster.
  const running = cluster.members
    .filter(({ state }) => state === 'running')
    .toSorted((a, b) => Number(b.name === leader) - Number(a.name === leader));
  const lists = await Promise.allSettled(
    running.map(({ admin }) => admin.memberList({ linearizable: false }, 2000)),
  );
  const alarms = await Promise.allSettled(running.map(({ admin }) => admin.alarms()));
  const [list = []] = lists.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const told = alarms.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  return {
    running: running.map(({ name }) => name),
    leader,
    listed: list.map(({ name }) => name),
    alarms: told.length === 0 ? undefined : told.flat().map(({ alarm }) => alarm),
  };
}

/** The first hint of this situation that was not given yet, or else its last one. */
function nextHint(
  { hints }: Exercise,
  now: Situation,
  names: Names,
  { hints: given }: TrainingRecord,
): string {
  const fitting = hints.find(({ when }) => when?.(now, names) ?? true);
  const texts = fitting?.say.map((text) => filled(text, names)) ?? [];
  const next = texts.find((text) => given.every((one) => one.text !== text)) ?? texts.at(-1);
  return next ?? 'There is no hint for this: `check` shows what is missing.';
}
