import { DrillError } from '../../lib/errors.ts';
import { hasProgram } from '../setup/run-program.ts';
import { binariesTar } from './binaries-tar.ts';
import type { ImageContext } from './etcd-image.ts';
import { findOrBuild, imageLabels } from './find-or-build.ts';
import { withGoPrograms } from './go-programs.ts';
import { importImage } from './import-image.ts';

/** `k8s.io/kubernetes` is no Go module that others can build, so there is only the part for custom resources. */
const modules = { apiserver: 'k8s.io/apiextensions-apiserver' } as const;
const version = '0.37.2';

/** The id of an image with Kubernetes' API server for custom resources. Builds it if necessary. */
export async function ensureApiServer(context: ImageContext): Promise<string> {
  const { engine } = context;
  const key = `go:${modules.apiserver}@${version}`;
  const title = 'Building an API server of Kubernetes with Go, which takes minutes the first time';
  return findOrBuild(context, { key, title }, async () => {
    if (!hasProgram('go'))
      throw new DrillError(
        '`--kubernetes` and the exercises with Kubernetes need an API server, which drill builds with Go. Install Go (https://go.dev/dl).',
      );
    const { architecture } = engine;
    return withGoPrograms({ modules, version, architecture }, async (files) =>
      importImage(engine, await binariesTar(files), {
        labels: imageLabels(key),
        name: { repo: 'etcd-drill/apiserver', tag: version },
      }),
    );
  });
}
