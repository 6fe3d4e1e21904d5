import { posix } from 'node:path';
import type { Session } from '../cluster/session.ts';
import { accessFolder } from '../cluster/tls-flags.ts';

/** The volumes of a member, and their names below `/members/NAME` in the trainee's container. */
export const volumeNames: Readonly<Record<string, string>> = {
  '/data': 'data',
  '/wal': 'wal',
  [accessFolder]: 'tls',
};

/** As in Linux. */
const mostLinks = 40;

/**
 * Where the trainee finds what a member opens at `path`; undefined if that is not on one of its volumes. Links are
 * followed as in the container of the member, which has neither `/members` nor the trainee's other files.
 */
export async function seenFromShell(
  shell: Session,
  name: string,
  path: string,
): Promise<string | undefined> {
  if (!path.startsWith('/')) return undefined;
  const root = `/members/${name}`;
  const listed = await shell.must(
    `find ${root} -ignore_readdir_race -type l -printf '%p\\t%l\\n' 2>/dev/null; true`,
  );
  const links = new Map(listed.split('\n').map((line) => line.split('\t') as [string, string]));
  const inShell = (own: string): string | undefined => {
    const [, top, ...below] = own.split('/');
    const volume = volumeNames[`/${top}`];
    return volume && [root, volume, ...below].join('/');
  };
  const parts = path.split('/');
  let [at, followed] = ['/', 0];
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const next = posix.join(at, part);
    const target = links.get(inShell(next) ?? '');
    if (target === undefined) at = next;
    else if ((followed += 1) > mostLinks) return undefined;
    else {
      if (target.startsWith('/')) at = '/';
      parts.unshift(...target.split('/'));
    }
  }
  return inShell(at);
}
