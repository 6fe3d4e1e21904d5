import type { Command } from './command.ts';

interface Listed {
  /** An imperative, under 60 characters. */
  readonly summary: string;
  /** Each file is loaded only when its command is used, because imports cost time. */
  readonly load: () => Promise<{ readonly default: Command }>;
}

const listed = (summary: Listed['summary'], load: Listed['load']): Listed => ({ summary, load });

/** Every command, in the groups in which the help shows them. */
export const commandGroups: Readonly<Record<string, Readonly<Record<string, Listed>>>> = {
  'Break a cluster': {
    run: listed('Start a cluster, break it, and check what survives', () => import('./run.ts')),
    compare: listed('Compare two versions of etcd on this machine', () => import('./compare.ts')),
    shrink: listed(
      'Reduce a failed `chaos` run to the steps that matter',
      () => import('./shrink.ts'),
    ),
    alerts: listed('Test alert rules with faults', () => import('./alerts.ts')),
    init: listed('Write a first scenario and a configuration', () => import('./init.ts')),
    list: listed('List the drills and their parameters', () => import('./list.ts')),
    up: listed('Start a cluster for manual experiments', () => import('./up.ts')),
    down: listed('Remove clusters that `drill up` started', () => import('./down.ts')),
    attach: listed(
      'Find a running cluster, and show what drill can do there',
      () => import('./attach.ts'),
    ),
    'fault inject': listed(
      'Inject a fault into a running cluster',
      () => import('./fault/inject.ts'),
    ),
    'fault list': listed(
      'List the available or the active faults',
      () => import('./fault/list.ts'),
    ),
    'fault heal': listed(
      'Revert one fault, or all, on a running cluster',
      () => import('./fault/heal.ts'),
    ),
  },
  'Game days': {
    'gameday check': listed(
      'Check a plan without breaking anything',
      () => import('./gameday/check.ts'),
    ),
    'gameday run': listed(
      'Run the stages of a plan, with a live page',
      () => import('./gameday/run.ts'),
    ),
    'gameday note': listed(
      'Write down what people notice and do',
      () => import('./gameday/note.ts'),
    ),
    'gameday stop': listed(
      'Revert every fault and end the game day',
      () => import('./gameday/stop.ts'),
    ),
    'gameday serve': listed(
      'Run the plans in a folder on their schedules',
      () => import('./gameday/serve.ts'),
    ),
    'gameday schedule': listed(
      'Print a systemd timer or a cron line for a plan',
      () => import('./gameday/schedule.ts'),
    ),
  },
  'Recovery training': {
    train: listed('Practise repairing a broken cluster, with hints', () => import('./train.ts')),
    'train join': listed(
      'Open another terminal in a running exercise',
      () => import('./train/join.ts'),
    ),
    'train verify': listed(
      'Test the exercises with right and wrong repairs',
      () => import('./train/verify.ts'),
    ),
  },
  'Look after a cluster': {
    diagnose: {
      summary: 'Say what is wrong with a cluster, and what to do',
      load: () => import('./diagnose.ts'),
    },
    explain: listed(
      'Explain an incident from the logs of the members',
      () => import('./explain.ts'),
    ),
  },
  'Back up, restore, upgrade': {
    rehearse: listed(
      'Restore a backup in a private cluster and verify it',
      () => import('./rehearse.ts'),
    ),
    backup: listed('Take a verified backup of a cluster', () => import('./backup.ts')),
    'backup verify': listed(
      'Verify a backup file, or a folder of backups',
      () => import('./backup/verify.ts'),
    ),
    recover: listed('Write back keys that were deleted by mistake', () => import('./recover.ts')),
    rescue: listed(
      'Rebuild a backup from the files of members that are down',
      () => import('./rescue.ts'),
    ),
    restore: listed(
      'Restore a cluster from a backup, or undo a restore',
      () => import('./restore.ts'),
    ),
    'restore verify': listed(
      'Compare a restored cluster with its backup, key by key',
      () => import('./restore/verify.ts'),
    ),
    replace: listed(
      'Replace one member whose data is lost or damaged',
      () => import('./replace.ts'),
    ),
    'upgrade check': listed(
      'Check whether a cluster is safe to upgrade or downgrade',
      () => import('./upgrade/check.ts'),
    ),
  },
  'Read results': {
    merge: listed('Merge the results of many runs into one', () => import('./merge.ts')),
    show: listed('Watch running drills and read reports in a browser', () => import('./show.ts')),
    report: listed('Regenerate the reports of a recorded run', () => import('./report.ts')),
    history: listed(
      'Print the recorded operations of a run as JSON Lines',
      () => import('./history.ts'),
    ),
    check: listed(
      "Check a recorded run again, or another tool's history",
      () => import('./check.ts'),
    ),
  },
  'Maintain this machine': {
    doctor: listed(
      'Check what this machine and its Docker Engine support',
      () => import('./doctor.ts'),
    ),
    setup: listed('Install Docker Engine and the images', () => import('./setup.ts')),
    clean: listed('Remove what crashed runs left behind', () => import('./clean.ts')),
    completion: listed('Print the tab completion for bash or zsh', () => import('./completion.ts')),
  },
};

export const commands: Readonly<Record<string, Listed>> = Object.assign(
  {},
  ...Object.values(commandGroups),
);
