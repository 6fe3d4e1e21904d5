import { visible } from '../../lib/format.ts';
import { screen } from '../screen.ts';

/** Prints one line, in which text of people and clusters stays text. */
export const print = (line: string): void => void screen.write(`${visible(line)}\n`);
