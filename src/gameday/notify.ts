import { fetchWithLogin } from '../lib/fetch-with-login.ts';
import { visible } from '../lib/format.ts';
import type { Plan } from './plan.ts';

const withinMs = 10_000;

type Occasion = Plan['notify'][number]['on'][number];

/** A receiver that could not be told. */
export interface Untold {
  readonly webhook: string;
  readonly problem: string;
}

/** Tells everybody who wants to know. Nothing waits for it, and whoever cannot be told is a warning. */
export async function notify(
  { notify: receivers }: Plan,
  on: Occasion | 'check',
  text: string,
  env: NodeJS.ProcessEnv,
): Promise<Untold[]> {
  const wanted = receivers.filter((receiver) => on === 'check' || receiver.on.includes(on));
  const failures = await Promise.all(
    wanted.map(async ({ webhook }) => {
      const problem = await send(webhook, text, env);
      return problem === undefined ? [] : [{ webhook, problem }];
    }),
  );
  return failures.flat();
}

async function send(
  webhook: string,
  text: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const missing = variablesIn(webhook).find((name) => !env[name]);
  if (missing !== undefined) return `the environment variable ${missing} is not set`;
  try {
    const url = new URL(webhook.replaceAll(variable, (_, name: string) => env[name] ?? ''));
    const body = JSON.stringify({ text: plainText(text) });
    const { ok, status } = await post(url, body, AbortSignal.timeout(withinMs));
    if (ok) return undefined;
    const advice =
      status < 400 ? ', a redirect that may drop the message: use the final address' : '';
    return `${receiverName(webhook)} answers ${status}${advice}`;
  } catch {
    // The error may contain the address, which is a secret.
    return `${receiverName(webhook)} cannot be reached`;
  }
}

/** Follows only the redirects that repeat a POST. `fetch` follows the others with a GET, for example to a login page. */
async function post(url: URL, body: string, signal: AbortSignal, redirects = 5): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetchWithLogin(url, {
    method: 'POST',
    headers,
    body,
    signal,
    redirect: 'manual',
  });
  const location = response.headers.get('location');
  if (![307, 308].includes(response.status) || location === null || redirects === 0)
    return response;
  const next = new URL(location, url);
  if (next.origin === url.origin) [next.username, next.password] = [url.username, url.password];
  return post(next, body, signal, redirects - 1);
}

/** Slack and its likes would read `<!channel>` as a call to everybody. */
const plainText = (text: string): string =>
  visible(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const variable = /\$\{(\w+)\}/g;

/** `${SLACK_WEBHOOK}` stays out of the plan and of every report. */
export const variablesIn = (webhook: string): string[] =>
  [...webhook.matchAll(variable)].map(([, name = '']) => name);

/** Whoever knows the path of a webhook can use it, so only its host is shown. */
export const receiverName = (webhook: string): string =>
  URL.canParse(webhook) ? new URL(webhook).host : (webhook.split('/')[0] ?? '');
