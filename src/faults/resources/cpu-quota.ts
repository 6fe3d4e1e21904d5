import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { DrillError } from '../../lib/errors.ts';
import { integer } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { cgroupOf } from '../cgroup.ts';
import { defineFault, shellPhases } from '../define-fault.ts';

/** Limits a member's CPU time. Verified by the kernel's throttle counter, so etcd must be busy. */
export const cpuQuota = defineFault({
  name: 'cpu-quota',
  summary: 'Limit the CPU time of a member.',
  undo: 'leased',
  needs: "write access to the host's cgroups",
  traits: ['slows', 'throttles-cpu'],
  on: 'member',
  parameters: { percent: integer({ min: 1, max: 100 }, 5, 'share of one CPU, in percent') },
  create: (member, { percent }) => ({
    title: `Limit ${member.name} to ${percent}% of a CPU`,
    effect: `${member.name} was limited to ${percent}% of a CPU`,
    prepare: () => prepare(member, percent),
  }),
});

async function prepare(member: Member, percent: number): Promise<PreparedFault> {
  const { name } = member;
  const { target, version, folder } = await cgroupOf(member, 'cpu');
  const { session } = target;
  const file = `${folder}/${version === 1 ? 'cpu.cfs_quota_us' : 'cpu.max'}`;
  const read = async (): Promise<string> =>
    (await session.must(`cat ${file} 2>/dev/null || true`)).trim();
  const countThrottled = async (): Promise<number> =>
    Number(/^nr_throttled (\d+)$/m.exec(await session.must(`cat ${folder}/cpu.stat`))?.[1] ?? 0);

  // Each quota restores the value that it found, so a second one would never go away.
  const taken = await session.run(`grep -qF -- '>${file}' /run/drill/*/undo/* 2>/dev/null`);
  if (taken.code === 0) throw new DrillError(`${name} already has a cpu-quota: heal it first.`);

  const before = await read();
  const periodUs = Number(
    version === 1 ? await session.must(`cat ${folder}/cpu.cfs_period_us`) : before.split(' ')[1],
  );
  const quotaUs = Math.round((percent / 100) * periodUs);
  // Without a limit it is -1 or `max`.
  const beforeUs = Number.parseInt(before, 10);
  if (beforeUs > 0 && beforeUs <= quotaUs)
    throw new FaultNotVerified(
      `${name} is already limited to ${Math.round((100 * beforeUs) / periodUs)}% of a CPU`,
    );
  const limited = version === 1 ? `${quotaUs}` : `${quotaUs} ${periodUs}`;
  const verifyActive = async (): Promise<void> => {
    const now = await read();
    if (now !== limited)
      throw new FaultNotVerified(`${file} is "${now}", but should be "${limited}"`);
  };

  return {
    ...shellPhases({
      target,
      inject: `echo ${limited} >${file}`,
      undo: `[ ! -e ${file} ] || echo ${before} >${file}`,
    }),
    async verify() {
      await verifyActive();
      const throttledBefore = await countThrottled();
      return retryWithin(5000, async () => {
        const periods = (await countThrottled()) - throttledBefore;
        if (periods === 0)
          throw new FaultNotVerified(`${name} needs less CPU than its quota of ${percent}%`);
        return [`the kernel throttled ${name} in ${periods} periods (${file}: ${limited})`];
      });
    },
    verifyActive,
    async verifyHealed() {
      const now = await read();
      if (now === '') return [`the cgroup of ${name} is gone, and its quota with it`];
      if (now !== before) throw new Error(`${file} is "${now}", but was "${before}" before`);
      return [`${file} is ${now}, as before`];
    },
  };
}
