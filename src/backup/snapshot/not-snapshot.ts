import { DrillError } from '../../lib/errors.ts';

/** As many bytes tell what kind of file it is. */
export const headBytes = 512;

/** The error for a file that begins with these bytes, which are no database. */
export function notSnapshot(path: string, head: Buffer): DrillError {
  const isTar = head.toString('latin1', 257, 262) === 'ustar';
  const packed = isTar ? 'tar' : packers[head.toString('hex', 0, 2)];
  return new DrillError(
    packed === undefined
      ? `${path} is not an etcd snapshot: it does not begin with a bbolt database. Name the file that \`etcdctl snapshot save\` or \`drill backup\` wrote.`
      : `${path} is packed with ${packed}. Unpack it, and name the file inside.`,
  );
}

/** By their first two bytes. */
const packers: Readonly<Record<string, string>> = {
  '1f8b': 'gzip',
  '504b': 'zip',
  '28b5': 'zstd',
  '502a': 'pzstd',
  fd37: 'xz',
  '425a': 'bzip2',
};
