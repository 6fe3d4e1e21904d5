import { formatDuration } from './duration.ts';

export const duration = formatDuration;

/** `12,345`, with up to two decimals. Independent of the locale, so that reports do not differ. */
export function count(value: number): string {
  const [whole = '', fraction] = trimmed(value, 2).split('.');
  const grouped = whole.replaceAll(/\B(?=(\d{3})+$)/g, ',');
  return fraction === undefined ? grouped : `${grouped}.${fraction}`;
}

/** `1 key`, `12,345 keys`. */
export const amount = (value: number, singular: string, plural = `${singular}s`): string =>
  `${count(value)} ${value === 1 ? singular : plural}`;

export function bytes(value: number): string {
  if (Math.abs(value) < 1024) return `${count(value)} B`;
  if (Math.abs(value) < 1024 ** 2) return `${trimmed(value / 1024, 1)} KiB`;
  if (Math.abs(value) < 1024 ** 3) return `${trimmed(value / 1024 ** 2, 1)} MiB`;
  return `${trimmed(value / 1024 ** 3, 2)} GiB`;
}

export type Unit = 'ms' | 'count' | 'bytes' | 'percent' | 'per-second';

/** A value with its unit. */
export function quantity(value: number, unit: Unit): string {
  switch (unit) {
    case 'ms':
      return duration(value);
    case 'count':
      return count(value);
    case 'bytes':
      return bytes(value);
    case 'percent':
      return `${trimmed(value, 2)}%`;
    case 'per-second':
      return `${count(value)}/s`;
  }
}

/** `0.42 ms`, `35 ms`, `7,478 ms`: for comparing lengths with each other. */
export const milliseconds = (ms: number): string =>
  `${count(ms >= 10 ? Math.round(ms) : Number(ms.toPrecision(2)))} ms`;

/** A moment of the run, as on its time axis: `12.345 s`, `1:02:03.4` beyond a minute. */
export function moment(ms: number): string {
  if (ms < 60_000) return `${(ms / 1000).toFixed(3)} s`;
  const tenths = Math.round(ms / 100);
  const seconds = (tenths % 600) / 10;
  const minutes = Math.floor(tenths / 600);
  const clock = `${twoDigits(minutes % 60)}:${seconds < 10 ? '0' : ''}${seconds.toFixed(1)}`;
  return minutes < 60 ? clock : `${Math.floor(minutes / 60)}:${clock}`;
}

/** `2026-01-14 09:30:00 UTC` from an ISO instant. */
export const instant = (iso: string): string =>
  `${new Date(iso).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

/** null stands for all prefixes that are not listed. */
export const prefixName = (prefix: string | null): string =>
  prefix === '' ? '(no prefix)' : (prefix ?? '(other prefixes)');

/** Keeps the name of one of `members`, and any first word with a digit: it is a name or an address. */
export function sentenceCase(
  text: string,
  members: readonly { readonly name: string }[] = [],
): string {
  const isName =
    /^[^ ,]*\d/.test(text) ||
    members.some(({ name }) => text.startsWith(name) && !/\w/.test(text.charAt(name.length)));
  return isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

const trimmed = (value: number, digits: number): string => String(Number(value.toFixed(digits)));

export const twoDigits = (value: number): string => String(value).padStart(2, '0');

/** The start of a long text, with a statement of how much was cut. */
export function cutText(text: string, most: number): string {
  if (text.length <= most) return text;
  return `${text.slice(0, most)}… (${count(text.length - most)} characters cut)`;
}

/** Both ends of a long list and how many were cut from its middle. */
export function cutMiddle<T>(
  items: readonly T[],
  most: number,
): { readonly head: readonly T[]; readonly cut: number; readonly tail: readonly T[] } {
  if (items.length <= most) return { head: items, cut: 0, tail: [] };
  const half = Math.floor(most / 2);
  return { head: items.slice(0, half), cut: items.length - 2 * half, tail: items.slice(-half) };
}

/**
 * Makes text from a cluster safe to print. Control characters become visible (`␀`, `␛`, `␊`), and characters
 * that reorder or hide text (bidi overrides, zero-width, lone surrogates) become their code point. The result
 * never moves a cursor or breaks a line, and is valid in XML.
 */
export const visible = (text: string): string =>
  text.replaceAll(unseen, (character) => {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x20) return String.fromCodePoint(0x2400 + code);
    if (code === 0x7f) return '␡';
    return `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
  });

const unseen = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\uFFFE\uFFFF]/gu;

/** `+3`, `−3`, `0`. */
export function signed(value: number): string {
  if (value > 0) return `+${value}`;
  return value < 0 ? `−${-value}` : `${value}`;
}
