import { DrillError } from '../../lib/errors.ts';
import { peekSnapshot } from './open-snapshot.ts';

/** The only member of a snapshot that `restore --prepare` has written. Every restore replaces the members. */
export const preparedMember = { name: 'prepared-by-drill', peerUrls: ['http://localhost:2380'] };

/** Whether `restore --prepare` has written this file. Its data is older than its date, so it is never the newest backup. */
export function isPrepared(path: string): boolean {
  try {
    return peekSnapshot({ path })?.members[0]?.name === preparedMember.name;
  } catch (error) {
    if (error instanceof DrillError) return false; // a damaged file may be any backup
    throw error;
  }
}
