import { expect, test } from 'vitest';
import { type SurveyedMember, withLacksOfPeers } from '../../../src/cluster/external/survey.ts';

const listed = [1, 2, 3].map((n) => ({ id: `${n}` }));

const lacksOf = (found: (n: number) => Partial<SurveyedMember>) =>
  withLacksOfPeers(
    listed.map(
      (info) =>
        ({ name: `m${info.id}`, info, listed, lacks: {}, ...found(Number(info.id)) }) as never,
    ),
  ).map(({ lacks }) => lacks);

const sharing = (mode: string) =>
  lacksOf((n) => ({
    network: { id: `${n}abc`, name: `etcd-${n}`, mode: n === 1 ? 'bridge' : mode },
  }));

test.each(['container:1abc', 'container:1a', 'container:etcd-1'])(
  'a container must not restart if other members have the network %s',
  (mode) => {
    const why = 'a restart of its container would leave m2 and m3 without a network';
    expect(sharing(mode)).toEqual([{ stop: why, start: why }, {}, {}]);
  },
);

test.each(['bridge', 'host', 'container:pause', 'container:etcd-10'])(
  'every member may restart if the others have the network %s',
  (mode) => expect(sharing(mode)).toEqual([{}, {}, {}]),
);

const through = (subnet: string) =>
  lacksOf((n) => {
    const ends = [1, 2, 3].filter((peer) => peer !== n).map((peer) => `${subnet}.${peer}`);
    return { traffic: { own: [`10.0.0.${n}`], to: ends, from: ends } };
  });

test('network faults are refused only if the members talk through proxies', () => {
  expect(through('10.0.0')).toEqual([{}, {}, {}]);
  const refused = { address: expect.stringContaining('proxy or NAT') };
  expect(through('10.9.9')).toEqual([refused, refused, refused]);
});
