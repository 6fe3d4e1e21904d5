import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import { runsAs } from '../../cluster/external/describe/description.ts';
import { defaultQuotaBytes } from '../../etcd/quota.ts';
import { settingOf } from '../../etcd/settings.ts';
import { advice } from '../../lib/advice.ts';
import { amount } from '../../lib/format.ts';
import { listed, nameList } from '../../lib/listed.ts';
import { hasLiveData } from '../../repair/restore/member-state.ts';
import { absentMembers } from '../../repair/restore/plan.ts';
import { hasMovedData, isBegun } from '../../repair/restore/progress.ts';
import { restoreSteps } from '../../repair/restore/restore-steps.ts';
import { asideOn, type Restore } from '../../repair/restore/shared-steps.ts';
import type { Site } from '../../repair/restore/survey.ts';
import type { Step } from '../../repair/step.ts';
import { foldersText } from '../../report/model/repair.ts';
import { rescueWarnings, sizeText } from '../backup/backup-lines.ts';
import { flawsOf } from '../backup/flaws.ts';
import { rawRisks } from '../backup/verify.ts';
import { inheritedLines } from './plan-lines.ts';

type Verified = Omit<Restore, 'backup'> & { readonly backup: VerifiedBackup };

/** The plan of a restore of the whole cluster, to decide by. */
export function shortPlan(restore: Verified): string[] {
  const { plan, survey } = restore;
  return [
    isBegun(survey, plan)
      ? `The restore that began at ${plan.startedAt} goes on, on:`
      : 'The restore replaces the data of:',
    ...survey.sites.map(siteLine),
    ...stepLines(restoreSteps(restore)),
    ...warningsAbout(restore).map((warning) => `WARNING: ${warning}`),
    'Writes since the backup are dropped. The old data is kept, and `--undo` brings it back.',
  ];
}

export const stepLines = (steps: readonly Step[]): string[] => [
  'Steps:',
  ...steps.map(({ title }, index) => `  ${index + 1}. ${title}`),
];

function siteLine(site: Site): string {
  const {
    name,
    host: { member },
    status,
  } = site;
  const silent = hasLiveData(site) ? 'does not answer' : 'has no data to start on';
  const state = status
    ? `at revision ${status.revision}${status.leader ? '' : ', without a leader'}`
    : silent;
  return `  ${name} (${runsAs(member)}, ${member.dataFolder}): ${state}`;
}

/** `The old data is in /var/lib/etcd/member.before-… on each host.` */
export function asideText(which: string, sites: readonly Site[], suffix: string): string {
  if (sites.length === 0) return '';
  return `The ${which} data is in ${foldersText(asideOn(sites, suffix))}.`;
}

/** What somebody should know before this restore. */
export const warningsAbout = (restore: Verified): string[] => [
  ...newerData(restore),
  ...memberWarnings(restore),
  ...contentWarnings(restore),
];

/** These are known only once the whole backup is read. */
export const contentWarnings = (
  restore: Pick<Verified, 'backup' | 'survey' | 'plan'>,
): string[] => [...backupWarnings(restore.backup), ...clientWarnings(restore)];

export const backupWarnings = ({ summary, manifest }: VerifiedBackup): string[] => [
  ...flawsOf(summary, manifest),
  ...rescueWarnings(manifest).map((warning) => `The backup is rescued: ${warning}.`),
  ...(summary.keys === 0 ? ['The backup has no keys.'] : []),
  ...(summary.isRaw ? [`The backup is a raw copy: ${rawRisks.join('; ')}.`] : []),
  ...inheritedLines(summary).map((line) => `After the restore, ${line.trim()}.`),
];

