import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../cluster/member.ts';
import { parseLogLine } from '../cluster/parse-log.ts';
import type { Session } from '../cluster/session.ts';
import type { EtcdImage } from '../docker/engine.ts';
import type { Responder } from './desk.ts';
import { tailOf } from './desk.ts';
import { nextStartOf } from './member-files.ts';

const usage = [
  'member                        the state of every member',
  'member start NAME [FLAG ...]  start etcd with the flags in /members/NAME/flags and these',
  'member stop NAME              stop etcd',
  'member logs NAME [LINES]      the last lines of its log',
];
const usualLines = 40;
/** A member that cannot start exits by then. */
const exitsWithinMs = 1000;

interface Desk {
  readonly members: readonly Member[];
  /** Releases that can be installed. */
  readonly images: readonly EtcdImage[];
  /** The trainee's container. */
  readonly shell: Session;
  readonly logFolder: string;
}

/** The command `member` of the trainee's shell. */
export const memberCommand =
  ({ members, images, shell, logFolder }: Desk): Responder =>
  async ([verb, name, ...more], say) => {
    if (verb === undefined) {
      for (const member of members) say(`${member.name}  ${stateOf(member)}`);
      return 0;
    }
    const member = members.find((each) => each.name === name);
    if (!['start', 'stop', 'logs'].includes(verb) || !member) {
      for (const line of usage) say(line);
      return 2;
    }
    const isUp = isRunning(member);
    if (verb === 'logs') {
      for (const line of tailOf(
        join(logFolder, `${member.name}.log`),
        Number(more[0]) || usualLines,
      ))
        say(line);
      return 0;
    }
    if (verb === 'stop') {
      if (isUp) await member.stop();
      say(`${member.name} ${isUp ? 'has stopped' : 'was not running'}`);
      return 0;
    }
    if (isUp) {
      say(`${member.name} runs already`);
      return 0;
    }
    const { version, flags } = await nextStartOf(shell, member.name);
    const image = images.find((each) => each.version === version);
    if (!image) {
      const known = images.map((each) => each.version).join(' and ');
      say(`/members/${member.name}/version says ${version}, but only ${known} can be installed`);
      return 1;
    }
    await member.restart({ image, command: ['etcd', ...flags, ...more] });
    await pause(exitsWithinMs);
    say(`${member.name}  ${stateOf(member)}`);
    return isRunning(member) ? 0 : 1;
  };

const isRunning = ({ state }: Member): boolean => state === 'running';

function stateOf(member: Member): string {
  const { state, image } = member;
  if (state === 'running') return `running, etcd ${image.version}`;
  if (state !== 'exited') return 'stopped';
  const fatal = member
    .logExcerpt()
    .map(parseLogLine)
    .findLast(({ level }) => level === 'fatal');
  // The end is the cause; etcd puts lists of addresses before it.
  return `exited${fatal ? `: ${fatal.message.split(': ').at(-1)}` : ', see its log'}`;
}
