import { neverStarted as isNew } from '../../find-members.ts';
import { changeAddress, etcdctl } from '../commands.ts';
import { distributionOf } from '../distribution.ts';
import { judged, type Rule } from '../rule.ts';
import { startWithAll } from '../initial-cluster.ts';
import type { ClusterState } from '../state.ts';

type Listed = NonNullable<ClusterState['listed']>;

/** It counts for the quorum, which a restart of another member may then lose. */
export const neverStarted: Rule = (state) => {
  const { listed } = state;
  const distribution = distributionOf(state);
  if (listed === undefined) return { unseen: 'the member list' };
  return judged(
    listed.filter(isNew).map((info) => {
      const { id, peerUrls, isLearner } = info;
      const problem = {
        severity: isLearner ? 'warning' : 'failure',
        why: `the member ${id} was added at ${peerUrls.join(', ')}, but has never started${isLearner ? ', and may keep others from joining (`too many learner members in cluster`)' : ', and counts for the quorum'}`,
      } as const;
      const commands = [etcdctl(state, ['member', 'remove', id])];
      if (distribution?.bundle)
        return {
          ...problem,
          remedy: `If it is not just joining, remove it, and ${distribution.join}`,
          commands,
        };
      const corrected = atPeerPort(peerUrls, listed);
      const how = startWithAll(id, corrected ?? peerUrls, listed);
      return corrected === undefined
        ? {
            ...problem,
            remedy: `${distribution ? 'If a tool such as `kubeadm` or `talosctl` runs etcd there, remove it, and join the host again. Otherwise start it' : 'Start it'} ${how}. If it stops again, read its log${certificateFor(peerUrls)}. Or remove it`,
            commands,
          }
        : {
            ...problem,
            remedy: `That is the port for clients: correct the address, and start it ${how}`,
            commands: changeAddress(state, info, corrected),
          };
    }),
    'all members in the list have started',
  );
};

/** With a wrong certificate the new member stops at once, so `diagnose` cannot look at it. */
const certificateFor = ([url = '']: readonly string[]): string =>
  url.startsWith('https:')
    ? `, and check that its peer certificate is for ${new URL(url).hostname}, and matches any \`--peer-cert-allowed-cn\``
    : '';

/** The addresses with the port at which all other members listen for each other, if these have that for clients. */
function atPeerPort(urls: readonly string[], listed: Listed): string[] | undefined {
  const started = listed.filter((info) => !isNew(info));
  const portsOf = (all: readonly string[]) => new Set(all.map((url) => new URL(url).port));
  const [port, ...others] = portsOf(started.flatMap(({ peerUrls }) => peerUrls));
  const forClients = portsOf(started.flatMap(({ clientUrls }) => clientUrls));
  const isWrong = urls.some((url) => forClients.has(new URL(url).port));
  return port && others.length === 0 && !forClients.has(port) && isWrong
    ? urls.map((url) => url.replace(/:\d+\/?$/, `:${port}`))
    : undefined;
}
