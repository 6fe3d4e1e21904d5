import { startAddedWith } from './start-added.ts';

interface Listed {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** How to start an added member if the list that `etcdctl member add` printed is lost or wrong. */
export const startWithAll = (
  id: string,
  peerUrls: readonly string[],
  listed: readonly Listed[],
): string =>
  `${startAddedWith(` --initial-cluster ${initialCluster(id, peerUrls, listed)}`)}, where NAME is its \`--name\``;

/** etcd does not start unless the flag has every member. Names matter only in so far as members must not share one. */
const initialCluster = (id: string, urls: readonly string[], listed: readonly Listed[]): string =>
  listed
    .flatMap((each) => {
      if (each.id === id) return urls.map((url) => `NAME=${url}`);
      const name = isShared(each, listed) ? each.id : each.name || each.id;
      return each.peerUrls.map((url) => `${name}=${url}`);
    })
    .join(',');

/** Then the list that `etcdctl member add` prints is wrong, because it joins the addresses of both. */
export const isShared = ({ id, name }: Listed, listed: readonly Listed[]): boolean =>
  listed.some((other) => other.id !== id && other.name === name);
