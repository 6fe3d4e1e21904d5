import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { execa } from 'execa';

/**
 * `npm run soak:busy -- [--workers N] [drill …]`: runs every drill six times with `--short`, while every processor runs a
 * busy loop: a slow machine must not look like a broken etcd. The next start continues. Ends with the exit code of
 * `drill run`.
 */
const { values, positionals: asked } = parseArgs({
  options: { workers: { type: 'string', default: '3' } },
  allowPositionals: true,
});
const drills = asked.length > 0 ? asked : ['**'];
// They end with this process, however it ends.
const loop = `while [ -d /proc/${process.pid} ]; do :; done`;
const loops = Array.from({ length: availableParallelism() }, () =>
  execa('sh', ['-c', loop], { reject: false }),
);
mkdirSync('reports/soak-busy', { recursive: true });
const several = ['--repeat', '6', '--workers', values.workers, '--resume', 'reports/soak-busy'];
const { exitCode } = await execa('./drill', ['run', ...drills, '--short', ...several], {
  reject: false,
  stdio: 'inherit',
});
for (const each of loops) each.kill();
process.exitCode = exitCode ?? 1;
