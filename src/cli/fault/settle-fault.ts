import { DrillError } from '../../lib/errors.ts';
import type { FaultKind } from '../../faults/define-fault.ts';
import { faultNamed } from '../../faults/registry.ts';
import { readParameters } from '../../lib/parameters.ts';
import type { FlagTable, FlagValues } from '../flags.ts';
import { type GuestFlags, guestFlags } from '../run-flags.ts';
import { flag } from '../flag.ts';

export const injectFlags = {
  fault: flag.argument('FAULT', 'Name of the fault; see `drill fault list`', { required: true }),
  on: flag.text('RUN', 'Choose a live run, or a file from `drill attach --save`', {
    required: true,
  }),
  target: flag.text('MEMBERS', 'Choose members by role or name', { default: 'leader' }),
  towards: flag.text('MEMBERS', 'Choose the other end of a network fault', {
    otherwise: 'all others',
  }),
  set: flag.list('KEY=VALUE', 'Set a parameter of the fault'),
  for: { kind: 'duration', default: '30s', help: 'Revert the fault after this time' },
  'dry-run': flag.switch('Print the commands without running them'),
  seed: flag.integer({ min: 0, max: 2 ** 31 - 1 }, 'Repeat the choice of random members', {
    default: '1',
  }),
  irreversible: flag.text('FAULT', 'Confirm an irreversible fault by repeating its name'),
  ...guestFlags,
} as const satisfies FlagTable;

/** The flags of `drill fault inject`, checked before Docker is asked anything. */
export interface SettledFault {
  readonly kind: FaultKind;
  readonly parameters: Readonly<Record<string, string | number | boolean>>;
  readonly on: string;
  readonly target: string;
  readonly towards: string | undefined;
  readonly holdMs: number;
  readonly dryRun: boolean;
  readonly seed: number;
  readonly guest: GuestFlags;
}

export function settleFault(flags: FlagValues<typeof injectFlags>): SettledFault {
  const kind = faultNamed(flags.fault);
  requireConfirmation(kind, flags.irreversible);
  return {
    kind,
    parameters: readParameters(kind.name, kind.parameters, flags.set),
    on: flags.on,
    target: flags.target,
    towards: flags.towards,
    holdMs: flags.for,
    dryRun: flags['dry-run'],
    seed: flags.seed,
    guest: flags,
  };
}

function requireConfirmation({ name, undo }: FaultKind, named: string | undefined): void {
  if (undo === 'irreversible' && named !== name)
    throw new DrillError(
      `${name} is irreversible: afterwards the member must be rebuilt, or the cluster thrown away. ` +
        `To inject it, add \`--irreversible ${name}\`.`,
    );
  if (undo !== 'irreversible' && named !== undefined)
    throw new DrillError(`${name} is reversible: remove \`--irreversible ${named}\`.`);
}
