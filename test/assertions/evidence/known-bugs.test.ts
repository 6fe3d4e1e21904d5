import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../src/checker/result.ts';
import type { Verdict } from '../../../src/record/verdict.ts';
import { knownBugsIn } from '../../../src/assertions/evidence/explained-by.ts';
import { historyAssertion } from '../../../src/assertions/history-checks.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import {
  deleteEvent,
  elected,
  faultEvents,
  keyValue,
  membership,
  memberState,
  membersDown,
  ok,
  put as acknowledged,
  putEvent,
  runOf,
  stream,
} from '../../fixtures/run-builder.ts';

const lease = '7';
const granted = { revision: 1, lease, ttlSeconds: 4 };

const firstViolation = (verdict: Verdict): string | undefined =>
  verdict.status === 'violated' ? verdict.violations[0]?.message : undefined;

/** The violation if m1 leads, a fault stops it from 10 s to 20 s, and etcd deletes the keys of a renewed lease. */
function violationOn({
  fault = 'pause',
  down = 'm1',
  leader = 'm1',
  deletedMs = 20_200,
  renewedMs = 19_000,
  etcd = '3.7.3',
}) {
  const operations = [
    ok({ kind: 'lease-grant', ttlSeconds: 4 }, { kind: 'lease-grant', ...granted }, { at: 9000 }),
    ok({ kind: 'put', key: 'a', value: '1', lease }, { kind: 'put', revision: 2 }, { at: 9100 }),
    ok(
      { kind: 'lease-keepalive', lease },
      { kind: 'lease-keepalive', ...granted },
      { at: renewedMs },
    ),
  ];
  const attached = { type: 'put', kv: { ...keyValue('a', 2, '1'), lease } } as const;
  const watch = stream('m2', [attached, deleteEvent('a', 3)], { at: deletedMs - 1 });
  const changed = { type: 'observation', t: 1, name: 'version', member: 'm1', data: { to: etcd } };
  const events = [
    changed as JournalEvent,
    { type: 'leader', t: 5000, leader, term: 2 } as const,
    ...faultEvents({ name: fault, ...(fault !== 'disk-stall' && { cut: membersDown([down]) }) }),
  ];
  return firstViolation(
    historyAssertion('lease.no-early-expiry').judge(runOf({ operations, watch, events })),
  );
}

test('names the etcd bug if a leader resumes and leases end that were kept alive', () => {
  expect(violationOn({})).toMatch(
    /^Known etcd bug 15247, which can delete the keys of leases that were kept alive, after the leader was paused: the keys of lease 7 were deleted at revision 3, at least 2800 ms early/,
  );
});

test.each([
  [20_000, /^Known etcd bug 15247/],
  [21_000, /^Early expiry/],
])('the leader wakes up at 20 s, and a keep-alive at %i ms has no effect', (renewedMs, cause) => {
  expect(violationOn({ renewedMs, deletedMs: 23_000 })).toMatch(cause);
});

test.each([
  ['m1', 'm2', true],
  ['m1', 'm1', false],
  ['m3', 'm2', false],
])('a busy machine freezes %s, and %s leads afterwards: bug 15247 is %s', (member, next, is) => {
  const events: JournalEvent[] = [
    elected('m1', 2, 5000),
    elected(next, 3, 18_000),
    { type: 'stall', t: 20_000, where: 'Docker host', member, lastedMs: 4000 },
  ];
  const finding = { kind: 'early-expiry', atMs: 20_200 };
  expect(knownBugsIn(runOf({ events }), [finding])(finding) !== undefined).toBe(is);
});

test('names it after a stall of the disk of the leader, too', () => {
  expect(violationOn({ fault: 'disk-stall', deletedMs: 21_900 })).toMatch(/^Known etcd bug 15247/);
});

test.each([
  ['the disk of a follower stalled', { fault: 'disk-stall', leader: 'm2' }],
  ['a follower was paused', { down: 'm2' }],
  ['the leader was killed', { fault: 'kill' }],
  ['the leader was still paused', { deletedMs: 19_900 }],
  ['the leader had resumed long before', { deletedMs: 21_200 }],
  ['the release asks whether it still leads', { etcd: '3.5.15' }],
])('names no bug if %s', (_, what) => {
  expect(violationOn(what)).toMatch(/^Early expiry: /);
});

