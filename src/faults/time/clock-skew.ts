import { readFile } from 'node:fs/promises';
import { FaultNotVerified, type PreparedFault, StateNotRestored } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { getHttp } from '../../etcd/get-http.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { choice, duration } from '../../lib/parameters.ts';
import { defineFault, shellPhases } from '../define-fault.ts';
import { requireRunning } from '../process/require-running.ts';

/**
 * Changes the wall clock of one etcd process and nothing else, by replacing the code in its vDSO that
 * returns the time. Leases and elections use the monotonic clock, which does not change. Ends when
 * etcd restarts.
 */
export const clockSkew = defineFault({
  name: 'clock-skew',
  summary: 'Change the wall clock of one member.',
  undo: 'leased',
  needs: 'a container with SYS_PTRACE; x86-64',
  traits: ['skews-clock'],
  on: 'member',
  parameters: {
    by: duration('1h', 'difference, in whole seconds'),
    direction: choice(
      ['ahead', 'behind'],
      'ahead',
      'set the clock ahead of or behind the other members',
    ),
  },
  create(member, { by, direction }) {
    const seconds = secondsOf(by);
    return {
      title: `Set the clock of ${member.name} ${formatDuration(seconds * 1000)} ${direction}`,
      effect: `the clock of ${member.name} was ${formatDuration(seconds * 1000)} ${direction}`,
      async prepare(id) {
        requireRunning(member);
        return prepare(id, member, direction === 'ahead' ? seconds : -seconds);
      },
    };
  },
});

const longestS = 60 * 366 * 24 * 3600;
/** HTTP dates are whole seconds, and a request takes a moment. */
const toleranceS = 2;

function secondsOf(byMs: number): number {
  const seconds = byMs / 1000;
  if (Number.isInteger(seconds) && seconds > 2 * toleranceS && seconds <= longestS) return seconds;
  throw new DrillError(
    `clock-skew cannot change a clock by ${seconds} s: use whole seconds, more than ${2 * toleranceS} and at most 60 years.`,
  );
}

async function prepare(id: string, member: Member, offsetS: number): Promise<PreparedFault> {
  const { name, address } = member;
  const [{ container, session }, { hostPid }, program] = await Promise.all([
    member.tools('processes'),
    member.process(),
    readFile(new URL('vdso.pl', import.meta.url), 'utf8'),
  ]);
  const target = { name, address, container, session };
  const machine = (await session.must('uname -m')).trim();
  if (machine !== 'x86_64')
    throw new DrillError(`clock-skew needs an x86-64 host, but the Docker host is ${machine}.`);

  const file = `/tmp/${id}.pl`;
  await session.must(`cat >${file} <<'DRILL_VDSO'\n${program}\nDRILL_VDSO`);
  const found = await session.run(`perl ${file} find ${hostPid}`);
  if (found.code !== 0)
    throw new DrillError(
      `Cannot change the clock of ${name}: ${found.stderr.trim()}. The kernel needs a vDSO that SYS_PTRACE can write to.`,
    );
  const args = `${hostPid} ${found.stdout.trim()} ${offsetS} /tmp/${id}.stopped`;
  /** `skewed`, `plain`, or why it is neither. */
  const readState = async (): Promise<string> => {
    const { code, stdout, stderr } = await session.run(`perl ${file} look ${args}`);
    return code === 0 ? stdout.trim() : stderr.trim();
  };
  const beforeS = await readOffset(member);
  return {
    ...shellPhases({
      target,
      inject: `perl ${file} skew ${args}`,
      undo: `perl ${file} restore ${args}`,
    }),
    async verify() {
      const byS = (await readOffset(member)) - beforeS;
      if (Math.abs(byS - offsetS) > toleranceS)
        throw new FaultNotVerified(`the clock of ${name} changed by ${byS} s, not by ${offsetS} s`);
      return [
        `HTTP responses of ${name} are dated ${Math.abs(byS)} s ${byS > 0 ? 'ahead' : 'behind'}`,
      ];
    },
    async verifyActive() {
      const state = await readState();
      if (state !== 'skewed')
        throw new FaultNotVerified(`the clock of ${name} is not skewed: ${state}`);
    },
    async verifyHealed() {
      const state = await readState();
      if (state.endsWith('is gone')) return [`the etcd process of ${name} has ended`];
      if (state !== 'plain') throw new Error(`the clock of ${name} is still skewed: ${state}`);
      const nowS = await readOffset(member).catch((error: unknown) => {
        throw new StateNotRestored(messageOf(error));
      });
      const byS = nowS - beforeS;
      if (Math.abs(byS) > toleranceS)
        throw new Error(`HTTP responses of ${name} are still dated ${byS} s off`);
      return [`HTTP responses of ${name} are dated as before`];
    },
  };
}

/** After a slower answer the date in it is old, so the member is asked again. */
const promptMs = 1000;
const mostAttempts = 5;

/** How many seconds a member's clock is ahead of this machine's. */
async function readOffset({ name, client }: Member): Promise<number> {
  for (let attempt = 1; ; attempt += 1) {
    const askedMs = Date.now();
    const { headers } = await getHttp(client.target, '/version', 3000).catch((error: unknown) => {
      throw new FaultNotVerified(`${name} does not tell its time: ${messageOf(error)}`);
    });
    const nowMs = Date.now();
    const date = Date.parse(headers.date ?? '');
    if (Number.isNaN(date)) throw new FaultNotVerified(`${name} sends no date in HTTP responses`);
    if (nowMs - askedMs < promptMs || attempt === mostAttempts)
      return Math.round((date - nowMs) / 1000);
  }
}
