import { messageOf } from '../../../lib/errors.ts';
import { keepLease, warnLost } from '../../leases/lease.ts';
import type { Session } from '../../session.ts';
import type { MemberAttachment } from '../attachment.ts';
import { rememberState } from '../compare-state.ts';
import { findPod, type PodName } from './api.ts';
import { startEphemeral } from './ephemeral.ts';
import { networkContainer, openPodShell } from './network-container.ts';

/** A shell in the network of a member's pod. Only a drill that uses it adds a container. */
export interface PodShell {
  /** Before `open`, its first command opens it. */
  readonly session: Session;
  /** The name of its container. */
  readonly container: string;
  /** Makes sure that `session` is a shell in the current instance of the pod. */
  open(): Promise<void>;
  /** Throws if a fault is still there. */
  close(): Promise<void>;
}

interface Opened {
  readonly container: string;
  readonly session: Session;
  close(): Promise<void>;
}

export function podShell(name: string, where: PodName, context: MemberAttachment): PodShell {
  let opened: Opened | undefined;
  let opening: Promise<Opened> | undefined;
  const current = async (): Promise<Opened> => {
    if (opened && !(await opened.session.isVoid?.())) return opened;
    opening ??= openShell(name, where, context).finally(() => (opening = undefined));
    const next = await opening;
    if (opened !== next) await opened?.close();
    return (opened = next);
  };
  const unopened: Session = {
    run: async (...command) => (await current()).session.run(...command),
    must: async (...command) => (await current()).session.must(...command),
    [Symbol.asyncDispose]: async () => undefined,
  };
  return {
    get session() {
      return opened?.session ?? unopened;
    },
    get container() {
      return opened?.container ?? '';
    },
    open: async () => void (await current()),
    close: async () => opened?.close(),
  };
}

async function openShell(name: string, where: PodName, context: MemberAttachment): Promise<Opened> {
  const { log, nowMs, write } = context;
  const uid = (await findPod(where))?.metadata.uid;
  const isVoid = async (): Promise<boolean> => {
    const { metadata } = (await findPod(where)) ?? {};
    return metadata?.uid !== uid || metadata?.deletionTimestamp !== undefined;
  };
  const container = await startEphemeral(where, networkContainer(where));
  await using opening = new AsyncDisposableStack();
  const lost = async (reason: unknown): Promise<void> => {
    if (!(await isVoid().catch(() => false))) warnLost(context)(name, messageOf(reason));
  };
  const [session] = await Promise.all([
    openPodShell(where, container, log).then((each) => opening.use(each)),
    keepLease(openPodShell(where, container), (reason) => void lost(reason)).then((lease) =>
      opening.use(lease),
    ),
  ]);
  session.isVoid = isVoid;
  const warn = (message: string): void => write({ type: 'warning', t: nowMs(), message });
  const compare = await rememberState([{ name, session }], warn);
  const connections = opening.move();
  return {
    container,
    session,
    async close() {
      await using _ = connections;
      if (!(await isVoid())) await compare();
    },
  };
}
