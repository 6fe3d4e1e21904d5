import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';

/** Groups of rules, or a file with them. */
export type Groups = readonly object[] | Buffer;

export interface RunningPrometheus extends AsyncDisposable {
  readonly url: string;
  /** Replaces its configuration and its groups of rules. Alerts keep their state. */
  load(config: object, groups: readonly object[]): Promise<void>;
}

/**
 * Starts Prometheus, waits until it has ended, and removes its folder. The input ends when drill ends, even by
 * `kill -9`, and Prometheus with it.
 */
const keeper = `
folder=$1; shift
exec 3<&0
"$@" 3<&- </dev/null & server=$!
# Nobody reads what the shell says when drill is dead.
exec 2>/dev/null
{ cat <&3 >/dev/null; kill -KILL $server; } & watch=$!
wait $server; status=$?
kill $watch
rm -rf "$folder"
exit $status`;

const readyWithinMs = 240_000;

/** Another process has taken the port since it was found free. */
const portTaken = /address already in use/;
const mostAttempts = 5;

/** Runs Prometheus on loopback. `folder` is created, and removed at the end. */
export async function runPrometheus(
  ...options: Parameters<typeof startPrometheus>
): Promise<RunningPrometheus> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await startPrometheus(...options);
    } catch (error) {
      if (attempt === mostAttempts || !portTaken.test(messageOf(error))) throw error;
    }
  }
}

async function startPrometheus(
  program: string,
  folder: string,
  config: object,
  groups: Groups,
  signal: AbortSignal,
): Promise<RunningPrometheus> {
  mkdirSync(folder, { mode: 0o700 });
  writeSettings(folder, config, groups);
  const address = `127.0.0.1:${await freePort()}`;
  const options = [
    `--config.file=${join(folder, 'prometheus.yml')}`,
    `--storage.tsdb.path=${join(folder, 'data')}`,
    `--web.listen-address=${address}`,
    '--web.enable-lifecycle',
    '--log.level=warn',
  ];
  // In its own process group, so that Ctrl-C does not reach it.
  const child = spawn('sh', ['-c', keeper, 'prometheus', folder, program, ...options], {
    detached: true,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const ended = once(child, 'close');
  let said = '';
  child.stderr.on(
    'data',
    (chunk: Buffer) => (said = `${said}${chunk.toString()}`.slice(-mostSaid)),
  );
  // It ends by itself if drill does.
  child.stdin.on('error', () => undefined);
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await ended;
  };
  const url = `http://${address}`;
  try {
    await eventually(
      {
        subject: 'Prometheus',
        withinMs: readyWithinMs,
        everyMs: 200,
        code: exitCode.couldNotRun,
        signal,
      },
      async () => {
        if (child.exitCode !== null) {
          await ended; // with its last words
          throw new DrillError(`Prometheus (${program}) does not start: ${reasonIn(said)}`);
        }
        return (await fetch(`${url}/-/ready`)).ok ? true : undefined;
      },
    );
  } catch (error) {
    await stop();
    throw error;
  }
  const load = async (...settings: [object, readonly object[]]): Promise<void> => {
    writeSettings(folder, ...settings);
    const answer = await fetch(`${url}/-/reload`, { method: 'POST', signal });
    if (!answer.ok) throw new DrillError(`Prometheus refuses the rules: ${await answer.text()}`);
  };
  return { url, load, [Symbol.asyncDispose]: stop };
}

/** JSON is YAML. */
function writeSettings(folder: string, config: object, groups: Groups): void {
  const rules = join(folder, 'rules.yml');
  writeFileSync(rules, Buffer.isBuffer(groups) ? groups : JSON.stringify({ groups }));
  writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify({ ...config, rule_files: [rules] }));
}

const mostSaid = 2000;

/** The first error in the log, without the path of the temporary file. */
const reasonIn = (log: string): string =>
  /\berr="((?:[^"\\]|\\.)*)"/
    .exec(log)?.[1]
    ?.replaceAll('\\"', '"')
    .replaceAll(/\\n */g, ' ')
    .replace(/^\S*rules\.yml: /, '') ?? log.trim();

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}
