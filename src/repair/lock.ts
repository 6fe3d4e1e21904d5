import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { PassThrough } from 'node:stream';
import pRetry from 'p-retry';
import pTimeout from 'p-timeout';
import { holdRepairLease, type RepairedMembers } from '../cluster/external/repair-lease.ts';
import { quoted } from '../lib/advice.ts';
import { createFolders, enterFolder, workFolderOf } from './data-folder.ts';
import type { Host } from './hosts/host.ts';
import { refuse } from './shell.ts';
import { type Command, command, runCommand, type Step } from './step.ts';
import { settleLog } from './stores.ts';

/**
 * Keeps other repairs off the hosts: an empty file in each work folder, so that it fits on a full disk. Its owner touches it
 * every second, and it lapses if that stops.
 */
export interface RepairLock {
  /** Its name tells who holds it. */
  readonly file: string;
  /** Take it even from a repair or a drill that is running. */
  readonly mayBreak: boolean;
  /** Releases it. */
  readonly held: AsyncDisposableStack;
}

const lockPrefix = 'drill-lock.';
const lapsesAfterSeconds = 30;
const renewMs = 1000;
const releasesWithinMs = 5000;
/** Enough to sync a large database, or to wait for a command that does. */
const folderWithinMs = 600_000;

/** `purpose` is the name of the command. Nothing is locked before `lockStep`. */
export function newLock(
  purpose: string,
  mayBreak: boolean,
  held: AsyncDisposableStack,
): RepairLock {
  const holder = `${purpose}-on-${hostname()}-pid-${process.pid}-${randomUUID().slice(0, 4)}`;
  return { file: `${lockPrefix}${holder.replaceAll(/[^\w.-]/g, '_')}`, mayBreak, held };
}

interface Locked extends RepairedMembers {
  /** `guard` fails if the plan is outdated. It runs once no other repair can change that. */
  readonly hosts: readonly { readonly host: Host; readonly guard: readonly string[] }[];
}

export const lockStep = (lock: RepairLock, { hosts, ...members }: Locked): Step => ({
  id: 'lock',
  title: 'Lock the cluster',
  notes: [
    'A script keeps out other repairs, but no drills. If one takes over during a long step, the script ends.',
  ],
  commands: hosts.map(({ host, guard }) => [renewed(lock, host, taking(lock, host, guard))]),
  client: {
    perform: async () => void lock.held.use(await holdRepairLease(members, lock.mayBreak)),
    script: [],
  },
});

/** A command in the work folder of a member. It fails if another repair has taken the lock, and renews it for a script. */
export const underLock = ({ file }: RepairLock, host: Host, lines: readonly string[]): Command =>
  command(
    host.files,
    [
      ...enterFolder(host.member),
      `[ -e ${file} ] || ${refuse('This repair has lost its lock, probably to another one. See what that has done before you go on.')}`,
      `touch ${file}`,
      ...settleLog(host.member),
      ...lines,
    ],
    { withinMs: folderWithinMs },
  );

/** The last line on each host, without which a script would leave the lock to lapse. */
export const releasing = ({ file }: RepairLock): string => `rm -f ${file}`;

/** Waits for a lock whose owner has died, and refuses as soon as it sees one that is renewed. */
function taking(
  { file, mayBreak }: RepairLock,
  { member, files }: Host,
  guard: readonly string[],
): Command {
  const isHeld =
    '{ echo "Another repair is running: ${now##*drill-lock.}. Wait until it ends. If it hangs and you cannot end it, add --break-lock." >&2; exit 1; }';
  const waiting = [
    `others() { for lock in ${lockPrefix}*; do [ ! -e "$lock" ] || [ "$lock" = ${file} ] || stat -c '%Y %n' "$lock" 2>/dev/null || true; done; }`,
    'seen=$(others) waited=0',
    `while [ -n "$seen" ] && [ "$(others)" = "$seen" ] && [ $waited -lt ${lapsesAfterSeconds} ] &&`,
    `  [ $(($(date +%s) - \${seen%% *})) -lt ${lapsesAfterSeconds} ]; do`,
    '  sleep 1',
    '  waited=$((waited + 1))',
    'done',
  ];
  const lines = [
    ...(member.owner ? createFolders(member) : []),
    ...(member.workFolder ? [`mkdir -p -m 700 ${quoted(member.workFolder)}`] : []),
    ...(mayBreak ? [] : [`cd ${quoted(workFolderOf(member))}`, ...waiting]),
    ...enterFolder(member),
    ...(mayBreak ? [] : ['now=$(others)', `[ -z "$now" ] || [ "$now" = "$seen" ] || ${isHeld}`]),
    ...guard,
    `rm -f ${lockPrefix}*`,
    `touch ${file}`,
  ];
  return command(files, lines, { withinMs: folderWithinMs });
}

/** When drill performs the command, it first starts what renews and releases the lock. A script only prints it. */
const renewed = (lock: RepairLock, host: Host, take: Command): Command => ({
  ...take,
  shell: {
    ...take.shell,
    run(request) {
      keepAlive(lock, host);
      return take.shell.run(request);
    },
  },
});

/** Renews the lock over a connection of its own, and opens another one if that breaks. */
function keepAlive({ file, held }: RepairLock, host: Host): void {
  let beats = new PassThrough();
  const timer = setInterval(() => beats.write('alive\n'), renewMs);
  const released = new AbortController();
  const connect = async (): Promise<void> => {
    beats = new PassThrough();
    await runCommand(renewing(file, host, beats));
    if (!released.signal.aborted) throw new Error('The connection has ended');
  };
  const untilReleased = { retries: Infinity, maxTimeout: 8000, signal: released.signal };
  // Meanwhile each command renews the lock, and fails if another repair has taken it.
  const ended = Promise.allSettled([pRetry(connect, untilReleased)]);
  held.defer(async () => {
    clearInterval(timer);
    released.abort();
    beats.end('release\n');
    await pTimeout(ended, { milliseconds: releasesWithinMs, message: false });
  });
}

/** If its input ends without the last line, drill has died or lost the connection, and the lock lapses at once. */
function renewing(file: string, { member, files }: Host, beats: PassThrough): Command {
  const path = quoted(`${workFolderOf(member)}/${file}`);
  const lines = [
    'while read -r beat; do',
    `  if [ "$beat" = release ]; then rm -f ${path}; else touch -c ${path} || true; fi`,
    'done',
    `touch -c -t 200001010000 ${path}`,
    ...(member.workFolder ? [`rmdir ${quoted(member.workFolder)} 2>/dev/null || true`] : []),
  ];
  return command(files, lines, { input: beats, withinMs: Infinity });
}
