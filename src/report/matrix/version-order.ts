import semver from 'semver';
import type { RunResult } from './results.ts';

interface Column {
  /** As `--etcd` had it: `3.5.16`, `deb:bookworm`, `dir:./bin`. */
  readonly etcd: string;
  readonly runs: readonly RunResult[];
}

const lastRelease = '999.0.0';

/** Compares values of `--etcd` by the release behind them, oldest first. Unknown releases come last, by name. */
export function byVersion(cells: readonly Column[]): (one: Column, other: Column) => number {
  const columns = Map.groupBy(cells, ({ etcd }) => etcd);
  const releases = new Map(
    [...columns].map(([etcd, own]) => [
      etcd,
      releaseOf({ etcd, runs: own.flatMap(({ runs }) => runs) }),
    ]),
  );
  const rank = ({ etcd }: Column): string => releases.get(etcd) ?? lastRelease;
  return (one, other) =>
    semver.compare(rank(one), rank(other)) ||
    one.etcd.localeCompare(other.etcd, 'en', { numeric: true });
}

/** `3.4.23 (deb:bookworm)`, if the name does not tell the release. */
export function withRelease(column: Column): string {
  const release = releaseOf(column);
  return release === undefined || column.etcd.includes(release)
    ? column.etcd
    : `${release} (${column.etcd})`;
}

/** Mixed versions count as the first of them. Drills that choose their own have none in common. */
function releaseOf({ etcd, runs }: Column): string | undefined {
  if (etcd === 'own') return undefined;
  return [etcd, ...runs.map(({ json }) => json.versions.etcd)]
    .map((text) => semver.valid(text.split(/[ ,]/)[0]?.split(':').at(-1)))
    .find((version) => version !== null);
}
