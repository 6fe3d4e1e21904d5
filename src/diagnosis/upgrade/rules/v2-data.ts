import minorOf from 'semver/functions/minor.js';
import { hasSetting } from '../../settings.ts';
import { isSwitchedOn } from '../../../etcd/is-switched-on.ts';
import { features } from '../../../etcd/releases/features.ts';
import type { Facts, MemberFacts, Rule } from '../rule.ts';

const [checksLog] = features['check for v2 data in the log'];
const check = `\`etcdutl check v2store --data-dir DIR\` of etcd 3.5 (${checksLog} or later)`;

/** The first minor version that serves the v2 API only if it is told to, and the first without it. */
const [optionalIn, removedIn] = [4, 6];

/** Keys may be in use: Patroni with `etcd:` keeps its leader there. */
const moveClients =
  'Let programs that use them, such as Patroni with `etcd:`, use the API v3 (`etcd3:`)';

/** 3.6 takes them for data, too. It ignores the role `root`, which cannot be removed. */
const removeUsers =
  'If `ETCDCTL_API=2 etcdctl user list` or `role list` shows any but the role root, remove them. If that needs a login, first run `auth disable` as root, which opens the v2 API to every client.';

/** Whether the change ends a v2 API that nobody had to switch on. */
export const turnsV2Off = (from: string, to: string): boolean =>
  minorOf(from) < optionalIn && minorOf(to) >= optionalIn && minorOf(to) < removedIn;

/** drill's probe misses the v2 API on a separate port for HTTP. */
const servesV2 = ({ version, settings }: MemberFacts): boolean =>
  isSwitchedOn(settings?.['enable-v2']) && version !== '' && minorOf(version) < removedIn;

/** 3.6 dies at its start with `detected disallowed custom content in v2store`. Drills know that there is none. */
export const v2Data: Rule = ({ clusterVersion, members, v2Keys = 'none' }, to) => {
  const [now, next] = [minorOf(clusterVersion), minorOf(to)];
  const refuse = (why: string, first: string) => [
    { rule: 'v2-data', why: `the store of the v2 API ${why}`, first },
  ];
  if (turnsV2Off(clusterVersion, to) && ['some', 'unread', 'locked'].includes(v2Keys))
    return refuse(
      `${v2Keys === 'some' ? 'has' : 'could not be read. It may have'} keys, and ${to} serves that API only with \`--enable-v2\``,
      `${moveClients}, or start every member on ${to} with this flag. Then confirm with \`--v2store-checked\`.`,
    );
  // An enabled downgrade lowers the version of the cluster, even if all members run a newer one.
  const isPast = members.every(({ version }) => version !== '' && minorOf(version) >= removedIn);
  if (next < removedIn || now >= removedIn || isPast) return [];
  if (v2Keys === 'locked')
    return refuse(
      `has users, with which ${to} does not start, and may have keys`,
      `${moveClients}. Then run \`ETCDCTL_API=2 etcdctl -u root auth disable\` (of 3.5 or older), which opens the v2 API to every client, and run this command again.`,
    );
  if (v2Keys === 'served' || (v2Keys === 'none' && members.some(servesV2)))
    return refuse(
      `is in use: even \`/health\` of a member that serves it writes to the log, and crashes every member on ${to}`,
      `${removeUsers} Restart each member without \`--enable-v2\`, also as \`ETCD_ENABLE_V2\` or in its configuration file. Then run this command again, without \`--v2store-checked\`: only a check after that restart counts.`,
    );
  if (v2Keys === 'none') return [];
  if (v2Keys === 'some' && members.some((each) => hasSetting(each, 'experimental-enable-v2v3')))
    return refuse(
      `is replaced by keys of the v3 store, which ${to} serves only through the API v3`,
      `${moveClients}. Then restart each member without \`--enable-v2\` and \`--experimental-enable-v2v3\`, and run this command again.`,
    );
  return v2Keys === 'some'
    ? refuse(
        `has keys, with which ${to} does not start`,
        `${moveClients}. Only then delete them with \`ETCDCTL_API=2 etcdctl --endpoints URL rm --recursive KEY\` (of 3.5 or older). ${removeUsers} Restart each member without \`--enable-v2\`, but with \`--snapshot-count=100\` (in place of \`ETCD_SNAPSHOT_COUNT\`, if that is set) until it has written a snapshot, which takes 100 writes, and look with ${check} on each host. Then confirm with \`--v2store-checked\`, which has no effect while a member serves keys.`,
      )
    : refuse(
        `may have data, with which ${to} does not start`,
        `Run ${check} on the host of each member. If it finds data in WAL records, restart the member without \`--enable-v2\`, but with \`--snapshot-count=100\` (in place of \`ETCD_SNAPSHOT_COUNT\`, if that is set) until it has written a snapshot, which takes 100 writes. If it finds keys in the store, start all members with \`--enable-v2\`, and run this command again: it says how to remove them. Then confirm with \`--v2store-checked\`.`,
      );
};

type V2Keys = NonNullable<Facts['v2Keys']>;

/** What counts after `--v2store-checked`: a member may go on serving the v2 API only if `to` has it. */
export const confirmedV2Keys = (seen: V2Keys, to: string): V2Keys =>
  ['some', 'served', 'locked'].includes(seen) && minorOf(to) >= removedIn ? seen : 'none';
