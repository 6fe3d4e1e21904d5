import { exitCode } from '../lib/errors.ts';
import { command, json } from './command.ts';
import { examine } from '../doctor/examine.ts';
import { canRun, type DoctorLine } from '../doctor/doctor-line.ts';
import { screen } from './screen.ts';

export default command({
  flags: { json },
  exitCodes: {
    0: 'As far as drill can tell, `drill run partition` can run here',
    3: 'Something that a drill needs is missing',
  },
  run: async ({ json: asJson }) => {
    const findings = await examine(process.env);
    const text = asJson
      ? JSON.stringify({ partitionCanRun: canRun(findings), findings }, null, 2)
      : findings.map(describe).join('\n');
    (asJson ? process.stdout : screen).write(`${text}\n`);
    return canRun(findings) === false ? exitCode.couldNotRun : exitCode.held;
  },
});

function describe(finding: DoctorLine): string {
  const line = `${finding.state.padEnd(9)}  ${finding.subject.padEnd(16)}  ${finding.detail}`;
  if (finding.state === 'ok') return line;
  const affects = finding.state === 'missing' ? [`affects: ${finding.affects}`] : [];
  const below = [...affects, `fix: ${finding.remedy}`];
  return [line, ...below.map((text) => `${' '.repeat(29)}${text}`)].join('\n');
}
