import { PassThrough, type Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import type Docker from 'dockerode';

/** The last lines that a container has printed since it was last started. */
export async function readLastLog(
  container: Docker.Container,
  info: Docker.ContainerInspectInfo,
  lines: number,
): Promise<string> {
  const since = Math.max(0, Date.parse(info.State.StartedAt) / 1000);
  return text(await openLog(container, info, { tail: lines, since }));
}

/** What a container has printed so far, in all its starts unless `options` say otherwise. */
export async function openLog(
  { modem, id }: Docker.Container,
  { Config }: Docker.ContainerInspectInfo,
  options: Pick<Docker.ContainerLogsOptions, 'tail' | 'since' | 'timestamps'>,
): Promise<Readable> {
  // `container.logs` parses a log that looks like JSON, unless it follows it, which never ends while the container runs.
  const stream = (await promisify(modem.dial.bind(modem))({
    path: `/containers/${id}/logs?`,
    method: 'GET',
    isStream: true,
    statusCodes: { 200: true },
    options: { stdout: true, stderr: true, ...options },
  })) as Readable;
  if (Config.Tty) return stream;
  const output = new PassThrough();
  modem.demuxStream(stream, output, output);
  finished(stream).then(
    () => output.end(),
    (error: Error) => output.destroy(error),
  );
  return output;
}
