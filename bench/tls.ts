import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { median } from 'simple-statistics';
import { quantity } from '../src/lib/format.ts';
import { figureKinds, figuresOf } from '../src/report/matrix/figures.ts';
import { readRuns } from '../src/report/matrix/results.ts';

/** `npm run bench:tls`: what TLS and authentication cost, compared with the same drills without them. */
const rounds = 3;
const kinds = { without: [], with: ['--tls', '--auth'] } as const;
const order = ['without', 'with', 'with', 'without'] as const;

await using folder = await mkdtempDisposable(join(tmpdir(), 'drill-tls-'));
for (let run = 0; run < rounds * 2; run++) {
  const kind = order[run % order.length] ?? 'with';
  const words = ['throughput', 'partition', '--short', '--workers', '1', ...kinds[kind]];
  await execa('./drill', ['run', ...words, '--output', join(folder.path, kind)], { reject: false });
}
const [plain, secured] = await Promise.all(
  (['without', 'with'] as const).map((kind) => readRuns([join(folder.path, kind)])),
);
const duration = { label: 'Duration of `partition --short`', unit: 'ms' } as const;
const rows = [
  ...figureKinds.map(({ name, label, unit }) => ({
    label,
    unit,
    of: (runs: typeof plain = []) => runs.flatMap(({ json }) => figuresOf(json)[name] ?? []),
  })),
  {
    ...duration,
    of: (runs: typeof plain = []) =>
      runs.filter(({ json }) => json.drill === 'partition').map(({ json }) => json.durationMs),
  },
];
for (const { label, unit, of } of rows) {
  const [before, after] = [of(plain), of(secured)];
  if (before.length === 0 || after.length === 0) continue;
  const [was, is] = [median(before), median(after)];
  console.log(
    `${label}: ${quantity(was, unit)}, secured ${quantity(is, unit)} (× ${(is / was).toFixed(2)})`,
  );
}
