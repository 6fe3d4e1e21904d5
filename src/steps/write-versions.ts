import { setTimeout as pause } from 'node:timers/promises';
import { isOverLimit } from '../facts/is-served.ts';
import { allSettled } from '../lib/all-settled.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { RecordedClient } from '../load/recorded-client.ts';

export interface Versions {
  readonly prefix?: string;
  /** Number of keys that are overwritten repeatedly, 40 by default. */
  readonly keys?: number;
  /** 16 KiB by default. */
  readonly valueBytes?: number;
  /** Total size of all acknowledged values. */
  readonly totalBytes: number;
  /** Spreads the writes over this time; by default as fast as possible. */
  readonly overMs?: number;
  /** Number of concurrent puts, 4 by default. */
  readonly atATime?: number;
}

export interface Written {
  readonly bytes: number;
  readonly puts: number;
  /** Error of the put that was rejected for lack of space. */
  readonly refusedWith?: string;
}

const againAfterMs = 100;
const mostLateMs = 500;
/** Longer than an election plus the deadline of a put. */
const patienceMs = 30_000;

/**
 * Puts unique values until `totalBytes` are acknowledged or etcd runs out of space. Other errors are
 * retried with a new value. Throws (inconclusive) if the values are too large, or no put is acknowledged for 30 s.
 */
export async function writeVersions(client: RecordedClient, versions: Versions): Promise<Written> {
  const { prefix = 'drill/versions/', keys = 40, valueBytes = 16 * 1024 } = versions;
  const { totalBytes, overMs = 0, atATime = 4 } = versions;
  const total = Math.ceil(totalBytes / valueBytes);
  let startMs = performance.now();
  let acknowledgedMs = startMs;
  let next = 0;
  let left = total;
  let puts = 0;
  let refusedWith: string | undefined;
  const writer = async (): Promise<void> => {
    while (left > 0 && refusedWith === undefined) {
      left -= 1;
      const number = next++;
      const waitMs = startMs + (overMs * number) / total - performance.now();
      if (waitMs > 1) await pause(waitMs);
      // Writes that make up for a stall would fill the database before it is compacted.
      else if (waitMs < -mostLateMs) startMs -= waitMs;
      const value = `${prefix}#${number}.`.padEnd(valueBytes, 'x');
      const key = `${prefix}${number % keys}`;
      const outcome = await client.perform({ kind: 'put', key, value });
      if (outcome.status === 'ok') {
        puts += 1;
        acknowledgedMs = performance.now();
        continue;
      }
      const { message } = outcome.error;
      if (message.includes('database space exceeded')) {
        refusedWith ??= message;
        return;
      }
      if (isOverLimit(outcome.error)) throw tooLarge(client, value.length, message);
      if (performance.now() - acknowledgedMs > patienceMs) throw noProgress(client, message);
      left += 1;
      await pause(againAfterMs);
    }
  };
  await allSettled(Array.from({ length: atATime }, writer));
  const written = { puts, bytes: puts * valueBytes };
  return refusedWith === undefined ? written : { ...written, refusedWith };
}

const noProgress = ({ member }: RecordedClient, message: string): DrillError =>
  new DrillError(
    `${member} acknowledged no put for ${formatDuration(patienceMs)}. Last error: "${message}". Check the load of the machine with \`drill doctor\`.`,
    exitCode.inconclusive,
  );

const tooLarge = ({ member }: RecordedClient, bytes: number, message: string): DrillError =>
  new DrillError(
    `${member} rejected a put of ${bytes} bytes: "${message}". Raise \`--max-request-bytes\` of etcd, or write smaller values.`,
    exitCode.inconclusive,
  );

/** For a drill that only needs the data: on a full database, its checks would blame etcd for refused writes. */
export function requireWritten({ refusedWith }: { readonly refusedWith?: string }): void {
  if (refusedWith !== undefined)
    throw new DrillError(
      `etcd rejected the data that the drill needs: ${refusedWith}. Write less, or raise the quota with \`--cluster quotaBytes=<n>\`.`,
      exitCode.inconclusive,
    );
}
