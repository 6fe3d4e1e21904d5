import { randomBytes } from 'node:crypto';
import { pino } from 'pino';
import { attachRun } from '../../cluster/started/attach-run.ts';
import { openGuardian } from '../../cluster/guardian.ts';
import { attachCluster } from '../../cluster/external/attach-cluster.ts';
import type { Attachment } from '../../cluster/external/attachment.ts';
import { requirePossible } from '../../cluster/external/guard-faults.ts';
import { sidecarEngineFor } from '../../cluster/external/sidecar-engine.ts';
import type { SurveyedMember } from '../../cluster/external/survey.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { requireRoom } from '../../cluster/external/admission.ts';
import { specOf } from '../../cluster/external/spec-of.ts';
import { loginOf } from '../diagnose/login.ts';
import { agree, membersIn } from '../shared-cluster.ts';
import { resolveTargets } from '../../cluster/targets.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError, type ExitCode, exitCode } from '../../lib/errors.ts';
import { type Fault, FaultNotVerified } from '../../cluster/fault.ts';
import type { JournalEvent } from '../../record/journal/events.ts';
import type { ParameterTable, ParameterValues } from '../../lib/parameters.ts';
import { seededRandom } from '../../lib/random.ts';
import { UndoStack } from '../../lib/undo-stack.ts';
import { listRuns } from '../../cluster/started/list-runs.ts';
import { findRun, isClusterFile } from '../find-run.ts';
import { interruptSignal } from '../interrupt.ts';
import { tellFaults } from '../../run/run-cell.ts';
import { unwind } from '../../lib/unwind.ts';
import { awaitRecovery, withoutStuckLearners, healthyOf } from './await-recovery.ts';
import type { SettledFault } from './settle-fault.ts';
import { retryWithin, sleep } from '../../lib/wait.ts';
import { advice } from '../../lib/advice.ts';
import { print, say } from '../screen.ts';
import { formatDuration } from '../../lib/duration.ts';

/** Longer than a lease: the container must not revert the fault while this process does. */
const graceMs = 10_000;
const removalMs = 10_000;

/**
 * Injects a fault into a running cluster, holds it, and reverts it. The fault has a lease of its own:
 * if this process dies, it is reverted within 10 s.
 */
export async function injectByHand(settled: SettledFault): Promise<ExitCode> {
  const members = isClusterFile(settled.on)
    ? await membersIn(settled.on, settled.guest['allow-stop'])
    : undefined;
  if (members) {
    if (settled.dryRun)
      throw new DrillError(
        '`--dry-run` is for clusters that drill started. Try the fault with `drill up`.',
      );
    requirePossible(settled.kind, members);
    await requireRoom(members, loginOf({ on: settled.on }, process.env));
    await agree(settled.kind.name, settled.on, members, settled.guest);
  }
  const interrupt = interruptSignal({
    doing: 'reverting the fault',
    left: 'its lease reverts it within 10 s; if not, run `drill fault heal --all --on RUN`',
  });
  const undo = new UndoStack();
  const lost = new AbortController();
  const unobservable = new AbortController();
  let injectedMs = 0;
  const write = (event: JournalEvent): void => {
    if (event.type === 'fault.injected') injectedMs = event.t;
    tellFaults(event);
    for (const line of faultLines(event)) say(line);
    if (event.type === 'fault.unproved' || event.type === 'fault.lease-expired') lost.abort();
  };
  const owner = `h${randomBytes(3).toString('hex')}`;
  const startedAt = performance.now();
  let hasRecovered = true;
  let own: LiveRun | undefined;
  try {
    const context = {
      log: pino({ level: 'silent' }),
      nowMs: () => performance.now() - startedAt,
      write,
      undo,
      signal: interrupt,
    };
    const cluster = members
      ? await attachShared(members, settled, owner, {
          ...context,
          fail: (error) => unobservable.abort(error),
        })
      : await attachRun({
          ...context,
          ...(own = await liveRun(settled.on)),
          owner,
          heldAtMostMs: settled.holdMs + graceMs,
          temporary: settled.dryRun,
          guardian: openGuardian(),
        });
    const fault = await build(cluster, settled);
    if (settled.dryRun) await printCommands(fault, owner);
    else {
      // An external cluster takes a fault only while all its members are healthy.
      const healthy = await withoutStuckLearners(
        members ? cluster.members : await healthyOf(cluster.members),
      );
      const ends = AbortSignal.any([interrupt, lost.signal, unobservable.signal]);
      const leftMs = () => injectedMs + settled.holdMs - context.nowMs();
      await hold(cluster, fault, leftMs, ends).catch((error: unknown) => {
        // A fault without the intended effect may have had another one.
        if (!(error instanceof FaultNotVerified) || injectedMs === 0) throw error;
      });
      unobservable.signal.throwIfAborted();
      if (fault.undo !== 'irreversible' && !interrupt.aborted)
        hasRecovered = await awaitRecovery(healthy, fault, say, interrupt);
    }
  } catch (error) {
    if (!(error instanceof FaultNotVerified)) throw error;
    // There is no event if preparing shows that the fault cannot have an effect.
    if (!lost.signal.aborted) say(`  no effect: ${error.message}`);
    lost.abort();
  } finally {
    await unwind(undo).catch(async (error: unknown) => {
      if (own === undefined || !(await isRemoved(own))) throw error;
      throw new DrillError(
        `Run ${own.run} was removed. Nothing is left to revert.`,
        exitCode.inconclusive,
      );
    });
  }
  if (interrupt.aborted) return exitCode.interrupted;
  if (!hasRecovered) return exitCode.violated;
  return lost.signal.aborted ? exitCode.inconclusive : exitCode.held;
}

