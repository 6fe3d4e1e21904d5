import { quoted } from '../../lib/advice.ts';
import type { Session } from '../session.ts';
import { type EtcdInvocation, settingOf } from './etcd-settings.ts';

/** Whoever else would notice a full disk. In containers, Docker's own files are behind `/etc/hosts`. */
const others = '/ /etc/hosts /var /var/lib /var/log /home /tmp /usr';

export const dataFolderOf = (invocation: EtcdInvocation): string =>
  settingOf(invocation, 'data-dir') ?? `${settingOf(invocation, 'name') ?? 'default'}.etcd`;

/** Where the file system of etcd's data is mounted, or why it cannot be filled. */
export async function findOwnDisk(
  { run }: Pick<Session, 'run'>,
  folder: string,
): Promise<{ readonly path: string } | { readonly unfit: string }> {
  const { code, stdout } = await run(`data=${quoted(folder)}
device=$(stat -c %d "$data" 2>/dev/null) || exit 1
for other in ${others}; do
  [ "$(stat -c %d $other 2>/dev/null)" != "$device" ] || { echo $other; exit 2; }
done
mount=$(stat -c %m "$data")
for open in $(find /proc/[0-9]*/fd -lname "$mount/*" ! -lname "$data/*" 2>/dev/null); do
  ! grep -qsvx etcd "\${open%/fd/*}/comm" || ! readlink "$open" || exit 2
done
echo "$mount"`);
  const said = stdout.trim();
  if (code === 0) return { path: said };
  return {
    unfit:
      code === 2
        ? `its data in ${folder} is on the same file system as ${said}`
        : `its data in ${folder} is not in a volume`,
  };
}
