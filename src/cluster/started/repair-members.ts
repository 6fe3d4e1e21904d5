import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import { containersOf } from '../../docker/containers-of.ts';
import { docker, unlessDone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import { unmountKept, withTimeout, deviceOf } from '../member-disk.ts';
import { type Session, openSession } from '../session.ts';
import { writeErrors, testWrite } from '../test-write.ts';
import { findHelper } from './helper.ts';
import { originalOptions } from './original-options.ts';
import { replaceContainer } from './replace-container.ts';

export interface RepairedMember {
  readonly member: string;
  readonly done: string;
}

const startsWithinMs = 15_000;
const staysForMs = 1500;

/** Repairs every member of a run that is paused, down, has changed settings, or has a read-only disk. */
export async function repairMembers(engine: Engine, run: string): Promise<RepairedMember[]> {
  const repaired = await Promise.all(
    (await containersOf(engine, run)).map(async ({ kind, member, container }) => {
      if (kind !== 'etcd') return [];
      const done = await docker(engine, `repair ${member}`, () =>
        repair(engine, run, member, container),
      );
      return done === undefined ? [] : [{ member, done }];
    }),
  );
  return repaired.flat().toSorted((a, b) => a.member.localeCompare(b.member));
}

/** Reverts and repairs run in the sidecars, which somebody may have paused along with the members. */
export async function resumeSidecars(engine: Engine, run: string): Promise<void> {
  for (const { kind, name, container, isPaused } of await containersOf(engine, run))
    if (isPaused && kind !== 'etcd')
      await docker(engine, `resume ${name}`, () => unlessDone(container.unpause()));
}

async function repair(
  engine: Engine,
  run: string,
  member: string,
  container: Docker.Container,
): Promise<string | undefined> {
  const info = await container.inspect();
  if (info.State.Paused) await unlessDone(container.unpause());
  const wasStopped = info.State.Running && (await continued(engine, info));
  const usual = originalOptions(info);
  if (usual) {
    const create = (): Promise<Docker.Container> => engine.docker.createContainer(usual);
    await staysUp(engine, await replaceContainer(engine, container, create));
    return 'restarted with its original settings';
  }
  if (!info.State.Running) {
    await checkDisks(engine, run, member); // a disk error may be why it exited
    await staysUp(engine, container);
    return 'started';
  }
  if (await refusesWrites(engine, run, member)) {
    await container.stop();
    await checkDisks(engine, run, member);
    await staysUp(engine, container);
    return 'restarted after a file system check';
  }
  return info.State.Paused || wasStopped ? 'resumed' : undefined;
}

/** Whether etcd was stopped by a signal. Docker does not show that. */
async function continued(engine: Engine, info: Docker.ContainerInspectInfo): Promise<boolean> {
  await using session = await openSidecar(engine, info);
  const count = await session.must('pkill -CONT --count --runstates T -x etcd || [ $? -eq 1 ]');
  return Number(count) > 0;
}

/**
 * Starts etcd and verifies that it listens for peers and still runs a moment later: a member that was removed
 * from its cluster listens first and then exits.
 */
async function staysUp(engine: Engine, container: Docker.Container): Promise<void> {
  await unlessDone(container.start());
  const info = await container.inspect();
  await using session = await openSidecar(engine, info);
  const subject = `the peer port of ${info.Name.slice(1)}`;
  const wait = { subject, withinMs: startsWithinMs, everyMs: 100, code: exitCode.notRemoved };
  await eventually(wait, async () => {
    const listening = await session.must("ss -Hltn 'sport = 2380'");
    return listening.trim() === '' ? undefined : true;
  });
  await pause(staysForMs);
  const { State, Name } = await container.inspect();
  if (State.Running) return;
  throw new DrillError(
    `${Name.slice(1)} started and exited with code ${State.ExitCode}: was it removed from its cluster? See \`docker logs ${Name.slice(1)}\`.`,
    exitCode.notRemoved,
  );
}

function openSidecar(
  engine: Engine,
  { Name, HostConfig }: Docker.ContainerInspectInfo,
): Promise<Session> {
  const sidecar = engine.docker.getContainer((HostConfig.NetworkMode ?? '').split(':')[1] ?? '');
  return openSession(sidecar, `the sidecar of ${Name.slice(1)}`);
}

/** Includes the unmount, on a slow disk. */
const checkedWithinMs = 60_000;

/** Whether a disk of a member rejects writes after an error; not every kernel shows it in `/proc/mounts`. */
async function refusesWrites(engine: Engine, run: string, member: string): Promise<boolean> {
  const helper = await findHelper(engine, run);
  if (!helper) return false; // only `drill clean` can help
  await using session = await openSession(helper, 'the helper');
  const trial = eachDisk(
    run,
    member,
    `at="/tmp/trial-$layer"
  mkdir -p "$at" && mount -t ext4 -o noatime "$device" "$at" || exit 1
  ${testWrite('"$at"')}
  code=$?
  umount "$at" && rmdir "$at"
  [ $code -eq 0 ] || exit $code`,
  );
  const { code } = await session.run(withTimeout(`trial-${member}`, trial));
  return writeErrors[code] !== undefined;
}

/** Checks the file systems of a stopped member, as soon as they are unmounted. */
async function checkDisks(engine: Engine, run: string, member: string): Promise<void> {
  const helper = await findHelper(engine, run);
  if (!helper) return; // only `drill clean` can help
  await using session = await openSession(helper, 'the helper');
  const unmount = unmountKept({ layer: '"$layer"' });
  const script = eachDisk(run, member, `${unmount}; e2fsck -p "$device" || [ $? -eq 1 ] || exit 1`);
  const subject = `the file system check of ${member}`;
  const wait = { subject, withinMs: checkedWithinMs, everyMs: 200, code: exitCode.notRemoved };
  // Fails while the device is mounted anywhere.
  await eventually(
    wait,
    async () => (await session.run(script, checkedWithinMs)).code === 0 || undefined,
  );
}

/** Shell script that runs `body` for each separate disk of a member, with `$layer` and `$device`. */
const eachDisk = (run: string, member: string, body: string): string =>
  `for image in /disks/drill-${run}-${member}-*.img; do
  [ -e "$image" ] || continue
  layer=$(basename "$image" .img) device=${deviceOf('"$image"', '"$layer"')}
  ${body}
done`;
