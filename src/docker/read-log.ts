import { PassThrough, type Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import type Docker from 'dockerode';

/** The last lines that a container has printed since it was last started. */
export async function readLastLog(
  { modem, id }: Docker.Container,
  { State, Config }: Docker.ContainerInspectInfo,
  lines: number,
): Promise<string> {
  const since = Math.max(0, Date.parse(State.StartedAt) / 1000);
  // `container.logs` parses a log that looks like JSON, unless it follows it, which never ends while the container runs.
  const stream = (await promisify(modem.dial.bind(modem))({
    path: `/containers/${id}/logs?`,
    method: 'GET',
    isStream: true,
    statusCodes: { 200: true },
    options: { stdout: true, stderr: true, tail: lines, since },
  })) as Readable;
  if (Config.Tty) return text(stream);
  const output = new PassThrough();
  modem.demuxStream(stream, output, output);
  const [log] = await Promise.all([text(output), finished(stream).finally(() => output.end())]);
  return log;
}
