import { expect, test } from 'vitest';
import { whyUnitNotReturn } from '../../../src/cluster/external/control/why-not-return.ts';
import type { Session } from '../../../src/cluster/session.ts';
import { withFlags } from '../../../src/etcd/settings.ts';

const unit = { kind: 'unit', host: 'a', unit: 'etcd.service', workingFolder: '/run/etcd' } as const;
const shown = 'BindPaths=\nPrivateTmp=yes\nRuntimeDirectory=etcd\nRuntimeDirectoryPreserve=no\n';
const session = { must: async () => shown } as unknown as Session;

test.for([
  ['/var/lib/etcd', undefined],
  ['/tmp/etcd', 'its data in /tmp/etcd is in /tmp, which systemd empties when it stops the unit'],
  [
    'data',
    'its data in /run/etcd/data is in /run/etcd, which systemd empties when it stops the unit',
  ],
] as const)('a repair asks whether systemd empties the data folder %s', async ([folder, why]) => {
  expect(await whyUnitNotReturn(session, unit, withFlags([`--data-dir=${folder}`]))).toBe(why);
});
