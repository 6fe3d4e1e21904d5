import { duration, instant, sentenceCase } from '../lib/format.ts';
import { lanesSection } from '../report/page/charts/lanes.ts';
import {
  document,
  html,
  lines,
  prose,
  type Safe,
  figureList,
  row,
  scrolling,
  table,
} from '../report/page/html.ts';
import {
  boundOf,
  type Debriefing,
  detours,
  diagnosedMs,
  downtimeMs,
  headline,
  repairOf,
  lostFigure,
  stopped,
} from './debriefing.ts';
import { type Exercise, filled, type Names } from './exercise.ts';
import { changes } from './record.ts';

/** The page of an exercise that has ended. */
export function renderDebriefing(
  debriefing: Debriefing,
  exercise: Exercise,
  names: Names,
  drillVersion: string,
): string {
  const say = (text: string): string => filled(text, names);
  const [recommended, ...others] = exercise.solutions;
  return document({
    title: `Debriefing: ${exercise.title}`,
    drillVersion,
    styles: ['charts', 'marks'],
    scripts: ['browser.js'],
    main: html`${hero(debriefing, exercise)}
      <section>
        <h2>The page</h2>
        <p>${prose(say(exercise.alert))}</p>
        <p>Users: ${say(exercise.users)}</p>
      </section>
      ${timeline(debriefing)} ${detourTable(debriefing, exercise)}
      <section>
        <h2>What happened</h2>
        <p>${prose(say(exercise.explanation))}</p>
        <h3>Recommended: ${say(recommended.title)}</h3>
        <pre>${lines(say(recommended.commands).trim())}</pre>
        ${others.map(
          ({ title, commands }) =>
            html`<details>
              <summary>Also possible: ${say(title)}</summary>
              <pre>${lines(say(commands).trim())}</pre>
            </details>`,
        )}
      </section>
      ${commandTable(debriefing)}`,
    footer: html`Repeat it with
      <code>drill train ${debriefing.exercise} --seed ${debriefing.seed}</code>`,
  });
}

const looks = {
  Repaired: ['good', '✓'],
  'Not repaired': ['bad', '✗'],
  'Perhaps repaired': ['open', '?'],
} as const;

function hero(debriefing: Debriefing, { title, topic, level }: Exercise): Safe {
  const { exercise, startedAt, fixedMs, hints, solutionMs } = debriefing;
  const repair = repairOf(debriefing);
  const [tone, mark] = looks[repair];
  const diagnosed = diagnosedMs(debriefing);
  return html`<header class="hero ${tone}">
    <p class="eyebrow">
      <strong>${exercise}</strong><span>${title}</span><span>${topic}, level ${level}</span
      ><span>${instant(startedAt)}</span>
    </p>
    <h1><span class="mark" aria-hidden="true">${mark}</span>${repair}</h1>
    <p class="headline">${headline(debriefing)}</p>
    ${figureList({
      'Acknowledged writes lost': lostFigure(debriefing),
      'Without writes': duration(downtimeMs(debriefing)),
      'Until the first change': diagnosed === undefined ? 'none' : duration(diagnosed),
      'From there to the repair':
        fixedMs === undefined || diagnosed === undefined
          ? 'none'
          : `${boundOf(debriefing)}${duration(fixedMs - diagnosed)}`,
      Hints: `${new Set(hints.map(({ text }) => text)).size}${solutionMs === undefined ? '' : ', and the solution'}`,
    })}
  </header>`;
}

const timeline = (debriefing: Debriefing): Safe =>
  lanesSection({
    id: 'exercise',
    title: 'The exercise',
    unit: 'commands, hints, and what did not work',
    durationMs: debriefing.endMs,
    lanes: [
      {
        name: 'commands',
        bars: debriefing.commands.map(({ t, text, endedMs = t }) => ({
          title: text,
          startMs: t,
          endMs: endedMs,
          mark: changes(text) ? 'step-running' : 'step-done',
        })),
      },
      {
        name: 'hints',
        bars: debriefing.hints.map(({ t, text }) => ({
          title: text,
          startMs: t,
          endMs: t,
          mark: 'step-running',
        })),
      },
      {
        name: 'no writes',
        bars: debriefing.outages.map(({ fromMs, toMs }) => ({
          title: 'No write was acknowledged',
          startMs: fromMs,
          endMs: toMs,
          mark: 'step-failed',
        })),
      },
      ...stopped(debriefing).map(({ member, spans }) => ({
        name: `${member} down`,
        bars: spans.map(({ fromMs, toMs }) => ({
          title: `${member} did not run`,
          startMs: fromMs,
          endMs: toMs,
          mark: 'fault-bar',
        })),
      })),
    ],
  });

function detourTable(debriefing: Debriefing, { ownPauseMs }: Exercise): Safe | null {
  const found = detours(debriefing, ownPauseMs);
  return found.length === 0
    ? null
    : html`<section>
        <h2>What made it worse</h2>
        ${scrolling(
          'What made it worse',
          table(
            'lines',
            ['At', 'Command', 'Cost'],
            found.map(({ command: { t, text }, cost }) =>
              row([duration(t), html`<code>${text}</code>`, sentenceCase(cost)]),
            ),
          ),
        )}
      </section>`;
}

const commandTable = ({ commands }: Debriefing): Safe =>
  html`<section>
    <h2>Commands</h2>
    ${scrolling(
      'Commands',
      table(
        'lines',
        ['At', 'Command', 'Exit code'],
        commands.map(({ t, text, code }) =>
          row([duration(t), html`<code>${text}</code>`, code === undefined ? '' : String(code)]),
        ),
      ),
    )}
  </section>`;
