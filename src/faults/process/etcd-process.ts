import type { FaultTarget } from '../../cluster/fault.ts';
import { quoted } from '../../lib/advice.ts';

export interface EtcdProcess {
  /** `stopped`: SIGSTOP has frozen every thread. */
  readonly state: 'gone' | 'running' | 'stopped';
  /** In the PID namespace of the member's containers. */
  readonly pid?: number;
}

/** Asks the kernel, not Docker, for a member's etcd process. A zombie counts as gone. */
export async function readProcess(target: FaultTarget): Promise<EtcdProcess> {
  if ((await target.isUp?.()) === false) return { state: 'gone' };
  if (target.hasNoShell) return { state: 'running', pid: 1 };
  const printed = await target.session.must(
    `ps -C ${quoted(target.processName ?? 'etcd')} -o pid=,stat= || [ $? -eq 1 ]`,
  );
  for (const line of printed.split('\n')) {
    const [pid = '', stat = 'Z'] = line.trim().split(/\s+/);
    if (!stat.startsWith('Z'))
      return { state: stat.startsWith('T') ? 'stopped' : 'running', pid: Number(pid) };
  }
  return { state: 'gone' };
}
