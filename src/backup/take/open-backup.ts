import type { SnapshotSource } from '../packed/snapshot-source.ts';
import { unpack } from '../packed/unpack.ts';
import { type Manifest, manifestPath, readManifest } from './manifest.ts';

/** A backup with its name, its bytes and its manifest. It is not verified yet. */
export interface OpenedBackup extends SnapshotSource, AsyncDisposable {
  /** Absent for snapshots that `etcdctl` saved. */
  readonly manifest: Manifest | undefined;
  readonly manifestPath: string;
}

/** Opens a file or the standard input, packed or not, with the manifest beside it or the named one. Throws a `DrillError`. */
export async function openBackup(path: string, namedManifest?: string): Promise<OpenedBackup> {
  await using opened = new AsyncDisposableStack();
  // First, because an empty pipe also explains an empty manifest.
  const source = opened.use(await unpack(path));
  const manifest = await readManifest(path, namedManifest);
  opened.move();
  return { ...source, manifest, manifestPath: namedManifest ?? manifestPath(path) };
}
