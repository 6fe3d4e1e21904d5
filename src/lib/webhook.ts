import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { splitLogin } from './fetch-with-login.ts';
import { visible } from './format.ts';

const withinMs = 10_000;

/** Posts `{"text": …}` to a webhook. Returns why that failed, with `name` in place of the address. */
export async function sendText(
  address: string,
  name: string,
  text: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  try {
    const body = JSON.stringify({ text: plainText(text) });
    const status = await post(new URL(address), {
      body,
      env,
      signal: AbortSignal.timeout(withinMs),
    });
    if (status < 300) return undefined;
    const advice =
      status < 400 ? ', a redirect that may drop the message: use the final address' : '';
    return `${name} answers ${status}${advice}`;
  } catch {
    // The error may contain the address, which is a secret.
    return `${name} cannot be reached`;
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
