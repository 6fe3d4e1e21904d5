import { describe, expect, test } from 'vitest';
import { oldWatches } from '../../src/assertions/old-watches.ts';
import { runOf } from '../fixtures/run-builder.ts';

const look = (seenRevision: number, endedBy: string, bumpedTo = 1000) =>
  runOf({
    epochStarts: [
      { kind: 'restore', startedMs: 500, restoredRevision: 30, bumpedTo, state: () => [] },
    ],
    events: [
      {
        type: 'observation',
        t: 1000,
        name: 'old-watch',
        member: 'm2',
        data: { startRevision: 62, fromRevision: 31, toRevision: 45, seenRevision, endedBy },
      },
    ],
  });
const compacted = 'etcdserver: mvcc: required revision has been compacted';
const silent =
  'Old watch on m2 (from revision 62) got no event while the restored cluster went from revision 31 to 45';

describe('with a revision bump', () => {
  const { judge } = oldWatches({ expected: 'told' });

  test('passes if an old watch is cancelled as compacted', () => {
    expect(judge(look(0, compacted))).toMatchObject({
      status: 'held',
      summary: `Old watch on m2 (from revision 62) ended with "${compacted}"`,
    });
  });

  test('fails if an old watch gets no answer, other events or another error', () => {
    expect(judge(look(0, ''))).toMatchObject({ status: 'violated', summary: silent });
    expect(judge(look(45, ''))).toMatchObject({
      status: 'violated',
      summary: silent.replace('no event', 'events and no error'),
    });
    expect(judge(look(0, 'etcdserver: no leader')).status).toBe('violated');
    expect(judge(look(0, 'canceled by etcd')).status).toBe('violated');
  });

  test('is inconclusive if only a later compaction ended the watch', () => {
    expect(judge(look(0, compacted, 31)).status).toBe('inconclusive');
  });

  test('is inconclusive if the connection was lost', () => {
    expect(judge(look(0, 'read ECONNRESET'))).toMatchObject({
      status: 'inconclusive',
      summary: 'Old watch on m2 (from revision 62) ended with "read ECONNRESET"',
    });
  });
});

describe('without a revision bump', () => {
  const { judge } = oldWatches({ expected: 'silent' });

  test('passes if an old watch stays silent, and suggests the fix', () => {
    expect(judge(look(0, ''))).toMatchObject({
      status: 'held',
      summary: `${silent}. To end such watches, restore with \`--bump-revision\` and \`--mark-compacted\``,
    });
  });

  test('is inconclusive if an old watch is not silent', () => {
    expect(judge(look(45, '')).status).toBe('inconclusive');
    expect(judge(look(0, compacted)).status).toBe('inconclusive');
  });
});

test('is inconclusive if no old watch was resumed', () => {
  for (const expected of ['told', 'silent'] as const)
    expect(oldWatches({ expected }).judge(runOf({}))).toMatchObject({
      status: 'inconclusive',
      summary: 'The run ended before an old watch was resumed',
    });
});
