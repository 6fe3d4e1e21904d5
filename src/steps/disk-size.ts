/**
 * The size of a disk that the default load does not fill. etcd keeps five WAL files of 64 MB and preallocates another,
 * which only long runs need room for.
 */
export const diskBytesFor = (holdMs: number): number =>
  (holdMs > 600_000 ? 1200 : 400) * 1024 * 1024;
