import { exitCode, messageOf } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { EtcdTarget } from './client.ts';
import { needsLogin } from './error.ts';
import { type StatusAnswer, askStatus, isAnswer } from './locate-member.ts';

/** Waits until a member that starts has a leader. Undefined if it serves, but not this user. */
export async function awaitServing(
  name: string,
  locate: () => Promise<EtcdTarget>,
  wait: { readonly withinMs: number; readonly signal?: AbortSignal },
): Promise<StatusAnswer | undefined> {
  const subject = `${name} to serve`;
  const { answer } = await eventually(
    { ...wait, subject, code: exitCode.couldNotRun },
    async () => {
      // A container that restarts has no address, which must not end the wait.
      const target = await locate().catch((error: unknown) => {
        throw new Error(messageOf(error), { cause: error });
      });
      const asked = await askStatus(target);
      if (isAnswer(asked) && asked.status.leader !== undefined) return { answer: asked };
      const said = isAnswer(asked) ? 'it has no leader' : messageOf(asked.error);
      if (needsLogin(said) || said.includes('authentication failed')) return { answer: undefined };
      throw new Error(said);
    },
  );
  return answer;
}
