import { sendText } from '../lib/webhook.ts';
import type { Plan } from './plan.ts';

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
  // A failure is an end, too.
  const isWanted = (each: Occasion): boolean => each === on || (each === 'end' && on === 'failure');
  const wanted = receivers.filter((receiver) => on === 'check' || receiver.on.some(isWanted));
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
  const address = webhook.replaceAll(variable, (_, name: string) => env[name] ?? '');
  return sendText(address, receiverName(webhook), text, env);
}

const variable = /\$\{(\w+)\}/g;

/** `${SLACK_WEBHOOK}` stays out of the plan and of every report. */
export const variablesIn = (webhook: string): string[] =>
  [...webhook.matchAll(variable)].map(([, name = '']) => name);

/** Whoever knows the path of a webhook can use it, so only its host is shown. */
export const receiverName = (webhook: string): string =>
  URL.canParse(webhook) ? new URL(webhook).host : (webhook.split('/')[0] ?? '');
