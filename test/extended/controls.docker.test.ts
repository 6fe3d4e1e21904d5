import { test } from 'vitest';
import { expectControlFails } from '../fixtures/docker/short-drills.ts';
import { mainControl, ownDrills } from '../fixtures/own-drills.ts';

const others = (await ownDrills()).filter(({ name }) => name !== mainControl);

// Two at a time, like the drills. `power-loss` waits three minutes for members that never start.
test.concurrent.each(others.filter(({ name }) => name !== 'throughput'))(
  '$name --control fails the checks it names',
  expectControlFails,
  300_000,
);

// Beside another cluster, a low throughput is inconclusive.
test.each(others.filter(({ name }) => name === 'throughput'))(
  '$name --control fails the checks it names, on an idle machine',
  expectControlFails,
  300_000,
);
