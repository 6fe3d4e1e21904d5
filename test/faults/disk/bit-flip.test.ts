import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { bitFlip } from '../../../src/faults/disk/bit-flip.ts';

/** A WAL frame of 24 bytes: the length, a record of 9 bytes, and 7 of padding. */
const frame = Buffer.from(`0900000000000087${'aa'.repeat(9)}${'00'.repeat(7)}`, 'hex');

test.for([
  [0, 16],
  [50, 16],
  [60, 40],
  [99, 40],
] as const)(
  'at %d percent of a WAL, byte %d is flipped, which a checksum covers',
  async ([percent, offset]) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'drill-wal-'));
    const path = join(folder.path, '0.wal');
    const wal = Buffer.concat([frame, frame, Buffer.alloc(100)]);
    writeFileSync(path, wal);
    const must = async (script: string): Promise<string> =>
      execFileSync('sh', ['-c', script.replace(/ls -t .*? 2>/, 'ls -t *.wal 2>')], {
        cwd: folder.path,
        encoding: 'utf8',
      });
    const member = { name: 'm1', files: (use: (session: object) => unknown) => use({ must }) };
    const fault = await bitFlip(member as unknown as Member, { file: 'wal', percent }).prepare(
      'f1',
    );
    await fault.inject();
    expect(readFileSync(path).findIndex((byte, at) => byte !== wal[at])).toBe(offset);
  },
);
