import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { repeatedly } from '../../src/faults/network/flapping.ts';
import { pause } from '../../src/faults/process/pause.ts';
import { faultKinds } from '../../src/faults/registry.ts';
import type { JournalEventOf } from '../../src/record/journal/events.ts';
import { migrated } from '../../src/record/journal/migrate.ts';
import { faultEvents } from '../fixtures/run-builder.ts';

test('a fault declares the traits that its stored runs get', () => {
  for (const { name, traits = [] } of faultKinds.filter((kind) => kind.name !== 'flapping')) {
    const [stored] = migrated(faultEvents({ name })) as [JournalEventOf<'fault.injecting'>];
    expect(traits, name).toEqual(expect.arrayContaining(stored.traits ?? []));
  }
});

test('a repeated fault keeps its traits', () => {
  const paused = pause([{ name: 'm1' } as Member]);
  expect(repeatedly(paused, { onMs: 1000, offMs: 1000 }).traits).toEqual(['repeats', 'freezes']);
});
