import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { DrillError, messageOf } from '../lib/errors.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import { importFile } from './import-file.ts';

/** Defaults for `drill run` from `drill.config.ts`. Flags override them. */
export const drillConfig = z.strictObject({
  /** Scenario files or globs, in addition to the built-in drills. */
  scenarios: z.array(z.string()).optional(),
  /** Default for `--etcd`. */
  etcd: z.string().optional(),
  /** Default for `--members`. */
  members: z.number().int().min(1).max(9).optional(),
  /** Default for `--seed`. */
  seed: z.number().int().nonnegative().optional(),
  /** Default for `--timeout`. */
  timeout: z.string().optional(),
  /** Default for `--output`. */
  output: z.string().optional(),
  /** Default for `--reporter`. */
  reporters: z.array(z.string()).optional(),
});
export type DrillConfig = z.infer<typeof drillConfig>;

/** The default export of `drill.config.ts`, with defaults for `drill run`. */
export const defineConfig = (config: DrillConfig): DrillConfig => config;

/** The path of the configuration in `folder`, if it has one. */
export const configIn = (folder: string): string | undefined =>
  ['ts', 'mts', 'js', 'mjs']
    .map((ending) => join(folder, `drill.config.${ending}`))
    .find((path) => existsSync(path));

/** The configuration of `folder`; empty without a `drill.config.ts` (or `.mts`, `.js`, `.mjs`). */
export async function loadConfig(folder: string): Promise<DrillConfig> {
  const path = configIn(folder);
  if (path === undefined) return {};
  let exported: { default?: unknown };
  try {
    exported = await importFile(path);
  } catch (error) {
    throw new DrillError(`Could not load ${path}: ${messageOf(error)}`, undefined, error);
  }
  const parsed = drillConfig.safeParse(exported.default);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  if (!issue) throw parsed.error;
  const fields = Object.keys(drillConfig.shape);
  throw new DrillError(
    `${path}: ${describeIssue(issue, 'the default export', () => fields, exported.default)}. ` +
      'Export a configuration with `export default defineConfig({ … })`.',
  );
}
