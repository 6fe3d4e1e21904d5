import { createHash } from 'node:crypto';
import { utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hashBytes } from '../../../src/backup/snapshot/snapshot-file.ts';
import type { VerifiedBackup } from '../../../src/backup/take/verify-backup.ts';
import { newLock } from '../../../src/repair/lock.ts';
import { type Replacement, replaceSteps } from '../../../src/repair/replace/replace-steps.ts';
import { chooseUndo } from '../../../src/repair/restore/choose-undo.ts';
import { planRestore } from '../../../src/repair/restore/plan.ts';
import { readState } from '../../../src/repair/restore/read-state.ts';
import { restoreSteps } from '../../../src/repair/restore/restore-steps.ts';
import type { Restore } from '../../../src/repair/restore/shared-steps.ts';
import type { Survey } from '../../../src/repair/restore/survey.ts';
import { undoSteps } from '../../../src/repair/restore/undo-steps.ts';
import type { Command, Step } from '../../../src/repair/step.ts';
import { summary } from '../../fixtures/rehearsal.ts';
import { find, hostOf, type Hosts, names, shared } from './hosts.ts';

// The real plans of the repairs, as the commands that they run on the hosts. What drill does as a client is left out.

export interface Repair {
  /** Of the restore. */
  readonly id?: string;
  /** In the order of a script. */
  readonly commands: readonly (Command & { readonly step: string; readonly host: number })[];
}

export interface Flags {
  readonly abandon?: boolean;
  readonly breakLock?: boolean;
  readonly id?: string | undefined;
  readonly backup?: string;
  /** For an undo: the members that had a leader before the restore. */
  readonly withLeader?: string[];
  /** Of the backup. By default, it has passed before the plan. */
  readonly verification?: Promise<never>;
}

const access = { file: 'prod.yaml', program: 'drill', saveTo: 'backups/before-restore' };
const members = names.map((name) => ({
  id: name,
  name,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [],
  isLearner: false,
}));

export async function restore(
  hosts: Hosts,
  flags: Flags = {},
): Promise<Repair & { readonly steps: Step[] }> {
  const all = await planned(hosts, flags);
  const steps = restoreSteps(all);
  return { id: all.plan.id, steps, commands: commandsOf(steps) };
}

export async function planned(hosts: Hosts, flags: Flags = {}): Promise<Restore> {
  const [survey, backup] = [await surveyOf(hosts), backupOf(hosts, flags.backup ?? 'a')];
  const plan = planRestore(backup, survey, ['3.6.0'], {
    bump: undefined,
    newAddresses: false,
    oldClusterStopped: false,
    abandon: flags.abandon ?? false,
    waysOut: ({ id }, canGoOn) => [`go on: ${canGoOn}`, `--undo --id ${id}`, '--abandon'],
  });
  const lock = newLock('restore', flags.breakLock ?? false, shared.held);
  const verified = {
    verification: flags.verification ?? Promise.resolve({ backup }),
    isVerified: !flags.verification,
  };
  return {
    plan,
    backup,
    ...verified,
    survey,
    version: '3.6.0',
    restorers: new Map(),
    access,
    lock,
  };
}

/** Without commands if there is nothing to undo, or if that needs an id. */
export async function undo(
  hosts: Hosts,
  flags: Flags = {},
): Promise<Repair & { readonly steps: Step[] }> {
  const survey = await surveyOf(hosts);
  const named = flags.backup === undefined ? undefined : backupOf(hosts, flags.backup).summary;
  const { kind, plan } = chooseUndo(survey, {
    id: flags.id,
    backup: named && { path: named.path, isOf: ({ backup }) => backup.sha256 === named.sha256 },
    commandFor: ({ id }) => `--undo --id ${id}`,
  });
  const lock = newLock('undo', flags.breakLock ?? false, shared.held);
  const old = { ...plan.old, withLeader: flags.withLeader ?? plan.old.withLeader };
  const steps = kind === 'undo' ? undoSteps({ plan: { ...plan, old }, survey, access, lock }) : [];
  return { id: plan.id, steps, commands: commandsOf(steps) };
}

export async function replace(hosts: Hosts, name: string, flags: Flags = {}): Promise<Repair> {
  const target = { member: name, address: '127.0.0.1:1' };
  const voters = members
    .filter((info) => info.name !== name)
    .map((info) => ({ name: info.name, info, target, status: { dbSizeBytes: 0 } }));
  const steps = await replaceSteps({
    place: { target, host: name },
    host: hostOf(hosts, name),
    standing: { entry: undefined, voters },
    lock: newLock('replace', flags.breakLock ?? false, shared.held),
    etcdctl: 'etcdctl',
  } as unknown as Replacement);
  // Its first step looks at the machine of the test.
  return { commands: commandsOf(steps.filter(({ id }) => id !== 'check')) };
}

/** As if half a minute had passed since the owners died. */
export function lapseLocks(hosts: Hosts): void {
  const past = new Date(Date.now() - 31_000);
  for (const path of find(hosts, '*/*/drill-lock.*'))
    utimesSync(join(hosts.root, path), past, past);
}

export async function surveyOf(hosts: Hosts): Promise<Survey> {
  const sites = names.map(async (name) => {
    const host = hostOf(hosts, name);
    return { name, host, ...(await readState(host)) };
  });
  return { sites: await Promise.all(sites), unreachable: [], listed: [] };
}

function backupOf({ root }: Hosts, name: string): VerifiedBackup {
  const path = join(dirname(root), `${name}.db`);
  const hash = createHash('sha256').update(name).digest();
  writeFileSync(path, Buffer.concat([Buffer.from(name), hash]));
  const sizeBytes = name.length + hashBytes;
  return { summary: { ...summary, path, sizeBytes, sha256: hash.toString('hex'), members } };
}

const commandsOf = (steps: readonly Step[]): Repair['commands'] =>
  steps.flatMap(({ id: step, commands = [] }) =>
    commands.flatMap((ofHost, host) => ofHost.map((each) => ({ ...each, step, host }))),
  );
