import { docker, isGone } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import { type Session, openSession } from '../session.ts';
import { confined } from './confined.ts';
import type { Sandbox } from './sandbox.ts';

/**
 * Opens a shell with a member's files while `use` runs, whether etcd runs or not. They are at the same paths as in
 * the etcd container: `/data/etcd`, and `/wal/etcd` if the log is separate. The container has no network and no
 * capability. It exits by itself if drill dies, so that the disks can be unmounted.
 */
export async function withMemberFiles<T>(
  engine: Engine,
  { sidecar, etcdName }: Pick<Sandbox, 'sidecar' | 'etcdName'>,
  use: (files: Session) => Promise<T>,
): Promise<T> {
  const name = `${etcdName}-files`;
  // With the sidecar's labels, so that it is removed with the run.
  const container = await docker(engine, `create ${name}`, async () => {
    const { Config } = await sidecar.inspect();
    return engine.docker.createContainer({
      name,
      Image: Config.Image,
      Entrypoint: ['sh', '-c', whileUsed],
      Labels: { ...Config.Labels, [labels.kind]: 'tools' },
      HostConfig: {
        AutoRemove: true,
        ...confined,
        VolumesFrom: [etcdName],
      },
    });
  });
  try {
    await docker(engine, `start ${name}`, () => container.start());
    await using session = await openSession(container, name);
    await session.must(`: >${opened}`);
    return await use(session);
  } finally {
    await docker(engine, `remove ${name}`, () =>
      container.remove({ force: true }).catch((error: unknown) => {
        if (!isGone(error)) throw error; // it has exited by itself
      }),
    );
  }
}

/** Exists as soon as the shell is open. */
const opened = '/run/opened';

/** Opening a shell takes a while if Docker is busy. */
const openedWithinS = 60;

/** Exits when the shell is closed, because then no other process is left in the container. */
const whileUsed = `
waited=0
while sleep 1; do
  set -- /proc/[0-9]*
  waited=$((waited + 1))
  [ $# -gt 1 ] || { [ ! -e ${opened} ] && [ $waited -lt ${openedWithinS} ]; } || exit
done`;
