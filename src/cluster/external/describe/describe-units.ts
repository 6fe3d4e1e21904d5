import { posix } from 'node:path';
import type { EtcdInvocation } from '../../../etcd/settings.ts';
import { quoted } from '../../../lib/advice.ts';
import { namesEtcd } from '../etcd-settings.ts';
import { isEtcdProgram } from '../replaced-program.ts';
import { readUnit, type Run, type SystemdUnit } from '../systemd-unit.ts';
import { taggedLines } from '../tagged-lines.ts';
import { describeSettings, type MemberDescription } from './description.ts';
import type { EtcdProcess } from './read-processes.ts';
import { withHostFile } from './with-host-file.ts';

/** systemd forgets a stopped unit that is not enabled, so files count too. */
const printUnits = `{ systemctl show -p Id -p ExecStart '*.service' | awk -v RS= '/etcd/' | sed -n 's/^Id=//p'
systemctl list-unit-files --no-legend '*etcd*.service' | awk '$2 != "alias" && $1 !~ /@[.]/ { print $1 }'
} 2>/dev/null; true`;

/** The members that the systemd units of a host start. */
export async function describeUnits(
  run: Run,
  host: string,
  processes: readonly EtcdProcess[],
): Promise<MemberDescription[]> {
  const listed = (await run(printUnits)).split('\n');
  const names = new Set([...listed, ...processes.map(({ unit }) => unit)].flatMap((n) => n || []));
  const found = await Promise.all(
    [...names].map(async (name) => {
      const running = processes.find(({ unit }) => unit === name)?.invocation;
      const unit = await readUnit(name, run);
      return startsMember(unit, running) ? describeUnit(name, unit, running, { run, host }) : [];
    }),
  );
  return found.flat();
}

/** Not a backup job, a proxy, or a service such as cron or containerd that only happens to contain the process. */
function startsMember({ command, variables }: SystemdUnit, running?: EtcdInvocation): boolean {
  const words = running?.command ?? command;
  if (words.includes('gateway') || words.includes('grpc-proxy')) return false;
  if (isEtcdProgram(command[0] ?? '') || namesEtcd(command)) return true;
  const isScript = /etcd(?!ctl|utl)/.test(command.join(' '));
  return isScript && (running !== undefined || variables.has('ETCD_INITIAL_CLUSTER'));
}

async function describeUnit(
  name: string,
  { command, variables, workingFolder, isComputed }: SystemdUnit,
  running: EtcdInvocation | undefined,
  place: { readonly run: Run; readonly host: string },
): Promise<MemberDescription> {
  const facts = taggedLines((await place.run(printFacts(name))).split('\n'));
  const [hostname = ''] = facts('hostname');
  const specifiers: Record<string, string | undefined> = {
    H: hostname,
    l: hostname.split('.')[0],
    S: '/var/lib',
    E: '/etc',
  };
  const expand = (text: string): string =>
    text.replaceAll(/%(\w)/g, (whole, letter: string) => specifiers[letter] ?? whole);
  const isDirect = isEtcdProgram(command[0] ?? '') && !isComputed;
  const declared = {
    command: command.map(expand),
    environment: [...variables]
      .filter(([variable]) => variable.startsWith('ETCD_'))
      .map((each) => expand(each.join('='))),
    ...(isDirect ? { isLiteral: true as const } : { isGuess: !isComputed }),
  };
  const seen = (path: string): string => posix.resolve(expand(workingFolder), path);
  const locate = (path: string): string => beforeBinding(seen(path), facts('binds').join(' '));
  // Only its process tells what a script adds.
  const started = isDirect ? declared : (running ?? declared);
  const settings = describeSettings(await withHostFile(started, place, locate), locate);
  const ofFolder = `stat -Lc %u:%g ${quoted(settings.dataFolder)} 2>/dev/null || echo 0:0`;
  return {
    ...settings,
    owner: facts('owner')[0] ?? (await place.run(ofFolder)).trim(),
    isRunning: running !== undefined,
    runner: { kind: 'unit', host: place.host, unit: name, workingFolder: expand(workingFolder) },
  };
}

/** A dynamic user has no id while its unit is stopped. */
const printFacts = (unit: string): string => `echo "hostname $(uname -n)"
value() { systemctl show -p "$1" ${quoted(unit)} | sed 's/^[^=]*=//'; }
echo "binds $(value BindPaths) $(value BindReadOnlyPaths)"
user=$(value User) group=$(value Group)
uid=$(id -u "\${user:-0}" 2>/dev/null) || exit 0
gid=$(getent group "$group" | cut -d : -f 3)
echo "owner $uid:\${gid:-$(id -g "\${user:-0}")}"`;

/** Where a path is on the host, if the unit has `BindPaths=`. */
function beforeBinding(path: string, binds: string): string {
  for (const bind of binds.match(/\S+/g) ?? []) {
    const [source = '', target = source] = bind.replace(/^-/, '').split(':');
    if (`${path}/`.startsWith(`${target}/`)) return source + path.slice(target.length);
  }
  return path;
}
