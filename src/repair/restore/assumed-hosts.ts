import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { aside } from '../../cluster/external/control/static-pod.ts';
import { withFlags } from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import { onHost } from '../hosts/open-host.ts';
import { refuse, sshShell } from '../shell.ts';
import { command } from '../step.ts';
import type { Server } from './servers.ts';
import type { Site } from './survey.ts';

/** How etcd runs on hosts that drill cannot ask: in the static pod of kubeadm, or in a unit. */
export interface Assumed {
  readonly unit: string | undefined;
  readonly dataFolder: string;
}

const manifests = '/etc/kubernetes/manifests';

/** A member for a script that drill writes without SSH. Its first step checks what is assumed. */
export function assumedSite({ name, peerUrls, host }: Server, { unit, dataFolder }: Assumed): Site {
  const member: MemberDescription = {
    name,
    peerUrls,
    clientUrls: [],
    dataFolder,
    logFolder: `${dataFolder}/member/wal`,
    tls: {},
    // The owner of the data folder.
    owner: '',
    program: 'etcd',
    invocation: withFlags([]),
    isRunning: false,
    runner:
      unit === undefined
        ? { kind: 'static-pod', host, manifest: `${manifests}/etcd.yaml`, text: '', image: '' }
        : { kind: 'unit', host, unit, workingFolder: '/' },
  };
  const shell = sshShell(host);
  const usual = onHost(member, shell, unit === undefined);
  const check = command(shell, [
    ...(unit === undefined ? readManifest : readUnit(unit)),
    // One word on each line, so that `--data-dir=X`, `ETCD_DATA_DIR="X"` and `data-dir: X` look alike.
    String.raw`words=$(printf '%s\n' "$settings" | sed 's/#.*//' | tr -d "\"'" | tr -s ' \t=:' '\n')`,
    `valuesOf() { echo "$words" | grep -iE -A 1 -e "$1$" | grep -ivE -e "$1$|^--$" | sed 's,/$,,'; }`,
    `[ -d ${quoted(dataFolder)} ] && [ "$(valuesOf data.dir | tail -n 1)" = ${quoted(dataFolder)} ] ||`,
    `  ${refuse(`The data folder of etcd on ${host} is not ${dataFolder}, or is missing. Create it, or print the script again with --data-dir.`)}`,
    ...(unit === undefined
      ? [
          `[ "$(valuesOf ^path | grep -cxF ${quoted(dataFolder)})" = 1 ] && ! echo "$words" | grep -q subPath ||`,
          `  ${refuse(`The hostPath of etcd on ${host} is not ${dataFolder}. Restore with --on or --member.`)}`,
        ]
      : [
          `user=$(systemctl show -p User ${quoted(unit)} | sed -n 's/^User=//p')`,
          `[ -z "$user" ] || [ "$(id -u "$user")" = "$(stat -Lc %u ${quoted(dataFolder)})" ] ||`,
          `  ${refuse(`${dataFolder} on ${host} does not belong to the user of ${unit}. Change its owner.`)}`,
        ]),
    `! valuesOf '(wal.dir|force.new.cluster)' | grep -qvx false ||`,
    `  ${refuse(`etcd on ${host} has --wal-dir or --force-new-cluster. Restore with --on or --member.`)}`,
  ]);
  const ofKubeadm = unit === undefined ? [command(shell, checkManifests(host, dataFolder))] : [];
  return {
    name,
    host: { ...usual, checks: [...ofKubeadm, ...usual.checks, check] },
    folders: [{ store: 'data', suffix: '', isWhole: true }],
    restores: [],
  };
}

/** The script stops a control plane beside etcd, and only the etcd of `etcd.yaml`. */
const checkManifests = (host: string, dataFolder: string): string[] => [
  `cd ${manifests}`,
  `[ -e kube-apiserver.yaml ] || [ -e ${aside}kube-apiserver.yaml ] ||`,
  `  ${refuse(`${host} has no control plane, as with external etcd. Restore with --on or --member.`)}`,
  'for file in *; do',
  `  [ "$file" = etcd.yaml ] || ! tr -d "\\"' \\r" <"$file" 2>/dev/null | grep -qxF ${quoted(`path:${dataFolder}`)} ||`,
  `    { echo "$PWD/$file also mounts the data of etcd, and the kubelet runs it. Move it out of that folder." >&2; exit 1; }`,
  'done',
];

const readManifest = [
  `settings=$(cat ${manifests}/etcd.yaml 2>/dev/null || cat ${manifests}/${aside}etcd.yaml)`,
];

/** In the order in which they override each other. */
const readUnit = (unit: string): string[] => [
  `settings=$(systemctl cat ${quoted(unit)})`,
  String.raw`filesIn() { for file in $(echo "$settings" | sed -n "s/%[pN]/${unit.replace(/\.service$/, '').replaceAll(/[^\w.@-]/g, '')}/; s/$1/\1/Ip" | tr -d "\"'"); do [ ! -f "$file" ] || { echo; cat "$file"; }; done; }`,
  String.raw`settings="$settings$(filesIn '^EnvironmentFile=-*\(.*\)')"`,
  String.raw`settings="$settings$(filesIn '^[^#]*config.file[= ]\([^ ]*\).*')"`,
];
