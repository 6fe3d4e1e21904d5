import { expect, test } from 'vitest';
import { peerLinks } from '../../../src/etcd/diagnosis/peer-links.ts';
import { withSilentLinks } from '../../../src/etcd/upgrade/read-silent-links.ts';

/** Each member with the heartbeats of its periods, the last one for good; m1 leads. */
test.each<[string, number[][], string[], string?]>([
  ['all hear each other', [[12], [12], [12]], []],
  ['two followers hear only the leader', [[12], [6], [6]], ['m2 m3 cut']],
  ['heartbeats come late', [[12], [8, 16], [8, 16]], []],
  ['two of four followers miss each other', [[24], [24], [18], [18], [24]], ['m3 m4 cut']],
  [
    'three followers miss somebody',
    [[24], [12], [18], [18], [24]],
    ['m2 m3 unknown', 'm2 m4 unknown', 'm3 m4 unknown'],
  ],
  ['a follower has no metrics', [[12], [], [12]], ['m2 m3 unknown']],
  ['nobody counts heartbeats', [[0], [0], [0]], ['m2 m3 unknown']],
  ['the leader runs another version', [[12], [6], [6]], ['m2 m3 unknown'], '3.7.3'],
  ['there is one follower', [[6], [0]], []],
])('if %s', async (_, heartbeats, expected, leaderVersion = '3.6.16') => {
  const names = heartbeats.map((_each, index) => `m${index + 1}`);
  const members = names.map((name) => ({
    name,
    id: name,
    version: name === 'm1' ? leaderVersion : '3.6.16',
    isLeader: name === 'm1',
    isLearner: false,
    wasLearner: false,
    dbSizeBytes: 0,
    snapshotIndex: 0,
    reaches: names.filter((other) => other !== name),
  }));
  const corrected = await withSilentLinks(members, async (name) => {
    const own = heartbeats[names.indexOf(name)] ?? [];
    return own.length > 1 ? own.shift() : own[0];
  });
  expect(
    peerLinks(corrected)
      .filter(({ state }) => state !== 'connected')
      .map(({ ends, state }) => `${ends.join(' ')} ${state}`),
  ).toEqual(expected);
});
