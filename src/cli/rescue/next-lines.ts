import { basename } from 'node:path';
import minorOf from 'semver/functions/minor.js';
import type { Copied } from '../../backup/rescue/copy-cluster.ts';
import { startable } from '../../backup/rescue/judge/startable.ts';
import { minorFor } from '../../backup/rescue/replay/find-etcd.ts';
import type { Examined, Rescued } from '../../backup/rescue/rescue.ts';
import { isPointInTime } from '../../backup/take/manifest.ts';
import { drillCommand, type Login, repairAdvice } from '../../diagnosis/commands.ts';
import { advice } from '../../lib/advice.ts';
import { listed, nameList } from '../../lib/listed.ts';

/** The least that brings the cluster back. `copies` and `login` are those of `--on`. */
export function nextLines(
  { path, manifest, doubts }: Rescued,
  examined: Examined,
  copies: readonly Copied[],
  login: Login = {},
): string[] {
  const cluster = { clusterFile: 'CLUSTER.yaml', ...login };
  const restore = repairAdvice(cluster, ['restore', path]);
  const recover = ['recover', '--from', path, '--prefix', 'PREFIX'];
  if (isPointInTime(manifest))
    return [
      `Next: write back deleted keys with ${repairAdvice(cluster, recover)},`,
      `  or take the whole cluster back with ${restore}`,
    ];
  if (examined.folders.some(({ name }) => isSetAside(name)))
    return [
      `This is the data from before a restore. Next: write back the keys that the cluster lacks with`,
      `  ${repairAdvice(cluster, [...recover, '--other-cluster'])}`,
    ];
  if (doubts.some(({ code }) => code === 'overlooked-data'))
    return [
      `Next: delete nothing. Copy those folders, and save their data with ${advice`rescue COPY1 COPY2 --to OTHER-DIR`}`,
    ];
  // Members that have founded another cluster answer, too.
  const apart = doubts
    .flatMap((doubt) => (doubt.code === 'histories' ? doubt.histories.slice(1) : []))
    .flatMap(({ names }) => names);
  const serving = copies
    .filter(({ name, answers }) => answers && !apart.includes(name))
    .map(({ name }) => name);
  // The copy of a running member says little about it, and a restore would drop what it acknowledges meanwhile.
  if (serving.length > copies.length / 2)
    return [
      `Most members answer, so the cluster may need no restore. Next: \`${drillCommand({ ...cluster, members: [] }, ['diagnose'])}\``,
    ];
  const [better] = doubts
    .filter((doubt) => doubt.code === 'other-backup')
    .toSorted((a, b) => b.revision - a.revision);
  if (better && better.revision > manifest.revision)
    return [`Next, if you find nothing better: ${repairAdvice(cluster, ['restore', better.path])}`];
  const { sound, broken, isMajority } = startable(examined, serving);
  // Members that start apply their logs with their own release.
  if (doubts.some(({ code }) => code !== 'other-release' || !isMajority))
    return [`Next, if you find nothing better: ${restore}`];
  if (!isMajority) return [`Next: ${restore}`];
  const minor = Math.max(0, ...examined.judgement.routes.map(minorFor));
  const outdated = copies.filter(({ release }) => release && minorOf(release.version) < minor);
  if (outdated.length > 0)
    return [
      `The data is whole, but it is that of etcd 3.${minor}, and the older etcd of ${nameList(outdated)} does not start on it.`,
      `Next: install etcd 3.${minor} there and start the members, or ${restore}`,
    ];
  const moved = copies.filter(({ name, member }) => {
    const stored = manifest.members.find((each) => each.name === name)?.peerUrls;
    return stored && member && !stored.some((url) => member.peerUrls.includes(url));
  });
  if (moved.length > 0)
    return [
      `The data is whole, but the cluster knows ${nameList(moved)} by other addresses.`,
      `Next: give the members their old addresses again, or ${restore}`,
    ];
  return [
    `The cluster needs no restore: the files of ${listed(sound)} are whole.`,
    `Next: start them, with ${minor > 0 ? `etcd 3.${minor} and ` : ''}the same addresses as before.`,
    ...replaceLines(broken, copies, cluster),
  ];
}

/** A restore keeps the old data of each member in such a folder. */
const isSetAside = (folder: string): boolean => basename(folder).startsWith('member.before-');

/** A member whose files were not read may be sound. */
function replaceLines(
  broken: readonly string[],
  copies: readonly Copied[],
  cluster: Login,
): string[] {
  const [first] = broken;
  if (first === undefined) return [];
  const isKnown = copies.every(({ unread }) => unread === undefined) && copies.length > 0;
  const replace = repairAdvice(cluster, ['replace', first]);
  const keep = isKnown
    ? `Keep ${listed(broken)} stopped.`
    : `Start ${listed(broken)} only with whole files.`;
  return [`${keep} Once the others have a leader, replace what is broken: ${replace}`];
}
