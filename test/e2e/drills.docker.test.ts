import { expect, test } from 'vitest';
import { expectControlFails, expectPass } from '../fixtures/docker/short-drills.ts';
import { mainControl, mainDrills, ownDrills } from '../fixtures/own-drills.ts';

const drills = await ownDrills();
const main = drills.filter(({ name }) => mainDrills.includes(name));
const controls = drills.filter(({ name }) => name === mainControl);

test('the main drills exist', () => {
  expect(main).toHaveLength(mainDrills.length);
  expect(controls).toHaveLength(1);
});

test.each(main)('$name --short passes', (drill) => expectPass(drill));

test('an upgrade from one Debian release to the next passes', { tags: ['long'] }, () =>
  expectPass({ name: 'rolling-upgrade' }, '--set', 'from=3.4.23', '--set', 'to=3.5.16'),
);

test.each(controls)('$name --control fails the checks it names', expectControlFails);
