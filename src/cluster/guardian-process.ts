import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { connectEngine } from '../docker/connect-engine.ts';
import { removeMarks } from './external/stop-marks.ts';

/** See `guardian.ts`. The input ends when drill ends, however that happens. */
const attempts = 3600;
const betweenMs = 1000;

const held = new Set<string>();
for await (const line of createInterface({ input: process.stdin })) {
  const [verb, container = ''] = line.split(' ');
  if (verb === 'hold') held.add(container);
  else held.delete(container);
  process.stdout.write('ok\n');
}
await Promise.allSettled([...held].map(start));

/** The engine may be on another host, which cannot be reached for a while. */
async function start(id: string): Promise<void> {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const status = await connectEngine({ env: process.env })
      .then(({ docker }) => docker.getContainer(id).start())
      .then(
        () => 204,
        (error: { statusCode?: number }) => error.statusCode,
      );
    // Running, or removed meanwhile.
    if (status === 204 || status === 304 || status === 404)
      return removeMarks(await connectEngine({ env: process.env }), id);
    await pause(betweenMs);
  }
}
