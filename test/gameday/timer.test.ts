import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { Cron } from 'croner';
import { expect, onTestFinished, test, vi } from 'vitest';
import { programWords } from '../../src/cli/gameday/schedule.ts';
import { nextDates } from '../../src/gameday/next-dates.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { readPlan } from '../../src/gameday/read-plan.ts';
import { timerFiles } from '../../src/gameday/timer-files.ts';
import { cronLine, onCalendar } from '../../src/gameday/timer.ts';

const calendars = [
  ['0 10 * * 2', ['Tue *-*-* 10:00:00 Europe/Berlin']],
  ['*/15 8-18 * * 1-5', ['Mon..Fri *-*-* 08..18:00,15,30,45:00 Europe/Berlin']],
  ['30 9 8-14 * *', ['*-*-08..14 09:30:00 Europe/Berlin']],
  ['0 10 * * 0-4', ['Mon..Thu,Sun *-*-* 10:00:00 Europe/Berlin']],
  ['0 10 * * 0-6', ['*-*-* 10:00:00 Europe/Berlin']],
  ['0 10 * * */2', ['Tue,Thu,Sat..Sun *-*-* 10:00:00 Europe/Berlin']],
  ['0 10 * JAN,JUL TUE', ['Tue *-01,07-* 10:00:00 Europe/Berlin']],
  ['0 10 * * 2#2', ['Tue *-*-08..14 10:00:00 Europe/Berlin']],
  ['0 10 8-14 * +2', ['Tue *-*-08..14 10:00:00 Europe/Berlin']],
  ['0 10 1 * 2', ['*-*-01 10:00:00 Europe/Berlin', 'Tue *-*-* 10:00:00 Europe/Berlin']],
  ['@weekly', ['Sun *-*-* 00:00:00 Europe/Berlin']],
] as const;

test.for(calendars)('cron %s is %j for systemd', ([cron, lines]) => {
  expect(onCalendar(cron, 'Europe/Berlin')).toEqual(lines);
});

const systemd = '/usr/bin/systemd-analyze';
test.skipIf(!existsSync(systemd))('systemd runs these timers when `gameday serve` would', () => {
  const from = new Date('2026-12-20T00:00:30Z');
  const lines = calendars.flatMap(([, each]) => each);
  const base = '--base-time=2026-12-20 00:00:30 UTC';
  const printed = execFileSync(systemd, ['calendar', '--iterations=6', base, ...lines], {
    env: { TZ: 'UTC' },
    encoding: 'utf8',
  });
  const dates = printed
    .split('Normalized form: ')
    .slice(1)
    .map((text) =>
      [...text.matchAll(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g)].map(
        ([, day, time]) => `${day}T${time}.000Z`,
      ),
    );
  expect(dates).toHaveLength(lines.length);
  let index = 0;
  for (const [cron, each] of calendars) {
    const own = each.flatMap(() => dates[index++] ?? []);
    const job = new Cron(cron, { timezone: 'Europe/Berlin', paused: true });
    const next = job.nextRuns(6, from).map((date) => date.toISOString());
    expect([...new Set(own)].toSorted().slice(0, 6), cron).toEqual(next);
  }
});

test.for(['0 0 10 * * 2', '0 10 L * *', '0 10 * * 5L'])('%s needs `gameday serve`', (cron) => {
  expect(() => onCalendar(cron, 'UTC')).toThrow(/`drill gameday serve` runs it/);
});

test('cron asks for the time in the zone of the plan, if the machine has another one', () => {
  expect(cronLine('0 10 * * 0-4', 'UTC', 'x', 'UTC')).toBe('0 10 * * 1-4,7 x');
  const line = cronLine('0 10 * * 2', 'Europe/Berlin', 'x 100%', 'UTC');
  expect(line).toMatch(/^0,15,30,45 \* \* \* \* TZ=Europe\/Berlin date .* && x 100\\%$/);
  const isTime = (utc: string): boolean => {
    const shell = line.slice('0,15,30,45 * * * * '.length).replaceAll(String.raw`\%`, '%');
    const command = shell
      .replace('date ', `date -d '${utc}' `)
      .replace(/&& .*/, '&& echo yes; true');
    return execFileSync('sh', ['-c', command], { encoding: 'utf8' }) === 'yes\n';
  };
  // In winter, in summer, an hour later, and on a Wednesday.
  expect(
    ['2026-12-22 09:00', '2026-07-21 08:00', '2026-07-21 09:00', '2026-07-22 08:00'].map((each) =>
      isTime(`${each} UTC`),
    ),
  ).toEqual([true, true, false, false]);
});

const job = {
  words: ['/my clone/drill', 'gameday', 'run', '/100% $sure/a.yaml'],
  folder: '/100% it',
  nodeFolder: '/my nvm/bin',
};
const plan = (name: string) =>
  planSchema.parse({
    name,
    cluster: 'c.yaml',
    schedule: { cron: '0 10 * * 2' },
    hypothesis: [{ check: 'writes' }],
    stages: [{ backup: 'b' }],
    notify: [{ webhook: '${SLACK}' }],
  });

