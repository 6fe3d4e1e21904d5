import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { plansIn } from '../../src/repair/restore/progress.ts';
import {
  find,
  type Hosts,
  names,
  newHosts,
  remove,
  start,
  useHosts,
} from '../repair/folders/hosts.ts';
import { everywhere, perform, serving } from '../repair/folders/perform.ts';
import { restore, surveyOf, undo } from '../repair/folders/repairs.ts';

// What the steps of 0.4 have left on the hosts of `test/repair/folders`, at several moments of a restore and its undo.

const states = JSON.parse(
  readFileSync(new URL('restore-states-0.4.json', import.meta.url), 'utf8'),
) as Record<string, { running: string[]; files: Record<string, string> }>;

useHosts();

async function hostsOf(moment: string): Promise<{ hosts: Hosts; id: string }> {
  const hosts = newHosts();
  remove(hosts, '*/*/*');
  hosts.running.clear();
  for (const [path, content] of Object.entries(states[moment]?.files ?? {})) {
    mkdirSync(dirname(join(hosts.root, path)), { recursive: true });
    writeFileSync(join(hosts.root, path), content);
  }
  for (const name of names) if (states[moment]?.running.includes(name)) start(hosts, name);
  const [plan] = plansIn(await surveyOf(hosts));
  return { hosts, id: plan?.id ?? '' };
}

test.for(['staged', 'half placed', 'started'])(
  'a restore of 0.4 that is %s goes on, without staging again',
  async (moment) => {
    const { hosts, id } = await hostsOf(moment);
    const { commands } = await perform(hosts, restore(hosts));
    expect(commands.filter(({ step }) => step === 'stage')).toEqual([]);
    expect(serving(hosts)).toEqual(everywhere(`drill-${id}`));
    expect(find(hosts, '*/*/member.stray-*')).toEqual([]);
  },
);

test.for(Object.keys(states))('a restore of 0.4 that is %s is undone', async (moment) => {
  const { hosts, id } = await hostsOf(moment);
  await perform(hosts, undo(hosts, { id }));
  expect(serving(hosts)).toEqual(everywhere('old'));
});
