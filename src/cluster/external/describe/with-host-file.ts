import { type EtcdInvocation, settingOf } from '../../../etcd/settings.ts';
import { DrillError, messageOf } from '../../../lib/errors.ts';
import { BrokenSettings, parseFile, printFile } from '../etcd-settings.ts';
import type { Run } from '../systemd-unit.ts';

/** Adds the `--config-file` that a command names. `locate` says where a path of etcd is on the host. */
export async function withHostFile(
  invocation: EtcdInvocation,
  { run, host }: { readonly run: Run; readonly host: string },
  locate: (path: string) => string,
): Promise<EtcdInvocation> {
  const path = settingOf(invocation, 'config-file');
  if (!path) return invocation;
  try {
    return { ...invocation, ...parseFile(await run(printFile(locate(path)))) };
  } catch (error) {
    const reason = error instanceof DrillError ? error.message.split(': ').at(-1) : undefined;
    throw new BrokenSettings(`${locate(path)} on ${host}`, reason ?? messageOf(error));
  }
}
