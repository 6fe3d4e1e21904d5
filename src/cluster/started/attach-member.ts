import type Docker from 'dockerode';
import type { Logger } from 'pino';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, type EtcdImage, labels } from '../../docker/engine.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { DrillError } from '../../lib/errors.ts';
import type { UndoStack } from '../../lib/undo-stack.ts';
import type { JournalEvent } from '../../record/journal/events.ts';
import type { Guardian } from '../guardian.ts';
import { openMemberLog, outputOf } from '../member-log.ts';
import type { Member, MemberState, ToolsOpener } from '../member.ts';
import type { Session } from '../session.ts';
import { refuseOwnedFlags } from '../spec.ts';
import { readAccess } from './access-files.ts';
import { type MemberContext, createMember } from './create-member.ts';
import { diskOf } from './disks.ts';
import { openFilesLimit } from './etcd-container.ts';
import { type RunIdentity, nameOf } from './naming.ts';
import { sameOptions, originalLabel, originalOptions } from './original-options.ts';
import type { Sandbox } from './sandbox.ts';
import { accessFrom } from './security.ts';
import { reachSidecar } from './sidecar.ts';

export interface Attachment {
  readonly engine: Engine;
  readonly run: string;
  /** The owner of the lease that is kept in the run's containers: the id of the fault. */
  readonly owner: string;
  /** After this time a fault is reverted automatically. */
  readonly heldAtMostMs: number;
  /** Removes all containers that it creates. */
  readonly temporary: boolean;
  readonly log: Logger;
  readonly nowMs: () => number;
  readonly write: (event: JournalEvent) => void;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
  readonly guardian: Guardian;
}

interface MemberAttachment extends Attachment {
  readonly identity: RunIdentity;
  readonly helper: Session;
  readonly tools: ToolsOpener;
}

export async function attachMember(
  name: string,
  { etcd, sidecar }: { readonly etcd: Docker.Container; readonly sidecar: Docker.Container },
  attachment: MemberAttachment,
): Promise<Member> {
  const { engine, undo, nowMs, write } = attachment;
  const access = accessFrom(await readAccess(engine, nameOf(attachment.identity, name)));
  const sandbox = await beginDisposable(undo, `close the session with ${name}`, () =>
    attachSandbox(name, sidecar, access.tls ? 'https' : 'http', attachment),
  );
  const info = await docker(engine, `inspect ${sandbox.etcdName}`, () => etcd.inspect());
  const image: EtcdImage = {
    reference: info.Config.Image,
    version: info.Config.Labels[labels.version] ?? '',
    source: info.Config.Labels[labels.source] ?? '',
  };
  const log = await beginDisposable(undo, `close the log of ${name}`, () =>
    openMemberLog(name, undefined, nowMs, write),
  );
  await log.follow(outputOf(etcd));
  const usual = originalOptions(info) ?? sameOptions(info);
  /** Recreates the container as the run created it, with additional flags. */
  const plan: MemberContext['plan'] = async (
    chosen,
    { flags = [], command: other, joining, openFiles } = {},
  ) => {
    refuseOwnedFlags('restart', flags);
    if (chosen.reference !== image.reference || joining || other)
      throw new DrillError(
        `Only the run itself can change the version, membership or command line of ${name}.`,
      );
    const command = [usual.Entrypoint ?? []].flat();
    const changed = {
      ...usual,
      Entrypoint: [...command, ...flags],
      Labels: { ...usual.Labels, ...originalLabel(command) },
      HostConfig: {
        ...usual.HostConfig,
        ...(openFiles === undefined ? {} : { Ulimits: [openFilesLimit(openFiles)] }),
      },
    };
    const options = flags.length === 0 && openFiles === undefined ? usual : changed;
    return () =>
      docker(engine, `create ${sandbox.etcdName}`, () => engine.docker.createContainer(options));
  };
  return beginDisposable(undo, `disconnect from ${name}`, () =>
    createMember(
      sandbox,
      image,
      {
        engine,
        nowMs,
        write,
        log,
        plan,
        guardian: attachment.guardian,
        security: { root: access, application: access },
        newAccess: () =>
          Promise.reject(
            new DrillError(`Only the run itself can renew the certificates of ${name}.`),
          ),
      },
      { container: etcd, state: stateOf(info.State) },
    ),
  );
}

function stateOf({ Paused, Running }: { Paused: boolean; Running: boolean }): MemberState {
  if (Paused) return 'paused';
  return Running ? 'running' : 'exited';
}

async function attachSandbox(
  name: string,
  container: Docker.Container,
  scheme: 'http' | 'https',
  { engine, identity, helper, tools, log }: MemberAttachment,
): Promise<Sandbox> {
  const inspected = docker(engine, `inspect the sidecar of ${name}`, () => container.inspect());
  const [sidecar, { Config }, { Volumes }] = await Promise.all([
    reachSidecar(engine, identity, name, container, log),
    inspected,
    docker(engine, `find the disks of ${name}`, () =>
      engine.docker.listVolumes({ filters: { label: [`${labels.run}=${identity.run}`] } }),
    ),
  ]);
  const isDisk = (use: 'data' | 'wal'): boolean =>
    Volumes.some(
      (volume) =>
        volume.Name === nameOf(identity, `${name}-${use}`) && volume.Labels[labels.kind] === 'disk',
    );
  const zone = Config.Labels[labels.zone];
  const wal = nameOf(identity, `${name}-wal`);
  return {
    name,
    address: sidecar.address,
    peerUrl: `${scheme}://${sidecar.address}:2380`,
    clientAddress: sidecar.clientAddress,
    sidecar: container,
    sidecarName: nameOf(identity, `${name}-net`),
    etcdName: nameOf(identity, name),
    session: sidecar.session,
    volumes: { data: nameOf(identity, `${name}-data`), ...(isDisk('wal') ? { wal } : {}) },
    ...(isDisk('data') ? { disk: diskOf(identity, helper, name, 'data') } : {}),
    ...(isDisk('wal') ? { walDisk: diskOf(identity, helper, name, 'wal') } : {}),
    ...(zone === undefined ? {} : { zone }),
    tools,
    [Symbol.asyncDispose]: () => sidecar.session[Symbol.asyncDispose](),
  };
}
