import { describe, expect, test } from 'vitest';
import {
  type Debriefing,
  detours,
  diagnosedMs,
  downtimeMs,
  foundAtEnd,
  headline,
  lostFigure,
  repairOf,
  stopped,
  wentOn,
} from '../../src/training/debriefing.ts';
import { exerciseOf, exercises } from '../../src/training/exercises.ts';
import { withStall, writesAccepted } from '../../src/training/judge.ts';
import { renderDebriefing } from '../../src/training/page.ts';
import { changes } from '../../src/training/record.ts';

describe('a command changes something, or only looks', () => {
  test.each([
    'member start m1',
    'cp -a /tmp/safe /members/m3/data',
    'cp -v /backups/a /members/m3/ > /tmp/log',
    'cp -t /members/m3/data /tmp/safe',
    'echo 3.6.16 | tee /members/m1/version /tmp/version',
    'etcdctl member remove 8e9e05c52164694d',
    'etcdctl --endpoints=m1:2379 put a b',
    'rm -rf /members/m1/data/etcd',
    "sed -i 's/new/existing/' /members/m1/flags",
    'echo 3.6.16 >/members/m1/version',
    'for m in m1 m2; do member stop $m; done',
    'cat /backups/a.db | tee /members/m1/data/db',
    'cd /members/m1 && echo 3.6.16 > version',
    'sleep 1 & rm -rf /members/m1/data/etcd',
    'find /members/m1/data -name "*.csv" -delete',
    'echo "a > b" > "/members/m1/version"',
    "bash -c 'echo 3.6.16 > version'",
    'etcdctl member add --help; member stop m1',
    'df -h > /members/m1/flags',
    'etcdctl put help me',
    'ls *.csv | xargs rm',
    'watch -n 5 "etcdctl defrag"',
    "eval 'member stop m1'",
    'sed -Ei s/a/b/ flags',
    "sed -e 's|a|b|;s/c/d/' -i flags",
    'grep -v wal flags > flags.new',
    'etcdctl --endpoints=$(cat a | head -1) defrag',
    'id="$(etcdctl member add m4)"',
    'etcdctl \\\n put a b',
    'apiserver restart m2',
    'kubectl --context m2 delete --raw /apis/shop.example.com/v1/items/tea',
    'chmod 600 /members/m1/tls/member-key.pem',
  ])('changes: %s', (command) => {
    expect(changes(command)).toBe(true);
  });

  test.each(Object.entries(exercises))('changes: every solution of %s', (_, { solutions }) => {
    for (const { commands } of solutions)
      expect(commands.split('\n').some(changes), commands).toBe(true);
  });

  test.each([
    'ls -ln /members/m1/data',
    'openssl req -in m1.csr -noout -text',
    'etcdctl watch config/ --prefix | grep -i -A1 del',
    "sed -n '/initial/p' flags | grep -i state",
    'member logs m1 | grep "member stop"',
    'member logs m1 2>&1 | grep -c install -',
    "etcdctl get 'to add'",
    'echo "$m -> $(etcdctl get a)"',
    'echo "$(date) member stop is next"',
    'member',
    'member logs m1 200 | grep slow',
    'watch -n 1 "etcdctl endpoint status"',
    'etcdctl watch "to del it"',
    'etcdctl endpoint status -w table',
    'etcdctl --endpoints=m1:2379 get a',
    'etcdctl member list',
    'for m in m1 m2 m3; do etcdctl get prices/tea --endpoints=$m:2379; done',
    'openssl x509 -in /members/m1/tls/member.pem -noout -dates',
    'df -h /members/*/data 2>/dev/null',
    'etcdctl endpoint status -w json > /tmp/status.json',
    "etcdctl endpoint status -w json | jq '.[] | select(.Status.dbSize > 1000000)'",
    'etcdctl get a > "/tmp/a b"',
    'member logs m1 | tee /tmp/x',
    'cp -a /members/m3/data /tmp 2>/dev/null',
    'cp -a /members/m3/data /tmp/safe',
    'dd if=/dev/zero of=$d/probe bs=4k count=1 oflag=sync',
    'etcdctl member remove --help',
    'etcdctl member remove -h',
    'etcdctl help defrag',
    'check',
    'clear',
    'cat /members/m1/flags | sort',
    'kubectl --context m2 get --raw /apis/shop.example.com/v1/items',
    'sed -n 1,5p /members/m1/flags',
    'export ETCDCTL_ENDPOINTS=m1:2379',
    'etcdctl -w table endpoint status 2>&1',
    '# rm -r /members/m1/data',
    'df -h # full -> why?',
    '(( size > 5 )) && echo large',
  ])('looks: %s', (command) => {
    expect(changes(command)).toBe(false);
  });
});

