import { listed as list } from '../../lib/listed.ts';
import { isLoopback } from '../../etcd/endpoint.ts';
import { defineRule } from '../rule.ts';

/** Members that fail together. The hosts in the cluster file show it; an address may also be that of a proxy. */
export const sharedHost = defineRule({
  name: 'shared-host',
  summary: 'Members do not share a host',
  needs: [],
  judge({ listed }, members) {
    const places = listed.map(({ id, name, peerUrls: [url = 'http://unknown'] }) => {
      const found = members.find((member) => member.id === id);
      const host = found?.machine.value?.host;
      const { hostname } = new URL(url);
      return {
        name: found?.name ?? (name || url),
        host: host ?? (isLoopback(`${hostname}:0`) ? 'localhost' : hostname),
        address: hostname,
        isKnown: host !== undefined,
      };
    });
    // Members that do not run have only an address.
    const hostOf = ({ host, address, isKnown }: (typeof places)[number]): string =>
      isKnown
        ? host
        : (places.find((each) => each.isKnown && each.address === address)?.host ?? host);
    const groups = [...Map.groupBy(places, hostOf)].filter(([, all]) => all.length > 1);
    return {
      problems: groups.map(([host, all]) => ({
        code: 'shared-host',
        severity: 'warning',
        why: `${list(all.map(({ name }) => name))} ${
          all.every(({ isKnown }) => isKnown)
            ? `run on the same host, ${host}, and fail with it`
            : `have peer addresses on ${host}, so they probably share a host and fail with it`
        }`,
        remedy: 'Run each member on a separate host, with its own disk',
      })),
      passed:
        places.length === 1
          ? 'the cluster has one member'
          : `${places.length} members have different addresses`,
    };
  },
});
