import type { Member } from './member.ts';

/** Listens to logs until it is disposed. */
export interface NextLine extends Disposable {
  /** Resolves as soon as the line was logged. */
  readonly logged: Promise<void>;
  isLogged(): boolean;
}

/** Listens for the next line that contains `text`, from any of these members and across their restarts. */
export function nextLine(members: readonly Pick<Member, 'onLog'>[], text: string): NextLine {
  const { promise, resolve } = Promise.withResolvers<void>();
  let isLogged = false;
  const onLine = (line: string): void => {
    isLogged ||= line.includes(text);
    if (isLogged) resolve();
  };
  const listening = new DisposableStack();
  for (const member of members) listening.use(member.onLog?.(onLine));
  return { logged: promise, isLogged: () => isLogged, [Symbol.dispose]: () => listening.dispose() };
}
