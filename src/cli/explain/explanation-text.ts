import type { Place } from '../../explain/events.ts';
import { type Explanation, repeated } from '../../explain/explain.ts';
import { placesText, wordsOf } from '../../explain/words.ts';
import { hanging, wrapped } from '../../report/formats/terminal/layout.ts';

const columns = 100;
const mostTimes = 12;

/** What `drill explain` prints, line by line. */
export function explanationText(explanation: Explanation, isVerbose: boolean): string[] {
  const words = wordsOf(explanation);
  const incidents = repeated(explanation.incidents).flatMap(({ worst, all }) => {
    const head = `${words.time(worst.startMs)}  `;
    const indent = ' '.repeat(head.length);
    const sentence = (text?: string): string[] =>
      text ? wrapped(`${text}.`, indent, columns) : [];
    return [
      ...hanging(head, worst.headline, columns),
      ...sentence(worst.why),
      ...placeLines(worst.evidence, indent),
      ...sentence(worst.remedy),
      ...sentence(words.repeats(all, isVerbose ? Infinity : mostTimes)),
      '',
    ];
  });
  const timeline = isVerbose ? explanation.timeline : [];
  return [
    `${words.scope.join(', ')}: ${words.result}`,
    '',
    ...incidents,
    ...timeline.map(({ startMs, text }) => `${words.time(startMs)}  ${text}`),
    ...(timeline.length > 0 ? [''] : []),
    ...words.remarks.flatMap((remark) => wrapped(`${remark}.`, '', columns)),
  ];
}

/** A path is never broken, so that it can be copied. */
function placeLines(places: readonly Place[], indent: string): string[] {
  const together = indent + placesText(places);
  return together.length <= columns
    ? [together]
    : places.map((place) => indent + placesText([place]));
}
