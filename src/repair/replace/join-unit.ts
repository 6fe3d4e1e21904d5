import type { Unit } from '../../cluster/external/describe/description.ts';
import { quoted } from '../../lib/advice.ts';
import type { Host, HostToCheck } from '../hosts/host.ts';
import { refuse } from '../shell.ts';
import { type Command, command } from '../step.ts';
import type { JoinSettings } from './join-settings.ts';
import { failWithLog, type Joiner } from './joiner.ts';

/** Starts the unit with a drop-in in /run, which keeps its user and its sandbox. It goes as soon as etcd has a log. */
export function unitJoiner({ files, member }: Host, runner: Unit, settings: JoinSettings): Joiner {
  const unit = quoted(runner.unit);
  const folder = quoted(`/run/systemd/system/${runner.unit}.d`);
  const dropIn = `${folder}/zz-drill-join.conf`;
  const words = ['/usr/bin/env', ...settings.environment, ...settings.command];
  const lines = [
    '[Service]',
    // With `notify`, systemd ends an etcd that takes long to catch up.
    'Type=simple',
    'Restart=no',
    'ExecStart=',
    `ExecStart=${words.map(forSystemd).join(' ')}`,
  ];
  const remove = `[ ! -e ${dropIn} ] || { rm ${dropIn}; rmdir --ignore-fail-on-non-empty ${folder}; systemctl daemon-reload; }`;
  const printLog = `journalctl -q -o cat -n 3000 -u ${unit} | sed -n '/^Started /h; /^Started /!H; \${x;p;}' | grep -v '[.]service: '`;
  const check = `! systemctl show -p MainPID ${unit} | grep -q '=0$' || ${failWithLog(printLog)}`;
  return {
    start: command(
      files,
      [
        `remove() { ${remove}; }`,
        "trap remove EXIT; trap 'exit 1' HUP INT TERM PIPE",
        `mkdir -p ${folder}`,
        `printf '%s\\n' ${lines.map(quoted).join(' ')} >${dropIn}`,
        'systemctl daemon-reload',
        `systemctl reset-failed ${unit} 2>/dev/null || true`,
        `systemctl start ${unit}`,
        'for _ in $(seq 300); do',
        `  ! ls ${quoted(member.logFolder)}/*.wal >/dev/null 2>&1 || break`,
        `  ${check}`,
        '  sleep 0.2',
        'done',
      ],
      { withinMs: 180_000 },
    ),
    check: command(files, [check]),
    stop: command(files, [remove]),
  };
}

/** Fails if the drop-in could not start etcd. With `--version`, etcd parses its flags and exits. */
export function unitJoinCheck(
  { files }: HostToCheck,
  runner: Unit,
  settings: JoinSettings,
): Command {
  const [program, ...flags] = settings.command;
  const remedy = `Name the program etcd with its whole path in ExecStart of ${runner.unit}.`;
  return command(files, [
    `cd ${quoted(runner.workingFolder)} 2>/dev/null || cd /`,
    `path=$(command -v ${quoted(program)}) && [ -x "$path" ] ||`,
    `  ${refuse(`drill finds no program ${program} with which the member could join. ${remedy}`)}`,
    `[ "$(head -c 2 "$path")" != '#!' ] ||`,
    `  ${refuse(`${program} is a script, which may ignore the settings with which the member joins. ${remedy}`)}`,
    `said=$("$path" --version ${flags.map(quoted).join(' ')} 2>&1) || {`,
    `  printf '%s refuses the flags of %s: %s. Correct them.\\n' "$path" ${quoted(runner.unit)} "$(echo "$said" | head -n 1)" >&2`,
    '  exit 1',
    '}',
  ]);
}

const forSystemd = (word: string): string =>
  `"${word.replaceAll(/["\\]/g, '\\$&').replaceAll(/[$%]/g, '$&$&').replaceAll('\n', '\\n')}"`;
