import { neverStarted as isNew } from '../../etcd/find-members.ts';
import { etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { startWithAll } from '../../etcd/initial-cluster.ts';
import { changeAddress } from '../replacement.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { ClusterState, Listed } from '../state.ts';

/** It counts for the quorum, which a restart of another member may then lose. */
export const neverStarted = defineRule({
  name: 'never-started',
  summary: 'Every member in the list has started',
  needs: [],
  judge: (state) => ({
    problems: state.listed.filter(isNew).map((info) => ({
      code: 'never-started',
      severity: info.isLearner ? 'warning' : 'failure',
      why: `the member ${info.id} was added at ${info.peerUrls.join(', ')}, but has never started${info.isLearner ? ', and may keep others from joining (`too many learner members in cluster`)' : ', and counts for the quorum'}`,
      ...howToStart(state, info),
    })),
    passed: 'all members in the list have started',
  }),
});

function howToStart(state: ClusterState, info: Listed): Pick<Problem, 'remedy' | 'commands'> {
  const { id, peerUrls } = info;
  const distribution = distributionOf(state);
  const commands = [etcdctl(state, ['member', 'remove', id])];
  if (distribution?.bundle)
    return { remedy: `If it is not just joining, remove it, and ${distribution.join}`, commands };
  const corrected = atPeerPort(peerUrls, state.listed);
  const how = startWithAll(id, corrected ?? peerUrls, state.listed);
  if (corrected !== undefined)
    return {
      remedy: `That is the port for clients: correct the address, and start it ${how}`,
      commands: changeAddress(state, info, corrected),
    };
  return {
    remedy: `${distribution ? 'If a tool such as `kubeadm` or `talosctl` runs etcd there, remove it, and join the host again. Otherwise start it' : 'Start it'} ${how}. If it stops again, read its log${certificateFor(peerUrls)}. Or remove it`,
    commands,
  };
}

/** With a wrong certificate the new member stops at once, so `diagnose` cannot look at it. */
const certificateFor = ([url = '']: readonly string[]): string =>
  url.startsWith('https:')
    ? `, and check that its peer certificate is for ${new URL(url).hostname}, and matches any \`--peer-cert-allowed-cn\``
    : '';

/** The addresses with the port at which all other members listen for each other, if these have that for clients. */
function atPeerPort(urls: readonly string[], listed: readonly Listed[]): string[] | undefined {
  const started = listed.filter((info) => !isNew(info));
  const portsOf = (all: readonly string[]) => new Set(all.map((url) => new URL(url).port));
  const [port, ...others] = portsOf(started.flatMap(({ peerUrls }) => peerUrls));
  const forClients = portsOf(started.flatMap(({ clientUrls }) => clientUrls));
  const isWrong = urls.some((url) => forClients.has(new URL(url).port));
  return port && others.length === 0 && !forClients.has(port) && isWrong
    ? urls.map((url) => url.replace(/:\d+\/?$/, `:${port}`))
    : undefined;
}
