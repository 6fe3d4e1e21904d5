import type { Client } from '../cluster/client.ts';
import type { Fault } from '../cluster/fault.ts';
import type { Duration } from '../lib/duration.ts';
import type { Stage } from '../run/stage.ts';
import { holdFaults } from './hold-faults.ts';

interface Choice {
  /** As for `application.client`; `auto` takes its default. */
  readonly client: string;
  /** `total` hits every client, and reverts nothing before the run ends. */
  readonly outage: 'partial' | 'total';
  readonly hold: Duration;
}

/** Like `holdFaults`, with a fault on one client of the application, or on all of them. */
export function holdOnClients(
  stage: Pick<Stage, 'application' | 'cluster' | 'load' | 'step'>,
  { client, outage, hold }: Choice,
  faultOn: (client: Client) => Fault,
): Promise<void> {
  const { application } = stage;
  if (outage === 'total')
    return holdFaults(stage, application.clients.map(faultOn), { hold, revert: false });
  const chosen = application.client(client === 'auto' ? undefined : client);
  return holdFaults(stage, [faultOn(chosen)], { hold });
}