test('names the etcd bug if a member with it notifies a watch of progress too early', () => {
  const put = (key: string, revision: number) =>
    ok({ kind: 'put', key, value: '1' }, { kind: 'put', revision }, { at: revision });
  const early = stream('m2', [], { at: 50, progress: 3, from: 2 });
  const judged = (property: PropertyName, version: string) => {
    const data = { to: version };
    const changed = { type: 'observation', t: 1, name: 'version', member: 'm2', data } as const;
    const run = runOf({ operations: [put('a', 2), put('b', 3)], watch: early, events: [changed] });
    return firstViolation(historyAssertion(property).judge(run));
  };
  for (const property of ['watch.bookmarkable', 'watch.reliable'] as const) {
    expect(judged(property, '3.4.23')).toMatch(
      /^Known etcd bug 15220, which can notify a watch of progress before it sends the events: /,
    );
    expect(judged(property, '3.7.3')).toMatch(/^Bookmark ahead: /);
  }
});

test('a hidden deletion does not rule out early progress notifications', () => {
  const data = { to: '3.4.23' };
  const run = runOf({
    events: [{ type: 'observation', t: 1, name: 'version', member: 'm1', data }],
  });
  const findings = ['compacted-deletion-missing', 'bookmark-ahead'].map((kind) => ({
    kind,
    atMs: 2000,
  }));
  expect(
    findings
      .map(knownBugsIn(run, findings))
      .flatMap((bug) => bug?.id ?? [])
      .join(),
  ).toMatch(/18089.*15220/);
});

test('does not blame progress notifications if the member has other events than the rest', () => {
  const data = { to: '3.4.23' };
  const changed = { type: 'observation', t: 1, name: 'version', member: 'm2', data } as const;
  const run = runOf({
    operations: [acknowledged('a', 2, { at: 2 }), acknowledged('b', 3, { at: 10 })],
    watch: [
      ...stream('m1', [putEvent('a', 2), putEvent('b', 3)], { at: 50 }),
      ...stream('m2', [putEvent('b', 2)], { at: 50, progress: 3 }),
    ],
    events: [changed],
  });
  for (const property of ['watch.bookmarkable', 'watch.reliable'] as const) {
    const verdict = historyAssertion(property).judge(run);
    expect(verdict.status).toBe('violated');
    expect(JSON.stringify(verdict)).not.toContain('15220');
  }
});

test.each([
  ['3.4.23', /^Known etcd bug 17704, which can report a lease without end/],
  ['3.5.16', /^Endless: /],
])('names the etcd bug if a member of %s reports a lease without end', (version, message) => {
  const data = { to: version };
  const changed = { type: 'observation', t: 1, name: 'version', member: 'm1', data } as const;
  const finding = { kind: 'endless', message: 'lease 7', operations: [], atMs: 20_000 };
  const property = 'lease.time-to-live';
  const result = { property, advisory: false, counts: {}, state: 'illegal' } as const;
  const verdict = historyAssertion(property).judge(runOf({ events: [changed] }), [
    { ...result, first: finding, findings: [finding], rest: [] },
  ]);
  expect(firstViolation(verdict)).toMatch(message);
});

test('tolerates a watch whose first events lack their previous values, but not later ones', () => {
  const put = (revision: number) =>
    ok(
      { kind: 'put', key: 'a', value: `${revision}` },
      { kind: 'put', revision },
      { at: revision < 4 ? revision : 60 },
    );
  const change = (revision: number, version: number) =>
    ({
      type: 'put',
      kv: { ...keyValue('a', revision, `${revision}`), createRevision: 2, version },
    }) as const;
  const [created, events] = stream('m1', [change(3, 2)], { at: 50 });
  const asked = { ...created!, request: { ...created!.request!, prevKv: true } };
  const judged = (changes: readonly ReturnType<typeof change>[]) => {
    const watch = [asked, ...changes.map((one) => ({ ...events!, events: [one] }))];
    const operations = [2, 3, 4].map(put);
    return historyAssertion('watch.prevkv').judge(runOf({ operations, watch }));
  };
  expect(judged([change(3, 2)])).toMatchObject({
    status: 'held',
    summary: expect.stringMatching(/^Seen 1 time, a known race in etcd: .*revision 3/) as string,
  });
  const later = judged([change(3, 2), change(4, 3)]);
  expect(firstViolation(later)).toContain('revision 4');
});

