import { accessSync, constants } from 'node:fs';
import { basename, resolve } from 'node:path';
import { hasProgram } from '../docker/setup/run-program.ts';

/** Without arguments, these succeed at once. `CMD` begins a `healthcheck` of Compose. */
const launchers = /^(?:(?:ba|da|z)?sh|python[\d.]*|node|perl|ruby|php|env|CMD|CMD-SHELL)$/;
const optionOrUrl = /^(?:-|\w+:\/\/)/;

/** Whether a list of commands is really one command in words, as Docker and Kubernetes write it: `[python3, check.py]`. */
export function isSplitCommand([first = '', ...rest]: readonly string[], folder: string): boolean {
  if (rest.length === 0 || !isWord(first)) return false;
  if (launchers.test(basename(first)) || rest.some((entry) => optionOrUrl.test(entry))) return true;
  return isProgram(first, folder) && rest.filter(isWord).some((word) => !isProgram(word, folder));
}

const isWord = (entry: string): boolean => /^[^\s$~]+$/.test(entry);

function isProgram(word: string, folder: string): boolean {
  if (!word.includes('/')) return hasProgram(word);
  try {
    accessSync(resolve(folder, word), constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
