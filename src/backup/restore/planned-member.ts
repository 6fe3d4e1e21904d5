import { DrillError } from '../../lib/errors.ts';

export interface PlannedMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** On this host; absent for a member on another host. */
  readonly dataDir?: string;
  /** etcd's `--wal-dir`, if it is not below the data directory. */
  readonly walDir?: string;
}

export type LocalMember = PlannedMember & { readonly dataDir: string };

export const localMembers = ({
  members,
}: {
  readonly members: readonly PlannedMember[];
}): LocalMember[] =>
  members.filter((member): member is LocalMember => member.dataDir !== undefined);

/** `m1=http://10.0.0.1:2380,http://…` */
export const initialCluster = (members: readonly PlannedMember[]): string =>
  members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(',');

/** Reads `--member NAME=PEER-URL[,PEER-URL][=DATA-DIR]`, also several as in `--initial-cluster`, and `--wal-dir NAME=WAL-DIR`. */
export function readMembers(
  texts: readonly string[],
  walTexts: readonly string[] = [],
): PlannedMember[] {
  const members = withWalDirs(texts.flatMap(readList), walTexts);
  if (members.length === 0)
    throw new DrillError(
      'A restore creates a new cluster, so name all its members: write `--member NAME=PEER-URL=DATA-DIR` for each on this host, and `--member NAME=PEER-URL` for each on another.',
    );
  refuseTwice(members, 'name', ({ name }) => [name]);
  refuseTwice(members, 'peer address', ({ peerUrls }) => peerUrls);
  refuseTwice(members, 'port', ({ peerUrls }) => [...new Set(peerUrls.map(socketOf))]);
  refuseTwice(members, 'directory', foldersOf);
  refuseNested(members);
  if (members.every(({ dataDir }) => dataDir === undefined))
    throw new DrillError(
      'No `--member` has a data directory, so nothing would be restored on this host: write `--member NAME=PEER-URL=DATA-DIR` for those that live here.',
    );
  return members;
}

/** In `--initial-cluster`, a member with two addresses is there twice. */
function readList(text: string): PlannedMember[] {
  const members = new Map<string, PlannedMember>();
  for (const part of text.split(/,\s*(?=[^,=]+=https?:\/\/)/)) {
    const { name, peerUrls, ...folders } = readMember(part);
    const { peerUrls: others = [], ...known } = members.get(name) ?? {};
    members.set(name, { ...known, ...folders, name, peerUrls: [...others, ...peerUrls] });
  }
  return [...members.values()];
}

function readMember(text: string): PlannedMember {
  const wrong = (what: string): DrillError =>
    new DrillError(
      `\`--member ${text}\` ${what}: expected NAME=PEER-URL=DATA-DIR, for example m1=http://10.0.0.1:2380=/var/lib/etcd, without =DATA-DIR for a member on another host.`,
    );
  const [name = '', urls = '', ...rest] = text.split('=');
  if (name === '' || /[,\p{Cc}]/u.test(name)) throw wrong('has no name');
  const peerUrls = urls.split(',');
  const bad = peerUrls.find((url) => !isPeerUrl(url));
  const inBrackets = bad?.replace(/^(https?:\/\/)([\da-f]*:[\da-f:]+):(\d+)$/i, '$1[$2]:$3');
  if (inBrackets !== bad)
    throw new DrillError(
      `\`--member ${text}\` has an IPv6 address without brackets: write ${inBrackets}.`,
    );
  if (bad !== undefined) throw wrong(`has the peer address "${bad}"`);
  const dataDir = rest.join('=');
  if (rest.length > 0 && !dataDir.startsWith('/'))
    throw wrong(`has the data directory "${dataDir}", which is not an absolute path`);
  return { name, peerUrls, ...(rest.length > 0 && { dataDir: withoutSlash(dataDir) }) };
}

function withWalDirs(members: readonly PlannedMember[], texts: readonly string[]): PlannedMember[] {
  const walDirs = new Map<string, string>();
  for (const text of texts) {
    const wrong = (what: string): DrillError =>
      new DrillError(
        `\`--wal-dir ${text}\` ${what}: expected NAME=WAL-DIR, for example m1=/var/lib/etcd-wal, for a \`--member\` with a data directory on this host.`,
      );
    const [name = '', ...rest] = text.split('=');
    const path = withoutSlash(rest.join('='));
    const dataDir = members.find((member) => member.name === name)?.dataDir;
    if (dataDir === undefined) throw wrong(`names no member that is restored here ("${name}")`);
    if (!path.startsWith('/')) throw wrong(`has "${path}", which is not an absolute path`);
    if (path.startsWith(`${dataDir}/`))
      throw new DrillError(
        `\`--wal-dir ${text}\` lies in the data directory of the member. Restore without it${path === `${dataDir}/member/wal` ? ': that is where the log goes anyway' : `, then move ${dataDir}/member/wal to ${path} before etcd starts`}.`,
      );
    if (dataDir.startsWith(`${path}/`)) throw wrong('contains the data directory of the member');
    if (walDirs.has(name)) throw wrong(`is the second of ${name}`);
    walDirs.set(name, path);
  }
  return members.map((member) => {
    const walDir = walDirs.get(member.name);
    return walDir === undefined ? member : { ...member, walDir };
  });
}

const withoutSlash = (path: string): string => path.replace(/(?<=.)\/+$/, '');

const isPeerUrl = (text: string): boolean =>
  /^https?:\/\/(?:[\w.-]+|\[[\da-fA-F:.]+\]):\d{1,5}$/.test(text);

/** Host and port in one spelling. */
const socketOf = (url: string): string =>
  url
    .toLowerCase()
    .replace(/^https?:\/\//, '')
    .replace(/^localhost:/, '127.0.0.1:');

const whole = ({ name, peerUrls }: PlannedMember): string => `${name} at ${peerUrls.join(',')}`;

function refuseTwice(
  members: readonly PlannedMember[],
  what: string,
  values: (member: PlannedMember) => readonly string[],
): void {
  const owners = new Map<string, string>();
  for (const member of members) {
    for (const value of values(member)) {
      const other = owners.get(value);
      if (other !== undefined)
        throw new DrillError(
          `The ${what} ${value} is used twice, for ${other} and for ${whole(member)}: each member needs its own.`,
        );
      owners.set(value, whole(member));
    }
  }
}

const foldersOf = ({ dataDir, walDir }: PlannedMember): string[] =>
  [dataDir, walDir].filter((path) => path !== undefined);

function refuseNested(members: readonly PlannedMember[]): void {
  const folders = members.flatMap(foldersOf);
  for (const outer of folders) {
    const inner = folders.find((folder) => folder.startsWith(`${outer}/`));
    if (inner !== undefined)
      throw new DrillError(`The directory ${inner} lies in ${outer}: each member needs its own.`);
  }
}
