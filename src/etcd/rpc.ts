import {
  fromBinary,
  type DescMessage,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import { authorizedCall } from './authorized-call.ts';
import type { EtcdClient } from './client.ts';
import { EtcdError } from './error.ts';
import type { RpcMethod } from './method.ts';
import { encoded } from './requests.ts';

/** Sends a typed call; throws `EtcdError`. */
export async function rpc<I extends DescMessage, O extends DescMessage>(
  client: EtcdClient,
  method: RpcMethod<I, O>,
  request: MessageInitShape<I>,
  deadlineMs: number,
): Promise<MessageShape<O>> {
  return fromBinary(method.output, await undecodedRpc(client, method, request, deadlineMs));
}

/** The same with the bytes of the answer; also throws for one above `mostBytes`. */
export async function undecodedRpc<I extends DescMessage, O extends DescMessage>(
  client: EtcdClient,
  method: RpcMethod<I, O>,
  request: MessageInitShape<I>,
  deadlineMs: number,
  mostBytes?: number,
): Promise<Buffer> {
  const { path, framed } = encoded(method, request);
  const end = await authorizedCall(client, path, framed, { deadlineMs, mostBytes });
  if (end.kind === 'answer') return end.message;
  throw new EtcdError(method.name, client.target.member, end.failure);
}
