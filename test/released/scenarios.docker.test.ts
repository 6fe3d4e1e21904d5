/** @module-tag long */
import { globSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'vitest';
import { expectPass } from '../fixtures/docker/short-drills.ts';

const released = globSync('test/released/*/scenario.ts').map((path) => ({ name: resolve(path) }));

test.each(released)('$name --short passes', (drill) => expectPass(drill));
