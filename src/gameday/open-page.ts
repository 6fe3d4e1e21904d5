import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { createAuthority } from '../cluster/started/authority.ts';
import { newToken } from '../lib/page-token.ts';
import type { Day } from './day.ts';
import type { Heartbeat } from './heartbeat.ts';
import { renderDay } from './page.ts';
import { type Action, serveDay } from './serve-day.ts';

/** The file with the address of a running game day, for `drill gameday note` and `stop`. */
export const liveFile = 'live.json';

/** An open page asks every second, and then once more for the finished report. */
const seenWithinMs = 3000;

interface OpenPage {
  readonly day: Day;
  /** The folder of the day. */
  readonly folder: string;
  readonly port: number;
  /** Opens the page to other machines, with TLS. */
  readonly listen?: string | undefined;
  readonly nowMs: () => number;
  /** Undefined until the cluster runs. */
  readonly heartbeat: () => Heartbeat | undefined;
  /** Aborts, with the reason, when the day must end early. */
  readonly stop: AbortSignal;
  readonly act: (action: Action) => void;
  readonly print: (line: string) => void;
}

/** Shows the day while it runs. `finish` shows the report to everybody who has the page open. */
export async function openPage({
  day,
  folder,
  port,
  listen,
  nowMs,
  heartbeat,
  stop,
  act,
  print,
}: OpenPage): Promise<{ finish(previous?: Day): Promise<void> } & AsyncDisposable> {
  const token = newToken();
  let askedMs = Number.NEGATIVE_INFINITY;
  let previous: Day | undefined;
  const serving = {
    token,
    page(): string {
      askedMs = nowMs();
      const live = {
        token,
        leader: heartbeat()?.leader(),
        writesPerSecond: heartbeat()?.writesPerSecond() ?? 0,
        stopping: stop.aborted ? String(stop.reason) : undefined,
      };
      const now = { nowMs: nowMs(), servedFrom: resolve(folder) };
      return renderDay(day, day.endedMs === undefined ? { ...now, live } : { ...now, previous });
    },
    report: (name: string) =>
      // Only those that the page links to.
      day.stages.some(({ report }) => report === name)
        ? readFileSync(join(folder, name), 'utf8')
        : undefined,
    act,
  };
  const servers = new AsyncDisposableStack();
  const local = servers.use(await serveDay(serving, { address: '127.0.0.1', port }));
  const url = `http://127.0.0.1:${local.port}/?token=${token}`;
  const path = join(folder, liveFile);
  servers.defer(() => rmSync(path, { force: true }));
  writeFileSync(path, JSON.stringify({ url }), { mode: 0o600 });
  print(`Follow it at ${url}`);
  if (listen !== undefined)
    try {
      const authority = await createAuthority('drill game day');
      const tls = await authority.issue({ commonName: 'drill', hosts: [listen], usage: 'server' });
      const server = servers.use(await serveDay(serving, { address: listen, port: 0 }, tls));
      print(`For the team: https://${listen}:${server.port}/?token=${token}`);
    } catch (error) {
      await servers.disposeAsync();
      throw error;
    }
  return {
    async finish(comparedWith) {
      previous = comparedWith;
      if (nowMs() - askedMs < seenWithinMs) await pause(seenWithinMs);
    },
    [Symbol.asyncDispose]: () => servers.disposeAsync(),
  };
}
