import { flag } from '../flag.ts';
import { type FlagTable, type FlagValues, inGroup } from '../flags.ts';

/** Of every command that takes a folder of `drill backup --follow`. */
export const momentFlags = inGroup('A folder with changes', {
  until: flag.text('TIME|REVISION', 'Use the data as it was at this time or revision', {
    otherwise: 'the newest moment',
  }),
  'etcd-program': flag.text('FILE', 'Replay the saved changes with this etcd binary', {
    otherwise: 'from PATH, else Docker',
  }),
} as const satisfies FlagTable);

export type MomentFlags = FlagValues<typeof momentFlags>;

/** For commands that name the saved file of a moment instead of the folder. */
export function withoutMoment<T extends MomentFlags>(flags: T): Omit<T, keyof MomentFlags> {
  const { until: _until, 'etcd-program': _program, ...others } = flags;
  return others;
}
