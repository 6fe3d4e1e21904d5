import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { extract, pack } from 'tar-stream';
import { buildDebianImage, debianBase } from './debian-image.ts';
import { withDebianRootfs } from './debian-rootfs.ts';
import type { EtcdImage } from '../engine.ts';
import { etcdImage, type ImageContext, unfinishedLabels } from './etcd-image.ts';
import { importImage } from './import-image.ts';

export function fromDebian(context: ImageContext, suite: string): Promise<EtcdImage> {
  const recipe = {
    source: `deb:${suite}`,
    tag: `deb-${suite}`,
    title: `Building an image with etcd from Debian ${suite}`,
  };
  return etcdImage(context, recipe, () => make(context, suite));
}

const packages = ['etcd-server', 'etcd-client'];

function make(context: ImageContext, suite: string): Promise<string> {
  const { engine, announce } = context;
  const labels = unfinishedLabels;
  const image = { base: debianBase(suite), packages, labels, tag: `etcd-drill/etcd:deb-${suite}` };
  const rootfs = {
    suite,
    packages,
    variant: 'extract',
    architecture: engine.architecture,
  } as const;
  return buildDebianImage(context, image, () =>
    withDebianRootfs(rootfs, announce, (file) =>
      importImage(engine, etcdFilesOnly(createReadStream(file)), { labels }),
    ),
  );
}

/**
 * Keeps only etcd's programs and the C library of a Debian root file system: the image has no shell or
 * package manager, and a third of the size.
 */
export function etcdFilesOnly(rootfs: Readable): Readable {
  const all = extract();
  const kept = pack();
  const folders = new Set<string>();
  all.on('entry', (header, content, next) => {
    const name = header.name.replace(/^\.\//, '');
    if (wanted.test(name)) {
      folders.add(name.split('/').slice(0, 2).join('/'));
      content.pipe(kept.entry({ ...header, name }, next));
    } else {
      content.on('end', next).resume();
    }
  });
  pipeline(rootfs, all, (error) => {
    if (error) return kept.destroy(error);
    // If Debian merged /lib into /usr, the links are in a package that is left out here.
    for (const folder of ['lib', 'lib64']) {
      if (!folders.has(`usr/${folder}`)) continue;
      kept.entry({ name: folder, type: 'symlink', linkname: `usr/${folder}` });
    }
    kept.finalize();
  });
  return Readable.from(kept);
}

const wanted =
  /^usr\/bin\/etcd(ctl|utl)?$|^(usr\/)?lib(32|64)?\/(.*\/)?(ld|libc|libdl|libpthread|libresolv|librt)[-.].*so/;
