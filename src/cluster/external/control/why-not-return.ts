import { posix } from 'node:path';
import type { Engine } from '../../../docker/engine.ts';
import { dataFolderOf, type EtcdInvocation, logFolderOf } from '../../../etcd/settings.ts';
import { quoted } from '../../../lib/advice.ts';
import type { Session } from '../../session.ts';
import { whyStopEmpties } from '../container-data.ts';
import type { Container, Unit } from '../describe/description.ts';
import { inspectMember } from '../find-containers.ts';
import { mountsOfUnit } from '../host-service.ts';
import { whyDataIsLost, whyRemoved } from '../limits.ts';

/** Why a container, or its data, would not return after a stop. It need not run, and its files may be damaged. */
export async function whyContainerNotReturn(
  engine: Engine,
  { container }: Container,
  invocation: EtcdInvocation,
): Promise<string | undefined> {
  const info = await inspectMember(engine, container);
  return whyRemoved(info) ?? (await whyStopEmpties(engine, info, invocation));
}

/** The same for a unit, whose folders systemd may empty. */
export async function whyUnitNotReturn(
  session: Session,
  { unit, workingFolder }: Unit,
  invocation: EtcdInvocation,
): Promise<string | undefined> {
  const shown = await session.must(
    `systemctl show -p BindPaths -p PrivateTmp -p RuntimeDirectory -p RuntimeDirectoryPreserve ${quoted(unit)}`,
  );
  const folders = [dataFolderOf(invocation), logFolderOf(invocation)];
  return whyDataIsLost(
    folders.map((folder) => posix.resolve(workingFolder, folder)),
    mountsOfUnit(shown.split('\n')),
  );
}
