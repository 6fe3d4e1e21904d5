import { portsOf } from '../../cluster/external/describe/describe-member.ts';
import { inspectMember } from '../../cluster/external/find-containers.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { targetNow } from '../../cluster/external/target-now.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { quorum } from '../../facts/quorum.ts';
import { quoted } from '../../lib/advice.ts';
import { nameList } from '../../lib/listed.ts';
import type { Aside } from '../../record/repair.ts';
import type { Verdict } from '../../record/verdict.ts';
import {
  createFolders,
  hasSeparateLog,
  isMountedIn,
  ownerOf,
  workFolderOf,
} from '../data-folder.ts';
import { spaceCheckOf, startChecksOf } from '../host-checks.ts';
import type { Host, HostToCheck } from '../hosts/host.ts';
import { lockStep, releasing, type RepairLock, underLock } from '../lock.ts';
import { refuse } from '../shell.ts';
import { type Command, command, runCommand, type Step } from '../step.ts';
import { beforeMoving, requireLiveData, storesOf, vacate } from '../stores.ts';
import { answering, compareKeys, type Whereabouts, whyNotAnswering } from './await-member.ts';
import {
  addition,
  type Change,
  handOver,
  promotion,
  removal,
  scriptFunctions,
  urlOf,
} from './change-members.ts';
import { containerJoiner } from './join-container.ts';
import { ephemeralJoiner } from './join-ephemeral.ts';
import { podJoiner } from './join-pod.ts';
import { joinFile, type JoinSettings, joinSettingsOf } from './join-settings.ts';
import { unitJoinCheck, unitJoiner } from './join-unit.ts';
import type { Joiner } from './joiner.ts';
import type { Standing } from './read-standing.ts';

export interface Replacement {
  readonly place: MemberLocation;
  readonly host: Host;
  readonly standing: Standing;
  readonly lock: RepairLock;
  /** For a script: the command, with its certificates and user. */
  readonly etcdctl: string;
  /** Whether the voters that stay have the right data. Absent if there was nothing to compare. */
  readonly verdict?: Verdict | undefined;
}

/** The old data is in `member.replaced-TIME`. */
const asideSuffix = 'replaced-';

/**
 * The steps that give a member a new id and the data of the others. It gets its vote last, so no step can cost the quorum.
 * The member list is the only state: a learner that answers goes on, and anything else begins anew.
 */
export async function replaceSteps(replacement: Replacement): Promise<Step[]> {
  const { place, host, standing, lock } = replacement;
  const { name, peerUrls, dataFolder } = host.member;
  const [witness] = standing.voters;
  const settings = joinSettingsOf(
    host.member,
    standing.voters.map(({ info }) => info),
  );
  const joiner = await joinerOf(host, settings);
  const change: Change = { ...standing, name, peerUrls, target: place.target };
  const asJoiner = whereaboutsOf({ ...place, container: joiner.container }, host);
  const asItself = whereaboutsOf(place, host);
  const file = quoted(`${dataFolder}/${joinFile}`);
  const { file: content = settings.file } = joiner;
  const withFile = (script: (text: string) => string): Command[] =>
    content === undefined ? [] : [command(host.files, [script(quoted(content))])];
  const removeFile = withFile(() => `rm -f ${file}`);
  const planes = host.controlPlane ? [host.controlPlane] : [];
  // An API server remembers what it has read from the old data, which may be an empty cluster.
  const stop = [...planes.map((plane) => plane.stop), joiner.stop, host.stop];
  const join: Step[] = [
    ...leaving(change, {
      id: 'stop',
      title: `Stop ${name}${host.controlPlane ? ' and its control plane' : ''}`,
      commands: [[underLock(lock, host, []), ...stop]],
    }),
    {
      id: 'move',
      title: `Move the data of ${name} aside`,
      commands: [[moveAside(host, lock)]],
      client: { perform: async () => ({ facts: { aside: await oldDataOn(host) } }), script: [] },
    },
    { id: 'add', title: `Add ${name} as a learner`, client: addition(change) },
    {
      id: 'join',
      title: `Let ${name} join and catch up, with temporary settings`,
      commands: [
        [
          ...withFile(
            (text) =>
              `umask 077; printf %s ${text} >${file}; chown ${ownerOf(host.member)} ${file}`,
          ),
          joiner.start,
        ],
      ],
      client: answering(change, asJoiner, catchesUpWithinMs, joiner.check),
    },
  ];
  const hasJoined = await isLearnerAt([asJoiner, asItself], change);
  return [
    {
      id: 'check',
      title: `Check ${nameList(standing.voters)}, and the disk of ${name}`,
      commands: [
        [
          ...startChecksOf(host),
          ...(hasJoined
            ? []
            : [...joinChecksOf(host, settings), spaceCheckOf(host, witness.status.dbSizeBytes)]),
        ],
      ],
      client: {
        // `readStanding` has just asked them.
        perform: async () => ({
          ...(replacement.verdict && { verdict: replacement.verdict }),
          ...(hasJoined && { facts: { aside: await oldDataOn(host) } }),
        }),
        script: [...scriptFunctions(replacement.etcdctl, change), 'ctl endpoint health'],
      },
    },
    lockStep(lock, {
      hosts: [{ host, guard: [] }],
      answering: standing.voters.map(({ target }) => target),
      locators: standing.voters.map(
        ({ target }) =>
          async () =>
            target,
      ),
    }),
    ...(hasJoined ? [] : join),
    {
      id: 'restart',
      title: `Restart ${name} with its own configuration`,
      commands: [
        [
          underLock(lock, host, requireLiveData(host.member)),
          ...(joiner.restartsHost ? [...removeFile, joiner.stop] : [...stop, ...removeFile]),
          host.start,
        ],
      ],
      client: answering(change, asItself, startsWithinMs),
    },
    {
      id: 'promote',
      title: `Promote ${name}`,
      effect: `${name} was replaced, with the data of ${nameList(standing.voters)}`,
      client: promotion(change),
    },
    ...planes.map(({ start }) => ({
      id: 'start-control-plane',
      title: `Start the control plane on ${name}`,
      commands: [[start]],
    })),
    {
      id: 'verify',
      title: `Verify ${name}`,
      commands: [[underLock(lock, host, [releasing(lock)])]],
      client: {
        perform: async (signal) => ({
          verdict: await compareKeys(change, await asItself.locate(), signal),
        }),
        script: [`at ${asItself.endpoint} endpoint health`, 'ctl member list'],
      },
    },
    ...planes.map(({ ready }) => ({
      id: 'api-servers',
      title: `Wait until the API server on ${name} is ready`,
      commands: [[ready]],
    })),
  ];
}

