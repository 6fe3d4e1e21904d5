import { readFileSync } from 'node:fs';

/** Reads a text file that people edit: also in UTF-16, as PowerShell saves it, and with a byte-order mark. */
export const readText = (path: string): string => textOf(readFileSync(path));

export function textOf(bytes: Buffer): string {
  const mark = bytes.subarray(0, 2).toString('hex');
  return new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[mark] ?? 'utf-8').decode(bytes);
}