/** Advice that helps only before the restore. */
export function newerData({ backup, survey, plan, access }: Restore): string[] {
  if (hasMovedData(survey, plan)) return [];
  const { summary, manifest } = backup;
  const { sites } = survey;
  const revision = Math.max(...sites.map(({ status }) => status?.revision ?? 0));
  const ahead = sites.filter(({ status }) => status?.revision === revision);
  const [{ status } = {}] = ahead;
  const takenMs = manifest ? Date.parse(manifest.takenAt) : 0;
  const silent = sites.filter((site) => !site.status && (site.writtenAtMs ?? 0) > takenMs);
  if (status && manifest && status.clusterId !== manifest.clusterId)
    return [
      `The backup is of the cluster ${manifest.clusterId}, but ${status.clusterId} runs here: another cluster, or this one after a restore. It is at revision ${revision}.`,
    ];
  if (status && revision > summary.revision) {
    const keep = status.leader
      ? 'If only some keys are wrong, `drill recover` writes them back without a restore.'
      : `To keep that data, run ${advice`rescue --on ${access.file ?? ''} --to ${access.saveTo}`}, and restore that file instead.`;
    return [
      `${nameList(ahead)} ${ahead.length === 1 ? 'has' : 'have'} newer data than the backup: ${amount(revision - summary.revision, 'later revision')}. ${keep}`,
    ];
  }
  return silent.length === 0
    ? []
    : [
        `The files of ${nameList(silent)} were written after the backup, and may have newer data: \`drill rescue\` saves it.`,
      ];
}

export function memberWarnings({ backup, survey, plan }: Restore): string[] {
  const { summary } = backup;
  const { sites, unreachable } = survey;
  const quotaOf = ({ host }: Site): number =>
    Number(settingOf(host.member.invocation, 'quota-backend-bytes')) || defaultQuotaBytes;
  const tight = sites.filter(
    (site) => quotaOf(site) > 0 && summary.databaseBytes > 0.8 * quotaOf(site),
  );
  const learners = sites.filter(({ status }) => status?.isLearner);
  const leftOut = [
    ...(unreachable.length > 0
      ? unreachable.map(({ host }) => host)
      : absentMembers(backup, survey)),
    ...sites
      .map(({ name }) => name)
      .filter((name) => !plan.members.some((each) => each.name === name)),
  ];
  return [
    tight.length > 0 &&
      `The database (${sizeText(summary.databaseBytes)}) fills most of the quota of ${nameList(tight)}, or more. Raise \`--quota-backend-bytes\`, or writes will fail.`,
    learners.length > 0 && `A restored cluster has no learners: ${nameList(learners)} will vote.`,
    leftOut.length > 0 &&
      `The restored cluster lacks ${listed(leftOut)}. Keep etcd stopped there until \`drill replace\` adds it.`,
  ].filter((warning) => warning !== false);
}

function clientWarnings({
  backup,
  survey: { sites },
  plan,
}: Pick<Verified, 'backup' | 'survey' | 'plan'>): string[] {
  const { kubernetes, authEnabled, revision } = backup.summary;
  const isAnonymous = sites.some(
    ({ place }) => place && !place.target.credentials && !place.target.tls?.cert,
  );
  const isElsewhere = kubernetes !== undefined && !sites.some(({ host }) => host.controlPlane);
  return [
    plan.bump === 0 &&
      `The revision goes back to ${revision}. Restart every client that watches${kubernetes ? ', also kubelets and operators' : ''}, or it misses changes without an error.`,
    authEnabled &&
      isAnonymous &&
      'The cluster file names no `user`, so drill cannot compare the restored cluster with the backup.',
    isElsewhere &&
      'The backup is of Kubernetes, whose API servers do not run with these members. Stop them before the restore, and start them afterwards.',
    ...leftRunning(backup),
  ].filter((warning) => warning !== false);
}

export function leftRunning({ summary }: VerifiedBackup): string[] {
  const nodes = summary.kubernetes?.withoutEtcd;
  return nodes === undefined
    ? []
    : [
        `The steps leave out ${listed(nodes)} of the control plane, where no etcd runs. Stop the API server there before the restore, and start it afterwards: otherwise it serves objects that no longer exist.`,
      ];
}
