/** Used without `--etcd`: the newest stable release. */
export const defaultEtcdVersion = '3.7.5';

/** The etcd version in each stable Debian release. */
export const debianEtcdVersions = {
  bullseye: '3.3.25',
  bookworm: '3.4.23',
  trixie: '3.5.16',
} as const;

/** Used if no source has the default version. */
export const newestDebianSuite = 'trixie';

/** The official images of a release, in the order in which they are tried. */
export const publishedImages = (version: string): string[] => [
  `gcr.io/etcd-development/etcd:v${version}`,
  `quay.io/coreos/etcd:v${version}`,
];
