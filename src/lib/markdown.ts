import { visible } from './format.ts';

/** Replaces all characters that have a meaning in Markdown by entities. */
export const plain = (text: string): string =>
  visible(text).replaceAll(/[\\`*_[\]<>|~@&#!$]/g, (character) => `&#${character.codePointAt(0)};`);