/** A start script may delete the data of a member that it finds removed. So it stops first, unless its removal needs its vote. */
function leaving(change: Change, stop: Step): Step[] {
  const { name, entry, voters } = change;
  const [heir] = voters;
  const title = `Transfer leadership from ${name} to ${heir.name}`;
  const transfer = { id: 'transfer', title, client: handOver(change) };
  const remove = {
    id: 'remove',
    title: `Remove ${name} from the cluster`,
    client: removal(change),
  };
  const isNeeded = entry?.isLearner === false && voters.length < quorum(voters.length + 1);
  return [
    ...(entry && heir.status.leader === entry.id ? [transfer] : []),
    ...(isNeeded ? [remove, stop] : [stop, remove]),
  ];
}

/** Enough to send a large database over a slow link. */
const catchesUpWithinMs = 3_600_000;
const startsWithinMs = 300_000;

async function joinerOf(host: Host, settings: JoinSettings): Promise<Joiner> {
  const { runner } = host.member;
  if (runner.kind === 'unit') return unitJoiner(host, runner, settings);
  if (runner.kind === 'static-pod') return podJoiner(host, runner, settings);
  if (runner.kind === 'stateful-pod') return ephemeralJoiner(runner, settings);
  const engine = await connectEngine({ env: process.env });
  return containerJoiner(host, await inspectMember(engine, runner.container), settings);
}

function whereaboutsOf(place: MemberLocation, { member }: Host): Whereabouts {
  const { target, container = '', isMoving } = place;
  const format = '{{range .NetworkSettings.Networks}}{{println .IPAddress}}{{end}}';
  const address = `$(docker inspect --format '${format}' ${quoted(container)} | head -n 1):${portsOf(member.invocation)[0]}`;
  return {
    locate: () => targetNow(place),
    endpoint: isMoving ? `"${urlOf({ ...target, address })}"` : quoted(urlOf(target)),
  };
}

async function isLearnerAt(places: readonly Whereabouts[], change: Change): Promise<boolean> {
  if (!change.entry?.isLearner) return false;
  const reasons = await Promise.all(places.map(({ locate }) => whyNotAnswering(change, locate)));
  return reasons.includes(undefined);
}

/** The commands that fail if the member could not join with these settings. They change nothing. */
export function joinChecksOf(host: HostToCheck, settings: JoinSettings): Command[] {
  const { runner } = host.member;
  return [
    ...(runner.kind === 'unit' ? [unitJoinCheck(host, runner, settings)] : []),
    ...checkLogFolder(host),
  ];
}

/** A member that joins deletes the folder of its log, and renames a new one to that. */
function checkLogFolder({ member, files }: HostToCheck): Command[] {
  if (!hasSeparateLog(member)) return [];
  const why = `A disk is mounted at or in ${member.logFolder}, where etcd cannot create a log. Move the log to a subfolder of that disk, and name that with --wal-dir.`;
  const log = `log=$(readlink -f ${quoted(member.logFolder)} || echo ${quoted(member.logFolder)})`;
  return [command(files, [log, `! ${isMountedIn('$log')} || ${refuse(why)}`])];
}

/** Also that of earlier attempts, because one that begins anew moves only the learner's data aside. */
async function oldDataOn({ member, files }: Host): Promise<Aside> {
  const list = `ls -d ${quoted(workFolderOf(member))}/member.${asideSuffix}* 2>/dev/null || true`;
  const folders = (await runCommand(command(files, [list]))).split('\n').filter(Boolean);
  return folders.map((folder) => ({ member: member.name, folder }));
}

const moveAside = (host: Host, lock: RepairLock): Command =>
  underLock(lock, host, [
    ...beforeMoving(host.member),
    'now=$(date -u +%Y%m%dT%H%M%SZ)',
    ...storesOf(host.member).flatMap((store) => vacate(store, `${asideSuffix}$now`)),
    ...createFolders(host.member),
  ]);
