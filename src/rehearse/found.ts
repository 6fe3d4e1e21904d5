import { EtcdError } from '../etcd/error.ts';
import { DrillError } from '../lib/errors.ts';
import type { Found } from '../record/rehearsal.ts';

/** Keeps the reason of an expected error; throws any other. */
export async function found<T>(ask: () => Promise<T>): Promise<Found<T>> {
  try {
    return { kind: 'found', value: await ask() };
  } catch (error) {
    if (!(error instanceof EtcdError || error instanceof DrillError)) throw error;
    return { kind: 'unknown', reason: error.message };
  }
}
