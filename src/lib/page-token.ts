import { randomBytes, timingSafeEqual } from 'node:crypto';

/** The secret in the address of a page, because every user of a machine can reach its loopback. */
export const newToken = (): string => randomBytes(16).toString('hex');

export function isToken(given: string, token: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(token)];
  return a.length === b.length && timingSafeEqual(a, b);
}
