import { randomInt } from 'node:crypto';

/** Names of folders and containers are limited. */
const longestSlug = 64;

/** Makes a unique name that sorts by time and is valid for containers. */
export function runName(drill: string): string {
  const time = new Date().toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
  const words = drill
    .slice(0, longestSlug)
    .toLowerCase()
    .match(/[a-z0-9]+/g) ?? ['run'];
  const slug = words.join('-');
  return `${slug}-${time}-${randomInt(2 ** 16)
    .toString(16)
    .padStart(4, '0')}`;
}
