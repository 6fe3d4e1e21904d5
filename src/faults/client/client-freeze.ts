import type { Client } from '../../cluster/client.ts';
import { FaultNotVerified, type HealableFault, type PreparedFault } from '../../cluster/fault.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { anyName, readOptions } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { shellPhases } from '../define-fault.ts';
import { onClient } from './on-client.ts';

const everyProcess = 'all';
const parameters = { process: anyName(everyProcess, 'the name of the process') };
const stopsWithinMs = 3000;
/** The kernel keeps no more of the name of a process. */
const nameLength = 15;

/** Stops every process of a client with SIGSTOP, or those with the name `process`. Its connections stay open. */
export function clientFreeze(
  client: Client,
  options?: { readonly process?: string },
): HealableFault {
  const { process: name } = readOptions('clientFreeze', parameters, options);
  const what = name === everyProcess ? client.name : `${name} in ${client.name}`;
  return {
    ...onClient('client-freeze', client, { process: name }),
    title: `Freeze ${what}`,
    effect: `${what} was frozen`,
    traits: ['parts-client'],
    prepare: () => prepare(client, name),
  };
}

/** The signals come from outside the container, where its first process cannot ignore them. */
async function prepare(client: Client, name: string): Promise<PreparedFault> {
  const { container, session } = await client.tools('signals');
  const target = { name: client.name, address: '', container, session };
  const inContainer = `$(grep -ls ${client.containerId} /proc/[0-9]*/cgroup | cut -d / -f 3)`;
  // It starts no program per process, which takes seconds on a busy machine. A process may have ended since it was listed.
  const forEach = (command: string): string =>
    `for pid in ${inContainer}; do read -r stat </proc/$pid/stat && ${command}; done 2>/dev/null; true`;
  const read = async (): Promise<Process[]> =>
    processesIn(await session.must(forEach('echo "$stat"')));
  const all = await read();
  const isChosen = (one: Process): boolean =>
    name === everyProcess || one.name === name.slice(0, nameLength);
  if (all.length === 0) throw new DrillError(`${client.name} is not running. See its log.`);
  if (!all.some(isChosen))
    throw new DrillError(
      `${client.name} has no process \`${name}\`. Name one of ${listed([...new Set(all.map((one) => one.name))])}.`,
    );
  const named = name === everyProcess ? '*' : `*${quoted(` (${name.slice(0, nameLength)}) `)}*`;
  const send = (signal: string): string =>
    forEach(`case $stat in ${named}) kill -${signal} $pid ;; esac`);
  let frozen: readonly number[] = [];
  const stillFrozen = async (): Promise<Process[]> =>
    (await read()).filter(({ pid, isStopped }) => isStopped && frozen.includes(pid));
  return {
    // Twice, for the children that were started meanwhile.
    ...shellPhases({ target, inject: `${send('STOP')}; ${send('STOP')}`, undo: send('CONT') }),
    verify: () =>
      retryWithin(stopsWithinMs, async () => {
        // Docker may have started a health check since.
        const own = (await read()).filter(
          (one) => isChosen(one) && all.some(({ pid }) => pid === one.pid),
        );
        if (own.length === 0 || own.some(({ isStopped, isBlocked }) => !isStopped && !isBlocked))
          throw new FaultNotVerified(`not every process of ${client.name} has stopped`);
        frozen = own.map(({ pid }) => pid);
        const processes = amount(own.length, 'process', 'processes');
        return [`the kernel lists ${processes} of ${client.name} as stopped`];
      }),
    async verifyActive() {
      // A parent or a timeout may end one of them.
      if ((await stillFrozen()).length === 0)
        throw new FaultNotVerified(`${client.name} runs again: it may have been restarted`);
    },
    async verifyHealed() {
      const left = (await read()).find((one) => isChosen(one) && one.isStopped);
      if (left) throw new Error(`${left.name} in ${client.name} is still stopped`);
      return [`no process of ${client.name} is stopped`];
    },
  };
}

interface Process {
  readonly pid: number;
  readonly name: string;
  readonly isStopped: boolean;
  /** It waits in the kernel, like a shell for a child that was stopped at its start, and stops as soon as it returns. */
  readonly isBlocked: boolean;
}

/** From lines of `/proc/PID/stat`, without zombies. */
const processesIn = (printed: string): Process[] =>
  [...printed.matchAll(/^(\d+) \((.*)\) ([^ZX]) /gm)].map(([, pid, name = '', state]) => ({
    pid: Number(pid),
    name,
    isStopped: state === 'T',
    isBlocked: state === 'D',
  }));
