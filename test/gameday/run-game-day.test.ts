import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readFolders } from '../../src/cli/matrix/read-folders.ts';
import { codeOfDay } from '../../src/gameday/judge-day.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { runGameDay } from '../../src/gameday/run-game-day.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** These stand in for drill with an engine that stops. */
const afterUp = `
if (process.argv[2] === 'up') console.log('Remove it with drill down up-1');
else { console.error('Docker does not answer.'); process.exitCode = 3; }
`;
const duringUp = `console.error('The cluster up-1 is left.'); process.exitCode = 4;`;

test.for([afterUp, duringUp])(
  'a cluster of the day that is left is exit code 4, also in a merge (%#)',
  async (program) => {
    using folder = temporaryFolder();
    const [, own = ''] = process.argv;
    onTestFinished(() => void (process.argv[1] = own));
    process.argv[1] = join(folder.path, 'drill.cjs');
    writeFileSync(process.argv[1], program);
    const plan = planSchema.parse({
      name: 'own',
      cluster: {},
      hypothesis: [{ check: 'writes' }],
      stages: [{ pause: 'Look' }],
    });
    const day = await runGameDay(plan, {
      output: folder.path,
      port: 0,
      notices: [],
      interrupt: new AbortController().signal,
      print: () => undefined,
    });
    expect(codeOfDay(day)).toBe(4);
    const saved = join(
      folder.path,
      readdirSync(folder.path).find((name) => name.startsWith('gameday-'))!,
    );
    expect(readFileSync(join(saved, 'report.html'), 'utf8')).toContain('The cluster up-1 is left');
    const { inputs } = await readFolders([saved], join(folder.path, 'merged'));
    expect(inputs.findings).toMatchObject([{ exitCode: 4 }]);
  },
);
