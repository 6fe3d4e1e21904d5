import { connectEngine } from '../../docker/connect-engine.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { type EtcdContainer, inspectMember, reach } from './find-containers.ts';
import type { MemberLocation } from './identify-members.ts';
import { readInvocation } from './read-invocation.ts';

/** Where a member is now. Docker may choose another address or port at every start of a container. */
export async function targetNow({ target, container, host }: MemberLocation): Promise<EtcdTarget> {
  if (container === undefined || host !== undefined) return target;
  const { address } = await locateContainer(container);
  return { ...target, address, ...(target.member === target.address && { member: address }) };
}

export async function locateContainer(container: string): Promise<EtcdContainer> {
  const engine = await connectEngine({ env: process.env });
  const info = await inspectMember(engine, container);
  return reach(info, engine, await readInvocation(engine, info));
}
