import { listed } from '../../lib/listed.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';

/**
 * Membership changes for the headline: `the cluster went from 3 to 5 to 3 voters: m4 and m5 joined, m1 and m4
 * left`. Undefined if there were none.
 */
export function membershipOf(run: RecordedRun): string | undefined {
  // An external cluster has these events only for voters that drill could not reach at the start.
  if (eventsOf(run, 'run.started')[0]?.versions.etcdSource === 'running cluster') return undefined;
  const voters = new Set(eventsOf(run, 'cluster.started').flatMap(namesOf));
  const sizes = [voters.size];
  const joined = new Set<string>();
  const left = new Set<string>();
  const rebuilt = new Set<string>();
  const changes = eventsOf(run, 'membership');
  for (const [index, { member, standing, t }] of changes.entries()) {
    if (standing === 'out') left.add(member);
    else if (left.delete(member)) rebuilt.add(member);
    else if (!rebuilt.has(member)) joined.add(member);
    if (standing === 'voter') voters.add(member);
    else voters.delete(member);
    // A recovery makes several changes at once.
    if (changes[index + 1]?.t !== t) sizes.push(voters.size);
  }
  if (sizes.length === 1) return undefined;
  const isLearner = (member: string) => !voters.has(member) && !left.has(member);
  const toldJoined = (members: ReadonlySet<string>, what: string): string[] => {
    const learners = [...members].filter(isLearner);
    const others = [...members].filter((member) => !isLearner(member));
    return [
      ...told(others, what),
      ...told(learners, `${what} as ${learners.length === 1 ? 'a learner' : 'learners'}`),
    ];
  };
  const who = [
    ...toldJoined(joined, 'joined'),
    ...toldJoined(rebuilt, 'left and joined again'),
    ...told([...left], 'left'),
  ];
  return `the cluster ${sizesOf(turningPoints(sizes))}: ${who.join(', ')}`;
}

function sizesOf(path: readonly number[]): string {
  if (path.length === 1) return `kept ${path[0]} voters`;
  if (path.length <= 3) return `went from ${path.join(' to ')} voters`;
  return `had between ${Math.min(...path)} and ${Math.max(...path)} voters, and ${path.at(-1)} at the end`;
}

const namesOf = ({ members }: { readonly members: readonly { readonly name: string }[] }) =>
  members.map(({ name }) => name);

/** The first and the last size, and every size at which the direction changed. */
function turningPoints(sizes: readonly number[]): number[] {
  const changing = sizes.filter((size, index) => size !== sizes[index - 1]);
  return changing.filter((size, index) => {
    const [before, after] = [changing[index - 1], changing[index + 1]];
    return before === undefined || after === undefined || before < size !== size < after;
  });
}

const told = (members: readonly string[], what: string): string[] =>
  members.length === 0 ? [] : [`${listed(members)} ${what}`];
