import { taggedLines } from '../../cluster/external/tagged-lines.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import { findLog, workFolderOf } from '../data-folder.ts';
import type { Host } from '../hosts/host.ts';
import { command, runCommand } from '../step.ts';
import { inTransit, type Store, storesOf } from '../stores.ts';
import { migrateState } from './migrate-state.ts';
import { type DataFolder, type HostState, planSchema, tagPrefix } from './state.ts';

/** Changes nothing. Throws a `DrillError`. */
export async function readState({ member, files }: Host): Promise<HostState> {
  const stores = storesOf(member);
  const output = await runCommand(
    command(files, [
      `{ cd ${quoted(workFolderOf(member))} || cd ${quoted(member.dataFolder)}; } 2>/dev/null || exit 0`,
      '! command -v flock >/dev/null || { exec 9<. && flock 9; }',
      ...findLog(member),
      ...stores.flatMap(printFolders),
      `stat -c 'written %Y' ${quoted(member.logFolder)}/*.wal 2>/dev/null || true`,
      'for plan in restore-*/plan.json; do',
      '  [ ! -f "$plan" ] || printf \'restore %s\\t%s\\t%s\\n\' "$(LC_ALL=C stat -c %.3Y "$plan")" "$(cd "${plan%/*}" && echo *)" "$(cat "$plan")"',
      'done',
    ]),
  );
  const lines = taggedLines(output.split('\n'));
  const written = lines('written').map(Number);
  const restores = lines('restore').map((line) => {
    const [seconds, marks = '', json = ''] = line.split('\t');
    const { data: plan } = planSchema.safeParse(parseJson(json));
    if (plan) return { plan, marks: marks.split(' '), beganAtMs: 1000 * Number(seconds) };
    throw new DrillError(
      `A file restore-*/plan.json in ${workFolderOf(member)} of ${member.name} is damaged, or from a newer drill. If no restore is going on, move that folder away.`,
    );
  });
  const state = {
    folders: stores.flatMap(({ kind }) => lines(kind).map((line) => folderIn(kind, line))),
    ...(written.length > 0 && { writtenAtMs: 1000 * Math.max(...written) }),
    restores,
  };
  return migrateState(state, stores);
}

/** A line for each folder: its store, whether it is whole, the restore that made it, and its suffix. */
const printFolders = (store: Store): string[] => [
  `prefix=${store.folder('.')}; prefix=\${prefix%.}`,
  `for folder in ${store.folder()} "$prefix"*; do`,
  '  [ -d "$folder" ] || continue',
  `  if ${store.isWhole('"$folder"')}; then whole=whole; else whole=partial; fi`,
  `  for tag in "$folder"/${tagPrefix}*; do [ -e "$tag" ] || tag=; done`,
  `  if [ "$folder" = ${store.folder()} ]; then suffix=; else suffix=\${folder#"$prefix"}; fi`,
  `  printf '${store.kind} %s\\t%s\\t%s\\n' $whole "\${tag##*/${tagPrefix}}" "$suffix"`,
  'done',
];

function folderIn(store: Store['kind'], line: string): DataFolder {
  const [whole, restoredBy, suffix = ''] = line.split('\t');
  return {
    store,
    suffix: store === 'log' && suffix === inTransit ? '' : suffix,
    isWhole: whole === 'whole',
    ...(restoredBy && { restoredBy }),
  };
}
