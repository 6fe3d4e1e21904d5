import { amount } from '../lib/format.ts';

/** About a backup of a cluster whose index has keys that its database has lost. */
export const lacksKeys = (lostKeys: number): string =>
  `lacks ${amount(lostKeys, 'key')} that etcd still counted`;
