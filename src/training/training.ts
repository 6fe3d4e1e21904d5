import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import pTimeout from 'p-timeout';
import { pino } from 'pino';
import { startCluster } from '../cluster/started/start-cluster.ts';
import { openSession } from '../cluster/session.ts';
import { parseClusterSpec } from '../cluster/spec.ts';
import type { Announce, Engine, EtcdImage } from '../docker/engine.ts';
import { quoted } from '../lib/advice.ts';
import { begin, beginDisposable } from '../lib/begin.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { seededRandom } from '../lib/random.ts';
import { UndoStack } from '../lib/undo-stack.ts';
import { unwind } from '../lib/unwind.ts';
import { sleep } from '../lib/wait.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { wrapped } from '../report/formats/terminal/layout.ts';
import { transferLeadership } from '../steps/transfer-leadership.ts';
import { check, countLost, hint, solution } from './answers.ts';
import { apiServerCommand, startApiServers } from './api-servers.ts';
import { type Debriefing, foundAtEnd, wentOn } from './debriefing.ts';
import { type Responders, openDesk } from './desk.ts';
import { examine } from './examine.ts';
import { type Exercise, filled, type Names } from './exercise.ts';
import { memberCommand } from './member-command.ts';
import type { TrainingRecord } from './record.ts';
import { startTraffic } from './traffic.ts';
import { startTraineeContainer, writeSettings } from './trainee-container.ts';

export interface TrainingPlan {
  readonly name: string;
  readonly exercise: Exercise;
  readonly seed: number;
  readonly engine: Engine;
  /** The first one starts the cluster. */
  readonly images: readonly [EtcdImage, ...EtcdImage[]];
  readonly toolbox: string;
  /** The image of the trainee's container. */
  readonly shellImage: string;
  /** The image of the API servers, for an exercise with `kubernetes`. */
  readonly apiServer?: string;
  readonly run: string;
  /** For the logs of the members. */
  readonly folder: string;
  readonly announce: Announce;
  readonly interrupt: AbortSignal;
}

/** A broken cluster, and a container in which somebody repairs it. */
export interface Training {
  readonly container: Docker.Container;
  readonly record: TrainingRecord;
  readonly names: Names;
  /** Aborted when it is repaired for the first time. */
  readonly fixed: AbortSignal;
  /** Aborted when the trainee wants to begin again. */
  readonly restarted: AbortSignal;
  /** What the trainee reads first. */
  readonly page: string;
  /** Everything so far. Examines the cluster like `check`, unless nothing happened since that accepted it. */
  debriefing(say: (line: string) => void): Promise<Debriefing>;
}

const members = 3;
/** Orders before the cluster is broken, so that there is something to lose. */
const tradesForMs = 2000;
const countLostEveryMs = 5000;

/**
 * Starts a cluster with data and traffic, breaks it, and opens the trainee's container. Everything is removed after
 * `use`, which must end when its signal is aborted: after Ctrl-C, or when the exercise fails.
 */
