import { replacementOf } from '../../diagnosis/distribution.ts';
import { endpointOf, isOwnAddress } from '../../etcd/endpoint.ts';
import { startAdded } from '../../etcd/start-added.ts';
import { quoted } from '../../lib/advice.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';

type Member = SnapshotSummary['members'][number];

/**
 * How to replace lost members of a running cluster. etcd adds no member while another one is missing. The commands go to one
 * of the `others`, because nothing answers on the host of a lost member.
 */
export function replacement(
  lost: readonly Pick<Member, 'id' | 'name' | 'peerUrls'>[],
  others: readonly Member[] = [],
  kubernetes?: SnapshotSummary['kubernetes'],
): string {
  const at = others
    .flatMap(({ clientUrls }) => clientUrls)
    .find((url) => !isOwnAddress(endpointOf(url, 'http').address));
  const etcdctl = (words: string): string =>
    `\`etcdctl member ${words}${at === undefined ? '' : ` --endpoints ${quoted(at)}`}\``;
  const own = kubernetes && replacementOf(kubernetes.otherOwner ?? kubernetes.distribution);
  const remove = lost.map(({ id }) =>
    own?.remove === undefined ? etcdctl(`remove ${id}`) : `\`${own.remove} ${id}\``,
  );
  if (own)
    return `${remove.join(', ')}, then ${lost.length === 1 ? '' : 'for one after another '}${own.join}`;
  const add = lost.map(({ name, peerUrls }) =>
    etcdctl(`add ${quoted(name)} --peer-urls=${quoted(peerUrls.join(','))}`),
  );
  const start = lost.length === 1 ? 'then start it' : 'and start each one before you add the next,';
  return `${[...remove, ...add].join(', ')}, ${start} ${startAdded}`;
}
