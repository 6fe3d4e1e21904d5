import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { type ReportModel, reportModel } from '../model.ts';
import type { RepairSummary } from '../model/repair.ts';
import { document, html, type Safe } from './html.ts';
import { assertionsSection } from './sections/assertions.ts';
import { backupSection } from './sections/backup.ts';
import { certificatesSection } from './sections/certificates.ts';
import { faultsSection } from './sections/faults.ts';
import { hero } from './sections/hero.ts';
import { journalSection } from './sections/journal.ts';
import { outagesSection } from './sections/outages.ts';
import { powerCutsSection } from './sections/power-cuts.ts';
import { proofsSection } from './sections/proofs.ts';
import { recoveriesSection } from './sections/recoveries.ts';
import { repairHero, repairSetup, repairSteps } from './sections/repair.ts';
import { setupSection } from './sections/setup.ts';
import { timelineSection } from './sections/timeline.ts';
import { warningsSection } from './sections/warnings.ts';

/** The report of a run. The same run always gives the same bytes. */
export function renderReport(run: RecordedRun): string {
  const model = reportModel(run);
  const { header, look, repair } = model;
  return document({
    title: `${look.word}: ${header.drill}`,
    drillVersion: header.versions.drill,
    styles: ['charts', 'marks', 'intervals'],
    scripts: ['browser.js'],
    main: repair === null ? ofDrill(model) : ofRepair(model, repair),
    footer: html`Created by drill ${header.versions.drill} for run ${header.run}. Recreate it from
      the run’s folder with <code>drill report</code>.`,
  });
}

const ofDrill = (model: ReportModel): Safe =>
  html`${hero(model)} ${proofsSection(model)} ${powerCutsSection(model)} ${timelineSection(model)}
  ${assertionsSection(model)} ${outagesSection(model)} ${recoveriesSection(model)}
  ${certificatesSection(model)} ${backupSection(model)}
  ${model.backup === null ? faultsSection(model) : null} ${warningsSection(model)}
  ${setupSection(model)} ${journalSection(model)}`;

const ofRepair = (model: ReportModel, repair: RepairSummary): Safe =>
  html`${repairHero(model, repair)} ${repairSteps(model, repair)} ${assertionsSection(model)}
  ${repairSetup(model)} ${journalSection(model)}`;
