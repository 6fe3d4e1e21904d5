import type { EtcdInvocation } from '../../../etcd/settings.ts';
import { etcdNames } from '../replaced-program.ts';
import type { Run } from '../systemd-unit.ts';
import { sectionsIn } from '../tagged-lines.ts';

/** An etcd process of a host, which may not have opened its database yet. */
export interface EtcdProcess {
  readonly unit: string | undefined;
  readonly invocation: EtcdInvocation;
}

/** A process that crashes may be gone before it is read. */
const printProcesses = `for pid in $(pgrep -x '${etcdNames}'); do
  echo "process $pid"
  sed -n 's,.*/\\([^/]*\\.service\\)$,unit \\1,p' /proc/$pid/cgroup
  tr '\\0\\n' '\\n ' </proc/$pid/cmdline | sed 's/^/word /'
  tr '\\0\\n' '\\n ' </proc/$pid/environ | sed -n 's/^ETCD_/variable ETCD_/p'
done 2>/dev/null; true`;

export const readProcesses = async (run: Run): Promise<EtcdProcess[]> =>
  sectionsIn((await run(printProcesses)).split('\n'), 'process')
    .filter((lines) => lines('word').length > 0)
    .map((lines) => ({
      unit: lines('unit')[0],
      invocation: { command: lines('word'), environment: lines('variable'), isLiteral: true },
    }));
