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
  const { sound, broken, isMajority } = startable(examined);
  if (doubts.length > 0 || !isMajority) return [`Next: ${restore}`];
  const moved = copies.filter(({ name, peerUrls }) => {
    const stored = manifest.members.find((member) => member.name === name)?.peerUrls;
    return stored && peerUrls && !stored.some((url) => peerUrls.includes(url));
  });
  if (moved.length > 0)
    return [
      `The data is whole, but the cluster knows ${nameList(moved)} by other addresses.`,
      `Next: give the members their old addresses again, or ${restore}`,
    ];
  const isRunning = (name: string): boolean =>
    copies.some((copy) => copy.name === name && copy.state === 'running');
  const stopped = sound.filter((name) => !isRunning(name));
  const [first] = broken;
  const steps = [
    stopped.length > 0 && `Next: start ${listed(stopped)}, with the same addresses as before.`,
    first &&
      `Keep ${listed(broken)} stopped. Once the others have a leader: ${advice`replace ${first} --on ${on}`}`,
  ];
  return [
    `The cluster needs no restore: the files of ${listed(sound)} are whole.`,
    ...steps.filter((step) => typeof step === 'string'),
  ];
}
