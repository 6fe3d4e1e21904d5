import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { expect, test } from 'vitest';
import type { Engine } from '../../src/docker/engine.ts';
import { followProgress } from '../../src/docker/progress.ts';

const engine = { docker: new Docker() } as Engine;

test.for([{ error: 'no space left' }, { errorDetail: { message: 'no space left' } }])(
  'a pull fails with the error of old and new engines: %j',
  async (event) => {
    const stream = Readable.from([`{"status":"Pulling"}\n${JSON.stringify(event)}\n`]);
    await expect(followProgress(engine, stream)).rejects.toThrow('no space left');
  },
);
