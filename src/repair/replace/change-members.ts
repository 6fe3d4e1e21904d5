import { type EtcdAdmin, openAdmin } from '../../etcd/admin.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { endpointText } from '../../etcd/endpoint.ts';
import { EtcdError } from '../../etcd/error.ts';
import type { FoundMember } from '../../etcd/find-members.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { eventually } from '../../lib/wait.ts';
import type { ClientPart } from '../step.ts';
import type { Standing } from './read-standing.ts';

// Each part looks at the member list first: a change may have happened although its answer was lost.

export interface Change extends Standing {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Where the member answers with its own settings. */
  readonly target: EtcdTarget;
}

/** etcd allows changes only after all members have been connected for 5 s. */
const changesWithinMs = 30_000;

/** What the scripts of these parts need. `etcdctl` is the command with its certificates and user. */
export const scriptFunctions = (etcdctl: string, { peerUrls, entry, voters }: Change): string[] => [
  'unset ETCDCTL_ENDPOINTS',
  `at() { ${etcdctl} --endpoints "$@"; }`,
  `ctl() { at ${quoted(voters.map(({ target }) => urlOf(target)).join(','))} "$@"; }`,
  `entry() { members=$(ctl member list) && { echo "$members" | grep -F ${[...peerUrls, ...(entry ? [entry.id] : [])].map((each) => `-e ${quoted(`${each},`)}`).join(' ')} || true; }; }`,
  'retry() { left=$1; shift; until "$@"; do left=$((left - 1)); [ $left -gt 0 ] || return 1; sleep 1; done; }',
];

export const urlOf = ({ tls, address }: EtcdTarget): string =>
  endpointText({ scheme: tls ? 'https' : 'http', address });

export const removal = (change: Change): ClientPart => ({
  async perform(signal) {
    const { entry, voters, name } = change;
    await untilDone(voters, { subject: `the removal of ${name}`, signal }, async (admin) => {
      const isListed = (await admin.memberList()).some(({ id }) => id === entry?.id);
      if (entry && isListed) await admin.memberRemove(entry.id);
      return true;
    });
    return entry && { detail: `its id was ${entry.id}` };
  },
  script: ['old=$(entry)', '[ -z "$old" ] || retry 30 ctl member remove "${old%%,*}"'],
});

/** Writes pause for an election if the leader is stopped or removed. */
export const handOver = ({ entry, target, voters: [heir] }: Change): ClientPart => ({
  async perform() {
    const asked = await askStatus(target);
    const { memberId, leader, clusterId } = isAnswer(asked) ? asked.status : {};
    const leads = entry && memberId === entry.id && leader === entry.id;
    if (!leads || clusterId !== heir.status.clusterId)
      return { isSkipped: true, detail: 'skipped, because it does not lead' };
    await withAdmin(target, (admin) => admin.moveLeader(heir.info.id));
    return undefined;
  },
  script: [
    `at ${quoted(urlOf(target))} move-leader ${heir.info.id} || echo 'It does not lead any more.'`,
  ],
});

export const addition = (change: Change): ClientPart => ({
  async perform(signal) {
    const { name, peerUrls, voters } = change;
    const wait = { subject: `the addition of ${name}`, signal };
    const { id } = await untilDone(
      voters,
      wait,
      async (admin) =>
        entryIn(await admin.memberList(), change) ??
        (await admin.memberAdd({ peerUrls: [...peerUrls], learner: true })),
    );
    // A new etcd exits if the voter that it asks does not list it yet.
    for (const voter of voters)
      await untilDone([voter], wait, async (admin) =>
        (await admin.memberList({ linearizable: false })).find((each) => each.id === id),
      );
    return { detail: `its new id is ${id}` };
  },
  script: [
    `add() { new=$(entry) && { [ -n "$new" ] || ctl member add ${quoted(change.name)} --learner --peer-urls=${quoted(change.peerUrls.join(','))} >/dev/null; }; }`,
    'retry 30 add',
    'ctl endpoint health # afterwards, every voter knows the learner',
  ],
});

export const promotion = (change: Change): ClientPart => ({
  async perform(signal) {
    const wait = { subject: `the promotion of ${change.name}`, signal, withinMs: 300_000 };
    let mayBePromoted = false;
    await untilDone(change.voters, wait, async (admin) => {
      const entry = entryIn(await admin.memberList(), change);
      if (entry === undefined) return undefined;
      if (!entry.isLearner && !mayBePromoted) throw notPromoted(change);
      if (!entry.isLearner) return true;
      await admin.memberPromote(entry.id).catch((error: unknown) => {
        mayBePromoted ||= !(error instanceof EtcdError && error.code === failedPrecondition);
        throw error;
      });
      return true;
    });
    return undefined;
  },
  script: ['new=$(entry)', 'retry 300 ctl member promote "${new%%,*}"'],
});

/** The gRPC code with which etcd refuses a promotion. After any other error, it may have happened. */
const failedPrecondition = 9;

const notPromoted = ({ name }: Change): DrillError =>
  new DrillError(
    `${name} is no longer listed as a learner, but drill has not promoted it, so it may have no vote. A start script that runs \`etcdctl member update\` has that effect. Turn that off for this member, in Bitnami's image with ETCD_DISABLE_PRESTOP=yes, and replace it again. The others must not restart meanwhile: give a StatefulSet the update strategy \`OnDelete\` first, and delete only this pod.`,
  );

export const entryIn = (listed: readonly MemberInfo[], { peerUrls }: Pick<Change, 'peerUrls'>) =>
  listed.find((info) => info.peerUrls.some((url) => peerUrls.includes(url)));

/** Asks the voters in turn until `ask` returns a value. */
function untilDone<T>(
  voters: readonly FoundMember[],
  wait: { readonly subject: string; readonly signal: AbortSignal; readonly withinMs?: number },
  ask: (admin: EtcdAdmin) => Promise<T | undefined>,
): Promise<T> {
  let turn = 0;
  const usual = { withinMs: changesWithinMs, everyMs: 200, code: exitCode.couldNotRun };
  return eventually({ ...usual, ...wait }, () => {
    const voter = voters[turn++ % voters.length];
    return voter && withAdmin(voter.target, ask);
  });
}

export async function withAdmin<T>(
  target: EtcdTarget,
  use: (admin: EtcdAdmin) => Promise<T>,
): Promise<T> {
  await using client = openClient(target);
  return await use(openAdmin(client));
}
