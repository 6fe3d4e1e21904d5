import { visible } from './format.ts';

/** Replaces all characters that have a meaning in Markdown by entities. */
export const plain = (text: string): string =>
  visible(text).replaceAll(markup, (character) => `&#${character.codePointAt(0)};`);

/** People also read the source, so what means nothing stays: `_` within a word, and a comparison such as ` >= `. */
const markup = /[\\`*[\]|~@&#!$]|(?<![a-z\d])_|_(?![a-z\d])|<(?!=? )|(?<!\S )>/gi;

/** The same, but a URL stays as it is, so that it can be clicked or copied. */
export const plainWithLinks = (text: string): string =>
  visible(text)
    .split(url)
    .map((part, index) => (index % 2 === 0 ? plain(part) : `<${part}>`))
    .join('');

/** Without the punctuation that follows it. */
const url = /((?<!\S)https?:\/\/[^\s<>]*[^\s<>.,;:!?)])/;
