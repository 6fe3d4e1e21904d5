import { randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { DrillError, messageOf } from '../lib/errors.ts';
import { get, patientMs } from './prometheus.ts';
import type { RuleFile } from './read-rules.ts';
import { type Groups, runPrometheus } from './run-prometheus.ts';

/** Throws if Prometheus refuses the rules, or finds others in their file than drill: it reads YAML with another library. */
export async function requireLoadable(
  program: string,
  { path, groups, original }: RuleFile,
): Promise<void> {
  const tested = await loadedFrom(groups, program);
  if (original === undefined) return;
  const loaded = await loadedFrom(original, program).catch((error: unknown) => {
    throw new DrillError(`${path}: ${messageOf(error)}. ${advice}`, undefined, error);
  });
  const read = loaded.find((each) => !tested.includes(each));
  const meant = tested.find((each) => !loaded.includes(each));
  if ((read ?? meant) !== undefined)
    throw new DrillError(
      `${path}: Prometheus (${program}) reads ${read ?? 'nothing'} where the file means ${meant ?? 'another rule'}. It may not resolve an alias such as \`*name\` there. ${advice}`,
    );
}

const advice = 'Correct the file, or name the Prometheus that you run with `--prometheus`.';

const rule = z.object({ name: z.string(), query: z.string() });
const answer = z.object({
  data: z.object({ groups: z.array(z.object({ rules: z.array(rule) })) }),
});

async function loadedFrom(groups: Groups, program: string): Promise<string[]> {
  const folder = join(tmpdir(), `drill-rules-${randomUUID()}`);
  const { signal } = new AbortController();
  await using prometheus = await runPrometheus(program, folder, {}, groups, signal);
  const { data } = answer.parse(await get(prometheus.url, 'api/v1/rules', patientMs));
  return data.groups.flatMap(({ rules }) =>
    rules.map(({ name, query }) => `\`${name}: ${query}\``),
  );
}
