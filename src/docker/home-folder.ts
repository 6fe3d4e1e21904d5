import { homedir } from 'node:os';

/** The home folder; `/` for a user without one, as in many CI containers. */
export function homeFolder(env: NodeJS.ProcessEnv): string {
  try {
    return env['HOME'] || homedir();
  } catch {
    return '/'; // the user has no entry in /etc/passwd
  }
}

/** The shell replaces the `~` of `--to ~/backups`, but not that of `--to=~/backups`, or in a file. */
export const fromHome = (path: string): string =>
  path.replace(/^~(?=\/|$)/, () => homeFolder(process.env));