test('paths and names of every kind are safe in units and crontabs', () => {
  const unit = timerFiles(plan('A\n[Service]\nUser=x'), job, 'systemd');
  expect(unit).toContain('ExecStart="/my clone/drill" gameday run "/100%% $$sure/a.yaml"');
  expect(unit).toContain('WorkingDirectory=/100%% it\n');
  expect(unit).toContain('Description=Game day: A␊[Service]␊User=x\n');
  expect(unit).toContain('EnvironmentFile=');
  expect(unit).toContain('Environment="PATH=/my nvm/bin:/usr/local/sbin:');
  expect(timerFiles(plan('A'), job, 'cron', 'UTC')).toBe(
    "# Define SLACK above this line.\n0 10 * * 2 cd '/100\\% it' && PATH='/my nvm/bin':\"$PATH\" '/my clone/drill' gameday run '/100\\% $sure/a.yaml'",
  );
});

test.for([
  ['Asia/Kolkata', 'Asia/Kolkata'],
  ['europe/kyiv', 'Europe/Kyiv'],
  ['America/Buenos_Aires', 'America/Argentina/Buenos_Aires'],
  ['US/Eastern', 'America/New_York'],
  ['+02:00', 'Etc/GMT-2'],
  ['-0800', 'Etc/GMT+8'],
] as const)('a timer spells the zone %s as %s', ([timeZone, spelled]) => {
  const zoned = { ...plan('A'), schedule: { cron: '0 10 * * 2', timeZone } };
  expect(timerFiles(zoned, job, 'systemd')).toContain(`10:00:00 ${spelled}\n`);
  expect(timerFiles(zoned, job, 'cron', 'UTC')).toContain(`TZ=${spelled} date`);
});

test('a timer refuses an offset that has no name', () => {
  const zoned = { ...plan('A'), schedule: { cron: '0 10 * * 2', timeZone: '+05:30' } };
  expect(() => timerFiles(zoned, job, 'cron', 'UTC')).toThrow('know no time zone `+05:30`');
});

test('names that ASCII cannot tell apart have units of their own', () => {
  const units = ['يوم', 'اللعب', 'x'.repeat(300), `${'x'.repeat(300)}y`, 'Lose the leader'].map(
    (name) => /system\/(.*)\.service/.exec(timerFiles(plan(name), job, 'systemd'))?.[1] ?? '',
  );
  expect(new Set(units).size).toBe(5);
  expect(units.at(-1)).toBe('gameday-lose-the-leader');
  for (const unit of units) expect(unit).toMatch(/^[a-z\d-]{8,90}$/);
});

test('a plan without a schedule has no timer', () => {
  const { plan: first } = readPlan('gamedays/first.yaml');
  expect(() => timerFiles(first, job, 'cron')).toThrow(/has no `schedule`/);
  expect(nextDates(first, 3)).toEqual([]);
});

test('the example runs on the second Tuesday of each month', () => {
  const { plan: alerts } = readPlan('gamedays/alerts.yaml');
  expect(nextDates(alerts, 3, new Date('2026-12-20T12:00:00Z'))).toEqual([
    'Tue 12 Jan 2027, 10:00 Europe/Berlin',
    'Tue 9 Feb 2027, 10:00 Europe/Berlin',
    'Tue 9 Mar 2027, 10:00 Europe/Berlin',
  ]);
});

test('the `TZ` of a shell says nothing about the zone of cron', () => {
  vi.stubEnv('TZ', 'UTC');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(timerFiles(plan('A'), job, 'cron')).toContain('TZ=UTC date');
});

test('a pattern that matches no date gives no timer', () => {
  expect(() => onCalendar('0 10 20 * +2#1', 'UTC')).toThrow('No date matches');
  expect(onCalendar('0 10 20 * +2#1,2#3', 'UTC')).toEqual(['Tue *-*-20 10:00:00 UTC']);
});

test.for([
  ['/my clone/src/cli/main.ts', ['/my clone/drill']],
  ['/my clone/.bundle/cli/main.js', ['/my clone/drill']],
  ['/usr/bin/drill', ['/usr/bin/node', '/usr/bin/drill']],
] as const)('a timer starts %s as %j', ([script, words]) => {
  expect(programWords(['/usr/bin/node', script])).toEqual(words);
});

test('the line for cron finds this Node without a profile', () => {
  const words = ['node', '--print', 'process.execPath'];
  const node = { words, folder: '/', nodeFolder: dirname(process.execPath) };
  const [, command = ''] = timerFiles(plan('A'), node, 'cron', 'UTC').split('0 10 * * 2 ');
  const env = { PATH: '/usr/bin:/bin' };
  expect(execFileSync('/bin/sh', ['-c', command], { env, encoding: 'utf8' }).trim()).toBe(
    process.execPath,
  );
});
