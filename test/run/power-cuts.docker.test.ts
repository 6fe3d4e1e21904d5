import { expect, test } from 'vitest';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { onEngine } from '../fixtures/docker/docker.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

/** A drill that kills members, with the clients and checks of any drill. */
const kills = (extraFlags: string): string => `
import { scenario, syncDisks } from 'etcd-drill';
export default scenario(
  { summary: 'Kill every member.', cluster: { extraFlags: [${extraFlags}] }, assertions: [] },
  async ({ cluster, load, step }) => {
    await syncDisks(cluster.members);
    for (const member of cluster.members) {
      await step(\`Kill \${member.name}\`, async () => {
        await load.run('1s');
        await member.kill();
        await member.start();
        await load.run('1s');
      });
    }
  },
);
`;

test.for([
  {
    flags: '',
    members: 3,
    exitCode: 0,
    says: /✓ 3 power cuts checked, no acknowledged write lost/,
  },
  {
    flags: "'--unsafe-no-fsync'",
    members: 1,
    exitCode: 1,
    says: /After power cut \d.* (is lost|did not start)/,
  },
])(
  'power cuts during any drill, with etcd flags "$flags"',
  { tags: ['long'] },
  async ({ flags, members, exitCode, says }) => {
    await using file = await scenarioFile('kills', kills(flags));
    await using run = await startRun([file.path, '--power-cuts', '3', '--members', `${members}`]);
    const ended = await run.ended;
    expect(ended.exitCode, endingWithReasons(ended.stdout)).toBe(exitCode);
    expect(ended.stdout).toMatch(says);
    expect(await onEngine(run.name)).toEqual([]);
  },
);
