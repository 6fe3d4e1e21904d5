import { expect, test } from 'vitest';
import type { Database } from '../../../src/backup/rescue/evidence.ts';
import { disputeOf, loggedPuts } from '../../../src/backup/rescue/judge/databases.ts';
import { emptyDatabase } from '../../../src/backup/rescue/judge/judge.ts';
import { putCollector } from '../../../src/backup/rescue/read-database.ts';

/** Where `drill restore` starts a cluster. */
const revision = 3_200_000_000_001;

const members = ['1', '2', '3'].map((id) => ({
  id,
  name: id,
  peerUrls: [],
  clientUrls: [],
  isLearner: false,
}));

/** One transaction has put these values. */
function databaseWith(name: string, values: readonly string[]): Database {
  const { puts, visit } = putCollector();
  for (const [place, text] of [...values.entries()].toReversed()) {
    const [key, value] = [Buffer.from(`key/${place}`), Buffer.from(text)];
    const kv = {
      key,
      value,
      createRevision: revision,
      modRevision: revision,
      version: 1,
      lease: 0n,
    };
    visit({ revision, place, isTombstone: false, isNewest: true, kv });
  }
  return { ...emptyDatabase, name, revision, members, puts };
}

test.for([2, 5000])('the %i puts of a transaction are told apart after a restore', (puts) => {
  const values = Array.from({ length: puts }, () => 'value');
  const [m1, m2] = [databaseWith('m1', values), databaseWith('m2', values)];
  const flipped = databaseWith('m3', values.with(puts - 1, 'flipped'));
  const noLog = loggedPuts([], []);
  expect(disputeOf(m1, [m1, m2], noLog)).toBeUndefined();
  expect(disputeOf(m1, [m1, m2, flipped], noLog)).toBeUndefined();
  expect(disputeOf(flipped, [m1, m2, flipped], noLog)).toEqual({ other: 'm1', revision });
});
