import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { applyFields } from '../../src/cli/cluster-fields.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { type RunFlags, runFlags } from '../../src/cli/run-flags.ts';
import { seedOfPipeline, settleRun } from '../../src/cli/settle-run.ts';
import { flagsAbout } from '../../src/cli/shared-cluster.ts';
import type { IdentifiedMember } from '../../src/cluster/external/identify-members.ts';

let folder: string;
let mixed: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-settle-'));
  mixed = join(folder, 'mixed.ts');
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'mixed versions', cluster: { etcd: ['3.4.23', '3.5.16'] }, assertions: [] }, async () => {});`;
  writeFileSync(mixed, source);
});
afterAll(() => rmSync(folder, { recursive: true }));

const flags = (changed: Partial<RunFlags>): RunFlags => ({
  ...readFlags('run', runFlags, ['partition', '--output', folder]),
  ...changed,
});

describe('etcd versions per member', () => {
  const versions = async (changed: Partial<RunFlags>, config = {}) =>
    (await settleRun(flags(changed), config)).cells.map(({ etcd }) => etcd);

  test('are the default if none are given', async () => {
    expect(await versions({})).toEqual([[undefined]]);
  });

  test('come from the command line, then the configuration, then the drill', async () => {
    const config = { etcd: '3.5.16' };
    expect(await versions({ drills: [mixed] })).toEqual([['3.4.23', '3.5.16']]);
    expect(await versions({ drills: [mixed] }, config)).toEqual([['3.5.16']]);
    expect(await versions({ drills: [mixed], etcd: ['3.7.3,deb:trixie'] }, config)).toEqual([
      ['3.7.3', 'deb:trixie'],
    ]);
  });

  test('have a notice if the configuration replaces those of the drill', async () => {
    const notices = async (changed: Partial<RunFlags>) =>
      (await settleRun(flags(changed), { etcd: '3.5.16' })).cells.flatMap((cell) => cell.notices);
    expect(await notices({ drills: [mixed] })).toEqual([
      expect.stringContaining('replaces etcd 3.4.23,3.5.16'),
    ]);
    expect(await notices({ drills: [mixed], etcd: ['3.7.3'] })).toEqual([]);
    expect(await notices({})).toEqual([]);
  });

  test('are rejected if there are more versions than members', async () => {
    await expect(versions({ etcd: ['3.7.3,3.7.3,3.7.3,3.7.3'] })).rejects.toThrow(
      '4 etcd versions (3.7.3, 3.7.3, 3.7.3, 3.7.3) for 3 members: give at most one per member.',
    );
  });
});

test('results on a running cluster are named by its own size and versions', async () => {
  const member = (version: string, isLearner = false) =>
    ({ status: { version }, info: { isLearner } }) as IdentifiedMember;
  const members = [member('3.5.36'), member('3.5.36'), member('3.6.17'), member('3.7.4', true)];
  const config = { etcd: '3.7.3', members: 5 };
  const idOf = async (voters: readonly IdentifiedMember[]) =>
    (await settleRun(flags(flagsAbout(voters)), config)).cells.map(({ id }) => id);
  expect(await idOf(members.slice(0, 1))).toEqual(['partition members=1 etcd=3.5.36']);
  expect(await idOf(members)).toEqual(['partition members=3 etcd=3.5.36,3.6.17']);
});

describe('versions that a drill upgrades to', () => {
  const upgrade = (): string => {
    const path = join(folder, 'upgrade.ts');
    const source = `import { scenario, version } from 'etcd-drill';
