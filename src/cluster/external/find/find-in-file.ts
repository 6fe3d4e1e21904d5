import { dirname, resolve } from 'node:path';
import { fromHome } from '../../../docker/home-folder.ts';
import { parseClusterFile, readClusterFile } from '../cluster-file.ts';
import { withPaths } from '../save-cluster.ts';
import type { Found } from './found.ts';

/** The members in a cluster file, with paths that stay right if it is saved elsewhere. */
export async function findInFile(path: string): Promise<Found> {
  const places = await readClusterFile(path, process.env);
  const { tls, user } = parseClusterFile(path);
  return {
    places,
    user,
    tls: tls && withPaths(tls, (file) => resolve(dirname(path), fromHome(file))),
  };
}