async function attachShared(
  members: readonly SurveyedMember[],
  { guest }: SettledFault,
  owner: string,
  context: Pick<Attachment, 'log' | 'nowMs' | 'write' | 'undo' | 'signal' | 'fail'>,
): Promise<Cluster> {
  return attachCluster({
    ...context,
    docker: await sidecarEngineFor(members, printSteps(process.stderr)),
    identity: { run: `fault-${owner}`, drill: 'fault' },
    spec: specOf(members),
    removal: context.undo,
    members,
    rules: { allowQuorumLoss: guest['allow-quorum-loss'] },
  });
}

/** A cluster that drill started. */
interface LiveRun {
  readonly engine: Engine;
  readonly run: string;
}

async function liveRun(name: string): Promise<LiveRun> {
  const engine = await connectEngine({ env: process.env });
  const { run, state } = findRun(await listRuns(engine), name);
  if (state !== 'dead') return { engine, run };
  throw new DrillError(`Run ${run} has crashed. Remove it with ${advice`clean ${run}`}.`);
}

/** `drill down` may still be at work. An engine that does not answer proves nothing. */
const isRemoved = ({ engine, run }: LiveRun): Promise<boolean> =>
  retryWithin(removalMs, async () => {
    if ((await listRuns(engine)).some((each) => each.run === run)) throw new Error(`${run} exists`);
    return true;
  }).catch(() => false);

async function build(
  cluster: Cluster,
  { kind, parameters, target, towards, seed }: SettledFault,
): Promise<Fault> {
  const random = seededRandom(seed);
  const targets = await resolveTargets(cluster, target, random);
  const peers =
    towards === undefined
      ? cluster.except(...targets)
      : await resolveTargets(cluster, towards, random);
  return kind.build({ targets, towards: peers }, parameters as ParameterValues<ParameterTable>);
}

async function printCommands(fault: Fault, id: string): Promise<void> {
  const { commands } = await fault.prepare(id);
  say(`# ${fault.title} (dry run)`);
  say('# inject');
  for (const command of commands.inject) print(command);
  say(fault.undo === 'irreversible' ? '# irreversible; clean up afterwards' : '# revert');
  for (const command of commands.heal) print(command);
}

/** The verification counts as part of the time. Ends early when it is interrupted or the fault loses its effect. */
async function hold(
  cluster: Cluster,
  fault: Fault,
  leftMs: () => number,
  ends: AbortSignal,
): Promise<void> {
  await using _ = await cluster.inject(fault);
  if (fault.undo === 'irreversible') return;
  await sleep(Math.max(0, leftMs()), ends);
}

function faultLines(event: JournalEvent): string[] {
  switch (event.type) {
    case 'fault.injecting':
      return [`${event.fault}: ${event.title}`];
    case 'fault.injected':
      return [`  injected after ${formatDuration(event.t)}`];
    case 'fault.proved':
      return ['  verified:', ...event.evidence.map(indented)];
    case 'fault.unproved':
      return [`  no effect: ${event.reason}`];
    case 'fault.healing':
      return ['  reverting'];
    case 'fault.lease-expired':
      return ['  already reverted: its lease or its time had expired'];
    case 'fault.healed':
      return ['  reverted:', ...event.evidence.map(indented)];
    case 'fault.left':
      return ['  irreversible: it stays'];
    case 'fault.heal-failed':
      return [
        `  could not be reverted: ${event.reason}`,
        '  revert it by hand:',
        ...event.commands.map(indented),
      ];
    case 'warning':
      return [`  warning: ${event.message}`];
    default:
      return [];
  }
}

const indented = (line: string): string => `    ${line}`;
