import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { splitLogin } from '../lib/fetch-with-login.ts';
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
    const status = await post(url, { body, env, signal: AbortSignal.timeout(withinMs) });
    if (status < 300) return undefined;
    const advice =
      status < 400 ? ', a redirect that may drop the message: use the final address' : '';
    return `${receiverName(webhook)} answers ${status}${advice}`;
  } catch {
    // The error may contain the address, which is a secret.
    return `${receiverName(webhook)} cannot be reached`;
  }
}

interface Message {
  readonly body: string;
  /** May name a proxy. */
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
}

/** Returns the status. Follows only the redirects that repeat a POST: the others lead to a login page, for example. */
async function post(url: URL, message: Message, redirects = 5): Promise<number> {
  const { statusCode = 500, headers } = await postOnce(url, message);
  if (![307, 308].includes(statusCode) || headers.location === undefined || redirects === 0)
    return statusCode;
  const next = new URL(headers.location, url);
  if (next.origin === url.origin) [next.username, next.password] = [url.username, url.password];
  return post(next, message, redirects - 1);
}

/** `fetch` can only use a proxy for the whole process, which would include Prometheus and the page of the day. */
function postOnce(address: URL, { body, env, signal }: Message): Promise<IncomingMessage> {
  const { url, login } = splitLogin(address);
  const { Agent, request } = url.protocol === 'https:' ? https : http;
  // The signal does not end the wait for a proxy.
  const agent = new Agent({ proxyEnv: env, timeout: withinMs });
  const headers = { 'content-type': 'application/json', ...login };
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', agent, headers, signal }, (answer) => resolve(answer.destroy()))
      .on('error', reject)
      .end(body);
  });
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
