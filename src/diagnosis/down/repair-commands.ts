import { quoted } from '../../lib/advice.ts';

/** The cluster file that a repair needs. */
export interface RepairFile {
  readonly clusterFile: string;
  /** They write it, if the cluster was named without a file. */
  readonly saveCommands?: readonly string[] | undefined;
}

/** A command of drill that uses the cluster file, after those that write it. */
export const repairCommands = (file: RepairFile, words: readonly string[]): string[] => [
  ...(file.saveCommands ?? []),
  ['drill', ...words, '--on', file.clusterFile].map(quoted).join(' '),
];

export const replaceCommands = (name: string, file: RepairFile): string[] =>
  repairCommands(file, ['replace', name]);

/** Saves what the members have, and restores the cluster from that. */
export const rescueCommands = ({ clusterFile, saveCommands = [] }: RepairFile): string[] => [
  ...saveCommands,
  `drill rescue --on ${quoted(clusterFile)} --to backups`,
  `drill restore backups --on ${quoted(clusterFile)}`,
];

/** For a sentence: `a`, then `b`. */
export const inTurn = (commands: readonly string[]): string =>
  commands.map((each) => `\`${each}\``).join(', then ');
