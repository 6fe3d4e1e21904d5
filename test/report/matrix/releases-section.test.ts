import { expect, test } from 'vitest';
import { releasesSection } from '../../../src/report/matrix/figure-sections.ts';
import { keepFigures, type RecordedFigures } from '../../../src/report/matrix/releases.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const recorded = (etcd: string, machine: string, startedAt: string): RecordedFigures => ({
  schema: 1,
  run: `run-${startedAt}`,
  startedAt,
  cell: `kill members=3 etcd=${etcd}`,
  etcd,
  machine,
  outcome: 'held',
  figures: { election: 1000 },
});
const latest = recorded('3.7.3', 'new', '2026-12-02T00:00:00Z');
const drawn = (...earlier: RecordedFigures[]) =>
  String(releasesSection([...earlier, latest], new Set(['kill members=3'])));

test('figures of another machine are hollow, have no median, and the page says why', () => {
  const page = drawn(recorded('3.6.16', 'old', '2026-12-01T00:00:00Z'));
  expect(page).toContain('Hollow points come from other machines');
  expect(page.match(/class="aside"/g)).toHaveLength(1);
  expect(page).toContain('another machine');
  expect(drawn(recorded('3.6.16', 'new', '2026-12-01T00:00:00Z'))).not.toContain('Hollow');
});

test('one release is not drawn', () => {
  expect(drawn()).toBe('null');
});

test('runs with other fields of the cluster are a series of their own', () => {
  const slower = { ...latest, cell: 'kill members=3 etcd=3.7.3 electionMs=2500' };
  const other = { ...latest, cell: 'kill members=3 etcd=3.6.16', etcd: '3.6.16' };
  const page = String(releasesSection([other, slower], new Set(['kill members=3'])));
  expect([...page.matchAll(/<summary>(.*?)</g)].map(([, name]) => name)).toEqual([
    'kill members=3',
    'kill members=3 electionMs=2500',
  ]);
});

test('a patched build has its own row', () => {
  const patched = { ...latest, cell: 'kill members=3 etcd=dir:./bin' };
  const page = drawn(recorded('3.6.16', 'new', '2026-12-01T00:00:00Z'), patched);
  expect([...page.matchAll(/<td data-label="etcd">(3\..*?)</g)].map(([, name]) => name)).toEqual([
    '3.6.16',
    '3.7.3 (dir:./bin)',
    '3.7.3',
  ]);
});

test.for([
  [{}, { capacity: 900 }],
  [{ isLowerBound: true }, {}],
] as const)('of a capacity with %j, the history keeps %j', ([about, figures]) => {
  using folder = temporaryFolder();
  const found = {
    name: 'capacity',
    label: 'Requests',
    value: 900,
    unit: 'per-second',
    ...about,
  } as const;
  const run = resultOf('throughput members=3 etcd=3.7.3', {
    verdicts: [verdictOf('capacity', 'held', [found])],
  });
  expect(keepFigures(`${folder.path}/history`, [run]).releases[0]?.figures).toEqual(figures);
});

test('each external cluster is one series, even as its members are replaced', () => {
  using folder = temporaryFolder();
  const on = (etcd: string, ...ids: string[]) =>
    resultOf(`kill members=3 etcd=${etcd}`, {
      command: 'drill run kill --on cluster.yaml',
      versions: { ...resultOf('kill').json.versions, etcd, etcdSource: 'running cluster' },
      members: ids.map((id) => ({ name: id, id, version: etcd, image: '' })),
    });
  const path = `${folder.path}/history`;
  keepFigures(path, [on('3.6.16', 'a1', 'a2', 'a3'), on('3.6.16', 'b1', 'b2', 'b3')]);
  const { releases } = keepFigures(path, [
    on('3.7.3', 'a3', 'a4', 'a5'),
    on('3.7.3', 'a4', 'a5', 'a6'),
  ]);
  const page = String(releasesSection(releases, new Set(['kill members=3'])));
  expect([...page.matchAll(/<summary>(.*?)</g)].map(([, name]) => name)).toEqual([
    'kill members=3 external (cluster.yaml, member a1)',
    'kill members=3 external (cluster.yaml, member b1)',
  ]);
});
