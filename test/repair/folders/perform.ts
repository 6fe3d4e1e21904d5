import { expect } from 'vitest';
import { runCommand } from '../../../src/repair/step.ts';
import { copyOf, find, type Hosts, liveFiles, names } from './hosts.ts';
import { lapseLocks, type Repair, undo } from './repairs.ts';
import { brokenRules } from './rules.ts';

/** Runs one command, and checks the rules after it, also if it fails. */
export async function performOne(hosts: Hosts, command: Repair['commands'][number]): Promise<void> {
  try {
    await runCommand(command);
  } finally {
    expect(brokenRules(hosts), `after a command of the step ${command.step}`).toEqual([]);
  }
}

/** Its owner stays alive, and keeps its lock. */
export async function performAll(hosts: Hosts, commands: Repair['commands']): Promise<void> {
  for (const command of commands) await performOne(hosts, command);
}

/** Runs a repair to its end, or is killed before the first command of a step. */
export async function perform(
  hosts: Hosts,
  repair: Repair | Promise<Repair>,
  before?: string,
): Promise<Repair> {
  const { commands } = await repair;
  const end = commands.findIndex(({ step }) => step === before);
  if (before !== undefined) expect(end, `the step ${before}`).toBeGreaterThanOrEqual(0);
  try {
    await performAll(hosts, commands.slice(0, end < 0 ? undefined : end));
  } finally {
    lapseLocks(hosts);
  }
  return repair;
}

/** Copies of the hosts as they are after each command. Commands that leave nothing new give no copy. */
export async function interruptions(hosts: Hosts, { commands }: Repair): Promise<Hosts[]> {
  const copies = new Map<string, Hosts>();
  for (const command of commands) {
    await performOne(hosts, command);
    const state = [...find(hosts, '*/*/{*,restore-*/*}'), ...hosts.running].join();
    if (!copies.has(state)) copies.set(state, copyOf(hosts));
  }
  for (const copy of copies.values()) lapseLocks(copy);
  return [...copies.values()];
}

/** The data that each member runs on. */
export const serving = (hosts: Hosts): (string | undefined)[] =>
  names.map((name) => (hosts.running.has(name) ? liveFiles(hosts, name)[0] : undefined));

export const everywhere = (data: string): string[] => names.map(() => data);
export const restoredBy = ({ id }: Repair): string[] => everywhere(`drill-${id}`);

/** Undoes the restores with these ids, the latest first, as far as they have begun. */
export async function undoAll(hosts: Hosts, ids: readonly (string | undefined)[]): Promise<void> {
  for (const id of ids.toReversed())
    if (find(hosts, `*/*/restore-${id}/plan.json`).length > 0)
      await perform(hosts, undo(hosts, { id }));
}
