import pTimeout from 'p-timeout';

/** Holds back new operations of the clients while an epoch begins, or a scenario wants them idle. */
export interface Gate {
  /** Pending operations finish. Returns a function that releases this hold; the gate opens after the last one. */
  hold(): () => void;
  /** Resolves when operations may start, or when `signal` aborts. */
  passed(signal?: AbortSignal): Promise<void>;
}

export function openGate(): Gate {
  let held: PromiseWithResolvers<void> | undefined;
  const holders = new Set<() => void>();
  return {
    hold() {
      held ??= Promise.withResolvers();
      const release = (): void => {
        holders.delete(release);
        if (holders.size > 0) return;
        held?.resolve();
        held = undefined;
      };
      holders.add(release);
      return release;
    },
    async passed(signal) {
      if (held === undefined || signal?.aborted === true) return;
      if (signal === undefined) return held.promise;
      const wait = { milliseconds: Number.POSITIVE_INFINITY, signal };
      await pTimeout(held.promise, wait).catch(() => undefined); // aborted
    },
  };
}
