import { connectEngine } from '../../../docker/connect-engine.ts';
import { docker, isGone } from '../../../docker/docker-errors.ts';
import { readLastLog } from '../../../docker/read-log.ts';
import { endsEtcd, entryOf, textOf } from '../../../explain/read/entry.ts';
import { meaningOf } from '../../../explain/read/messages.ts';
import { unwrap } from '../../../explain/read/unwrap.ts';
import { namesCause } from '../../../diagnosis/down/exit-causes.ts';
import type { Exit, SilentMachine } from '../../../diagnosis/state/silent-member.ts';
import { knowsDataFolder } from '../../../etcd/settings.ts';
import { quoted } from '../../../lib/advice.ts';
import { inUsualFormat } from '../../parse-log.ts';
import type { Session } from '../../session.ts';
import { containerOf } from '../host-service.ts';
import { readPodLog } from '../pod-log.ts';
import { lastStartOfUnit } from '../unit-exit.ts';
import { withoutRequests } from '../without-requests.ts';
import { tracesOfPod } from './describe-stateful-pod.ts';
import {
  type Container,
  guessedFolder,
  type MemberDescription,
  type StaticPod,
  type Unit,
} from './description.ts';

/** What the last start of a member printed, and how it ended. */
export interface LastStart extends Omit<Exit, 'line'> {
  readonly lines: readonly string[];
}

interface Traces extends LastStart, Pick<SilentMachine, 'hasData' | 'start' | 'showLog'> {
  /** It may have been started again since it was described. */
  readonly isRunning: boolean;
}

/** Go prints the stack of every goroutine after some errors. */
const lastLines = 3000;

/** What a member has left behind: its data, and the end of its last start. `shell` is that of its host. */
export async function readEnd(
  member: MemberDescription,
  shell: Session | undefined,
): Promise<Omit<SilentMachine, 'runsAs' | 'dataFolder'>> {
  const { hasData, start, showLog, isRunning, ...last } = await tracesOf(member, shell);
  // The log of a pod tells whether etcd found data, wherever that is.
  const isByFolder = member.runner.kind !== 'stateful-pod';
  if (!hasData && isByFolder && !knowsDataFolder(member.invocation)) throw guessedFolder(member);
  return { hasData, start, showLog, ...(!isRunning && { exit: exitIn(last) }) };
}

async function tracesOf(member: MemberDescription, shell: Session | undefined): Promise<Traces> {
  const { runner, logFolder } = member;
  if (runner.kind === 'container') return ofContainer(runner, logFolder);
  if (runner.kind === 'stateful-pod') return tracesOfPod(runner, lastLines);
  if (shell === undefined) throw new Error(`There is no connection to ${runner.host}`);
  const hasData = (await shell.run(`ls ${quoted(logFolder)}/*.wal`)).code === 0;
  const traces = runner.kind === 'unit' ? ofUnit(runner, shell) : ofPod(runner, member, shell);
  return { ...(await traces), hasData };
}

async function ofUnit({ host, unit }: Unit, shell: Session) {
  const journal = await shell.must(
    `journalctl -q -o cat -n ${lastLines} -u ${quoted(unit)}`,
    60_000,
  );
  const main = await shell.must(`systemctl show -p MainPID ${quoted(unit)}`);
  return {
    isRunning: main.trim() !== 'MainPID=0',
    ...lastStartOfUnit(journal.split('\n')),
    start: onHost(host, `systemctl restart --no-block ${quoted(unit)}`),
    showLog: onHost(host, `journalctl -n 100 -u ${quoted(unit)}`),
  };
}

async function ofPod(pod: StaticPod, { invocation, isRunning }: MemberDescription, shell: Session) {
  const container = containerOf(pod.text, invocation.command);
  const { lines = [], exitCode: code } = container ? await readPodLog(shell, container) : {};
  const logs = `/var/log/pods/*_${container?.pod ?? 'etcd'}-*/*/*.log`;
  return {
    isRunning,
    lines,
    code,
    // It also ends the delay before the next attempt.
    start: onHost(pod.host, 'systemctl restart kubelet'),
    showLog: onHost(pod.host, `sh -c ${quoted(`tail -n 50 ${logs}`)}`),
  };
}

function onHost(host: string, command: string): string {
  const sudo = `sudo ${command}`;
  return `ssh ${quoted(host)} ${sudo.includes("'") ? `"${sudo.replaceAll(/["$`\\]/g, '\\$&')}"` : sudo}`;
}

async function ofContainer({ container: name }: Container, logFolder: string): Promise<Traces> {
  const engine = await connectEngine({ env: process.env });
  const container = engine.docker.getContainer(name);
  return docker(engine, `read the log of ${name}`, async () => {
    const info = await container.inspect();
    const { State } = info;
    const log = await readLastLog(container, info, lastLines);
    const hasData = await container.infoArchive({ path: logFolder }).then(
      () => true,
      (error: unknown) => (isGone(error) ? false : Promise.reject(error)),
    );
    return {
      // The engine's own error, if it could not start the container.
      lines: [...log.split(/\r?\n/), State.Error],
      isRunning: State.Running && !State.Restarting,
      code: State.ExitCode,
      isOutOfMemory: State.OOMKilled,
      hasData,
      start: `docker start ${quoted(name)}`,
      showLog: `docker logs --tail 100 ${quoted(name)}`,
    };
  });
}

const longestLine = 300;

/** Picks the line that says why etcd ended. */
export function exitIn({ lines, ...end }: LastStart): Exit {
  const entries = lines
    .map((line) => unwrap(line).text)
    .filter((text) => text.trim() !== '')
    .map((text) => entryOf({ text: withoutRequests(inUsualFormat(text)) }));
  const messages = entries.map(textOf);
  const fatal = messages[entries.findIndex(endsEtcd)];
  const wasSignalled = entries.some((entry) => meaningOf(entry)?.statement?.kind === 'signal');
  const wasStopped = end.code === 137 || end.code === 143 || wasSignalled;
  // A removed member exits with 0.
  const named = wasStopped ? undefined : messages.findLast(namesCause);
  const last = wasStopped || !end.code ? undefined : messages.at(-1);
  const line = (fatal ?? named ?? last)?.slice(0, longestLine);
  return { ...end, ...(line !== undefined && { line }) };
}
