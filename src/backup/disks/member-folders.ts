import { posix } from 'node:path';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import type { Disk, MemberFolder } from '../../diagnosis/state/disk.ts';
import { quoted } from '../../lib/advice.ts';
import { logStartOf } from './log-start.ts';

type Folders = Pick<MemberDescription, 'dataFolder' | 'logFolder'>;

/** Enough for the entries with which a cluster is founded. */
const headBytes = 16 * 1024;

/** Prints a line for the `member` folder that etcd uses, and for each in or beside its data folder. */
export const printFolders = ({ dataFolder, logFolder }: Folders): string => `
data=${quoted(dataFolder)} up=${quoted(posix.dirname(dataFolder))}
show() {
  kind=$1 folder=$2; set -- "$3"/*.wal
  [ -f "$1" ] || return 0
  changed=$(stat -Lc %.3Y "$@" | sort -n | tail -n 1)
  echo "$kind $(printf %s "$folder" | base64 -w0) $changed $(head -c ${headBytes} "$1" | base64 -w0)"
}
show own "$data/member" ${quoted(logFolder)}
for each in "$data"/*/member "$data"/*/*/member "\${up%/}"/member "\${up%/}"/*/member; do
  [ "$each" -ef "$data/member" ] || show other "$each" "$each/wal"
done`;

/** What `printFolders` has printed. */
export function foldersIn(printed: string): NonNullable<Disk['folders']['value']> {
  const lines = printed.split('\n').map((line) => line.split(' '));
  const ofKind = (kind: string): MemberFolder[] =>
    lines
      .filter(([first]) => first === kind)
      .map(([, path = '', changed, head = '']) => {
        const changedAtMs = Math.round(1000 * Number(changed));
        const start = logStartOf(Buffer.from(head, 'base64'), changedAtMs);
        return { path: Buffer.from(path, 'base64').toString(), changedAtMs, ...start };
      });
  return { own: ofKind('own')[0], others: ofKind('other') };
}
