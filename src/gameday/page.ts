import { join } from 'node:path';
import type { Look } from '../report/looks.ts';
import { duration, instant, sentenceCase } from '../lib/format.ts';
import { lanesSection } from '../report/page/charts/lanes.ts';
import {
  document,
  html,
  lines,
  list,
  prose,
  type Safe,
  figureList,
  row,
  scrolling,
  stackingTable,
  table,
} from '../report/page/html.ts';
import { byGap, checklist, type Day, followUps, kindOf, noteKinds, reactions } from './day.ts';

/** What the page shows beyond the day itself. */
export interface Now {
  readonly nowMs: number;
  /** Only while it runs. */
  readonly live?: {
    /** For links to the same server. */
    readonly token: string;
    readonly leader: string | undefined;
    readonly writesPerSecond: number;
    /** Why the day is ending early. */
    readonly stopping?: string | undefined;
  };
  readonly previous?: Day | undefined;
  /** The folder of the day, if the page comes from its server, which ends with the day. */
  readonly servedFrom?: string;
}

/** The page of a game day: live while it runs, afterwards the report. */
export function renderDay(day: Day, now: Now): string {
  const isLive = now.live !== undefined;
  return document({
    title: `${lookOf(day, now.live).word}: ${day.plan}`,
    drillVersion: day.drillVersion,
    styles: ['charts', 'marks', 'gameday'],
    scripts: isLive ? ['live.js', 'actions.js'] : ['browser.js'],
    ...(isLive && { isLive }),
    main: html`${hero(day, now)} ${stages(day, now)}
    ${
      day.state === 'not-started'
        ? html`${notes(day)} ${tasks(day)}`
        : html`${hypothesis(day)} ${timeline(day, now)} ${notes(day)} ${isLive ? null : tasks(day)}
          ${comparison(day, now.previous)}`
    }`,
    footer: isLive ? noteForm() : html`Game day of ${instant(day.startedAt)}`,
  });
}

const looks: Record<Day['state'], Look> = {
  running: { word: 'Running', tone: 'open', mark: '▸' },
  passed: { word: 'Passed', tone: 'good', mark: '✓' },
  failed: { word: 'Failed', tone: 'bad', mark: '✗' },
  inconclusive: { word: 'Inconclusive', tone: 'open', mark: '?' },
  stopped: { word: 'Stopped', tone: 'open', mark: '■' },
  'not-started': { word: 'Not started', tone: 'open', mark: '■' },
};

/** The report of a day that is still running is read only if drill was killed. */
export const lookOfSaved = ({ state }: Day): Look =>
  state === 'running' ? { ...looks.running, word: 'Unfinished' } : looks[state];

function lookOf(day: Day, live: Now['live']): Look {
  if (live === undefined) return lookOfSaved(day);
  const isStopping = day.state === 'running' && live.stopping !== undefined;
  return isStopping ? { ...looks.stopped, word: 'Stopping' } : looks[day.state];
}

const longestPause = ({ longestGapMs, isGapOpen }: Day): Record<string, string> =>
  longestGapMs === undefined
    ? {}
    : { 'Longest pause of writes': `${isGapOpen ? 'at least ' : ''}${duration(longestGapMs)}` };

function hero(day: Day, { nowMs, live, servedFrom }: Now): Safe {
  const { word, tone, mark } = lookOf(day, live);
  const figures = {
    [live ? 'Elapsed' : 'Duration']: duration(day.endedMs ?? nowMs),
    ...(day.state !== 'not-started' && longestPause(day)),
    ...(live && {
      Leader: live.leader ?? 'unknown',
      'Writes per second': String(live.writesPerSecond),
    }),
    ...Object.fromEntries(
      Object.entries(live ? {} : reactions(day)).map(([name, ms]) => [name, duration(ms)]),
    ),
  };
  return html`<header class="hero ${tone}">
    <p class="eyebrow">
      <strong>${day.plan}</strong><span>${instant(day.startedAt)}</span>${Object.entries(
        day.roles,
      ).map(([role, who]) => html`<span>${role}: ${who}</span>`)}
    </p>
    <h1><span class="mark" aria-hidden="true">${mark}</span>${word}</h1>
    ${live ? actions(day, live.stopping !== undefined) : null}
    <p class="headline" role="status">${headlineOf(day, live)}</p>
    ${servedFrom === undefined ? null : whereIsReport(servedFrom, live !== undefined)}
    ${figureList(figures)}
  </header>`;
}

