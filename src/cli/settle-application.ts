import { dirname, resolve } from 'node:path';
import { type Application, type Probe, probeOf, withProbes } from '../application/application.ts';
import { mistakeIn } from '../application/probe-mistakes.ts';
import { applicationIn, readApplication } from '../application/read-application.ts';
import { DrillError } from '../lib/errors.ts';
import type { LoadedScenario } from '../run/load-scenarios.ts';
import { secretNames } from './command-line.ts';
import type { RunFlags } from './run-flags.ts';

/** The application of a run: that of `--app` or else of the scenario, with the probes of `--probe`. */
export function settleApplication(
  { source, scenario }: LoadedScenario,
  flags: Pick<RunFlags, 'app' | 'probe' | 'probe-gap' | 'on'>,
): Application | undefined {
  const own = scenario.definition.application;
  const ofScenario = () =>
    own === undefined ? undefined : applicationIn(dirname(resolve(source)), own);
  const named = flags.app === undefined ? ofScenario() : readApplication(flags.app);
  if (named?.compose !== undefined && flags.on !== undefined)
    throw new DrillError(
      'drill starts an application only beside a cluster of its own. Remove `--on`, or remove `compose` and probe the application that runs already.',
    );
  const added = probesIn(flags);
  const taken = added.find(({ name }) => named?.probes.some((probe) => probe.name === name));
  if (taken)
    throw new DrillError(
      `The application has a probe \`${taken.name}\`, which is the name for \`--probe\`. Rename it.`,
    );
  return withProbes(named, added);
}

function probesIn({ probe: requests, 'probe-gap': gapMs }: Pick<RunFlags, 'probe' | 'probe-gap'>) {
  if (gapMs !== undefined && requests.length === 0)
    throw new DrillError(
      '`--probe-gap` limits the outages of `--probe`. Add that, or set `maxGap` in the application file.',
    );
  return secretNames('probe', requests.length).map((name, index): Probe => {
    const request = requests[index] ?? '';
    if (request === `<${name}>`)
      throw new DrillError(
        `Reports show only the name of a probe. Replace \`${request}\` with its URL or command.`,
      );
    const fields = /^https?:\/\//i.test(request) ? { http: request } : { run: request };
    const probe = probeOf(name, fields, process.cwd());
    const mistake = mistakeIn(probe, false);
    if (mistake !== undefined) throw new DrillError(`Cannot use \`--probe\`: ${mistake}`);
    return { ...probe, ...(gapMs !== undefined && { maxGapMs: gapMs }) };
  });
}
