import type { EtcdTarget } from '../../etcd/client.ts';
import { endpointText } from '../../etcd/endpoint.ts';
import { type EtcdError, needsLogin, isCompacted, isFutureRevision } from '../../etcd/error.ts';
import { refusesLogins, remedyFor, restartForLogins } from '../../etcd/explain-silence.ts';
import type { Login } from '../../diagnosis/commands.ts';
import { freeSpace, losesRewrittenKeys } from '../../diagnosis/free-space.ts';
import { readCluster } from '../../diagnosis/read-cluster.ts';
import { compactedTo } from '../../diagnosis/retention.ts';
import { revisionToCompact } from '../../diagnosis/revision-to-compact.ts';
import { because } from '../../diagnosis/seen.ts';
import { findMembers } from '../../etcd/find-members.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { sentenceCase } from '../../lib/format.ts';

/**
 * What to do about an error of etcd while keys are taken from `revision`, or else from a backup. `login` is how `etcdctl`
 * connects.
 */
export function explainError(
  error: EtcdError,
  revision: number | undefined,
  login: Login,
  target: EtcdTarget,
): DrillError {
  const advice = adviceFor(error, revision, login, target);
  return new DrillError(`${error.message}. ${advice}`, undefined, error);
}

function adviceFor(
  error: EtcdError,
  revision: number | undefined,
  login: Login,
  target: EtcdTarget,
): string {
  const { details } = error;
  if (isCompacted(details))
    return revision === undefined
      ? 'Somebody compacted the cluster while drill read its keys: run the command again.'
      : 'etcd has removed that revision: take the keys from a backup with `--from FILE`.';
  if (isFutureRevision(details))
    return 'The cluster has not reached that revision: name an older one.';
  if (isFull(error)) return fullText(revision, login);
  if (refusesLogins.test(details))
    return `Name another member with \`--endpoints\`, and restart this one: ${restartForLogins}.`;
  if (needsLogin(details))
    return 'Log in as a user who may read and write these keys, with `--user` or `user` in the cluster file.';
  const usual = withoutLeader.test(details)
    ? 'The cluster has probably lost its quorum, or is overloaded. Start the members that are down, and run the command again. If all are running, `drill diagnose` names the cause.'
    : 'Check the member, or name another with `--endpoints`, and run the command again.';
  return remedyFor({ target, error }) ?? usual;
}

const withoutLeader = /no leader|request timed out|no answer within/;

/** Throws with the cause and the next step if the member failed because it has no leader. */
export async function requireLeader(target: EtcdTarget, error: EtcdError): Promise<void> {
  if (!withoutLeader.test(error.details)) return;
  const asked = await askStatus(target);
  if (!isAnswer(asked) || asked.status.leader !== undefined) return;
  // The request has waited for an election already.
  const { members } = await findMembers([target], 0).catch((cause: unknown) => {
    throw new DrillError(`${messageOf(cause)} ${afterQuorum}`, undefined, error);
  });
  const led = members.filter(({ info, status }) => status.leader !== undefined && !info.isLearner);
  if (led[0] === undefined || led.some(({ info }) => info.id === asked.status.memberId)) return;
  const { address, tls } = led[0].target;
  throw new DrillError(
    `${target.address} has no leader, but other members have one. Run the command again with \`--endpoints ${endpointText({ scheme: tls ? 'https' : 'http', address })}\`.`,
    undefined,
    error,
  );
}

const afterQuorum =
  'Then run the command again. Deleted keys survive only a restore with `--bump-revision 0`. After any other, take them from an older backup with `--from FILE`.';

/** Throws with the commands for the members of this cluster if its database is full, and they can be read. */
export async function requireSpace(
  target: EtcdTarget,
  error: EtcdError,
  revision: number | undefined,
  login: Login,
): Promise<void> {
  if (!isFull(error)) return;
  const { state, voter } = (await readCluster([target]).catch(() => undefined)) ?? {};
  if (state === undefined || voter === undefined) return;
  if (state.lacksRoot)
    throw new DrillError(
      `${error.message}. The database is full, and only a user with the role root may free space. Run the command again as one: it then lists the steps that keep the deleted keys.`,
      undefined,
      error,
    );
  const compacted = compactedTo(state);
  const safe =
    revision && (await revisionToCompact(voter, { newest: revision, compacted }))?.compactTo;
  // Without a number, `freeSpace` says to compact to the newest revision.
  const compactTo = typeof safe === 'number' ? safe : revision;
  const value = compactTo && { ...state.newestWrites.value, compactTo };
  const limit = revision && value && { revision, newestWrites: { value } };
  const { room, how, commands } = freeSpace({ ...state, ...login, ...limit }, 'NOSPACE');
  const isUnsure = revision && typeof safe !== 'number' && losesRewrittenKeys(state);
  const steps = `${isUnsure ? mayLoseKeys : ''}${room}. ${sentenceCase(how)}: ${inCode(commands)}.`;
  throw new DrillError(
    `${error.message}. The database is full. ${steps} ${revision === undefined ? again : noLater}`,
    undefined,
    error,
  );
}

const mayLoseKeys =
  'Take a backup first: the compaction may lose keys that one transaction deleted and rewrote (https://github.com/etcd-io/etcd/issues/22376). ';

const isFull = ({ details }: EtcdError): boolean => details.includes('space exceeded');

/** For a cluster whose members are unknown. */
const fullText = (revision: number | undefined, login: Login): string =>
  revision === undefined
    ? `The database is full. Compact and defragment it, and disarm the alarm. ${ofLearners} ${again}`
    : `The database is full. In this order: ${inCode(freeSpace({ members: [], revision, newestWrites: { unseen: because.notRead }, ...login }, 'NOSPACE').commands)}. ${ofLearners} ${noLater}`;

const inCode = (commands: readonly string[]): string =>
  commands.map((each) => `\`${each}\``).join(', ');

const again = 'Then run the command again.';
const ofLearners =
  'A learner refuses `defrag`: stop it, run `etcdutl defrag --data-dir DIR` there, and start it again.';
/** Whoever compacts to the newest revision loses the keys that were to be recovered. */
const noLater = `Compact to no later revision, because that removes the deleted keys for good: if this frees too little, raise \`--quota-backend-bytes\` on all members. ${again}`;
