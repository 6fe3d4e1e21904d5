import { beforeEach, expect, test, vi } from 'vitest';
import { doneLines, planLines } from '../../../src/cli/restore/plan-lines.ts';
import { readToken } from '../../../src/cli/restore/read-token.ts';
import { restoreCommand } from '../../../src/cli/restore/restore-command.ts';
import type { AddressState } from '../../../src/backup/restore/running-members.ts';
import { readMembers } from '../../../src/backup/restore/planned-member.ts';
import type { RestorePlan } from '../../../src/backup/restore/settle-plan.ts';
import { manifest, summary } from '../../fixtures/rehearsal.ts';

beforeEach(() => {
  vi.stubEnv('DRILL_COMMAND', undefined);
  return () => vi.unstubAllEnvs();
});

const members = readMembers(['m1=http://10.0.0.1:2380=/data/my etcd', 'm2=http://10.0.0.2:2380']);
const plan: RestorePlan = {
  snapshot: "/backups/monday's.db",
  sha256: summary.sha256,
  members,
  token: 'drill-token',
  tool: {
    kind: 'host',
    path: '/opt/my tools/etcdutl',
    program: 'etcdutl',
    version: '3.7.3',
    environment: [],
  },
  bump: 1000,
};
const flags = {
  endpoints: '10.0.0.1:2379,10.0.0.2:2379',
  etcdutl: '/opt/my tools/etcdutl',
  'new-addresses': true,
  'old-cluster-stopped': false,
  'skip-hash-check': false,
};
const shared =
  "--endpoints 10.0.0.1:2379,10.0.0.2:2379 --etcdutl '/opt/my tools/etcdutl' --bump-revision 1000 --new-addresses --token drill-token --yes";

test('the command for this host has the token and all flags of the plan, quoted for the shell', () => {
  expect(restoreCommand(plan, flags)).toBe(
    `drill restore '/backups/monday'\\''s.db' --member 'm1=http://10.0.0.1:2380=/data/my etcd' --member m2=http://10.0.0.2:2380 ${shared}`,
  );
});

test('the plan has a command with the same token for every other host', () => {
  expect(planLines({ plan, summary, probed: [] }, flags).at(-1)).toBe(
    `    drill restore '/backups/monday'\\''s.db' --member m1=http://10.0.0.1:2380 --member m2=http://10.0.0.2:2380=DATA-DIR ${shared}`,
  );
});

test('other hosts start drill as this one does', () => {
  vi.stubEnv('DRILL_COMMAND', './drill');
  expect(planLines({ plan, summary, probed: [] }, flags).at(-1)).toMatch(/^ {4}\.\/drill restore /);
});

test('the plan includes separate WAL directories, and placeholders for other hosts', () => {
  const texts = ['m1=http://10.0.0.1:2380=/data/etcd', 'm2=http://10.0.0.2:2380'];
  const apart = { ...plan, members: readMembers(texts, ['m1=/fast disk/wal/']) };
  const member = '--member m1=http://10.0.0.1:2380';
  expect(restoreCommand(apart, flags)).toContain(
    `${member}=/data/etcd --member m2=http://10.0.0.2:2380 --wal-dir 'm1=/fast disk/wal' --endpoints`,
  );
  const lines = planLines({ plan: apart, summary, probed: [] }, flags);
  const place =
    '/data/etcd, with its log in /fast disk/wal (start it with `--wal-dir=/fast disk/wal`)';
  expect(lines).toContain(`    m1 at http://10.0.0.1:2380 into ${place}`);
  expect(lines.at(-1)).toContain(
    `${member} --member m2=http://10.0.0.2:2380=DATA-DIR --wal-dir m2=WAL-DIR --endpoints`,
  );
  expect(doneLines({ plan: apart, summary, probed: [] }, () => 112)[0]).toBe(
    `restored m1 into ${place}; the files belong to user 112`,
  );
  const newDisk = doneLines({ plan: apart, summary, probed: [] }, (path) =>
    path.endsWith('wal') ? 0 : 112,
  );
  expect(newDisk.join('\n')).toMatch(
    /user 112, and the log to root\n.*make the user of etcd the owner/s,
  );
});

test('the plan asks for a separate WAL directory only if none is named', () => {
  const linesOf = (walDirs: readonly string[]): string[] => {
    const local = readMembers(['m1=http://10.0.0.1:2380=/data/etcd'], walDirs);
    return planLines({ plan: { ...plan, members: local }, summary, probed: [] }, flags);
  };
  const warning =
    '  if etcd starts with `--wal-dir`, name that folder here, too: with the old log, it serves the old data';
  expect(linesOf([])).toContain(warning);
  expect(linesOf(['m1=/fast/wal'])).not.toContain(warning);
});

