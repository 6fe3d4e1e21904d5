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

test('a build fails with the output that names the cause, without colours', async () => {
  const events = [
    { stream: '\u001B[91mE: Unable to locate package a\n\u001B[0m' },
    { error: 'returned a non-zero code: 100' },
  ];
  const stream = Readable.from(events.map((event) => `${JSON.stringify(event)}\n`));
  await expect(followProgress(engine, stream)).rejects.toThrow(
    /code: 100\. Last lines of its output:\nE: Unable to locate package a$/,
  );
});
