import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { DrillError } from '../lib/errors.ts';
import { type Engine, labels } from './engine.ts';

export interface OneShot {
  readonly image: string;
  /** Program and arguments; replaces the image's own entry point. */
  readonly command: readonly [string, ...string[]];
  readonly hostConfig?: Docker.HostConfig;
  /** `NAME=value` each. */
  readonly environment?: readonly string[];
  readonly user?: string;
  readonly workingFolder?: string;
  /** Default: those of a probe, which belongs to no run. */
  readonly labels?: Readonly<Record<string, string>>;
  /** A tar that is extracted to `/` before the program starts. */
  readonly files?: Readable;
  /** Gets the container after the program has ended, to copy files out of it. */
  readonly collect?: (container: Docker.Container) => Promise<void>;
  /** After this time the container is removed, and the call fails. */
  readonly deadlineMs?: number;
  /** Aborting removes the container at once. */
  readonly signal?: AbortSignal;
}

/** Exit status, and stdout and stderr combined. */
export interface OneShotEnd {
  readonly status: number;
  readonly output: string;
}

const defaultDeadlineMs = 60_000;

/** Runs a program in a throwaway container. Throws the engine's error if the image lacks the program. */
export async function runOnce(engine: Engine, shot: OneShot): Promise<OneShotEnd> {
  const {
    command: [program, ...args],
    deadlineMs = defaultDeadlineMs,
  } = shot;
  const container = await engine.docker.createContainer({
    Image: shot.image,
    Entrypoint: [program],
    Cmd: args,
    ...(shot.environment === undefined ? {} : { Env: [...shot.environment] }),
    ...(shot.user === undefined ? {} : { User: shot.user }),
    ...(shot.workingFolder === undefined ? {} : { WorkingDir: shot.workingFolder }),
    // A single stream, without Docker's framing.
    Tty: true,
    Labels: shot.labels ?? { [labels.kind]: 'probe' },
    HostConfig: {
      NetworkMode: 'none',
      LogConfig: { Type: 'json-file', Config: {} },
      ...shot.hostConfig,
    },
  });
  const late = AbortSignal.timeout(deadlineMs);
  const abortSignal = shot.signal === undefined ? late : AbortSignal.any([late, shot.signal]);
  try {
    if (shot.files) await put(container, shot.files, abortSignal);
    if (shot.hostConfig?.AutoRemove) return await runAttached(container, abortSignal);
    await container.start({ abortSignal });
    const { StatusCode: status } = (await container.wait({ abortSignal })) as {
      StatusCode: number;
    };
    await shot.collect?.(container);
    // As a stream: the client parses a complete response that looks like JSON.
    const log = await container.logs({ stdout: true, stderr: true, follow: true });
    return { status, output: (await text(log)).replaceAll('\r\n', '\n') };
  } catch (error) {
    shot.signal?.throwIfAborted();
    if (!late.aborted) throw error;
    throw new DrillError(
      `\`${program}\` in a container of ${shot.image} did not finish within ${deadlineMs / 1000} s. The machine may be overloaded: run \`drill doctor\`.`,
      undefined,
      error,
    );
  } finally {
    await container.remove({ force: true, v: true }).catch(unlessRemoved);
  }
}

/** For a container that removes itself, and its log. The status is -1 if it did so before anybody asked. */
async function runAttached(
  container: Docker.Container,
  abortSignal: AbortSignal,
): Promise<OneShotEnd> {
  const printed = await container.attach({ stream: true, stdout: true, stderr: true, abortSignal });
  const ended = async (): Promise<number> => {
    // Asked first, because a program may end at once.
    const removed = container
      .wait({ condition: 'removed', abortSignal })
      .catch(unlessRemoved) as Promise<{ StatusCode: number } | undefined>;
    const [end] = await Promise.all([removed, container.start({ abortSignal })]);
    return end?.StatusCode ?? -1;
  };
  const [status, output] = await Promise.all([ended(), text(printed)]);
  return { status, output: output.replaceAll('\r\n', '\n') };
}

/** The container is gone, or its removal has begun. */
function unlessRemoved(error: { readonly statusCode?: number }): undefined {
  if (error.statusCode !== 404 && error.statusCode !== 409) throw error;
}

/** If `files` fails, the request is aborted: the engine would wait for more data. */
async function put(container: Docker.Container, files: Readable, late: AbortSignal): Promise<void> {
  const failed = new AbortController();
  files.once('error', (error) => failed.abort(error));
  try {
    const abortSignal = AbortSignal.any([late, failed.signal]);
    await container.putArchive(files, { path: '/', abortSignal });
  } catch (error) {
    throw failed.signal.aborted ? (failed.signal.reason as Error) : error;
  }
}
