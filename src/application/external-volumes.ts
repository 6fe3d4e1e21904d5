import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { ComposeConfig } from './compose-override.ts';

/** Every other volume belongs to the run, but an external one may hold the user's real data. */
export function refuseExternalVolumes(
  { volumes }: ComposeConfig,
  allowed: readonly string[] = [],
): void {
  const names = Object.entries(volumes).flatMap(([key, volume]) => {
    if (!volume?.external) return [];
    const { external, name = key } = volume;
    return external === true ? name : (external.name ?? name);
  });
  const refused = names.filter((name) => !allowed.includes(name));
  if (refused.length === 0) return;
  throw new DrillError(
    `The Compose file has the external ${refused.length === 1 ? 'volume' : 'volumes'} ${listed(refused)}, whose data a drill may damage. Remove \`external\` to start with an empty volume, or add \`allowVolumes: [${names.join(', ')}]\` to the application file.`,
  );
}
