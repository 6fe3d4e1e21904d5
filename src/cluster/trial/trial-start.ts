import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { engineErrorText, isGone } from '../../docker/docker-errors.ts';
import { type Engine, type EtcdImage, labels } from '../../docker/engine.ts';
import { etcdEnvironment } from '../../docker/etcd-environment.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import type { Trial } from '../../etcd/trial.ts';
import { inUsualFormat, parseLogLine } from '../parse-log.ts';
import { copyData, type TrialData } from './copy-data.ts';
import { standInFiles } from './stand-in-files.ts';
import { probeUrl, withStandIns } from './stand-ins.ts';

/** Also covers the election of a member with a long `--election-timeout`. */
const startsWithinSeconds = 60;
/** Those of an error and of a panic. Any other one is not etcd's own answer. */
const refusals = [1, 2];

/**
 * Asks a release of etcd whether it starts with these settings: as a single member, in a container without a network.
 * Addresses, keys and all that may be secret are replaced. With `data`, it starts from a copy of a member's files.
 */
export async function trialStart(
  engine: Engine,
  settings: EtcdInvocation,
  image: EtcdImage,
  data?: TrialData,
): Promise<Trial> {
  if (!isWhole(settings)) return { state: 'unknown', reason: 'drill cannot read all its settings' };
  const standIns = withStandIns(settings, data !== undefined);
  try {
    await using container = await createContainer(engine, image, data);
    if (data) await copyData(engine, data, container.own);
    else await container.own.putArchive(await standInFiles(standIns), { path: '/' });
    // Without its peers, the copy would wait for a leader.
    const command = standIns.command.toSpliced(1, 0, ...(data ? ['--force-new-cluster'] : []));
    const environment = [...standIns.environment, ...etcdEnvironment(engine)];
    return await start(container.own, command, environment);
  } catch (error) {
    return { state: 'unknown', reason: engineErrorText(error) };
  }
}

const isWhole = (settings: EtcdInvocation): boolean =>
  settings.isLiteral === true && !settings.isGuess && !settingOf(settings, 'config-file');

/**
 * Its first process is not etcd, but an `etcdctl` that waits for it. So the container ends and removes itself even if
 * drill is killed, and the image needs no shell.
 */
async function createContainer(engine: Engine, image: EtcdImage, data: TrialData | undefined) {
  const timeouts = ['dial', 'command'].map((kind) => `--${kind}-timeout=${startsWithinSeconds}s`);
  const own = await engine.docker.createContainer({
    Image: image.reference,
    Entrypoint: ['etcdctl'],
    Cmd: [`--endpoints=${probeUrl}`, ...timeouts, '--write-out=fields', 'endpoint', 'status'],
    Env: ['ETCDCTL_API=3'],
    User: '0',
    // A single stream, without Docker's framing.
    Tty: true,
    Labels: { [labels.kind]: 'probe' },
    Volumes: Object.fromEntries(Object.keys(data?.volumes ?? {}).map((path) => [path, {}])),
    HostConfig: {
      NetworkMode: 'none',
      AutoRemove: true,
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
    },
  });
  return {
    own,
    async [Symbol.asyncDispose]() {
      await own.remove({ force: true, v: true }).catch(unlessGone);
    },
  };
}

async function start(container: Docker.Container, Cmd: string[], Env: string[]): Promise<Trial> {
  const answer = await container.attach({ stream: true, stdout: true, stderr: true });
  await container.start();
  const etcd = await container.exec({
    Cmd,
    Env,
    Tty: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  // Either etcd exits, or the container ends with `etcdctl`.
  const printed = await text(await etcd.start({ Tty: true }));
  const code = await exitCodeOf(etcd);
  if (code !== undefined && refusals.includes(code))
    return { state: 'refused', reason: reasonIn(printed) || `exit code ${code}` };
  const status = await text(answer);
  const [memberId, revision] = ['MemberID', 'Revision'].map(
    (field) => new RegExp(`^"${field}" : (\\d+)`, 'm').exec(status)?.[1],
  );
  if (memberId === undefined || revision === undefined)
    return { state: 'unknown', reason: `etcd did not answer within ${startsWithinSeconds} s` };
  return { state: 'started', memberId: BigInt(memberId).toString(16), revision: Number(revision) };
}

/** Undefined if the container is gone. */
async function exitCodeOf(etcd: Docker.Exec): Promise<number | undefined> {
  const info = await etcd.inspect().catch(unlessGone);
  return info?.ExitCode ?? undefined;
}

function unlessGone(error: unknown): undefined {
  if (!isGone(error)) throw error;
}

/** For people only. A wrong flag comes before the usage, and any other error ends the log. */
function reasonIn(printed: string): string {
  const lines = printed.split(/\r?\n/).filter(Boolean);
  const entries = lines.map((line) => parseLogLine(inUsualFormat(line)));
  const fatal = entries.find(({ level }) => level === 'fatal');
  const hasUsage = lines.some((line) => line.startsWith('Usage'));
  return (fatal ?? entries.at(hasUsage ? 0 : -1))?.message ?? '';
}
