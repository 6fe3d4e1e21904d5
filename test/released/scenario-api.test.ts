import { expect, test } from 'vitest';
import { endpointPattern } from '../../src/etcd/endpoint.ts';
import type { Member } from '../../src/cluster/member.ts';
import { parseClusterSpec } from '../../src/cluster/spec.ts';
import { bitFlip, flapping, loss, ridesOut, zones } from '../../src/index.ts';
import { importFile } from '../../src/run/import-file.ts';

// It imports `etcd-drill`, as users do.
const released = await importFile(`${import.meta.dirname}/0.4/made-only.ts`);
const { everyFault } = released as unknown as typeof import('./0.4/made-only.ts');

const members = ['a', 'b', 'c'].map(
  (zone, index) => ({ name: `m${index + 1}`, zone, disk: { image: 'x.img' } }) as unknown as Member,
);
const [m1, ...others] = members as [Member, ...Member[]];

test('faults take the options of the manual', () => {
  expect(flapping([m1], others, { fault: 'reset' }).parameters).toMatchObject({ fault: 'reset' });
  expect(zones(members, { rtt: '30ms' }).parameters).toMatchObject({ 'a-b': 30 });
  expect(bitFlip(m1, { file: 'wal', percent: 10 }).parameters).toEqual({
    file: 'wal',
    percent: 10,
  });
});

test('every fault of 0.4 can be made', () => {
  expect(everyFault(members, m1)).toHaveLength(37);
});

test('bursts that are too short for the share of lost packets get longer', () => {
  const titleWith = (percent: number) => loss([m1], others, { percent, burst: 2 }).title;
  expect(titleWith(66)).toContain('2 in a row');
  expect(titleWith(80)).toContain('4 in a row');
});

test('a computed number of writes need not be whole', () => {
  const checks = ridesOut({ within: '10s', writes: 500 / 40, hold: 1500 });
  expect(checks.find(({ name }) => name === 'exercised')?.options).toMatchObject({
    writesDuringFault: 12.5,
  });
});

test('flags for TLS are refused only where drill sets them', () => {
  const extraFlags = ['--peer-client-cert-auth=false'];
  expect(parseClusterSpec({ extraFlags })).toMatchObject({ extraFlags });
  expect(() => parseClusterSpec({ extraFlags, tls: true })).toThrow('which drill sets itself');
});

test.each(['http://bücher.example:2379', 'http://[fe80::1%25eth0]:2379'])(
  'a cluster file of 0.2 may have the endpoint %s',
  (endpoint) => expect(endpoint).toMatch(endpointPattern),
);
