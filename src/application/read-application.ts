import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { z } from 'zod';
import { fromHome } from '../docker/home-folder.ts';
import { durationMs } from '../lib/duration.ts';
import { DrillError } from '../lib/errors.ts';
import { type Fields, readYaml } from '../lib/read-yaml.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import { applicationFile, probeFields } from './application-file.ts';
import { type Application, probeOf, runningReadyMs } from './application.ts';
import { mistakeIn } from './probe-mistakes.ts';

const startedReadyMs = 120_000;

/** Reads an application file. Its paths and commands are relative to its folder. */
export function readApplication(path: string): Application {
  const { content, placeOf } = readYaml(path, {
    schema: applicationFile,
    root: 'application',
    fieldsAt,
    hint: 'docs/application.md shows how to write one.',
  });
  const application = settle(content, dirname(resolve(path)), (at) => `${placeOf(at)}: `);
  return { ...application, file: path };
}

/** The same for what a scenario in `folder` has in `application`: the path of such a file, or its content. */
export function applicationIn(folder: string, given: unknown): Application {
  if (typeof given === 'string') {
    const { file: _, ...application } = readApplication(resolve(folder, given));
    return application;
  }
  const { data, error } = applicationFile.safeParse(given);
  if (data) return settle(data, folder, () => '');
  const problems = error.issues.map((issue) =>
    describeIssue(issue, 'application', fieldsAt, given),
  );
  throw new DrillError(`${problems.join('; ')}.`);
}

function fieldsAt({ length }: Fields): string[] {
  const shapes = [applicationFile, undefined, probeFields, probeFields.shape.shows.unwrap()];
  return Object.keys(shapes[length]?.shape ?? {});
}

function settle(
  file: z.output<typeof applicationFile>,
  folder: string,
  placeOf: (at: Fields) => string,
): Application {
  const refuse = (at: Fields, problem: string): never => {
    throw new DrillError(`${placeOf(at)}${['application', ...at].join('.')}: ${problem}`);
  };
  const compose = file.compose && resolve(folder, fromHome(file.compose));
  if (compose && !existsSync(compose))
    refuse(['compose'], `there is no file ${compose}. The path is relative to ${folder}.`);
  const probes = Object.entries(file.probes).map(([name, fields]) => {
    const probe = probeOf(name, fields, folder);
    const mistake =
      fields.http !== undefined && fields.run !== undefined
        ? 'it has both `http` and `run`. Remove one.'
        : mistakeIn(probe, compose !== undefined);
    return mistake === undefined ? probe : refuse(['probes', name], mistake);
  });
  if (probes.length === 0) refuse(['probes'], 'there is no probe. Add one.');
  const usualMs = compose ? startedReadyMs : runningReadyMs;
  return {
    ...(compose && { compose }),
    ...(file.allowVolumes && { allowedVolumes: file.allowVolumes }),
    readyWithinMs: durationMs(file.readyWithin ?? usualMs),
    settleMs: durationMs(file.settle),
    probes,
  };
}