const command = (t: number, text: string) => ({
  t,
  text,
  terminal: '1',
  endedMs: t + 100,
  code: 0,
});

const orders = (length: number) => Array.from({ length }, (_, index) => `orders/${index}`);

const debriefing: Debriefing = {
  exercise: 'missing-member',
  seed: 7,
  startedAt: '2026-12-20T10:00:00.000Z',
  commands: [
    command(5000, 'member'),
    command(9000, 'member stop m1'),
    command(20_000, 'rm -rf /members/m2/data'),
    command(30_000, 'echo "<script>alert(1)</script>"'),
  ],
  hints: [{ t: 7000, text: 'Which members answer?' }],
  lost: [
    { t: 1, keys: [] },
    { t: 21_000, keys: orders(40) },
    { t: 40_000, keys: [] },
  ],
  states: [
    { t: 0, member: 'm1', state: 'running' },
    { t: 9000, member: 'm1', state: 'stopped' },
    { t: 12_000, member: 'm1', state: 'running' },
  ],
  outages: [
    { fromMs: 0, toMs: 2000 },
    { fromMs: 9100, toMs: 12_100 },
    // Nobody did anything.
    { fromMs: 44_000, toMs: 46_000 },
  ],
  fixedMs: 45_000,
  endMs: 50_000,
};

test('an outage or a loss is blamed on the change just before it', () => {
  expect(detours(debriefing).map(({ command: { text }, cost }) => [text, cost])).toEqual([
    ['member stop m1', 'no writes for 3 s'],
    ['rm -rf /members/m2/data', '40 acknowledged writes went missing'],
  ]);
});

const costsOf = (changed: Partial<Debriefing>) =>
  detours({ ...debriefing, ...changed }).map(({ command: { text }, cost }) => [text, cost]);

test.for([
  [9600, 1],
  [9601, 0],
  [4000, 1],
  [3999, 0],
] as const)('a command at %d ms gets %d outages that begin at 9.1 s', ([t, outages]) => {
  expect(costsOf({ commands: [command(t, 'member stop m1')], lost: [] })).toHaveLength(outages);
});

test('writes that come back cost nothing', () => {
  const commands = [command(39_000, 'member start m2')];
  expect(costsOf({ commands, outages: [] })).toEqual([]);
});

test('each of several commands may have stopped the writes', () => {
  const texts = ['member stop m3', 'cp flags flags.bak'];
  const commands = texts.map((text, index) => command(9000 + 300 * index, text));
  expect(costsOf({ commands, lost: [] })).toEqual(
    texts.map((text) => [text, 'may be why there were no writes for 3 s']),
  );
});

test('a few writes do not end the outage of the exercise', () => {
  const commands = [command(2000, 'member start m1'), command(9000, 'member start m1')];
  const outages = [
    { fromMs: 0, toMs: 3000 },
    { fromMs: 3200, toMs: 10_000 },
    { fromMs: 10_200, toMs: 20_000 },
  ];
  expect(costsOf({ commands, outages, lost: [] })).toEqual([]);
  expect(costsOf({ commands, outages: outages.slice(2), lost: [] })).toHaveLength(1);
});

test('no command is blamed for what was lost at the first look', () =>
  expect(costsOf({ lost: [{ t: 21_000, keys: orders(3) }], outages: [] })).toEqual([]));

test('keys that came back do not offset those that were lost', () => {
  const lost = [
    { t: 1, keys: ['config/a', 'config/b'] },
    { t: 21_000, keys: orders(3) },
  ];
  expect(costsOf({ lost, outages: [] })).toEqual([
    ['rm -rf /members/m2/data', '3 acknowledged writes went missing'],
  ]);
});

test('writes are not called lost while a member that may have them cannot be read', () => {
  const lost = [
    { t: 1, keys: [] },
    { t: 21_000, keys: orders(3), hasUnread: true },
  ];
  const missing = '3 acknowledged writes are missing or changed on the members that can be read';
  expect(headline({ ...debriefing, lost })).toContain(missing);
  expect(costsOf({ lost, outages: [] })).toEqual([
    ['rm -rf /members/m2/data', '3 acknowledged writes went missing'],
  ]);
  const page = renderDebriefing({ ...debriefing, lost }, exerciseOf('missing-member'), {}, '1.0.0');
  expect(page).toContain('up to 3');
  expect(lostFigure({ lost: [{ t: 1, keys: orders(3) }] })).toBe('3');
  expect(lostFigure({ lost: [{ t: 1, keys: [], allowed: 56 }] })).toBe('0, and 56 excused');
});

