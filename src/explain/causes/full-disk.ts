import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { ended } from './ended.ts';

export const fullDisk = ({ ends }: Facts): Finding[] =>
  ends
    .filter(({ reason }) => reason === 'full-disk')
    .map((end) =>
      ended(end, {
        cause: 'full-disk',
        what: 'exited because its disk was full',
        why: 'Its fatal error says that no space was left',
        remedy: "Free space outside etcd's own files, and alert on the free space of that disk",
      }),
    );