export default scenario({ summary: 'upgrade', parameters: { to: version('3.6.16', 'where to') },
  cluster: { etcd: ['3.5.35'] },
  images: ({ to }) => { if (to === '3.4.23') throw new Error('not to 3.4.23'); return [to]; },
  assertions: [] }, async () => {});`;
    writeFileSync(path, source);
    return path;
  };
  const settled = async (changed: Partial<RunFlags>, config = {}) => {
    const [only] = (await settleRun(flags({ drills: [upgrade()], ...changed }), config)).cells;
    return { etcd: only?.etcd, later: only?.later, notices: only?.notices };
  };

  test('follow from its parameters, and the drill starts with its own version', async () => {
    const own = { etcd: ['3.5.35'], later: ['3.6.16'], notices: [] };
    expect(await settled({})).toEqual(own);
    expect(await settled({}, { etcd: '3.7.3' })).toEqual(own);
    expect(await settled({ set: ['to=3.7.3'] })).toMatchObject({ later: ['3.7.3'] });
  });

  test('ignore `--etcd`, with a notice', async () => {
    expect(await settled({ etcd: ['3.4.23'] })).toEqual({
      etcd: ['3.5.35'],
      later: ['3.6.16'],
      notices: ['`--etcd 3.4.23` is ignored: upgrade chooses its own versions.'],
    });
  });

  test('are rejected before the start if they are invalid', async () => {
    await expect(settled({ set: ['to=3.4.23'] })).rejects.toThrow(
      `Cannot run ${upgrade()}:4: not to 3.4.23`,
    );
  });
});

describe('presets of a drill', () => {
  const file = (): string => {
    const path = join(folder, 'preset.ts');
    const source = `import { duration, flag, scenario } from 'etcd-drill';
export default scenario({ summary: 'presets', parameters: { hold: duration('10s', 'h'), heal: flag(true, 'h') },
  short: { hold: '2s' }, control: { set: { heal: 'false' }, violates: ['converges'], because: 'it stays' },
  assertions: [] }, async () => {});`;
    writeFileSync(path, source);
    return path;
  };
  const settled = async (changed: Partial<RunFlags>) => {
    const [only] = (await settleRun(flags({ drills: [file()], ...changed }), {})).cells;
    return only?.cell;
  };

  test('apply only if requested', async () => {
    expect(await settled({})).toMatchObject({ parameters: { hold: 10_000, heal: true } });
    expect(await settled({ short: true })).toMatchObject({
      parameters: { hold: 2000, heal: true },
    });
  });

  test('`--control` changes one setting and marks the run as the control', async () => {
    const cell = await settled({ control: true });
    expect(cell?.parameters).toEqual({ hold: 10_000, heal: false });
    expect(cell?.control?.violates).toEqual(['converges']);
    expect((await settled({}))?.control).toBeUndefined();
  });

  test('are overridden by `--set`', async () => {
    const cell = await settled({ short: true, set: ['hold=7s'] });
    expect(cell?.parameters).toEqual({ hold: 7000, heal: true });
  });

  test('`--control` rejects a drill without one', async () => {
    await expect(settleRun(flags({ drills: [mixed], control: true }), {})).rejects.toThrow(
      'mixed has no control. docs/reference/drills.md shows which drills have one.',
    );
  });
});

test('rejects invalid assertions before the start', async () => {
  const broken = join(folder, 'broken.ts');
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'broken', assertions: () => { throw new Error('no such bound'); } }, async () => {});`;
  writeFileSync(broken, source);
  await expect(settleRun(flags({ drills: [broken] }), {})).rejects.toThrow(
    `Cannot run ${broken}:2: no such bound`,
  );
});

test('a drill can derive its cluster and load from its parameters', async () => {
  const made = join(folder, 'made.ts');
  const source = `import { duration, scenario } from 'etcd-drill';
export default scenario({
  summary: 'made',
  parameters: { heartbeat: duration('20ms', 'how often'), election: duration('200ms', 'how long') },
  cluster: ({ heartbeat, election }) => ({ heartbeatMs: heartbeat, electionMs: election }),
  load: ({ heartbeat }) => ({ clients: heartbeat - 500 }),
  assertions: [],
}, async () => {});`;
  writeFileSync(made, source);
  const set = ['heartbeat=501ms', 'election=9s'];
  const { cells } = await settleRun(flags({ drills: [made], set }), {});
  expect(cells.map(({ spec }) => [spec.heartbeatMs, spec.electionMs])).toEqual([[501, 9000]]);
  await expect(settleRun(flags({ drills: [made] }), {})).rejects.toThrow('load.clients is -480');
});