test('no command is blamed for pauses that the exercise causes', () => {
  const costsWith = (ownPauseMs: number) => detours(debriefing, ownPauseMs).map(({ cost }) => cost);
  expect(costsWith(3000)).toEqual(['40 acknowledged writes went missing']);
  expect(costsWith(2500)).toContain('no writes for 3 s');
});

test('a loss that a later start shows may be due to any change since the data could be read', () => {
  const [edit, move, start] = ['vi flags', 'mv etcd{,.old}', 'member start m3'];
  const texts = [edit, 'member stop m3', 'ls', move];
  const commands = [...texts.map((text) => command(3000, text)), command(60_000, start)];
  const causesWith = (keys: string[] | undefined) => {
    const lost = [
      { t: 1, keys },
      { t: 62_000, keys: orders(355) },
    ];
    const found = detours({ ...debriefing, commands, lost, outages: [] });
    return found.map(({ command: { text }, cost }) => [text, cost]);
  };
  expect(causesWith(undefined)).toEqual(
    [edit, move, start].map((text) => [text, 'may be why 355 acknowledged writes went missing']),
  );
  // Nothing was missing long after the other commands.
  expect(causesWith([])).toEqual([[start, '355 acknowledged writes went missing']]);
});

test('figures count from the moment when the trainee was called', () => {
  expect(diagnosedMs(debriefing)).toBe(9000);
  expect(diagnosedMs({ ...debriefing, fixedMs: 8000 })).toBeUndefined();
  expect(downtimeMs(debriefing)).toBe(7000);
  expect(stopped(debriefing)).toEqual([{ member: 'm1', spans: [{ fromMs: 9000, toMs: 12_000 }] }]);
});

test('the headline names the writes that no backup had', () => {
  expect(headline({ ...debriefing, lost: [{ t: 1, keys: [], allowed: 56 }] })).toBe(
    'Repaired after 45 s. No acknowledged write was lost, apart from 56 since the last intact backup.',
  );
});

const refused = writesAccepted([{ name: 'm3', acceptsWrites: false }]);

test('a failure says what was wrong at the end', () => {
  const { fixedMs: _, ...open } = debriefing;
  expect(headline({ ...open, problems: [refused] })).toBe(
    'Not repaired: No writes through m3. No acknowledged write was lost.',
  );
});

test('a stall of the machine explains timeouts, but neither lost writes nor other problems', () => {
  const problems = withStall([refused], 4000);
  expect(headline({ ...debriefing, problems })).toBe(
    'Perhaps repaired: No writes through m3, but the machine was stalled for 4 s. No acknowledged write was lost.',
  );
  expect(withStall([refused], 1000)).toMatchObject([{ isDoubtful: true }]);
  const alarm = { ok: false, text: 'Alarm: NOSPACE' };
  for (const other of [
    { problems: withStall([refused], 999) },
    { problems: withStall([refused, alarm], 4000) },
    { problems, lost: [{ t: 46_000, keys: orders(1) }] },
  ])
    expect(repairOf({ ...debriefing, ...other })).toBe('Not repaired');
});

test('the headline begins with the result', () => {
  expect(headline(debriefing)).toBe('Repaired after 45 s. No acknowledged write was lost.');
  const { fixedMs: _, ...open } = debriefing;
  expect(headline({ ...open, lost: [{ t: 1, keys: orders(40) }] })).toBe(
    'Not repaired. 40 acknowledged writes were lost or changed.',
  );
  expect(headline({ ...open, lost: [{ t: 1, keys: undefined }] })).toBe(
    'Not repaired. No member can be read, so the data may be lost.',
  );
});

test('a cluster that lost writes, or cannot be read any more, is not repaired', () => {
  expect(repairOf(debriefing)).toBe('Repaired');
  expect(repairOf({ ...debriefing, lost: [{ t: 46_000, keys: orders(40) }] })).toBe('Not repaired');
  expect(repairOf({ ...debriefing, lost: [{ t: 46_000, keys: undefined }] })).toBe('Not repaired');
  expect(repairOf({ lost: [] })).toBe('Not repaired');
});

test('a cluster that was broken again after the repair is not repaired', () => {
  const problems = [refused];
  expect(repairOf({ ...debriefing, problems })).toBe('Not repaired');
  expect(headline({ ...debriefing, problems })).toBe(
    'Repaired after 45 s, but broken again: No writes through m3. No acknowledged write was lost.',
  );
  expect(wentOn(debriefing)).toBe(false);
  expect(wentOn({ ...debriefing, commands: [command(46_000, 'member')] })).toBe(false);
  expect(wentOn({ ...debriefing, commands: [command(46_000, 'member stop m3')] })).toBe(true);
  const states = [{ t: 46_000, member: 'm3', state: 'stopped' }];
  expect(wentOn({ ...debriefing, states })).toBe(true);
});

