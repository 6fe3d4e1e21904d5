import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { DrillError } from '../../lib/errors.ts';
import { readHealth } from '../health.ts';
import type { Member } from '../member.ts';
import type { Attachment } from './attach-cluster.ts';
import type { IdentifiedMember } from './identify-members.ts';
import { peerUrlOf } from './peer-address.ts';

/** A member of which only the client port is known. Everything that needs its machine is refused. */
export async function attachEndpoint(
  { name, info, status, target }: IdentifiedMember,
  { undo }: Pick<Attachment, 'undo'>,
): Promise<Member> {
  const refuse = (): Promise<never> => Promise.reject(new DrillError(onlyEndpoint(name)));
  const client = await beginDisposable(undo, `disconnect from ${name}`, async () =>
    openClient(target),
  );
  return {
    name,
    address: target.address,
    container: target.address,
    session: { run: refuse, must: refuse, [Symbol.asyncDispose]: async () => undefined },
    etcdContainer: target.address,
    tools: refuse,
    clientAddress: target.address,
    hasTls: target.tls !== undefined,
    peerUrl: peerUrlOf(info),
    client,
    application: target,
    admin: openAdmin(client),
    image: { reference: target.address, version: status.version, source: 'running cluster' },
    state: 'running',
    process: refuse,
    ending: refuse,
    health: () => readHealth(client),
    hasNoShell: true,
    hasNoLog: true,
    logExcerpt: () => [],
    start: refuse,
    stop: refuse,
    kill: refuse,
    pause: refuse,
    resume: refuse,
    record: () => undefined,
    restart: refuse,
    discard: refuse,
    renewCertificates: refuse,
    addAccess: refuse,
    files: refuse,
    tool: refuse,
    [Symbol.asyncDispose]: async () => undefined,
  };
}

const onlyEndpoint = (name: string): string =>
  `drill knows only the client port of ${name}, so it can neither stop nor break it. Name its container or host in the cluster file.`;