test('rejects an invalid load before the start', async () => {
  const idle = join(folder, 'idle.ts');
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'idle', load: { clients: 0 }, assertions: [] }, async () => {});`;
  writeFileSync(idle, source);
  await expect(settleRun(flags({ drills: [idle] }), {})).rejects.toThrow(
    'Invalid load: load.clients is 0: Too small: expected number to be >=1.',
  );
});

test('accepts `cluster: { members: 3 }`, which is the size anyway', async () => {
  const usual = join(folder, 'usual-size.ts');
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'sized', cluster: { members: 3 }, assertions: [] }, async () => {});`;
  writeFileSync(usual, source);
  await expect(settleRun(flags({ drills: [usual] }), {})).resolves.toMatchObject({
    cells: [{ spec: { members: 3 } }],
  });
});

test.each([
  ['members: 5', 'cluster.members is 5, but the size belongs to `matrix: { members: [5] }`.'],
  ['kubernetes: true', 'cluster.kubernetes has no effect in a scenario: use `--kubernetes`.'],
])('rejects `cluster: { %s }`, which would have no effect', async (field, message) => {
  const sized = join(folder, `${field.split(':')[0]}.ts`);
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'sized',
  cluster: { ${field} }, assertions: [] }, async () => {});`;
  writeFileSync(sized, source);
  await expect(settleRun(flags({ drills: [sized] }), {})).rejects.toThrow(
    `Cannot run ${sized}:3: ${message}`,
  );
});

describe('cluster sizes', () => {
  test('are the first documented one, all of them, or the given one', async () => {
    const sizes = async (changed: Partial<RunFlags>, config = {}) =>
      (await settleRun(flags(changed), config)).cells.map(({ spec }) => spec.members);
    expect(await sizes({})).toEqual([3]);
    expect(await sizes({ matrix: true })).toEqual([3, 5, 7]);
    expect(await sizes({ matrix: true }, { members: 3 })).toEqual([3, 5, 7]);
    expect(await sizes({ members: [4, 5, 4] })).toEqual([4, 5]);
  });
});

test('`--power-cuts` adds disks that can be cloned, except for drills that damage data themselves', async () => {
  const changed = { drills: ['partition', 'corruption'], 'power-cuts': 5 };
  const [partition, corruption] = (await settleRun(flags(changed), {})).cells;
  expect(partition).toMatchObject({
    id: 'partition power-cuts=5 members=3 etcd=3.7.5',
    cell: { powerCuts: 5 },
    spec: { disks: { cloneable: true } },
    notices: [],
  });
  expect(corruption?.cell.powerCuts).toBeUndefined();
  expect(corruption).toMatchObject({
    id: 'corruption members=3 etcd=3.7.5',
    spec: { disks: { cloneable: false } },
    notices: ['`--power-cuts` is ignored: the drill damages data itself.'],
  });
});

test.for([
  [{ GITHUB_RUN_ID: '71' }, 71],
  [{ CI_PIPELINE_ID: '72' }, 72],
  [{ BUILDKITE_BUILD_NUMBER: '73' }, 73],
  [{ BUILD_TAG: 'jenkins-etcd-drills-74' }, 74],
  [{ BUILD_TAG: 'v2' }, 1],
  [{}, 1],
] as const)(
  'the shards of a pipeline have one seed, and the next pipeline another: %j',
  ([env, seed]) => {
    expect(seedOfPipeline(env)).toBe(seed);
  },
);

describe('`--cluster`', () => {
  const settled = async (drill: string, ...cluster: string[]) =>
    (await settleRun(flags({ drills: [drill], cluster }), {})).cells[0];

  test('sets fields of the cluster, and names the cell', async () => {
    expect(await settled('kill', 'snapshotCount=500', 'electionMs=2000')).toMatchObject({
      id: 'kill members=3 etcd=3.7.5 snapshotCount=500 electionMs=2000',
      spec: { snapshotCount: 500, electionMs: 2000 },
      notices: [],
    });
  });

  test('leaves alone what the drill is about, and says so', async () => {
    expect(await settled('lagging-follower', 'snapshotCount=5000', 'maxWals=2')).toMatchObject({
      id: 'lagging-follower members=3 etcd=3.7.5 maxWals=2',
      spec: { snapshotCount: 100, maxWals: 2 },
      notices: [
        '`--cluster snapshotCount=5000` is ignored: lagging-follower sets this field itself.',
      ],
    });
  });

  test('adds up repeated flags of etcd, and names one that the drill overrules', async () => {
    const extraFlags = ['--log-level=debug', '--corrupt-check-time=1h'];
    const given = extraFlags.map((flag) => `extraFlags=["${flag}"]`);
    const cell = await settled('kill', ...given);
    expect(cell?.spec.extraFlags).toEqual(extraFlags);
    const own = { extraFlags: ['--corrupt-check-time=2s'] };
    expect(applyFields(own, { extraFlags }).ignored).toEqual(given.slice(1));
    expect(applyFields(own, { extraFlags }).cluster.extraFlags).not.toContain(extraFlags[1]);
    const gate = (name: string) => ({ extraFlags: [`--feature-gates=${name}=true`] });
    expect(applyFields(gate('A'), gate('B')).ignored).toEqual([]);
    const both = { extraFlags: ['--feature-gates=InitialCorruptCheck=false,B=true'] };
    expect(applyFields({ extraFlags: ['--initial-corrupt-check=true'] }, both)).toMatchObject({
      cluster: { extraFlags: ['--feature-gates=B=true', '--initial-corrupt-check=true'] },
      applied: ['extraFlags=["--feature-gates=B=true"]'],
      ignored: ['extraFlags=["--feature-gates=InitialCorruptCheck=false"]'],
    });
  });

  test('keeps the portable flags of the user beside those of the drill', async () => {
    const cell = await settled('chaos', 'portableFlags=["--initial-corrupt-check=true"]');
    expect(cell?.spec.portableFlags).toEqual([
      '--initial-corrupt-check=true',
      '--compaction-batch-limit=100',
    ]);
  });

  test('adds flags of etcd to those of the drill', async () => {
    const cell = await settled('corruption', 'extraFlags=["--metrics=extensive"]');
    expect(cell?.spec).toMatchObject({
      extraFlags: ['--metrics=extensive'],
      portableFlags: ['--initial-corrupt-check=true'],
    });
    const other = await settled(
      'corruption',
      'extraFlags=["--feature-gates=InitialCorruptCheck=false"]',
    );
    expect(other?.spec.extraFlags).toEqual([]);
  });

  test.each([
    ['snapshotCont=5', 'cluster has no field `snapshotCont`, did you mean `snapshotCount`.'],
    ['members=5', '`--cluster members=…` has its own flag: use `--members`.'],
    ['maxWals', '`--cluster maxWals`: expected FIELD=VALUE, for example electionMs=5000.'],
  ])('rejects %s', async (field, message) => {
    await expect(settled('kill', field)).rejects.toThrow(message);
  });
});

describe('`--kubernetes`', () => {
  const settle = (...drills: string[]) => settleRun(flags({ drills, kubernetes: true }), {});

  test('publishes a port for API servers, and names the cell', async () => {
    const { cells } = await settle('partition');
    expect(cells[0]).toMatchObject({
      id: 'partition kubernetes members=3 etcd=3.7.5',
      spec: { kubernetes: true },
      cell: { kubernetes: true },
    });
  });

  test('is refused with the reason by drills that cannot work with it', async () => {
    await expect(settle('certificate-rotation')).rejects.toThrow(
      'certificate-rotation does not work with `--kubernetes`: an API server reads the certificates of etcd only when it starts.',
    );
    await expect(settle('auth')).rejects.toThrow('API servers have no password for etcd');
  });
});
