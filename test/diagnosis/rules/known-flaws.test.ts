import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['the newest release', {}, 'passed'],
  ['an old one', { m2: { status: { version: '3.7.0' } } }, 'warning fixed-flaws'],
  ['an unknown one', { m2: { status: { version: '3.7.99' } } }, 'unseen unknown-release'],
  ['3.6 beside 3.7', { m2: { status: { version: '3.6.18' } } }, 'passed'],
  ['3.5 beside 3.7', { m2: { status: { version: '3.5.37' } } }, 'failure skipped-minor'],
  ['a downgrade that etcd does not tell', { isDowngradeUnknown: true }, 'unseen downgrade'],
  [
    'a downgrade to 3.4',
    { downgradesTo: '3.4.0', all: { status: { version: '3.5.99' } } },
    'failure downgrade-enabled',
    'unseen unknown-release',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('known-flaws', changes)).toEqual(expected);
});

test('upgrades OpenShift instead of its etcd', () => {
  expect(
    findingOf('known-flaws', {
      m2: { status: { version: '3.7.0' } },
      prefixes: [{ prefix: '/kubernetes.io/pods/', keys: 1, bytes: 1 }],
    }),
  ).toMatchObject({
    remedy: expect.stringMatching(/^Upgrade OpenShift/),
    commands: [expect.stringMatching(/^drill upgrade check --to 3\.7\./)],
  });
});