test('a repair counts even if nobody asked `check`', () => {
  const { fixedMs: _, ...unasked } = debriefing;
  expect(wentOn({ ...unasked, commands: [command(9000, 'member')], states: [] })).toBe(false);
  expect(wentOn({ ...unasked, commands: [command(9000, 'member start m3')] })).toBe(true);
  expect(foundAtEnd({}, 60_000, [])).toEqual({ fixedMs: 60_000 });
  expect(foundAtEnd({}, 60_000, [refused])).toEqual({ problems: [refused] });
  expect(foundAtEnd({}, 60_000, undefined)).toEqual({});
  expect(foundAtEnd(debriefing, 60_000, [])).toEqual({ fixedMs: 45_000 });
});

test('the page of a success begins with it', () => {
  const exercise = exerciseOf('missing-member');
  const heading = /<h1>.*?<\/span\s*>\s*(.*?)\s*<\/h1>/s;
  expect(heading.exec(renderDebriefing(debriefing, exercise, {}, '1.0.0'))?.[1]).toBe('Repaired');
});

test('the page escapes what was typed, and fills in the names', () => {
  const page = renderDebriefing(debriefing, exerciseOf('missing-member'), { down: 'm3' }, '1.0.0');
  expect(page).not.toContain('<script>alert');
  expect(page).toContain('Remove m3, and add it as a new member');
  expect(page).toContain('drill train missing-member --seed 7');
});

test.each(['e member add m4', 'bash repair.sh'])('`%s` may have changed the cluster', (text) => {
  expect(wentOn({ ...debriefing, commands: [command(46_000, text)] })).toBe(true);
});

test('a repair is examined again after a later `check`, which may have failed', () => {
  expect(wentOn({ ...debriefing, commands: [command(35_000, 'check')] })).toBe(false);
  expect(wentOn({ fixedMs: 9000, states: [], commands: [command(9000, 'check')] })).toBe(false);
  expect(wentOn({ ...debriefing, commands: [command(46_000, 'check')] })).toBe(true);
});

test.for([
  [' check', false],
  ['check && sh tidy.sh', true],
] as const)('`%s` ends after the repair, which is examined again: %s', ([text, again]) => {
  const commands = [{ ...command(35_000, text), endedMs: 46_000 }];
  expect(wentOn({ ...debriefing, commands })).toBe(again);
});

test('a repair is examined again if somebody was editing a file during `check`', () => {
  const { endedMs: _, ...open } = command(30_000, 'vim /members/m1/flags');
  expect(wentOn({ ...debriefing, commands: [{ ...open, endedMs: debriefing.fixedMs ?? 0 }] })).toBe(
    false,
  );
  expect(wentOn({ ...debriefing, commands: [{ ...open, endedMs: 50_000 }] })).toBe(true);
  expect(wentOn({ ...debriefing, commands: [command(5000, 'member'), open] })).toBe(true);
});

test.for(['echo $# >/members/m1/flags', "echo ' #' >/members/m1/flags", '# first\nrm db'])(
  'a `#` does not hide the change in %j',
  (line) => expect(changes(line)).toBe(true),
);

test('the headline says that earlier attempts are left out', () => {
  expect(headline({ ...debriefing, restarts: 1 })).toMatch(
    / This counts only attempt 2, after `restart`\.$/,
  );
});

test('a loss may have begun during the read before the one that saw it', () => {
  const commands = [command(60_000, 'etcdctl del a --prefix')];
  const lost = [
    { t: 100, keys: [] },
    { t: 66_000, readMs: 600, keys: ['a1', 'a2'] },
  ];
  expect(costsOf({ commands, lost, outages: [] })).toHaveLength(1);
});

test('a repair that was found only at the end may be older', () => {
  expect(headline({ ...debriefing, fixedMs: debriefing.endMs })).toMatch(
    /^Repaired after at most /,
  );
});

test('a command is blamed for an outage among the pauses of the exercise', () => {
  const commands = [{ t: 8000, text: 'member stop m1 m2 m3', terminal: '1' }];
  const outages = [0, 4000].map((fromMs) => ({ fromMs, toMs: fromMs + 1500 }));
  outages.push({ fromMs: 8000, toMs: 68_000 });
  const found = detours({ ...debriefing, commands, lost: [], outages }, 5000);
  expect(found.map(({ cost }) => cost)).toEqual(['no writes for 1 min']);
});

test('a command counts as the diagnosis until the moment of the repair', () => {
  const commands = [{ text: 'member start m1', t: 5000, terminal: 'a' }];
  expect([5000, 4999].map((fixedMs) => diagnosedMs({ commands, fixedMs }))).toEqual([
    5000,
    undefined,
  ]);
});