export async function withTraining<T>(
  plan: TrainingPlan,
  use: (training: Training, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const undo = new UndoStack();
  const signal = AbortSignal.any([stop.signal, plan.interrupt]);
  const work = open(plan, undo, signal, (error) => stop.abort(error)).then((training) =>
    use(training, signal),
  );
  try {
    return await pTimeout(work, { milliseconds: Number.POSITIVE_INFINITY, signal });
  } finally {
    stop.abort(new DrillError('The exercise has ended.', exitCode.interrupted));
    await Promise.allSettled([work]);
    await unwind(undo);
  }
}

async function open(
  plan: TrainingPlan,
  undo: UndoStack,
  signal: AbortSignal,
  fail: (error: unknown) => void,
): Promise<Training> {
  const { exercise, engine, run, seed, announce, folder } = plan;
  const logFolder = join(folder, 'logs');
  mkdirSync(logFolder, { recursive: true });
  const startedAtMs = performance.now();
  let calledMs = Number.POSITIVE_INFINITY;
  const runMs = (): number => performance.now() - startedAtMs;
  const nowMs = (): number => runMs() - calledMs;
  const record: TrainingRecord = {
    exercise: plan.name,
    seed,
    startedAt: new Date().toISOString(),
    commands: [],
    hints: [],
    lost: [],
    states: [],
  };
  const write = (event: JournalEvent): void => {
    if (event.type === 'member.state' && calledMs < event.t)
      record.states.push({ t: event.t - calledMs, member: event.member, state: event.state });
  };
  const random = seededRandom(seed);
  // Of its own, because the number of orders depends on time.
  const ordered = seededRandom(seed + 1);
  const identity = { run, drill: 'train' };

  const { cluster, shellContainer, shell } = await announce('Start a cluster', async () => {
    const started = await startCluster({
      engine,
      identity,
      spec: parseClusterSpec({
        ...exercise.cluster,
        members,
        ...(exercise.kubernetes && { kubernetes: true }),
      }),
      images: [plan.images[0]],
      toolbox: plan.toolbox,
      logFolder,
      log: pino({ level: 'silent' }),
      nowMs: runMs,
      write,
      undo,
      removal: undo,
      signal,
      fail,
    });
    const [leader] = random.sample(started.cluster.members, 1);
    if (leader) await transferLeadership(started.cluster, leader);
    const container = await startTraineeContainer(
      engine,
      identity,
      plan.shellImage,
      started.cluster.members,
    );
    const session = await beginDisposable(undo, "leave the trainee's container", () =>
      openSession(container, "the trainee's container"),
    );
    return { cluster: started.cluster, shellContainer: container, shell: session };
  });

  const image = plan.apiServer;
  const apiServers =
    image === undefined
      ? []
      : await announce('Start the API servers', () =>
          startApiServers(cluster.members, shell, { engine, identity, image, signal }),
        );
  const traffic = await announce('Write data', async () => {
    const begun = await beginDisposable(undo, 'end the traffic', () =>
      startTraffic(cluster.members, runMs, ordered),
    );
    await pause(tradesForMs, undefined, { signal });
    return begun;
  });
  const broken = await announce('Prepare the exercise', () =>
    exercise.break({
      cluster,
      shell,
      apiServers,
      traffic,
      random,
      image: (version) => imageOf(plan.images, version),
      meanwhile: (work) =>
        void begin(undo, 'end the cause', () => work(signal), nothing).catch(fail),
      nowMs: runMs,
    }),
  );
  await writeSettings(engine, shellContainer, cluster.members);
  const names = broken.names ?? {};
  calledMs = runMs();
  record.states.push(...cluster.members.map(({ name, state }) => ({ t: 0, member: name, state })));
  const patient = { cluster, traffic, broken, calledMs, engine, shell, toolbox: plan.toolbox };
  const about = { exercise, names, patient, record, nowMs };
  const page = pageOf(plan, names);
  await shell.must(`printf %s ${quoted(page)} >/etc/page`);
  const fixed = new AbortController();
  const restarted = new AbortController();
  const answers: Responders = {
    member: memberCommand({ members: cluster.members, images: plan.images, shell, logFolder }),
    apiserver: apiServerCommand(apiServers, signal),
    hint: hint(about),
    check: check(about, signal, () => {
      record.fixedMs ??= nowMs();
      fixed.abort();
    }),
    solution: solution(about),
    restart: async (_, say) => {
      say('Beginning again …');
      restarted.abort();
      return 0;
    },
  };
  const replies = await beginDisposable(undo, 'end the answers', () =>
    openSession(shellContainer, "the trainee's container"),
  );
  await beginDisposable(undo, 'stop answering', () =>
    openDesk(shellContainer, replies, answers, record, nowMs, fail),
  );
  void begin(
    undo,
    'stop counting lost writes',
    async () => {
      while (!signal.aborted) {
        await countLost(about);
        await sleep(countLostEveryMs, signal);
      }
    },
    nothing,
  ).catch(fail);
  return {
    container: shellContainer,
    record,
    names,
    page,
    fixed: fixed.signal,
    restarted: restarted.signal,
    async debriefing(say) {
      const lines =
        wentOn(record) && !restarted.signal.aborted
          ? await examine(patient, say, signal)
          : undefined;
      await countLost(about);
      const endMs = nowMs();
      const { long, sinceLastMs } = traffic.gaps;
      const current = { fromMs: runMs() - sinceLastMs(), toMs: runMs() };
      const outages = [...long, ...(sinceLastMs() > 1000 ? [current] : [])]
        .filter(({ toMs }) => toMs > calledMs)
        .map(({ fromMs, toMs }) => ({
          fromMs: Math.max(0, fromMs - calledMs),
          toMs: toMs - calledMs,
        }));
      return { ...record, endMs, outages, ...foundAtEnd(record, endMs, lines) };
    },
  };
}

const nothing = async (): Promise<void> => undefined;

function imageOf(images: readonly EtcdImage[], version: string): EtcdImage {
  const found = images.find((image) => image.version === version);
  if (found) return found;
  throw new DrillError(
    `The exercise has no image for etcd ${version}: add it to its \`versions\`.`,
  );
}

/** What an on-call engineer reads first. */
function pageOf({ exercise, seed }: TrainingPlan, names: Names): string {
  const say = (title: string, text: string): string =>
    [title, ...wrapped(filled(text, names), '  ', columns), ''].join('\n');
  return `
${say('You are on call. This page arrives:', exercise.alert)}
${say('Users:', exercise.users)}
In this shell, m1, m2 and m3 are the members. Their files are below /members.
  member    start and stop members, read their logs
  hint      get the next hint
${exercise.kubernetes ? kubernetesHelp : ''}  check     is it repaired?
  solution  show how, and why
  restart   begin again
  exit      leave

To repeat this exercise, use its seed: ${seed}.

`;
}

const kubernetesHelp = `  kubectl   \`kubectl --context m2 get items\`
  apiserver restart an API server: \`apiserver restart m2\`
`;

const columns = 80;
