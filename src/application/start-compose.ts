import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import type { Client } from '../cluster/client.ts';
import type { Member } from '../cluster/member.ts';
import { nameOf } from '../cluster/started/naming.ts';
import { runProgram } from '../docker/setup/run-program.ts';
import { begin, beginDisposable } from '../lib/begin.ts';
import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { Application } from './application.ts';
import { awaitServices } from './await-services.ts';
import { type ClientContext, clientsOf } from './clients-of.ts';
import { composeConfig, composeOverride } from './compose-override.ts';
import type { ComposeProgram } from './compose-program.ts';
import { refuseExternalVolumes } from './external-volumes.ts';
import { shareCertificates, variablesFor } from './share-access.ts';

export interface ComposeContext extends ClientContext {
  readonly program: ComposeProgram;
  readonly logFolder: string;
  readonly signal: AbortSignal;
}

/** Starts the services of a Compose file beside the members, and waits until they are healthy. The run removes them. */
export async function startCompose(
  file: string,
  { probes, readyWithinMs, allowedVolumes }: Application,
  members: readonly Member[],
  context: ComposeContext,
): Promise<Client[]> {
  const { program, identity, logFolder, undo, signal } = context;
  const [command, ...first] = program;
  const env = variablesFor(members);
  const name = nameOf(identity, 'app')
    .toLowerCase()
    .replaceAll(/[^\w-]/g, '-');
  const own = [...first, '--project-name', name, '--file', file];
  const config = composeConfig.parse(
    parse(await runProgram(command, [...own, 'config'], { env, signal })),
  );
  refuseExternalVolumes(config, allowedVolumes);
  const services = Object.keys(config.services);
  for (const probe of probes) requireServices(probe.name, probe.services, services);

  const tls = members[0]?.client.target.tls;
  const certificates =
    tls &&
    (await beginDisposable(undo, 'stop sharing certificates', () =>
      shareCertificates(tls, context),
    ));
  const override = join(logFolder, 'compose-override.yaml');
  const added = { identity, file, variables: Object.keys(env), access: certificates?.volume };
  await writeFile(override, stringify(composeOverride(config, added)));
  const both = [...own, '--file', override];

  const log = join(logFolder, 'application.log');
  undo.defer('save the log of the application', async () => {
    const args = [...both, 'logs', '--no-color', '--timestamps'];
    const { failed, stderr } = await execa(command, args, {
      env,
      stdout: { file: log },
      buffer: { stdout: false },
      reject: false,
    });
    if (failed) context.warn(`The log of the application was not saved: ${stderr}`);
  });
  const compose = (...args: string[]) => runProgram(command, [...both, ...args], { env, signal });
  const built = services.filter((service) => config.services[service]?.image === undefined);
  if (built.length > 0) await compose('build', ...built);
  // The run waits for Compose to end, which would otherwise create containers after their removal.
  const up = () => compose('up', '--detach');
  await begin(undo, 'wait for Compose', up, async () => undefined);
  return awaitServices(await clientsOf(context), { withinMs: readyWithinMs, signal, log });
}

function requireServices(probe: string, named: readonly string[], all: readonly string[]): void {
  const unknown = named.find((service) => !all.includes(service));
  if (unknown !== undefined)
    throw new DrillError(
      `The probe \`${probe}\` asks in \`${unknown}\`, but the Compose file has only ${listed(all)}. Correct \`in\`.`,
    );
}
