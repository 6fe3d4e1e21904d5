import { basename } from 'node:path';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { underLock } from '../lock.ts';
import { type Command, CannotGoOn, runCommand, type Step } from '../step.ts';
import { assumedRestorer } from './find-restorer.ts';
import { isBegun } from './progress.ts';
import type { Restore } from './shared-steps.ts';
import { staging, type StagingCommands } from './stage.ts';
import { stateFolder } from './state.ts';
import type { Site } from './survey.ts';

/** Restores the backup beside the data of these members, while it is being verified. Only a verified backup is kept. */
export function stageSteps(sites: readonly Site[], restore: Restore): Step[] {
  const { plan, survey, backup, verification, lock } = restore;
  const { summary } = backup;
  const stagings = sites.map((site) => stagingOn(site, restore));
  const ifFailed = async (): Promise<void> => {
    // The copies may have filled the disk of a running member.
    await tryAll(stagings.map(({ discard }) => discard));
    await verification.catch(async (error: unknown) => {
      if (!(error instanceof DrillError) || isBegun(survey, plan)) throw error;
      await tryAll(sites.map(({ host }) => underLock(lock, host, [`rm -rf ${stateFolder(plan)}`])));
      throw new CannotGoOn(error.message, error.code, error);
    });
  };
  const rejected = new AbortController();
  verification.catch((error: unknown) => rejected.abort(error));
  const prepare = {
    id: 'stage',
    title: `Restore beside the old data of ${nameList(sites)}`,
    commands: stagings.map((each) => each.prepare),
    signal: rejected.signal,
    ifFailed,
  };
  const verify = {
    id: 'verify',
    title: `Verify ${basename(summary.path)}`,
    client: { perform: () => verification, script: [] },
    ifFailed,
  };
  const keep = {
    id: 'keep',
    title: 'Write the restored data to the disks',
    commands: stagings.map((each) => [each.keep]),
    ifFailed,
  };
  const verifying = restore.isVerified ? [] : [verify];
  return sites.length === 0 ? verifying : [prepare, ...verifying, keep];
}

export function stagingOn({ name, host }: Site, restore: Restore): StagingCommands {
  const { plan, backup, version, restorers, lock } = restore;
  const restorer = restorers.get(name) ?? assumedRestorer(host.member, version);
  return staging(host, { plan, summary: backup.summary, restorer, lock });
}

/** The error that led here says more than one of the cleanup, and the next restore removes what is left. */
const tryAll = (commands: readonly Command[]) =>
  Promise.allSettled(commands.map((each) => runCommand(each)));
