import { fstatSync, writeFileSync } from 'node:fs';
import { codeOf } from '../lib/errors.ts';

/**
 * Keeps errors of the standard streams from ending a run before its faults are reverted. The returned function
 * waits for pending output, and gives the error if some of it was lost.
 */
export function watchOutput(): () => Promise<Error | undefined> {
  const { stdout, stderr } = process;
  let lost: Error | undefined;
  if (fstatSync(stdout.fd).isFile()) stdout._write = writeAll;
  stderr.on('error', () => undefined);
  stdout.on('error', (error: Error) => {
    // A closed pipe (`| head`) or terminal has no reader who could miss anything.
    if (codeOf(error) !== 'EPIPE' && !stdout.isTTY) lost ??= error;
  });
  return async () => {
    await new Promise((resolve) => stdout.write('', resolve));
    await new Promise(setImmediate);
    return lost;
  };
}

/** Node's own stream drops the rest of a write that fills the disk, without an error. */
function writeAll(chunk: Buffer, _: BufferEncoding, done: (error?: Error) => void): void {
  try {
    writeFileSync(process.stdout.fd, chunk);
  } catch (error) {
    return done(error as Error);
  }
  done();
}