test('the plan distinguishes closed ports, silent hosts and a running old cluster', () => {
  const probed = (text: string, answer: AddressState) =>
    ({ text, url: text, host: text, port: 1, answer, isUnrelated: true }) as const;
  const answers = [
    probed('a:1', 'refused'),
    probed('b:1', 'silent'),
    probed('c:1', 'unresolvable'),
    probed('d:1', 'accepted'),
    probed('e:1', 'refused'),
    probed('f:1', 'running'),
  ];
  expect(planLines({ plan, summary, probed: answers }, flags)).toEqual(
    expect.arrayContaining([
      '  nothing is listening at a:1, e:1',
      '  no answer from b:1: make sure that etcd is stopped there, not just unreachable',
      '  old addresses that no longer resolve: c:1',
      '  WARNING: a cluster is running at f:1: the restore creates a second one, and clients must not write to both. To add a member to the first, use the tool that set it up, or `etcdctl member add`',
      '  WARNING: something accepts connections at d:1: if it is the old cluster, clients must not write to both',
    ]),
  );
});

test('says to restore the other hosts before anything starts, and to raise the quota for a large backup', () => {
  const large = { ...summary, databaseBytes: 3 * 2 ** 30 };
  const done = (uid: number) => doneLines({ plan, summary: large, probed: [] }, () => uid);
  expect(done(112).slice(1, 3)).toEqual([
    'Next: restore m2 with the commands of the plan, unless that is done.',
    'Then: start all members with `--quota-backend-bytes=6442450944`, and run',
  ]);
  expect(done(0)[2]).toContain(
    'Then: make the user of etcd the owner of the directories, unless it is root, start all members',
  );
  const raw = doneLines({ plan, summary: { ...summary, isRaw: true }, probed: [] }, () => 112);
  expect(raw.at(-1)).toMatch(/ restore verify .* --skip-hash-check$/);
  expect(done(112).at(-1)).toMatch(new RegExp(` --token ${plan.token}$`));
  const locked = { ...summary, authEnabled: true };
  expect(doneLines({ plan, summary: locked, probed: [] }, () => 112).at(-2)).toContain(
    'role `root`',
  );
  expect(planLines({ plan, summary: large, probed: [] }, flags)).toContain(
    '  the database (3.00 GiB) exceeds the default quota of 2 GiB: start every member with `--quota-backend-bytes=6442450944`, or the first write fails',
  );
});

test('tells `restore verify` that one member of several is intended', () => {
  const several = { ...summary, members: [...summary.members, ...summary.members] };
  const verifyOf = (planned: typeof members) =>
    doneLines({ plan: { ...plan, members: planned }, summary: several, probed: [] }, () => 0).at(
      -1,
    );
  expect(verifyOf(members.slice(0, 1))).toMatch(/ --new-addresses$/);
  expect(verifyOf(members)).not.toContain('--new-addresses');
});

test('says that a database would soon be full', () => {
  const close = { ...summary, databaseBytes: 1.9 * 2 ** 30 };
  expect(planLines({ plan, summary: close, probed: [] }, flags)).toContain(
    '  the database (1.90 GiB) almost fills the default quota of 2 GiB: start every member with `--quota-backend-bytes=4294967296`, or writes soon fail',
  );
});

test.for([
  [{ lostKeys: 2 }, 'WARNING: The backup lacks 2 keys'],
  [{ differingMembers: ['m2'] as string[] }, 'WARNING: The data of m2 differed'],
] as const)('names the flaws of a backup: %j', ([flaw, line]) => {
  const flawed = { ...manifest, ...flaw };
  expect(planLines({ plan, summary, manifest: flawed, probed: [] }, flags)).toContainEqual(
    expect.stringContaining(line),
  );
});

test('names the members that did not answer when a survivor was backed up', () => {
  const linesOf = (more: object): string[] =>
    planLines({ plan, summary, manifest: { ...manifest, ...more }, probed: [] }, flags);
  expect(linesOf({ survivor: true, silentMembers: ['m3', 'm5'] })).toContain(
    '  WARNING: m3 and m5 did not answer when this backup was taken, and may have newer data. If their files are left, run `drill rescue` first',
  );
  expect(linesOf({ survivor: true }).join()).not.toContain('did not answer');
});

