import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import { machineName, type MemberLocation } from '../../cluster/external/identify-members.ts';
import { DrillError } from '../../lib/errors.ts';

/** The place in a cluster file whose member, host or container has this name. A member that is down does not tell its name. */
export async function findPlace(
  name: string,
  places: readonly MemberLocation[],
  clusterFile: string,
): Promise<MemberLocation> {
  const read = await Promise.all(places.map(readName));
  const named = read.filter((each) => each.name === name);
  const fits =
    named.length > 0
      ? named
      : read.filter(({ place }) => [place.host, place.container, place.pod?.name].includes(name));
  const [only, another] = fits;
  if (only && !another) return only.place;
  const known = read.map(({ name: each, place }) => {
    const where = machineName(place) ?? place.target.address;
    return each === undefined || each === where ? where : `${each} (${where})`;
  });
  const unread = read.find(({ why }) => why !== undefined)?.why;
  throw new DrillError(
    only
      ? `Several members in ${clusterFile} fit ${name}: ${known.join(', ')}. Name one that is unique.`
      : `${clusterFile} has no member ${name}, only ${known.join(', ')}. ${unread ?? 'Name one of these.'}`,
  );
}

async function readName(
  place: MemberLocation,
): Promise<{ place: MemberLocation; name?: string; why?: string }> {
  try {
    return { place, name: (await describeMember(place)).name };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return { place, why: error.message };
  }
}
