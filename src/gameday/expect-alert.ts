import { durationMs } from '../lib/duration.ts';
import { duration } from '../lib/format.ts';
import { blindSince } from './ask.ts';
import type { StageContext } from './context.ts';
import type { StageFinding, StageEnd } from './judge-stage.ts';
import { type ExpectedAlert, silence } from './plan.ts';
import { lacksSamples } from './reading.ts';
import { type Look, readings } from './watch-conditions.ts';

/** Watches an alert while a stage is performed, and judges whether it fired in time. */
export async function expectAlert(
  context: StageContext,
  expected: ExpectedAlert,
  perform: () => Promise<StageEnd>,
): Promise<{ end: StageEnd; findings: StageFinding[] }> {
  const startedMs = context.clock.nowMs();
  const ended = new AbortController();
  const watched = untilFiring(readings(context, silence(expected), startedMs, ended.signal));
  const end = await perform().finally(() => ended.abort());
  const found = judgeAlert(expected, await watched, end, startedMs);
  const blindness = await blindSince(context, silence(expected), startedMs);
  // The fault itself may have taken a target down just now.
  const mayBeMissed = blindness !== undefined && blindness.code !== 'target-down';
  const isDoubtful = found.state === 'passed' ? lacksSamples(blindness) : mayBeMissed;
  return { end, findings: [blindness && isDoubtful ? unknown(expected, blindness.text) : found] };
}

async function untilFiring(all: AsyncIterable<Look>): Promise<Look[]> {
  const looks: Look[] = [];
  for await (const look of all) {
    looks.push(look);
    if (look.state === 'broken') break;
  }
  return looks;
}

/** `looks` end with the first in which the alert fires, if there is one. */
function judgeAlert(
  expected: ExpectedAlert,
  looks: readonly Look[],
  end: StageEnd,
  startedMs: number,
): StageFinding {
  const { name, within } = expected;
  const causeMs = end.injectedMs ?? end.actedMs ?? startedMs;
  const fired = looks.find(({ state }) => state === 'broken');
  const firedMs = fired && (fired.over?.fromMs ?? fired.answeredMs);
  if (wasActive(looks, causeMs) || (firedMs !== undefined && firedMs < causeMs)) {
    const text = `The alert ${name} was pending or firing before the fault.`;
    return { code: 'alert-early', state: 'inconclusive', text };
  }
  if (firedMs !== undefined && firedMs - causeMs <= durationMs(within)) {
    const text = `The alert ${name} fired after ${duration(firedMs - causeMs)}.`;
    return { code: 'alert-in-time', state: 'passed', text };
  }
  const doubt = doubtAbout(durationMs(within), looks, end, causeMs);
  if (doubt !== undefined) return unknown(expected, doubt);
  if (firedMs === undefined)
    return { code: 'alert-silent', state: 'failed', text: `The alert ${name} did not fire.` };
  const text = `The alert ${name} fired after ${duration(firedMs - causeMs)} (limit ${duration(durationMs(within))}).`;
  return { code: 'alert-late', state: 'failed', text };
}

/** Whether the last answer before the fault, or else the first after it, shows the alert as pending or firing. */
function wasActive(looks: readonly Look[], causeMs: number): boolean {
  const answers = looks.filter(({ state }) => state !== 'no data');
  const before = answers.findLast(({ answeredMs }) => answeredMs <= causeMs) ?? answers[0];
  return before?.state === 'broken' || before?.isPending === true;
}

/** Why an alert that was not seen in time may not be to blame. */
function doubtAbout(
  withinMs: number,
  looks: readonly Look[],
  { state, onsetMs = 0, faultMs = Infinity, causesMs = [] }: StageEnd,
  causeMs: number,
): string | undefined {
  const hasFired = looks.at(-1)?.state === 'broken';
  const lastMs = looks.at(-1)?.answeredMs ?? causeMs;
  const silentMs = looks.findLast((look) => look.state === 'holds')?.askedMs ?? causeMs;
  const lost = looks.find((look) => look.state === 'no data' && look.askedMs <= causeMs + withinMs);
  if (lost) return lost.value;
  // A member that is asked to stop may serve until it is killed.
  const hadMs = Math.min(silentMs - causeMs, hasFired ? Infinity : faultMs) - onsetMs;
  if (hadMs < withinMs)
    return `it was silent for only ${duration(Math.max(0, hadMs))} of the fault, and may take ${duration(withinMs)}`;
  if (hasFired && causesMs.some((atMs) => atMs < lastMs && silentMs - atMs < withinMs))
    return 'a later fault or step may have raised it in time';
  return state === 'passed' ? undefined : 'the stage itself did not pass';
}

const unknown = ({ name }: ExpectedAlert, why: string): StageFinding => ({
  code: 'alert-unknown',
  state: 'inconclusive',
  text: `Whether ${name} fires in time is unknown: ${why}.`,
});
