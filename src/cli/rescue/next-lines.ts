import type { Copied } from '../../backup/rescue/copy-cluster.ts';
import { startable } from '../../backup/rescue/judge/startable.ts';
import type { Examined, Rescued } from '../../backup/rescue/rescue.ts';
import { isPointInTime } from '../../backup/take/manifest.ts';
import { advice } from '../../lib/advice.ts';
import { listed, nameList } from '../../lib/listed.ts';

/** The least that brings the cluster back. `copies` and `on` are those of a cluster file. */
export function nextLines(
  { path, manifest, doubts }: Rescued,
  examined: Examined,
  copies: readonly Copied[],
  on = 'CLUSTER.yaml',
): string[] {
  const restore = advice`restore ${path} --on ${on}`;
  if (isPointInTime(manifest))
    return [
      `Next: write back deleted keys with ${advice`recover --from ${path} --prefix PREFIX --on ${on}`},`,
      `  or take the whole cluster back with ${restore}`,
    ];
  // The copy of a running member says little about it, and a restore would drop what it acknowledges meanwhile.
  if (copies.filter(({ answers }) => answers).length > copies.length / 2)
    return [
      `Most members answer, so the cluster may need no restore. Next: ${advice`diagnose --on ${on}`}`,
    ];
  const better = doubts.find((doubt) => doubt.code === 'other-backup');
  if (better && better.revision > manifest.revision)
    return [`Next, if you find nothing better: ${advice`restore ${better.path} --on ${on}`}`];
  const { sound, broken, isMajority } = startable(examined);
  // Members that start apply their logs with their own release.
  if (doubts.some(({ code }) => code !== 'other-release' || !isMajority))
    return [`Next, if you find nothing better: ${restore}`];
  if (!isMajority) return [`Next: ${restore}`];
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
    `Next: start them, with the same addresses as before.`,
    ...replaceLines(broken, copies, on),
  ];
}

/** An unreachable member may be sound. */
function replaceLines(broken: readonly string[], copies: readonly Copied[], on: string): string[] {
  const [first] = broken;
  if (first === undefined) return [];
  const isKnown = copies.every(({ state }) => state !== 'unreachable') && copies.length > 0;
  const replace = advice`replace ${first} --on ${on}`;
  const keep = isKnown
    ? `Keep ${listed(broken)} stopped.`
    : `Start ${listed(broken)} only with whole files.`;
  return [`${keep} Once the others have a leader, replace what is broken: ${replace}`];
}
