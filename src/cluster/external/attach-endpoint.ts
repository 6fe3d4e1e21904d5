import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { beginDisposable } from '../../lib/begin.ts';
import { DrillError } from '../../lib/errors.ts';
import { readHealth } from '../health.ts';
import type { Member } from '../member.ts';
import { noAbilities } from './abilities.ts';
import type { Attachment } from './attachment.ts';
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
    ...noAbilities(refuse),
    name,
    address: target.address,
    container: target.address,
    etcdContainer: target.address,
    clientAddress: target.address,
    hasTls: target.tls !== undefined,
    peerUrl: peerUrlOf(info),
    client,
    application: target,
    admin: openAdmin(client),
    image: { reference: target.address, version: status.version, source: 'running cluster' },
    state: 'running',
    health: () => readHealth(client),
    hasNoShell: true,
    hasNoLog: true,
    logExcerpt: () => [],
    record: () => undefined,
    [Symbol.asyncDispose]: async () => undefined,
  };
}

const onlyEndpoint = (name: string): string =>
  `drill knows only the client port of ${name}, so it can neither stop nor break it. Name its container or host in the cluster file.`;
