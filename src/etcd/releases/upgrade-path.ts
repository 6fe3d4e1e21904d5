import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import { minorVersions } from './minor-versions.ts';

/**
 * The versions from `from` to `to`, both included, one minor at a time, and through the patch releases that the next
 * minor version requires. `straight` skips everything in between.
 */
export function pathOf(from: string, to: string, way: 'safe' | 'straight'): string[] {
  if (way === 'straight') return [from, to];
  const [first, last] = [minorOf(from), minorOf(to)];
  const step = last < first ? -1 : 1;
  const between: string[] = [];
  for (let minor = first; minor !== last; minor += step) {
    const release = minorVersions[minor]?.inDrills;
    const least = step === 1 ? minorVersions[minor + 1]?.upgradeFrom : undefined;
    const isNeeded = minor !== first || (least !== undefined && lt(from, least));
    if (isNeeded && release !== undefined) between.push(release);
  }
  return [from, ...between, to];
}
