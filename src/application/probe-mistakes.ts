import { messageOf } from '../lib/errors.ts';
import { ownPrefix } from '../record/history/whole-range.ts';
import type { Probe } from './application.ts';
import { urlOf } from './ask-http.ts';
import { isSplitCommand } from './split-command.ts';

/** More attempts would be a load of their own. */
const leastEveryMs = 20;

/** What keeps a probe from working, and what to do. It never quotes a URL or command. */
export function mistakeIn(probe: Probe, hasCompose: boolean): string | undefined {
  const { kind, requests, services, method, everyMs, timeoutMs, atMostOne, shows } = probe;
  const mistakes = [
    [requests.length === 0, 'it has neither `http` nor `run`. Add one.'],
    [kind === 'command' && method !== 'GET', '`method` has no effect beside `run`. Remove it.'],
    [
      kind === 'command' && isSplitCommand(requests, probe.folder),
      'each entry of `run` is a command of its own, but this list looks like the words of one command. Write one command as a text, `run: python3 check.py`, or several in full, `run: [./check.sh a, ./check.sh b]`.',
    ],
    [services.length > 0 && !hasCompose, '`in` names services, but there is no `compose`. Add it.'],
    [
      services.length > 0 && requests.length > 1,
      '`in` takes a single URL or command. Use one probe for each.',
    ],
    [
      Math.min(everyMs, timeoutMs) < leastEveryMs,
      `\`every\` and \`timeout\` must be at least ${leastEveryMs}ms. Raise them.`,
    ],
    [
      atMostOne && services.length === 0 && requests.length < 2,
      '`atMostOne` needs several places. List services in `in`, or several URLs or commands.',
    ],
    [
      shows?.key.startsWith(ownPrefix) === true,
      `keys below ${ownPrefix} belong to the load of drill. Choose another one in \`shows\`.`,
    ],
  ] as const;
  const found = mistakes.find(([isMade]) => isMade)?.[1];
  return found ?? (kind === 'http' ? mistakeInUrls(probe) : undefined);
}

function mistakeInUrls({ requests, readBack, services }: Probe): string | undefined {
  const all = [...requests, ...(readBack === undefined ? [] : [readBack])];
  if (all.some((request) => request.includes('$DRILL_VALUE')))
    return 'a URL would contain `$DRILL_VALUE` literally. Write `${DRILL_VALUE}`, with braces.';
  try {
    const urls = all.map((request) => urlOf(request, 0));
    if (services.length === 0 || urls.every(({ protocol }) => protocol === 'http:'))
      return undefined;
    return 'drill asks inside a service without TLS. Use http://, or `run` with a program of the service.';
  } catch (error) {
    return messageOf(error);
  }
}
