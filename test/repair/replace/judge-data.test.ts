import { expect, test } from 'vitest';
import { judgeDifference } from '../../../src/repair/replace/judge-data.ts';
import { cluster, listed, member } from '../../fixtures/cluster-state.ts';

const names = ['m1', 'm2', 'm3', 'm4', 'm5'];

/** Five members that m1 leads, of which the `wrong` ones differ from all others. */
function judge(replaced: string, wrong: readonly string[]) {
  const members = names.map((name) => {
    const others = wrong.includes(name) ? names.filter((each) => each !== name) : wrong;
    return member(name, { data: { differsFrom: others.map((each) => `${each}-id`) } });
  });
  const { id, name, isLearner } = listed(replaced);
  const entry = { id, name, isLearner, peerUrls: [], clientUrls: [] };
  const { objections, odd } = judgeDifference(cluster({ members }), { entry }, { summary: '' });
  return { refusals: objections.map(({ code }) => code), odd };
}

test('replaces no right member while a wrong one stays', () => {
  expect(judge('m3', ['m2']).refusals).toEqual(['minority']);
});

test('replaces one of two wrong members while a right one leads', () => {
  expect(judge('m3', ['m2', 'm3'])).toEqual({ refusals: [], odd: ['m2-id'] });
});

test('replaces no other member while a wrong one leads', () => {
  expect(judge('m3', ['m1', 'm3']).refusals).toEqual(['minority']);
});
