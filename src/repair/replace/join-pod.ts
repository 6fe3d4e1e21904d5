import { posix } from 'node:path';
import { parse, stringify } from 'yaml';
import { joinManifest } from '../../cluster/external/describe/describe-pods.ts';
import type { StaticPod } from '../../cluster/external/describe/description.ts';
import { namesEtcd } from '../../cluster/external/etcd-settings.ts';
import { quoted } from '../../lib/advice.ts';
import type { Host } from '../hosts/host.ts';
import { command } from '../step.ts';
import type { JoinSettings } from './join-settings.ts';
import { failWithLog, type Joiner } from './joiner.ts';

/** Starts a second static pod, while the member's own manifest is aside. */
export function podJoiner({ files }: Host, pod: StaticPod, settings: JoinSettings): Joiner {
  const folder = posix.dirname(pod.manifest);
  const [manifest, part] = [joinManifest, `.${joinManifest}`].map((name) =>
    quoted(`${folder}/${name}`),
  );
  // Another name each time, so that the kubelet has no log of an earlier attempt.
  const name = `drill-join-${Date.now().toString(36)}`;
  const logs = `/var/log/pods/*_${name}-*/*/*.log`;
  return {
    start: command(files, [
      `(umask 077; printf %s ${quoted(joiningPod(pod.text, name, settings))} >${part})`,
      `mv ${part} ${manifest}`,
    ]),
    // Each start has a log of its own.
    check: command(files, [
      `[ "$(ls ${logs} 2>/dev/null | grep -cv '/0[.]log$')" = 0 ] || ${failWithLog(`cat ${logs}`)}`,
    ]),
    stop: command(files, [`rm -f ${manifest} ${part}`]),
  };
}

interface Pod {
  readonly metadata: { readonly namespace?: string };
  readonly spec: { readonly containers: readonly Record<string, unknown>[] };
}

/** Without probes, which fail on a learner, and without the labels by which kubeadm finds members. */
export function joiningPod(text: string, name: string, settings: JoinSettings): string {
  const { metadata, spec, ...kind } = parse(text) as Pod;
  const etcd = spec.containers.find((each) => namesEtcd((each['command'] ?? []) as string[])) ?? {};
  const kept = Object.entries(etcd).filter(([key]) => key !== 'args' && !key.endsWith('Probe'));
  const env = settings.environment.map((each) => {
    const [variable, ...value] = each.split('=');
    return { name: variable, value: value.join('=') };
  });
  const container = { ...Object.fromEntries(kept), command: settings.command, env };
  return stringify(
    {
      ...kind,
      metadata: { name, namespace: metadata.namespace },
      spec: { ...spec, containers: [container] },
    },
    // The kubelet reads YAML 1.1, in which `on` is no string.
    { lineWidth: 0, version: '1.1' },
  );
}
