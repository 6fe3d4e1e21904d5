import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import SlowestFirst from './test/fixtures/slowest-first.ts';

/** Tests that start containers are called `*.docker.test.ts`; `test/architecture.test.ts` checks it. */
const needsDocker = 'test/**/*.docker.test.ts';
const nothingLeft = 'test/fixtures/docker/nothing-left.ts';
const everyImage = 'test/fixtures/docker/every-image.ts';
/** Beside another cluster, two processors may not manage the writes of the full drill, or run an idle thread at all. */
const alone = ['test/e2e/partition.docker.test.ts', 'test/cluster/stalls.docker.test.ts'];

/** A fresh process would load the sources again for each file, which takes two seconds. */
const inSharedProcesses = { pool: 'forks', isolate: false } as const;
/**
 * The projects with these settings share one queue, so that no processor waits for the last file of a project. With a third
 * cluster on two processors, drills miss their time limits.
 */
const inOneQueue = { ...inSharedProcesses, maxWorkers: 2, sequence: { groupOrder: 1 } } as const;

/** `npm run test:fast` runs `unit`, `npm test` also `main`, CI also `e2e` and `docker`, and `npm run test:all` everything. */
export default defineConfig({
  test: {
    // Node loads the sources itself, as in a real run, which takes a fifth less time than through Vite.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: { sequencer: SlowestFirst },
    tags: [{ name: 'long', description: 'A slow test, which only `npm run test:all` runs.' }],
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts'],
          exclude: [needsDocker],
          tags: [
            {
              name: 'programs',
              description: 'Starts Chromium or npm. `npm run test:fast` leaves it out.',
            },
          ],
          // A test that needs an engine fails here, whatever the machine has.
          env: { DOCKER_HOST: 'tcp://127.0.0.1:1', DRILL_COMMAND: 'drill', CI: '' },
          ...inSharedProcesses,
          // Several tests wait for seconds, so there is work for more workers than processors.
          maxWorkers: Math.min(Math.ceil(1.5 * availableParallelism()), 8),
          sequence: { groupOrder: 0 },
          // Many start `drill` or a browser, which takes seconds on a busy machine.
          testTimeout: 120_000,
          hookTimeout: 120_000,
        },
      },
      {
        // The main drill, on an idle machine.
        test: {
          name: 'main',
          include: alone,
          globalSetup: [nothingLeft],
          pool: 'forks',
          maxWorkers: 1,
          testTimeout: 180_000,
          hookTimeout: 120_000,
          sequence: { groupOrder: 3 },
        },
      },
      {
        // The other main paths: the real command on real clusters.
        test: {
          name: 'e2e',
          include: ['test/e2e/**/*.docker.test.ts'],
          exclude: alone,
          globalSetup: [nothingLeft],
          ...inOneQueue,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        // Parts of drill, and special paths of its commands, each on containers of its own.
        test: {
          name: 'docker',
          include: [needsDocker],
          exclude: [
            ...alone,
            'test/e2e/**',
            'test/engines/**',
            'test/extended/**',
            'test/kubernetes/**',
            'test/table/**',
          ],
          globalSetup: [everyImage, nothingLeft],
          ...inOneQueue,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        // The main drill on other kinds of engines and for other users, one after another.
        test: {
          name: 'engines',
          include: ['test/engines/**/*.docker.test.ts'],
          globalSetup: [nothingLeft],
          pool: 'forks',
          testTimeout: 600_000,
          sequence: { groupOrder: 4 },
        },
      },
      {
        // Drills with API servers of Kubernetes, and drills and restores on three control planes of kubeadm.
        test: {
          name: 'kubernetes',
          include: ['test/kubernetes/**/*.docker.test.ts'],
          globalSetup: [nothingLeft],
          pool: 'forks',
          maxWorkers: 1,
          testTimeout: 900_000,
          sequence: { groupOrder: 5 },
        },
      },
      {
        // All other drills, controls and failures: one file at a time, in which two tests may run at once.
        test: {
          name: 'extended',
          include: ['test/extended/**/*.docker.test.ts'],
          globalSetup: [everyImage, nothingLeft],
          pool: 'forks',
          maxWorkers: 1,
          maxConcurrency: 2,
          testTimeout: 180_000,
          hookTimeout: 120_000,
          sequence: { groupOrder: 2 },
        },
      },
      {
        // Every fault, reverted in every way.
        test: {
          name: 'table',
          include: ['test/table/**/*.docker.test.ts'],
          globalSetup: [nothingLeft],
          ...inOneQueue,
          hookTimeout: 300_000,
        },
      },
    ],
  },
});
