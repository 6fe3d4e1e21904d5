import { expect, test } from 'vitest';
import { readMembers } from '../../../src/backup/restore/planned-member.ts';
import type { AddressState } from '../../../src/backup/restore/running-members.ts';
import {
  refuseLeftOut,
  refuseMixedUp,
  refuseSecond,
} from '../../../src/backup/restore/refuse-unfit.ts';

const former = (name: string, host: string) => ({
  id: name,
  name,
  peerUrls: [`http://${host}:2380`],
  clientUrls: [],
  isLearner: false,
});
const summary = { members: ['m1', 'm2', 'm3'].map((name) => former(name, `${name}.example`)) };
const refuse = (...plan: string[]) => refuseLeftOut(summary, readMembers(plan));

test('rejects a plan with one of three members, even if it is renamed', () => {
  const message =
    'The plan lacks some members of the backed-up cluster: m1 (http://m1.example:2380) and m3 (http://m3.example:2380). A restore creates a new cluster. If they are still running, do not restore, but replace the others: `etcdctl member remove m2`, `etcdctl member add m2 --peer-urls=http://m2.example:2380`, then start it with empty data and WAL directories and `--initial-cluster-state existing`. Otherwise name all members with `--member`, or confirm a different cluster with `--new-addresses`.';
  expect(() => refuse('m2=http://m2.example:2380=/data')).toThrow(message);
  expect(() => refuse('new=http://m2.example:2380=/data')).toThrow(message);
});

test('accepts a plan with all members, with extra members, or with an unrelated cluster', () => {
  const all = [1, 2, 3].map((n) => `m${n}=http://m${n}.example:2380=/data/${n}`);
  expect(() => refuse(...all)).not.toThrow();
  expect(() => refuse(...all, 'm4=http://m4.example:2380')).not.toThrow();
  expect(() => refuse('copy=http://elsewhere.example:2380=/data')).not.toThrow();
});

test('members that shared a name are known by their addresses', () => {
  const twins = { members: [former('m0', 'a'), former('m1', 'b'), former('m1', 'c')] };
  const plan = readMembers(['m0=http://a:2380=/0', 'm1=http://b:2380=/1', 'm2=http://c:2380=/2']);
  expect(() => refuseMixedUp(twins, plan)).not.toThrow();
  expect(() => refuseLeftOut(twins, plan)).not.toThrow();
  expect(() => refuseLeftOut(twins, plan.slice(0, 2))).toThrow('m1 (http://c:2380)');
  expect(() => refuseMixedUp(summary, readMembers(['m2=http://m1.example:2380=/1']))).toThrow(
    'Are two hosts mixed up?',
  );
});

test('a member that was added, but never started, may be left out', () => {
  const never = { ...former('', 'typo.example'), id: '4' };
  const members = [...summary.members, never];
  const all = readMembers([1, 2, 3].map((n) => `m${n}=http://m${n}.example:2380=/data/${n}`));
  expect(() => refuseLeftOut({ members }, all)).not.toThrow();
});

test('rejects a second cluster beside one that has lost a member, and says how to replace it', () => {
  const probed = (host: string, answer: AddressState) => {
    const url = `http://${host}.example:2380`;
    return { text: url, url, host, port: 2380, answer, isUnrelated: true };
  };
  const [m1, m2] = [probed('m1', 'running'), probed('m2', 'accepted')];
  expect(() => refuseSecond(summary, [m1, m2, probed('m3', 'refused')])).toThrow(
    'The backed-up cluster is still running: m1 (http://m1.example:2380) and m2 (http://m2.example:2380) accept connections, but not m3 (http://m3.example:2380). A restore would start a second cluster beside it. Replace what is lost: `etcdctl member remove m3`, `etcdctl member add m3 --peer-urls=http://m3.example:2380`, then start it with empty data and WAL directories and `--initial-cluster-state existing`. To restore a separate copy, confirm it with `--new-addresses`.',
  );
  // A firewall may hide the others, so nothing is removed.
  for (const others of [
    [probed('m2', 'silent'), probed('m3', 'silent')],
    [m2, probed('m3', 'silent')],
  ])
    expect(() => refuseSecond(summary, [m1, ...others])).toThrow(/may only not reach the others/);
  // A copy of a healthy cluster, or of one that is gone.
  expect(() => refuseSecond(summary, [m1, m2, probed('m3', 'running')])).not.toThrow();
  expect(() => refuseSecond(summary, [probed('m1', 'silent')])).not.toThrow();
});

test('a minority that was left out, such as a learner, cannot replace the others', () => {
  const members = [...summary.members, { ...former('m4', 'm4.example'), isLearner: true }];
  const voters = readMembers([1, 2, 3].map((n) => `m${n}=http://m${n}.example:2380=/data/${n}`));
  expect(() => refuseLeftOut({ members }, voters)).toThrow(
    /: m4 \S+ A restore creates a new cluster\. It cannot have learners, .* Name all .*`--new-addresses`/,
  );
});

test('a learner may be left out, unless the release also lists promoted members as learners', () => {
  const members = [former('m1', 'a'), { ...former('m2', 'b'), isLearner: true }];
  const plan = readMembers(['m1=http://a:2380=/1']);
  for (const version of ['3.5.26', '3.6.0'])
    expect(() => refuseLeftOut({ members }, plan, version)).not.toThrow();
  for (const version of ['', '3.4.23', '3.5.0', '3.5.16'])
    expect(() => refuseLeftOut({ members }, plan, version)).toThrow('lacks some members');
});
