import { test } from 'vitest';
import { expectControlFails } from '../fixtures/docker/short-drills.ts';
import { mainControl, ownDrills } from '../fixtures/own-drills.ts';

const others = (await ownDrills()).filter(({ name }) => name !== mainControl);

// Two at a time, like the drills. `power-loss` waits three minutes for members that never start.
test.concurrent.each(others)(
  '$name --control fails the checks it names',
  expectControlFails,
  300_000,
);
