import { quoted } from '../../lib/advice.ts';
import type { Folders } from '../data-folder.ts';
import type { Command } from '../step.ts';
import type { Host } from './host.ts';

/** The part of a `Host` that stages and places data. Its caller sees to it that etcd is stopped. */
export interface DataHost extends Pick<Host, 'files' | 'tool'> {
  readonly member: Folders & { readonly name: string };
}

/** A host whose tool reads a backup of this machine, so that the data folder needs no room for a copy. */
export interface NearHost extends DataHost {
  /** Where the tool finds the backup. */
  readonly backupPath: string;
}

/** A program that drill starts without a shell. */
export const withoutShell = (words: readonly string[], run: () => Promise<string>): Command => ({
  script: words.map(quoted).join(' '),
  shell: { run, print: ({ script }) => script },
});
