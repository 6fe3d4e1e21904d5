import { addAbortListener } from 'node:events';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import type { Verdict } from '../../record/verdict.ts';
import type { Host } from '../hosts/host.ts';
import { type RepairLock, underLock } from '../lock.ts';
import { type Command, runCommand, type Step } from '../step.ts';
import { spaceToStage } from './check-hosts.ts';
import { endTool } from './end-tool.ts';
import { moves, removingStageOnly, requireSource } from './moves.ts';
import { lockHosts, type Restore } from './shared-steps.ts';
import { stagingOn } from './stage-steps.ts';
import type { StagingCommands } from './stage.ts';
import { stageOnlyId } from './state.ts';
import type { Site } from './survey.ts';
import type { LeaderWatch } from './watch-leader.ts';

/** A running etcd needs room, too, and with less than this a kubelet evicts pods. */
const sparePercent = 15;

/**
 * The steps that stage a verified backup as a restore does, and remove it again. No member stops. They load the disks of a
 * cluster that serves, so they take one host at a time, and the leader last.
 */
export function stageOnlySteps(planned: Restore, watch: LeaderWatch): Step[] {
  const restore = { ...planned, plan: { ...planned.plan, id: stageOnlyId } };
  const { survey, lock } = restore;
  const leads = ({ name }: Site): number => Number(name === watch.leader);
  const sites = survey.sites
    .toSorted((a, b) => leads(a) - leads(b))
    .map((site) => ({ ...site, ...stagingOn(site, restore) }));
  const room: Step = {
    id: 'room',
    title: 'Check that no disk gets tight',
    commands: sites.map(({ host }) => [removal(host, lock), roomCheckOf(host, restore)]),
    client: {
      async perform() {
        registerCleanup(sites, lock, watch);
        return undefined;
      },
      script: [],
    },
  };
  const finish: Step = {
    id: 'finish',
    title: 'Check that no election has begun',
    client: {
      async perform() {
        await watch.check();
        watch.signal.throwIfAborted();
        return { verdict: verdictOn(survey.sites) };
      },
      script: [],
    },
  };
  const staged = sites.flatMap((site) => stepsOn(site, restore, watch));
  return [lockHosts(restore), room, ...staged, finish];
}

/** Fails if the staged data would leave too little room for what runs on that disk. */
export const roomCheckOf = (host: Host, { backup }: Pick<Restore, 'backup'>): Command =>
  spaceToStage(host, backup.summary.sizeBytes, { sparePercent });

type StagingSite = Site & StagingCommands;

function stepsOn(site: StagingSite, { plan, lock }: Restore, { signal }: LeaderWatch): Step[] {
  const { name, host, prepare, keep } = site;
  const isWhole = underLock(lock, host, requireSource(moves.place, host.member, plan));
  return [
    {
      id: 'stage',
      title: `Restore beside the data of ${name}`,
      commands: [[...prepare, keep]],
      signal,
      // The election says more than the command that it has ended.
      ifFailed: async () => signal.throwIfAborted(),
    },
    {
      id: 'discard',
      title: `Check the restored data of ${name}, and remove it`,
      commands: [[isWhole, removal(host, lock)]],
    },
  ];
}

const removal = (host: Host, lock: RepairLock): Command =>
  underLock(lock, host, removingStageOnly(host.member));

/** An election ends the tool at once. The copies are removed before the lock is released, however the steps end. */
function registerCleanup(
  sites: readonly StagingSite[],
  lock: RepairLock,
  { signal }: LeaderWatch,
): void {
  const endTools = () => sites.map(({ host, attempt }) => endTool(host, attempt));
  // If that fails, the cleanup tries again and reports it.
  lock.held.use(addAbortListener(signal, () => void Promise.allSettled(endTools())));
  const cleanUp = async ({ name, host, attempt }: StagingSite): Promise<void> => {
    try {
      await endTool(host, attempt);
      await runCommand(removal(host, lock));
    } catch (error) {
      throw new DrillError(
        `A copy of the backup may be left on ${name}, which the next \`--stage-only\` or restore removes. ${ifForUser(error).message}`,
      );
    }
  };
  lock.held.defer(async () => void (await allSettled(sites.map(cleanUp))));
}

const verdictOn = (sites: readonly Site[]): Verdict => ({
  assertion: 'stages-backup',
  title: 'Every host can stage the backup',
  status: 'held',
  summary: `The backup was staged on ${nameList(sites)}`,
  counts: { hosts: sites.length },
  measurements: [],
});
