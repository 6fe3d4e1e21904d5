import { X509Certificate } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { extract, pack } from 'tar-stream';
import type { Engine } from '../../docker/engine.ts';
import { isGone } from '../../docker/docker-errors.ts';
import { accessFolder } from '../tls-flags.ts';

/** Certificates, keys and the password by file name. */
export type AccessFiles = Readonly<Record<string, Buffer>>;

/** Writes certificates and passwords to a member, by default readable only by root. No command or log contains them. */
export async function putAccess(
  container: Docker.Container,
  files: AccessFiles,
  folder = '.',
  mode = 0o600,
): Promise<void> {
  if (Object.keys(files).length === 0) return;
  const tar = pack();
  for (const [name, content] of Object.entries(files))
    tar.entry({ name: `${folder}/${name}`, mode }, content);
  tar.finalize();
  await container.putArchive(Readable.from(tar), { path: accessFolder });
}

/** The files of a member by their paths below `accessFolder`, also while it is stopped; none if its cluster is not secured. */
export async function readAccess(engine: Engine, name: string): Promise<AccessFiles> {
  const files: Record<string, Buffer> = {};
  const entries = extract();
  try {
    (await engine.docker.getContainer(name).getArchive({ path: accessFolder })).pipe(entries);
  } catch (error) {
    if (isGone(error)) return files;
    throw error;
  }
  for await (const entry of entries) {
    const content = await buffer(entry);
    if (entry.header.type === 'file') files[entry.header.name.replace(/^[^/]*\//, '')] = content;
  }
  return files;
}

/** The serial number of the member's certificate, in hexadecimal. */
export const serialOf = ({ 'member.pem': certificate }: AccessFiles): string =>
  certificate === undefined ? '' : new X509Certificate(certificate).serialNumber;
