import { findTool, type Tool } from '../../backup/restore/find-tool.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import type { FindHere, Restorer } from '../../repair/restore/find-restorer.ts';
import type { GivenFlags } from './restore-flags.ts';

/** Finds the tool of this machine for members that have none, once for each release. */
export function toolHere({ etcdutl, etcd, script }: GivenFlags): FindHere {
  const found = new Map<string, Promise<Tool>>();
  const announce = printSteps(process.stderr);
  const find = async (usual: string): Promise<Tool> => {
    if (script)
      throw new DrillError(
        'A script needs the tool on the hosts. With `--yes` instead of `--script`, drill can use one of this machine.',
      );
    const tool = found.get(usual) ?? findTool({ etcdutl, etcd, usual, announce });
    found.set(usual, tool);
    return tool;
  };
  return Object.assign(find, { isNamed: !script && (etcdutl ?? etcd) !== undefined });
}

/** `; this machine runs etcdutl 3.6.4 for m1 and m2`, if it does. */
export function hereText(restorers: ReadonlyMap<string, Restorer>): string {
  const served = [...restorers].filter(([, { here }]) => here);
  const [[, first] = []] = served;
  if (first === undefined) return '';
  return `; this machine runs ${first.program} ${first.version} for ${listed(served.map(([name]) => name))}`;
}
