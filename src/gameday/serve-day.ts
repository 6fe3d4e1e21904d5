import type { IncomingMessage } from 'node:http';
import { z } from 'zod';
import { isToken } from '../lib/page-token.ts';
import { parseJson } from '../lib/parse-json.ts';
import {
  type PageResponse,
  type Listener,
  pageAnswer,
  plainAnswer,
  servePages,
} from '../lib/serve-pages.ts';
import { noteKinds } from './day.ts';

const person = z.string().max(100, 'A name has at most 100 characters.');

/** What people do on the page and in the shell. */
export const action = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('stop'), by: person.default('somebody') }),
  z.strictObject({ do: z.literal('continue') }),
  z.strictObject({
    do: z.literal('note'),
    kind: z.enum(noteKinds).default('noticed'),
    text: z
      .string()
      .trim()
      .min(1, 'The note is empty. Write what happened.')
      .max(2000, 'A note has at most 2,000 characters.'),
    by: person.optional(),
  }),
]);
export type Action = z.infer<typeof action>;

interface Serving {
  /** Everybody needs it, also on this machine. */
  readonly token: string;
  readonly page: () => string;
  /** The report of a stage, by its path in the folder of the day. */
  readonly report: (name: string) => string | undefined;
  readonly act: (action: Action) => void;
}

const mostBytes = 10_000;

/** Serves the page of a game day; `tls` for addresses beyond loopback. */
export const serveDay = (
  serving: Serving,
  listener: Listener,
  tls?: { readonly cert: Buffer; readonly key: Buffer },
) => servePages((request) => respond(request, serving), listener, tls);

async function respond(
  request: IncomingMessage,
  { token, page, report, act }: Serving,
): Promise<PageResponse> {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://localhost');
  if (!isToken(searchParams.get('token') ?? '', token))
    return plainAnswer(403, 'Open the address that `drill gameday run` printed; it has a token.');
  if (request.method === 'GET') {
    const body = pathname === '/' ? page() : report(decodeURIComponent(pathname.slice(1)));
    return body === undefined ? plainAnswer(404, 'No such report.') : pageAnswer(body);
  }
  if (request.method !== 'POST') return plainAnswer(405, 'GET or POST.');
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) {
    text += chunk;
    if (text.length > mostBytes) return plainAnswer(413, 'Too long.');
  }
  const parsed = action.safeParse(parseJson(text));
  if (!parsed.success)
    return plainAnswer(400, parsed.error.issues[0]?.message ?? 'Not understood.');
  act(parsed.data);
  return plainAnswer(200, 'Done.');
}