test('says how old the backup is, and what its alarm needs', () => {
  const full = { ...summary, alarms: [{ memberId: '1', alarm: 'NOSPACE' as const }] };
  const { bump: _, ...plain } = plan;
  expect(planLines({ plan: plain, summary: full, manifest, probed: [] }, flags)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^ {2}taken 2026-01-14T09:30:00\.000Z, .* old: later writes are lost$/),
      expect.stringMatching(/the alarm NOSPACE is active again.*diagnose` says how to free space$/),
    ]),
  );
  expect(planLines({ plan, summary, probed: [] }, flags)).toContain(
    '  no manifest: when it was taken is unknown, and later writes are lost',
  );
});

test('says what to restart if the revision goes back', () => {
  const { bump: _, ...plain } = plan;
  const resources = [{ resource: 'pods', objects: 1, bytes: 10 }];
  const kubernetes = { resources, encryptedWith: [], needsToken: false };
  const settled = { plan: plain, summary: { ...summary, kubernetes }, probed: [] };
  expect(planLines(settled, flags)).toContain(
    '  WARNING: the revision goes back to 500: restart all API servers, controllers and kubelets, or they go on showing deleted objects',
  );
});

test('warns of a tool that is older than the cluster', () => {
  const lines = (version: string): string => {
    const old = { ...plan, tool: { ...plan.tool, version } };
    return planLines({ plan: old, summary, probed: [] }, flags).join('\n');
  };
  expect(lines('3.5.35')).toContain('the cluster ran etcd 3.6, so this is a downgrade');
  expect(lines('3.6.16')).not.toContain('downgrade');
});

test('requires `--token` if several hosts would each create one', () => {
  expect(() => readToken(undefined, { yes: true, members })).toThrow(
    '`--yes` needs `--token`, because m2 is restored on another host: with two tokens there would be two clusters. Run the command without `--yes` first: the plan has the command for each host, with one token.',
  );
  const [, second] = members;
  const several = [...members, ...(second ? [{ ...second, name: 'm3' }] : [])];
  expect(() => readToken(undefined, { yes: true, members: several })).toThrow(
    'because m2 and m3 are restored on other hosts',
  );
  expect(readToken(undefined, { yes: false, members })).toBeUndefined();
  expect(readToken(undefined, { yes: true, members: members.slice(0, 1) })).toBeUndefined();
  expect(readToken('drill-token', { yes: true, members })).toBe('drill-token');
  expect(() => readToken('etcd-cluster', { yes: true, members })).toThrow(
    '`--token etcd-cluster`: expected 8 or more letters',
  );
});

test('the plan says that keys with a lease may stay for a whole TTL', () => {
  const lines = planLines({ plan, summary: { ...summary, leasedKeys: 2 }, probed: [] }, flags);
  expect(lines).toContainEqual(expect.stringContaining('2 keys, deleted up to one TTL after'));
});

test.for([
  ['3.7.3', true, 1],
  ['3.7.3', false, 0],
  ['3.5.16', true, 0],
] as const)(
  'in a backup of %s, m2 is listed as a learner: %s',
  ([etcdVersion, isLearner, warnings]) => {
    const old = {
      id: '2',
      name: 'm2',
      peerUrls: ['http://10.0.0.2:2380'],
      clientUrls: [],
      isLearner,
    };
    const backup = {
      summary: { ...summary, members: [old] },
      manifest: { ...manifest, etcdVersion },
    };
    const lines = planLines({ plan, ...backup, probed: [] }, flags);
    expect(lines.filter((line) => line.includes('m2 was a learner, and will vote'))).toHaveLength(
      warnings,
    );
  },
);

test('gives no age for a rescued backup, but for a moment that was replayed onto one', () => {
  const rescued = { ...manifest, rescued: { logs: ['m1'], lastEntry: 9, doubts: [] } };
  expect(planLines({ plan, summary, manifest: rescued, probed: [] }, flags)).toContain(
    `  rescued at 2026-01-14T09:30:00.000Z, with the data up to revision ${manifest.revision}: later writes are lost`,
  );
  const moment = { ...rescued, replayed: { file: manifest.file, sha256: manifest.sha256 } };
  expect(planLines({ plan, summary, manifest: moment, probed: [] }, flags)).toContainEqual(
    expect.stringMatching(/^ {2}taken 2026-01-14T09:30:00\.000Z, .* old:/),
  );
});
