import type { EtcdClient } from '../../../etcd/client.ts';
import { resourceExhausted, watchEvents } from '../../../etcd/watch-events.ts';
import type { SentRevision } from './chain-writer.ts';
import { Interruption } from './interruption.ts';

export interface RevisionWatch extends Disposable {
  /** Since the member last sent anything. */
  silentMs(): number;
}

/**
 * Watches all keys from a revision on, and passes on only whole revisions. `onEnd` gets an `Interruption`, or what
 * `onRevision` has thrown.
 */
export function watchRevisions(
  client: EtcdClient,
  from: number,
  onRevision: (sent: SentRevision) => void,
  onEnd: (error: unknown) => void,
): RevisionWatch {
  let heardMs = performance.now();
  let open: SentRevision | undefined;
  let isEnded = false;
  const end = (error: unknown): void => {
    if (!isEnded) onEnd(error);
    isEnded = true;
  };
  const passOn = (): void => {
    try {
      if (open && !isEnded) onRevision(open);
    } catch (error) {
      end(error);
    }
    open = undefined;
    heardMs = performance.now();
  };
  // Without `fragment`, etcd never splits a revision between two answers.
  const value = { key: Buffer.of(0), rangeEnd: Buffer.of(0), startRevision: BigInt(from) };
  const { close } = watchEvents(
    client,
    { case: 'createRequest', value },
    {
      onEvent(event, message) {
        const { modRevision: revision } = event.kv;
        if (open?.revision !== revision) passOn();
        open ??= { revision, events: [], messages: [] };
        open.events.push(event);
        open.messages.push(message);
      },
      onAnswer({ compactRevision, canceled, cancelReason }) {
        passOn();
        if (compactRevision > 0n)
          end(new Interruption(`it has compacted up to revision ${compactRevision}`, 'compacted'));
        else if (canceled) {
          client.authorization?.forget();
          end(new Interruption(`it canceled the watch: ${cancelReason || 'no reason given'}`));
        }
      },
      onEnd(failure) {
        const isTooLarge = failure?.kind === 'status' && failure.code === resourceExhausted;
        const message = `the watch ended: ${failure?.message ?? 'no reason given'}`;
        end(new Interruption(message, isTooLarge ? 'missing-revision' : undefined));
      },
    },
  );
  return {
    silentMs: () => performance.now() - heardMs,
    [Symbol.dispose]() {
      isEnded = true;
      close();
    },
  };
}
