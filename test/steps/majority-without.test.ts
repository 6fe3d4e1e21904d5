import { expect, test } from 'vitest';
import { majorityWithout } from '../../src/steps/majority-without.ts';
import { quorum } from '../../src/facts/quorum.ts';
import { seededRandom } from '../../src/lib/random.ts';

const sizes = [3, 5, 7].map((size) => Array.from({ length: size }, (_, nth) => `m${nth + 1}`));
const seeds = Array.from({ length: 20 }, (_, seed) => seed);

test.each(sizes)('of %s … loses a majority that includes the leader', (...members) => {
  for (const seed of seeds) {
    const lost = majorityWithout('m2', { members, leader: 'm1', random: seededRandom(seed) });
    expect(new Set(lost).size).toBe(quorum(members.length));
    expect(lost).toContain('m1');
    expect(lost).not.toContain('m2');
  }
});

test.each(sizes)('of %s … never loses the survivor, even if it is the leader', (...members) => {
  for (const seed of seeds) {
    const lost = majorityWithout('m2', { members, leader: 'm2', random: seededRandom(seed) });
    expect(new Set(lost).size).toBe(quorum(members.length));
    expect(lost).not.toContain('m2');
  }
});
