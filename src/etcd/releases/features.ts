import gte from 'semver/functions/gte.js';
import minorOf from 'semver/functions/minor.js';

/** The first release with a feature in each minor version that got it later. All newer minor versions have it. */
export const features = {
  learners: ['3.4.0'],
  'watch fragments': ['3.4.0'],
  'watch progress requests': ['3.4.0'],
  /** `--listen-client-http-urls` */
  'port for HTTP clients': ['3.4.25', '3.5.8'],
  /** `--bump-revision` and `--mark-compacted` of a restore. */
  'raised revisions': ['3.4.27', '3.5.10'],
  /** `etcdutl check v2store` reads the log, and not only the snapshot. */
  'check for v2 data in the log': ['3.5.32'],
  /** By Go 1.18. */
  'refusal of SHA-1 signatures': ['3.4.25', '3.5.8'],
  /** By Go 1.23. */
  'refusal of negative serial numbers': ['3.4.36', '3.5.19'],
  /** By Go 1.24. */
  'refusal of repeated policies': ['3.4.38', '3.5.23', '3.6.5'],
  /** `--peer-cert-allowed-cn` is split at commas. */
  'lists of allowed names': ['3.5.15'],
  /** Earlier releases also read PEM, and version 1. */
  'refusal of old revocation lists': ['3.6.0'],
  /** Earlier releases read the log from the newest `*.snap` file on, and without one from its beginning. */
  'start without a snapshot file': ['3.7.0'],
  '--v2-deprecation=write-only-skip-check': ['3.5.32', '3.6.13'],
} as const satisfies Readonly<Record<string, readonly string[]>>;
export type Feature = keyof typeof features;

/** Flags that came with a patch release. Those that only releases with known data loss lack are left out. */
export const flagsLackedBy = (version: string): Feature[] =>
  (Object.keys(features) as Feature[]).filter(
    (feature) => feature.startsWith('--') && !supports(version, feature),
  );

/** Whether a version of etcd has a feature. */
export function supports(version: string, feature: Feature): boolean {
  const since: readonly string[] = features[feature];
  const own = since.find((release) => minorOf(release) === minorOf(version));
  return own === undefined ? since.every((release) => gte(version, release)) : gte(version, own);
}
