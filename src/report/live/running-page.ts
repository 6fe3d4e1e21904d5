import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { count, duration } from '../../lib/format.ts';
import { type ReportModel, reportModel } from '../model.ts';
import { document, html, type Safe, figureList } from '../page/html.ts';
import { faultsSection } from '../page/sections/faults.ts';
import { timelineSection } from '../page/sections/timeline.ts';
import { warningsSection } from '../page/sections/warnings.ts';

/** A run so far: its step, leader, throughput and faults. */
export function renderRunning(run: RecordedRun): string {
  const model = reportModel(run);
  const { header } = model;
  return document({
    title: `Running: ${header.drill}`,
    drillVersion: header.versions.drill,
    styles: ['charts', 'marks'],
    scripts: ['live.js'],
    isLive: true,
    main: html`${hero(model)} ${timelineSection(model)} ${faultsSection(model, true)}
    ${warningsSection(model)}`,
    footer: html`Run ${header.run}`,
  });
}

function hero(model: ReportModel): Safe {
  const { header, steps, faults, leadership, durationMs } = model;
  const step = steps.findLast(({ outcome }) => outcome === 'running');
  const active = faults.filter(({ state }) => state === 'injecting' || state === 'injected');
  const figures = {
    Elapsed: duration(durationMs),
    Leader: leadership.leaders.at(-1)?.leader ?? 'none',
    'Operations per second': count(operationsPerSecond(model)),
    'Active faults': count(active.length),
  };
  return html`<header class="hero open">
    <p class="eyebrow"><strong>${header.drill}</strong><span>etcd ${header.versions.etcd}</span></p>
    <h1><span class="mark" aria-hidden="true">▸</span>Running</h1>
    <p class="headline" role="status">
      ${step === undefined ? 'Between two steps.' : `${step.name}: ${duration(durationMs - step.startMs)}`}
    </p>
    ${figureList(figures)}
  </header>`;
}

/** Of the last second that has been recorded completely. */
function operationsPerSecond({ activity: { buckets, bucketMs, endMs } }: ReportModel): number {
  const until = Math.floor(endMs / bucketMs);
  const last = buckets.slice(Math.max(0, until - Math.ceil(1000 / bucketMs)), until);
  const ok = last.reduce((sum, bucket) => sum + bucket.ok, 0);
  return last.length === 0 ? 0 : Math.round((ok * 1000) / (last.length * bucketMs));
}
