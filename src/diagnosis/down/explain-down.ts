import { quorum } from '../../facts/quorum.ts';
import { nameList } from '../../lib/listed.ts';
import type { Problem } from '../rule.ts';
import type { Exit, SilentMember } from '../state/silent-member.ts';
import { causeOf } from './exit-causes.ts';
import {
  type RepairFile,
  repairCommands,
  replaceCommands,
  rescueCommands,
} from './repair-commands.ts';

type Named = Pick<SilentMember, 'name'>;

/** A cluster on known hosts, containers or pods, some of whose members do not answer. */
export interface Outage extends RepairFile {
  /** How many members it has. */
  readonly size: number;
  readonly silent: readonly SilentMember[];
  /** They answer as a cluster of their own. */
  readonly alone: readonly Named[];
  readonly hasQuorum: boolean;
}

/** Its process has ended, or its host cannot be read. */
export const isDown = ({ machine }: SilentMember): boolean =>
  machine.value === undefined || machine.value.exit !== undefined;

/** A problem for each member that does not answer, and one for the cluster if it has no quorum. */
export function explainOutage(outage: Outage): Problem[] {
  const { silent, alone, hasQuorum } = outage;
  const replace = ({ name }: Named): Advice =>
    hasQuorum
      ? { remedy: 'Replace it', commands: replaceCommands(name, outage) }
      : { remedy: 'It cannot be replaced without a quorum' };
  const members = [
    ...alone.map((member) => explainAlone(member, replace(member))),
    ...silent.map((member) => explainDown(member, replace(member))),
  ];
  return hasQuorum ? members : [...members, lostQuorum(outage)];
}

type Advice = Pick<Problem, 'remedy' | 'commands'>;

/** Why a member does not answer. `replace` is the advice for one whose data is of no use. */
export function explainDown(member: SilentMember, replace: Advice): Problem {
  const { name, machine, error } = member;
  const failure = { severity: 'failure', member: name } as const;
  if (machine.value === undefined)
    return {
      ...failure,
      code: 'unread',
      why: `${name} does not answer (${error}), and drill cannot tell why`,
      remedy: machine.unseen.replace(/\.$/, ''),
    };
  const { runsAs, exit, hasData, dataFolder, start, showLog } = machine.value;
  if (exit === undefined)
    return {
      ...failure,
      code: 'waiting',
      why: `${name} runs (${runsAs}), but does not answer (${error})`,
      remedy: member.remedy?.replace(/\.$/, '') ?? waiting,
      commands: member.remedy === undefined ? [showLog] : [],
    };
  const { code, meaning, repair } = causeOf(machine.value, exit);
  const empty = hasData ? '' : `, and has no data in ${dataFolder}`;
  const commands = [...(code === 'crashed' ? [showLog] : []), ...(start ? [start] : [])];
  const advice = repair === undefined ? replace : { remedy: repair, commands };
  return {
    ...failure,
    ...advice,
    code,
    why: `${name} is down (${runsAs})${empty}. ${endOf(exit)}`,
    remedy: `${meaning}. ${advice.remedy}`,
  };
}

const explainAlone = ({ name }: Named, replace: Advice): Problem => ({
  ...replace,
  code: 'separate-cluster',
  severity: 'failure',
  member: name,
  why: `${name} runs as a cluster of its own: it was probably started without its data, or with \`--force-new-cluster\``,
  remedy: `Its clients see other data, and what they write there reaches no other member. ${replace.remedy}`,
});

const waiting =
  'A member that has started answers only once it is part of a quorum. If it stays silent then, read its log';

function endOf({ code, line }: Exit): string {
  const ended = code === undefined ? 'Its exit code is unknown' : `Exit code ${code}`;
  return line === undefined ? ended : `${ended}: ${line}`;
}

/** Members that may have usable data count, so that nobody restores a cluster that only needs a start. */
function lostQuorum(outage: Outage): Problem {
  const { size, silent, alone } = outage;
  const needed = quorum(size);
  const lost = [...alone, ...silent.filter(hasLostData)];
  const down = silent.filter((member) => isDown(member) && !hasLostData(member));
  const rescue = rescueCommands(outage);
  const failure = { severity: 'failure' } as const;
  const why = `the cluster has no quorum, which needs ${needed} of its ${size} members`;
  if (size - lost.length - down.length >= needed)
    return {
      ...failure,
      code: 'no-leader',
      why: 'enough members run for a quorum, but none reports a leader',
      remedy:
        'Check that drill may connect to them, and that they reach each other on their peer ports',
    };
  if (size - lost.length >= needed)
    return {
      ...failure,
      code: 'no-quorum',
      why,
      remedy: `Bring back ${nameList(down)}: once ${needed} members are connected, the cluster recovers without loss. Only if that is impossible, save its data and restore that`,
      commands: rescue,
    };
  const hasAnyData = lost.length < size || silent.some(({ machine }) => machine.value?.hasData);
  return {
    ...failure,
    code: 'majority-lost',
    why: `${why}, and ${nameList(lost)} cannot come back`,
    remedy: hasAnyData
      ? 'Restart no member. Save the data that is left, and restore the cluster from that'
      : 'Restore the cluster from the newest backup in your folder of backups',
    commands: hasAnyData ? rescue : repairCommands(outage, ['restore', 'backups']),
  };
}

function hasLostData({ machine: { value: machine } }: SilentMember): boolean {
  if (machine === undefined) return false;
  return machine.exit ? causeOf(machine, machine.exit).repair === undefined : !machine.hasData;
}