/** A tab that was hidden when the day ended never gets the final page. */
function whereIsReport(folder: string, isLive: boolean): Safe {
  const path = html`<code>${join(folder, 'report.html')}</code> on the machine that runs drill`;
  return isLive
    ? html`<p class="notices if-disconnected">The game day may be over. Its report is ${path}.</p>`
    : html`<p class="notices">
        The game day is over, and this address no longer works. The report, with links to the
        reports of the stages, is ${path}.
      </p>`;
}

const isPaused = (day: Day): boolean =>
  day.stages.some((stage) => stage.state === 'running' && kindOf(stage) === 'pause');

const currentStage = (day: Day) => day.stages.find(({ state }) => state === 'running');

function headlineOf(day: Day, live: Now['live']): string {
  if (day.state === 'running' && live?.stopping !== undefined)
    return `${live.stopping.replace(/\.$/, '')}. Reverting faults …`;
  const current = currentStage(day);
  if (current !== undefined)
    return current.expected ? `${current.title}. Expected: ${current.expected}` : current.title;
  if (day.state === 'passed') return 'Every stage passed, and the hypothesis always held.';
  const isPreparing = live && day.stages.every(({ state }) => state === 'planned');
  return day.reason ?? (isPreparing ? 'Preparing the cluster' : '');
}

/** They come before the headline, whose changing length would move them away from the pointer. */
function actions(day: Day, isStopping: boolean): Safe {
  const resume = html`<button
    type="button"
    data-post='{"do":"continue"}'
    data-if-failed="Continue failed. Try again."
  >
    Continue
  </button>`;
  return html`<p class="actions">
    <button
      type="button"
      class="stop"
      aria-disabled="${String(isStopping)}"
      data-post='{"do":"stop"}'
      data-confirm="Revert every fault and end the game day?"
      data-if-failed="Stop failed, so faults may still be active. Try again, or press Ctrl-C where drill runs."
    >
      ${isStopping ? 'Stopping …' : 'Stop'}
    </button>
    ${!isStopping && isPaused(day) ? resume : null}
  </p>`;
}

const stages = (day: Day, { live, servedFrom }: Now): Safe =>
  html`<section>
    <h2>Stages</h2>
    ${stackingTable(
      'Stages',
      'stages',
      ['Stage', 'Expected', 'Result', 'Took'],
      day.stages.map(({ title, expected = '', state, result = '', report, startedMs, endedMs }) => [
        title,
        expected,
        html`<strong class="verdict ${toneOf(state)}"
            >${stageWord(state, live === undefined)}</strong
          >
          ${result}
          ${report && (live || servedFrom === undefined) ? html`<a href="${linkTo(report, live?.token)}">Report</a>` : null}`,
        startedMs === undefined || endedMs === undefined ? '' : duration(endedMs - startedMs),
      ]),
    )}
  </section>`;

function toneOf(state: Day['stages'][number]['state']): Look['tone'] {
  if (state === 'planned' || state === 'skipped') return 'idle';
  return state === 'cleanup-failed' ? 'bad' : looks[state].tone;
}

const stageWord = (state: Day['stages'][number]['state'], isOver: boolean): string =>
  state === 'planned' && isOver ? 'Not run' : sentenceCase(state.replace('-', ' '));

/** The report of a stage, which only who has the token may read on the live page. */
const linkTo = (report: string, token: string | undefined): string =>
  `${report.split('/').map(encodeURIComponent).join('/')}${token === undefined ? '' : `?token=${token}`}`;

const hypothesis = (day: Day): Safe =>
  html`<section>
    <h2>Hypothesis</h2>
    ${stackingTable(
      'Hypothesis',
      'hypothesis',
      [
        'Must hold',
        day.endedMs === undefined ? 'Now' : 'At the end',
        'Did not hold',
        'Had no data',
      ],
      day.hypothesis.map((each) => [
        each.title,
        `${each.state}: ${each.value}`,
        breaksText(each),
        spansText(each.missing),
      ]),
    )}
  </section>`;

const breaksText = ({ broken, doubtful = [] }: Day['hypothesis'][number]): string =>
  doubtful.length === 0
    ? spansText(broken)
    : `${broken.length === 0 ? '' : `${spansText(broken)}; `}${spansText(doubtful)}, ${byGap}`;