describe('more findings than are listed', () => {
  const finding = (kind: string, atMs: number) => ({ kind, message: kind, operations: [], atMs });
  const judged = (property: PropertyName, kinds: readonly string[], more = {}) => {
    const [first, ...others] = kinds.map((kind, index) => finding(kind, 20_000 + index));
    const findings = [first!, ...others.slice(0, 19)];
    const result = {
      property,
      advisory: false,
      counts: {},
      state: 'illegal',
      first: first!,
    } as const;
    const events = faultEvents({ name: 'pause', cut: membersDown(['m1']) });
    return historyAssertion(property).judge(runOf({ events }), [
      { ...result, findings, rest: others.slice(19), ...more },
    ]);
  };
  const many = (kind: string) => Array.from({ length: 25 }, () => kind);

  test('are tolerated, too, if they are all the same race', () => {
    const race = 'previous-missing-at-start';
    expect(judged('watch.prevkv', many(race))).toMatchObject({
      status: 'held',
      summary: expect.stringMatching(/^Seen 25 times, a known race/) as string,
    });
    expect(judged('watch.prevkv', [...many(race), 'previous-wrong'])).toMatchObject({
      status: 'violated',
      violations: [
        { message: 'Previous wrong: 1 more' },
        ...Array.from({ length: 21 }, () => ({})),
      ],
    });
  });

  test('do not hide that a part of the history was not judged', () => {
    const reason = 'Writes after revision 9 are unknown';
    expect(judged('watch.prevkv', ['previous-missing-at-start'], { reason })).toMatchObject({
      status: 'inconclusive',
      summary: reason,
    });
    expect(judged('watch.prevkv', ['previous-wrong'], { reason })).toMatchObject({
      status: 'violated',
      gaps: [reason],
    });
  });

  test('name the bug that they come from', () => {
    const verdict = judged('lease.no-early-expiry', many('early-expiry'));
    expect(verdict.status === 'violated' && verdict.violations.at(-1)?.message).toMatch(
      /^Known etcd bug 15247, .*: 5 more$/,
    );
  });
});

test('names the etcd bug for as long as the old leader goes on revoking leases', () => {
  const unexplained = (...times: number[]) => {
    const findings = times.map((atMs) => ({
      kind: 'early-expiry',
      message: `${atMs}`,
      operations: [],
      atMs,
    }));
    const property = 'lease.no-early-expiry';
    const events = [
      { type: 'leader', t: 5000, leader: 'm1', term: 2 } as const,
      ...faultEvents({ name: 'disk-stall' }),
    ];
    const first = findings[0]!;
    const verdict = historyAssertion(property).judge(runOf({ events }), [
      { property, advisory: false, counts: {}, state: 'illegal', first, findings, rest: [] },
    ]);
    const violations = verdict.status === 'violated' ? verdict.violations : [];
    return violations.flatMap(({ message }) => /^Early expiry: (\d+)/.exec(message)?.[1] ?? []);
  };
  expect(unexplained(20_300, 22_500, 23_500)).toEqual([]);
  expect(unexplained(20_300, 23_500)).toEqual(['23500']);
  expect(unexplained(23_500, 23_600)).toEqual(['23500', '23600']);
  expect(unexplained(22_000, 24_500, 27_000, 27_200)).toEqual(['27200']);
});

test.each([
  ['m1', 20_200, /^Known etcd bug 15247/],
  ['m1', 19_800, /^Known etcd bug 15247/],
  ['m1', 15_000, /^Early expiry/],
  ['m1', 22_000, /^Early expiry/],
  ['m2', 20_200, /^Early expiry/],
])('the scenario itself pauses %s until 20 s, and a lease ends at %i ms', (member, atMs, cause) => {
  const first = { kind: 'early-expiry', message: 'lease 7', operations: [], atMs };
  const property = 'lease.no-early-expiry';
  const events = [
    elected('m1', 2, 5000),
    memberState(member, 'paused', 10_000),
    memberState(member, 'running', 20_000),
  ];
  const verdict = historyAssertion(property).judge(runOf({ events }), [
    { property, advisory: false, counts: {}, state: 'illegal', first, findings: [first], rest: [] },
  ]);
  expect(firstViolation(verdict)).toMatch(cause);
});

test.each([
  ['force-new-cluster', '3.5.21', 2000, true],
  ['force-new-cluster', '3.5.21', 500, false],
  ['force-new-cluster', '3.5.22', 2000, false],
  ['restore', '3.5.21', 2000, false],
] as const)('after %s on %s, a contradiction at %d ms is bug 20055: %s', (kind, to, atMs, is) => {
  const run = runOf({
    events: [{ type: 'observation', t: 1, name: 'version', member: 'm1', data: { to } }],
    epochStarts: [{ kind, startedMs: 1000, restoredRevision: 4, state: () => [] }],
  });
  const finding = { kind: 'state-mismatch', atMs } as const;
  expect(knownBugsIn(run, [finding])(finding)?.id === '20055').toBe(is);
});

