import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import {
  withMount,
  withTimeout,
  type MemberDisk,
  diskChoice,
  requireDisk,
} from '../../cluster/member-disk.ts';
import { quoted } from '../../lib/advice.ts';
import { integer } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { defineFault, shellPhases } from '../define-fault.ts';
import { markUndo, refuseConflict } from './disk-conflicts.ts';

/** A disk with this much free space still counts as full: etcd or the file system may free some. */
const slackBytes = 1024 * 1024;

/** On a disk of others: a member that starts again frees the segment of the log that it had preallocated. */
const refilledWithinMs = 3000;

/**
 * etcd exits as soon as it has to enlarge a file, and cannot start while the disk is full. A full disk of
 * the write-ahead log has no effect until the current segment of 64 MB, which etcd preallocates, is full.
 */
export const diskFull = defineFault({
  name: 'disk-full',
  summary: "Fill a member's disk.",
  undo: 'leased',
  needs: 'a cluster with `disks` (uses SYS_ADMIN)',
  external: ['disk', 'start'],
  traits: ['may-end-etcd', 'fills-disk'],
  on: 'member',
  parameters: {
    disk: diskChoice,
    free: integer({ min: 0, max: Number.MAX_SAFE_INTEGER }, 0, 'bytes to leave free'),
  },
  create(member, { disk: use, free: freeBytes }) {
    const disk = requireDisk(member, use);
    return {
      title: `Fill the ${disk.title}${freeBytes === 0 ? '' : `, except for ${freeBytes} bytes`}`,
      effect: `the ${disk.title} ${freeBytes === 0 ? 'was full' : `had only ${freeBytes} bytes free${forWhom(disk)}`}`,
      atTimes: { down: [member.name] },
      prepare: (id) => fillDisk(id, disk, freeBytes),
    };
  },
});

/** drill's own disks have no reserve. */
const forWhom = ({ path }: MemberDisk): string =>
  path === undefined ? '' : ', apart from any reserve for root';

export async function fillDisk(
  id: string,
  disk: MemberDisk,
  freeBytes: number,
): Promise<PreparedFault> {
  await refuseConflict(disk, 'writes');
  const { title, target } = disk;
  const { session } = target;
  const { inject, exists, undo } =
    disk.path === undefined ? namedFile(id, freeBytes) : namelessFile(id, freeBytes);
  const settlesWithinMs = disk.path === undefined ? 0 : refilledWithinMs;
  const onDisk = (body: string): string => withTimeout(id, withMount(id, disk, body));
  const before = Number(await session.must(onDisk(`${freeSpace}\nfree`)));
  if (before <= (freeBytes || slackBytes))
    throw new FaultNotVerified(`the ${title} has only ${before} bytes free without the fault`);
  /** Prints what `fallocate` says, and leaves nothing. */
  const allocate = `LC_ALL=C fallocate -l ${slackBytes} "$at/.drill-${id}.more" 2>&1; code=$?; rm -f "$at/.drill-${id}.more"`;

  const readFree = async (): Promise<number> => {
    const script = `${freeSpace}\n${exists} || { echo gone; exit 0; }\nfree`;
    const free = (await session.must(onDisk(script))).trim();
    if (free === 'gone') throw new FaultNotVerified(`the file that filled the ${title} is gone`);
    if (Number(free) <= freeBytes + slackBytes) return Number(free);
    throw new FaultNotVerified(`the ${title} is not full: ${free} bytes are free`);
  };
  /** Not with free space left: the test would take it away from etcd for a moment. */
  const verifyNoSpace = async (): Promise<void> => {
    if (!/no space left/i.test(await session.must(onDisk(allocate))))
      throw new FaultNotVerified(
        `the ${title} is not full: ${slackBytes} bytes could be allocated`,
      );
  };
  const verifyFree = async (): Promise<string> => {
    const script = `${freeSpace}
${exists} && { echo 'the file that fills it still exists' >&2; exit 1; }
said=$(${allocate}; exit $code) || { echo "$said" >&2; exit 1; }
free`;
    const { code, stdout, stderr } = await session.run(onDisk(script));
    if (code !== 0) throw new Error(`the ${title} is still full: ${stderr.trim()}`);
    return `${stdout.trim()} bytes are free on the ${title} again`;
  };
  return {
    ...shellPhases({
      target,
      inject: onDisk(`${freeSpace}\n${inject}`),
      undo: markUndo(disk, 'writes', onDisk(undo)),
    }),
    verify: () =>
      retryWithin(settlesWithinMs, async () => {
        const free = await readFree();
        if (freeBytes > 0) return [`${free} bytes are free on the ${title}${forWhom(disk)}`];
        await verifyNoSpace();
        return [`${free} bytes are free on the ${title}: no space left on device`];
      }),
    verifyActive: () => retryWithin(settlesWithinMs, readFree),
    verifyHealed: async () => [await retryWithin(settlesWithinMs, verifyFree)],
  };
}

/** Defines `$block` and `free` for the file system at `$at`. */
const freeSpace = `block=$(stat -f -c %S "$at")
free() { echo $(($(stat -f -c %a "$at") * block)); }`;

/** Enlarges a file until only `freeBytes` are left, or until nothing can be allocated, not even by root. */
const fill = (file: string, freeBytes: number, isUtter = false): string => `chunk=${1024 ** 3}
while [ $chunk -ge "$block" ]; do
  if { ${isUtter} || [ $(($(free) - ${freeBytes})) -ge $chunk ]; } && fallocate -o \${size:-0} -l $chunk ${file} 2>/dev/null
  then size=$((\${size:-0} + chunk)); else chunk=$((chunk / 2)); fi
done`;

interface Ballast {
  readonly inject: string;
  /** Succeeds while the file that fills the disk is there. */
  readonly exists: string;
  readonly undo: string;
}

function namedFile(id: string, freeBytes: number): Ballast {
  const file = `"$at/.drill-${id}"`;
  return {
    inject: fill(file, freeBytes),
    exists: `[ -e ${file} ]`,
    // Without the sync, the file would be back after a crash.
    undo: `rm -f ${file} && sync -f "$at"`,
  };
}

/**
 * On a disk that drill did not create, the file has no name, so that not even a reboot leaves it there. The process that
 * holds it also fills what etcd frees when it starts again.
 */
function namelessFile(id: string, freeBytes: number): Ballast {
  const file = `"$at/.drill-${id}"`;
  const holder = `/run/drill/fill-${id}`;
  // `free` does not count the blocks reserved for root, and etcd often runs as root.
  const isFull =
    freeBytes === 0
      ? `! fallocate -o \${size:-0} -l ${slackBytes} /proc/self/fd/3`
      : `[ $(free) -le ${freeBytes + slackBytes} ]`;
  const keepFull = `at=$1; ${freeSpace}
while :; do
  ${isFull} || { ${fill('/proc/self/fd/3', freeBytes, freeBytes === 0)}; }
  sleep 0.2
done`;
  const holds = `[ -e /proc/$pid/fd/3 ] && ls -l /proc/$pid/fd/3 | grep -q drill-${id}`;
  return {
    inject: `( exec 3<>${file}; rm ${file}; exec setsid sh -c ${quoted(keepFull)} drill "$at" ) >/dev/null 2>&1 &
echo $! >${holder}
until [ $(free) -le ${freeBytes + slackBytes} ]; do sleep 0.05; done`,
    exists: `{ read -r pid <${holder} && ${holds}; } 2>/dev/null`,
    undo: `read -r pid <${holder} || exit 0
if ${holds}; then kill $pid; fi
while ${holds}; do sleep 0.05; done
rm -f ${holder}`,
  };
}
