import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { configIn } from '../run/config.ts';
import { command } from './command.ts';
import { program } from './screen.ts';

const scenario = 'drills/follower-cut-off.mts';
const ciFiles = { github: '.github/workflows/drill.yml', gitlab: '.gitlab/drill.yml' } as const;

export default command({
  flags: {
    ci: { kind: 'choice', choices: ['github', 'gitlab'], help: 'Write a CI job, too' },
  },
  examples: { 'init --ci github': 'Write a scenario, a configuration and a workflow' },
  notes: ['It overwrites no file.'],
  run: ({ ci }) => {
    write('follower-cut-off.mts', scenario);
    write('drill.config.mts', configIn('.') ?? 'drill.config.mts');
    if (ci) write(`${ci}.yml`, ciFiles[ci]);
    process.stdout.write(`\nRun your scenario:  ${program()} run ${scenario}\n`);
  },
});

function write(template: string, path: string): void {
  const kept = existsSync(path);
  if (!kept) {
    mkdirSync(dirname(path), { recursive: true });
    cpSync(fileURLToPath(new URL(`./init/${template}`, import.meta.url)), path);
  }
  process.stdout.write(`${kept ? 'kept   ' : 'created'}  ${path}\n`);
}
