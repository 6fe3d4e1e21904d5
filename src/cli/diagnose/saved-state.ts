import { chmodSync, statSync, writeFileSync } from 'node:fs';
import type { z } from 'zod';
import { flatState, migrateState } from '../../diagnosis/migrate-state.ts';
import { type ClusterState, clusterState } from '../../diagnosis/state.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { readText, sizeLimits } from '../../lib/read-text.ts';
import { describeIssue } from '../../lib/schema-issue.ts';

const hint = '`drill diagnose --save` writes such files.';

export function saveState(path: string, state: ClusterState): void {
  explained(
    () => {
      // `mode` applies only to a new file.
      if (statSync(path, { throwIfNoEntry: false })?.isFile()) chmodSync(path, 0o600);
      writeFileSync(path, `${JSON.stringify(state, null, 2)}\n`, { mode: 0o600 });
    },
    (reason) => `Cannot write ${path}: ${reason}.`,
  );
}

export function readSavedState(path: string): ClusterState {
  const input: unknown = explained(
    () => JSON.parse(readText(path, sizeLimits.recorded)),
    (reason) => `Cannot read \`--from ${path}\`: ${reason}. ${hint}`,
  );
  const parse = <T>(schema: z.ZodType<T>): T => {
    const parsed = schema.safeParse(input);
    if (parsed.success) return parsed.data;
    const [issue] = parsed.error.issues;
    if (!issue) throw parsed.error;
    throw new DrillError(`${path}: ${describeIssue(issue, 'state', () => [], input)}. ${hint}`);
  };
  const hasFormat = typeof input === 'object' && input !== null && 'format' in input;
  return hasFormat ? parse(clusterState) : migrateState(parse(flatState));
}