test.each([
  ['compacted-deletion-missing', '3.5.15', /18089/],
  ['compacted-deletion-missing', '3.5.16', /20055/],
  ['after-bookmark', '3.5.7', /15220/],
] as const)('after a forced cluster, %s on %s is bug %s', (kind, to, bug) => {
  const run = runOf({
    events: [{ type: 'observation', t: 1, name: 'version', member: 'm1', data: { to } }],
    epochStarts: [
      { kind: 'force-new-cluster', startedMs: 1000, restoredRevision: 4, state: () => [] },
    ],
  });
  const finding = { kind, atMs: 2000 };
  expect(knownBugsIn(run, [finding])(finding)?.text).toMatch(bug);
});

test.each([
  ['3.5.17', 1000, '19179'],
  ['3.5.17', 3000, undefined],
  ['3.5.18', 1000, undefined],
])('on %s, a compacted deletion that is missing after a kill at %i ms is bug %s', (to, t, id) => {
  const run = runOf({
    events: [
      { type: 'observation', t: 1, name: 'version', member: 'm1', data: { to } },
      { type: 'member.state', t, member: 'm1', state: 'killed' },
    ],
  });
  const finding = { kind: 'compacted-deletion-missing', atMs: 2000 };
  expect(knownBugsIn(run, [finding])(finding)?.id).toBe(id);
});

test.each([
  ['3.5.15', 3, /^Known etcd bug 18089, .*never received the delete of a at revision 3/],
  ['3.5.17', 3, /^Compacted deletion missing/],
  ['3.5.15', 2, /^Event missing/],
])('on %s, a watch misses its first deletion after a compaction of %i', (to, revision, cause) => {
  const operations = [
    acknowledged('a', 2, { at: 100 }),
    ok({ kind: 'delete', key: 'a' }, { kind: 'delete', revision: 3, deleted: 1 }, { at: 200 }),
    ok({ kind: 'compact', revision }, { kind: 'compact', revision: 3 }, { at: 300 }),
    acknowledged('b', 4, { at: 400 }),
  ];
  const run = runOf({
    operations,
    watch: stream('m1', [putEvent('b', 4)], { from: 3, at: 500, progress: 4 }),
    events: [{ type: 'observation', t: 1, name: 'version', member: 'm1', data: { to } }],
  });
  expect(firstViolation(historyAssertion('watch.reliable').judge(run))).toMatch(cause);
  const atProgress = firstViolation(historyAssertion('watch.bookmarkable').judge(run));
  expect(atProgress?.includes('bug 18089')).toBe(cause.source.includes('18089'));
});

test.each([
  ['both events', [deleteEvent('a', 3), putEvent('b', 4)], 15220],
  ['nothing', [], 15220],
  ['only the next event', [putEvent('b', 4)], 18089],
])(
  'a watch gets a progress notification before its first deletion, and then %s',
  (_, later, bug) => {
    const records = stream('m1', later, { from: 3, at: 500, progress: 4 });
    const [created, ...others] = records;
    const run = runOf({
      operations: [
        acknowledged('a', 2, { at: 100 }),
        ok({ kind: 'delete', key: 'a' }, { kind: 'delete', revision: 3, deleted: 1 }, { at: 200 }),
        ok({ kind: 'compact', revision: 3 }, { kind: 'compact', revision: 3 }, { at: 300 }),
        acknowledged('b', 4, { at: 400 }),
      ],
      watch: [
        created!,
        ...others.toReversed().map((each, at) => ({ ...each, receivedMs: 510 + at })),
      ],
      events: [
        { type: 'observation', t: 1, name: 'version', member: 'm1', data: { to: '3.4.23' } },
      ],
    });
    const { violations = [] } = historyAssertion('watch.bookmarkable').judge(run) as Partial<
      Extract<Verdict, { status: 'violated' }>
    >;
    expect(violations.find(({ message }) => message.includes('delete of a'))?.message).toContain(
      `bug ${bug}`,
    );
  },
);

test.each([
  ['two voters, right after the election', ['m1', 'm2'], 12_010, true],
  ['two voters, later', ['m1', 'm2'], 15_000, false],
  ['two voters, before the election', ['m1', 'm2'], 11_100, false],
  ['three voters', ['m1', 'm2', 'm3'], 12_010, false],
])('a stale read after the removal of the leader of %s', (_, members, atMs, isKnown) => {
  const events = [
    elected('m1', 2, 1000),
    membership('m1', 'out', 10_000),
    elected('m2', 3, 12_000),
  ];
  const bug = knownBugsIn(runOf({ members, events }), [])({ kind: 'stale-read', atMs })?.text;
  expect(bug?.includes('the leader of two voters was removed') ?? false).toBe(isKnown);
});