const spansText = (spans: Day['hypothesis'][number]['broken']): string =>
  spans.length === 0
    ? 'never'
    : spans
        .map(({ fromMs, toMs }) =>
          toMs === undefined
            ? `since ${duration(fromMs)}`
            : `from ${duration(fromMs)} to ${duration(toMs)}`,
        )
        .join(', ');

/** Stages, the hypothesis and notes on one time axis. */
function timeline(day: Day, { nowMs }: Now): Safe {
  const endMs = day.endedMs ?? nowMs;
  const bars = (spans: 'broken' | 'doubtful' | 'missing', word: string, mark: string) =>
    day.hypothesis.flatMap((condition) =>
      (condition[spans] ?? []).map(({ fromMs, toMs = endMs }) => ({
        title: `${word}: ${condition.title}`,
        startMs: fromMs,
        endMs: toMs,
        mark,
      })),
    );
  const unknown = [
    ...bars('missing', 'No data', 'step-running'),
    ...bars('doubtful', `Did not hold, ${byGap}`, 'step-running'),
  ];
  return lanesSection({
    id: 'day',
    title: 'The day',
    unit: 'stages, when the hypothesis was not met, when no write succeeded, and notes',
    durationMs: endMs,
    lanes: [
      {
        name: 'stages',
        bars: day.stages.flatMap(({ title, state, startedMs, endedMs = endMs }) =>
          startedMs === undefined
            ? []
            : [
                {
                  title,
                  startMs: startedMs,
                  endMs: endedMs,
                  mark: state === 'failed' ? 'step-failed' : 'step-done',
                },
              ],
        ),
      },
      { name: 'not met', bars: bars('broken', 'Did not hold', 'fault-bar') },
      ...(unknown.length === 0 ? [] : [{ name: 'unknown', bars: unknown }]),
      {
        name: 'no write',
        bars: day.gaps.map(({ fromMs, toMs }) => ({
          title: 'No write was acknowledged',
          startMs: fromMs,
          endMs: toMs,
          mark: 'step-failed',
        })),
      },
      {
        name: 'notes',
        bars: day.notes.map(({ t, kind, text }) => ({
          title: `${sentenceCase(kind)}: ${text}`,
          startMs: t,
          endMs: t,
          mark: 'step-running',
        })),
      },
    ],
  });
}

const notes = ({ notes: all }: Day): Safe | null =>
  all.length === 0
    ? null
    : html`<section>
        <h2>Notes</h2>
        ${stackingTable(
          'Notes',
          'notes',
          ['At', 'Kind', 'Note', 'By'],
          all.map(({ t, kind, text, by = '' }) => [duration(t), kind, text, by]),
        )}
      </section>`;

function tasks(day: Day): Safe | null {
  const found = followUps(day);
  return found.length === 0
    ? null
    : html`<section>
        <h2>Follow-ups</h2>
        ${list('follow-ups', found.map(prose))}
        <pre id="follow-ups" hidden>${lines(checklist(day).trimEnd())}</pre>
        <button type="button" data-copy="follow-ups" hidden>Copy as Markdown</button>
      </section>`;
}

function comparison(day: Day, previous: Day | undefined): Safe | null {
  if (previous === undefined) return null;
  const figures = (each: Day): Record<string, string> => ({
    Result: looks[each.state].word,
    ...longestPause(each),
    ...Object.fromEntries(
      Object.entries(reactions(each)).map(([name, ms]) => [name, duration(ms)]),
    ),
  });
  const before = figures(previous);
  return html`<section>
    <h2>Compared with ${instant(previous.startedAt)}</h2>
    ${scrolling(
      'Comparison',
      table(
        'comparison',
        ['', 'This time', 'Last time'],
        Object.entries(figures(day)).map(([name, value]) => row([name, value, before[name] ?? ''])),
      ),
    )}
  </section>`;
}

const noteForm = (): Safe =>
  html`<form class="note" data-post='{"do":"note"}' data-if-failed="The note was not added.">
    <h2>Add a note</h2>
    <label
      >Kind
      <select name="kind">
        ${noteKinds.map((kind) => html`<option value="${kind}">${sentenceCase(kind)}</option>`)}
      </select></label
    >
    <label>Note <input name="text" required maxlength="2000" autocomplete="off" /></label>
    <label>Your name <input name="by" maxlength="100" autocomplete="name" /></label>
    <button type="submit">Add</button>
    <p data-said role="status"></p>
  </form>`;
