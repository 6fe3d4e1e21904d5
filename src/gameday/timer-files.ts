import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { visible } from '../lib/format.ts';
import { zoneProblem } from './find-mistakes.ts';
import { variablesIn } from './notify.ts';
import { type Plan, slugOf } from './plan.ts';
import { cronLine, onCalendar } from './timer.ts';

/** What the scheduler runs, and where. */
export interface Job {
  readonly words: readonly string[];
  readonly folder: string;
  /** Schedulers do not read the profile in which nvm and its likes add Node to PATH. */
  readonly nodeFolder: string;
}

/** The default of systemd, to which a unit cannot add. */
const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Files for teams that have a scheduler. */
export function timerFiles(
  { name, schedule, notify }: Plan,
  { words, folder, nodeFolder }: Job,
  as: 'systemd' | 'cron',
  // `TZ` hides the zone of the machine, which cron uses.
  localZone = process.env['TZ'] === undefined ? zoneNamed() : '',
): string {
  if (schedule === undefined)
    throw new DrillError(
      `The plan "${name}" has no \`schedule\`. Add one: \`schedule: { cron: "0 10 * * 2" }\`.`,
    );
  const problem = zoneProblem(schedule.timeZone);
  if (problem !== undefined) throw new DrillError(problem);
  const { cron } = schedule;
  const timeZone = zoneNamed(schedule.timeZone);
  const needs = [...new Set(notify.flatMap(({ webhook }) => variablesIn(webhook)))].join(' and ');
  if (as === 'cron') {
    const command = `cd ${quoted(folder)} && PATH=${quoted(nodeFolder)}:"$PATH" ${words.map(quoted).join(' ')}`;
    const note = needs && `# Define ${needs} above this line.\n`;
    return `${note}${cronLine(cron, timeZone, command, localZone)}`;
  }
  const unit = `gameday-${slugOf(name)}`;
  const description = `Description=Game day: ${specifier(visible(name))}`;
  const timers = onCalendar(cron, timeZone).map((when) => `OnCalendar=${when}`);
  return `# /etc/systemd/system/${unit}.service
[Unit]
${description}

[Service]
Type=oneshot
WorkingDirectory=${specifier(folder)}
Environment=${word(`PATH=${nodeFolder}:${systemPath}`, 0)}
${needs && `# Define ${needs} in this file.\nEnvironmentFile=/etc/drill.env\n`}ExecStart=${words.map(word).join(' ')}

# /etc/systemd/system/${unit}.timer
[Unit]
${description}

[Timer]
${timers.join('\n')}

[Install]
WantedBy=timers.target

# systemctl enable --now ${unit}.timer`;
}

/** As schedulers spell it; without a name, that of this machine. */
function zoneNamed(timeZone?: string): string {
  const name = resolved(timeZone);
  if (!/^[+-]/.test(name)) return renamed.find((current) => resolved(current) === name) ?? name;
  const hours = Number(name.replace(/:00$/, ''));
  // These names have the opposite sign.
  if (hours >= -12 && hours <= 14) return `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`;
  throw new DrillError(
    `cron and systemd know no time zone \`${name}\`. Name one such as \`Asia/Kolkata\`.`,
  );
}

/** Node resolves these to their old names, which Debian and Ubuntu ship only in `tzdata-legacy`. */
const renamed =
  `Africa/Asmara America/Argentina/Buenos_Aires America/Argentina/Catamarca America/Argentina/Cordoba
  America/Argentina/Jujuy America/Argentina/Mendoza America/Atikokan America/Indiana/Indianapolis
  America/Kentucky/Louisville America/Nuuk Asia/Ho_Chi_Minh Asia/Kathmandu Asia/Kolkata Asia/Yangon Atlantic/Faroe
  Europe/Kyiv Pacific/Chuuk Pacific/Kanton Pacific/Pohnpei`.split(/\s+/);

const resolved = (timeZone?: string): string =>
  new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;

const specifier = (text: string): string => text.replaceAll('%', '%%');

/** A word of a command in a unit. The program itself may not contain variables, so its `$` stays. */
function word(text: string, index: number): string {
  const escaped = specifier(text)
    .replaceAll(/["\\]/g, String.raw`\$&`)
    .replaceAll('\n', String.raw`\n`);
  const literal = index === 0 ? escaped : escaped.replaceAll('$', '$$$$');
  return /^[\w@%+=:,./-]+$/.test(literal) ? literal : `"${literal}"`;
}
