import type { Store } from '../stores.ts';
import { type HostState, stateFolder, suffixes, tagOf } from './state.ts';

const marksOfFormat1 = ['staged', 'aside', 'withdrawn', 'returned'];

/** Format 1 told by marks which folders a restore had made. Format 2 has a tag in each, and drops those marks. */
export function migrateState(state: HostState, stores: readonly Store[]): HostState {
  const latest = state.restores
    .filter(({ marks }) => !marks.includes('undone'))
    .toSorted((a, b) => a.beganAtMs - b.beganAtMs)
    .at(-1);
  if (!latest?.marks.includes('staged')) return state;
  const { plan, marks } = latest;
  // After a finished restore, `replace` may have given the member other data.
  const isLive =
    marks.includes('placed') &&
    !marks.includes('withdrawn') &&
    (!marks.includes('finished') || marks.includes('undoing'));
  const made = isLive ? '' : suffixes(plan).staged;
  const tagging = stores
    .map((store) => store.folder(made))
    .map((folder) => `[ ! -d ${folder} ] || touch ${folder}/${tagOf(plan)}`);
  return {
    ...state,
    folders: state.folders.map((folder) =>
      folder.suffix === made ? { ...folder, restoredBy: plan.id } : folder,
    ),
    migration: [
      `if [ -e ${stateFolder(plan)}/staged ]; then`,
      ...[...tagging, `(cd ${stateFolder(plan)} && rm -f ${marksOfFormat1.join(' ')})`].map(
        (line) => `  ${line}`,
      ),
      'fi',
    ],
  };
}
