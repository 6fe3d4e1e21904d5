import { globSync } from 'node:fs';
import { exitCode, messageOf } from '../lib/errors.ts';
import { loadConfig } from '../run/config.ts';
import { everyBuiltIn, loadScenarios } from '../run/load-scenarios.ts';
import { command, json } from './command.ts';
import { listing } from './listing.ts';
import { warnings } from './screen.ts';

export default command({
  flags: { json },
  run: async ({ json: asJson }) => {
    const { scenarios = [] } = await loadConfig(process.cwd());
    const files = scenarios.flatMap((pattern) => {
      const found = globSync(pattern);
      return found.length > 0 ? found : [pattern];
    });
    let code: number = exitCode.held;
    // One broken file must not hide the other drills.
    const loaded = [everyBuiltIn, ...files].map((source) =>
      loadScenarios([source]).catch((error: unknown) => {
        warnings.write(`drill: ${messageOf(error)}\n`);
        code = exitCode.couldNotRun;
        return [];
      }),
    );
    const drills = (await Promise.all(loaded)).flat().map(({ name, source, scenario }) => ({
      name,
      source,
      summary: scenario.definition.summary,
      members: scenario.definition.matrix?.members ?? [3],
      parameters: scenario.definition.parameters ?? {},
    }));
    process.stdout.write(
      asJson
        ? `${JSON.stringify(drills, null, 2)}\n`
        : drills
            .map(({ name, summary, members, parameters }) =>
              listing(`${name} (${members.join(', ')} members)`, [summary], parameters),
            )
            .join('\n'),
    );
    return code;
  },
});
