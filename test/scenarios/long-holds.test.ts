import { expect, test } from 'vitest';
import { settled } from '../../src/run/cells.ts';
import diskStall from '../../src/scenarios/disk-stall.ts';
import powerLoss from '../../src/scenarios/power-loss.ts';
import slowDisk from '../../src/scenarios/slow-disk.ts';
import walDisk from '../../src/scenarios/wal-disk.ts';

const parameters = { hold: 7_200_000, wal: 'own' } as never;

test.each([
  ['disk-stall', settled(diskStall.definition.cluster ?? {}, { parameters })],
  ['power-loss', settled(powerLoss.definition.cluster ?? {}, { parameters })],
  ['slow-disk', settled(slowDisk.definition.cluster ?? {}, { parameters })],
  ['wal-disk', settled(walDisk.definition.cluster ?? {}, { parameters })],
])('with a long hold, the disks of %s have room for all WAL files', (_, { disks }) => {
  expect(disks?.wal ?? disks?.data).toBeGreaterThan(10 * 64_000_000);
});

test('wal-disk allows for both of its holds', () => {
  const given = { parameters: { hold: 600_000, wal: 'own' } as never };
  expect(settled(walDisk.definition.cluster ?? {}, given).disks?.wal).toBeGreaterThan(
    10 * 64_000_000,
  );
});
