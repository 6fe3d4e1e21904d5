import { amount } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { epochTitle } from '../../record/history/epoch.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { agreesWithinMs, type Objects } from '../../record/objects.ts';
import type { Violation } from '../../record/verdict.ts';
import { tooLate } from '../time/late.ts';

interface Shown {
  readonly member: string;
  /** In which of its answers: `in cached reads`. */
  readonly how?: string;
  readonly objects: Objects;
}

const mostNamed = 5;

/** What was still wrong at `t`, unless the machine was stalled for half of the time that API servers have. */
export const wrongAt = (t: number, message: string): Violation =>
  tooLate(message, { startMs: t - agreesWithinMs, endMs: t }, agreesWithinMs / 2);

/** The usual cause of stale objects, if the run has it, for the end of the first message. */
function revisionsReused({ history }: RecordedRun): string {
  const starts = history.epochStarts ?? [];
  const last = starts.at(-1);
  if (last === undefined || last.bumpedTo !== undefined) return '';
  return `. The revision was not raised for ${epochTitle(starts.length + 1, last)}, so API servers trust their old caches until they restart`;
}

/** How answers differ from what etcd has. Equal differences are told once: `Informers of m1 and m2: 1 object missing: m3-7`. */
export function compareObjects(
  run: RecordedRun,
  who: 'API server' | 'Informer',
  shown: readonly Shown[],
  stored: Objects,
): string[] {
  const found = shown.flatMap(({ member, how, objects }) =>
    differences(objects, stored).map((difference) => ({ member, how, difference })),
  );
  return [...Map.groupBy(found, ({ difference }) => difference)].map(
    ([difference, same], index) => {
      const members = [...new Set(same.map(({ member }) => member))];
      const [how, another] = new Set(same.map((each) => each.how));
      const where = how === undefined || another !== undefined ? '' : ` ${how}`;
      const subject = `${who}${members.length === 1 ? '' : 's'} of ${listed(members)}`;
      return `${subject}${where}: ${difference}${index === 0 ? revisionsReused(run) : ''}`;
    },
  );
}

function differences(objects: Objects, stored: Objects): string[] {
  const names = Object.keys(objects).toSorted();
  const gone = names.filter((name) => stored[name] === undefined);
  const old = names.filter((name) => stored[name] !== undefined && stored[name] !== objects[name]);
  const missing = Object.keys(stored)
    .toSorted()
    .filter((name) => objects[name] === undefined);
  return [
    ...told('shown although gone', gone),
    ...told('shown in another version', old),
    ...told('missing', missing),
  ];
}

/** `14 objects shown although gone: m1-31, m1-32, m1-34, m2-30, m2-31 and 9 more` */
function told(what: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const more = names.length - mostNamed;
  const named =
    more > 0 ? `${names.slice(0, mostNamed).join(', ')} and ${more} more` : listed(names);
  return [`${amount(names.length, 'object')} ${what}: ${named}`];
}
