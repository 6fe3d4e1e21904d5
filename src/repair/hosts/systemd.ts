import { posix } from 'node:path';
import type { MemberDescription, Unit } from '../../cluster/external/describe/description.ts';
import {
  boundUnitsOf,
  startBoundUnits,
  startUnit,
  stopUnit,
} from '../../cluster/external/control/unit.ts';
import { quoted } from '../../lib/advice.ts';
import { refuse, type Shell } from '../shell.ts';
import { command } from '../step.ts';
import { graceSeconds, type Host, toolWithinMs } from './host.ts';

/** A member in a unit of systemd. */
export function systemdHost(member: MemberDescription, { unit: name }: Unit, shell: Shell): Host {
  const unit = quoted(name);
  // In a file, because another process may go on with the repair.
  const bound = quoted(`/run/drill-bound-to-${name}`);
  const folder = posix.dirname(member.program);
  return {
    member,
    files: shell,
    checks: [
      command(shell, [
        `systemctl show -p CanStart ${unit} | grep -q =yes ||`,
        `  ${refuse(`systemd cannot start ${name}. Unmask it, or install it.`)}`,
      ]),
    ],
    stop: command(
      shell,
      [
        boundUnitsOf,
        `bound_units ${unit} >>${bound}`,
        `stop() { timeout "$1" ${stopUnit(name)}; }`,
        `stop ${graceSeconds} || { systemctl kill -s KILL ${unit} || true; stop 100; }`,
      ],
      { withinMs: 120_000 },
    ),
    start: command(shell, [
      startUnit(name),
      startBoundUnits(`cat ${bound} 2>/dev/null`),
      `rm -f ${bound}`,
    ]),
    tool: ([program, ...rest]) =>
      command(
        shell,
        [
          ...(posix.isAbsolute(folder) ? [`PATH=${quoted(folder)}:$PATH`] : []),
          `command -v ${quoted(program)} >/dev/null ||`,
          `  ${refuse(`${program} is not installed. Install the one of the member's release beside etcd; Debian has etcdctl in the package etcd-client.`)}`,
          [program, ...rest].map(quoted).join(' '),
        ],
        { withinMs: toolWithinMs },
      ),
  };
}
