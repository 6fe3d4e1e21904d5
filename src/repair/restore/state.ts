import { z } from 'zod';
import { taggedLines } from '../../cluster/external/tagged-lines.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import type { Host } from '../hosts/host.ts';
import { command, runCommand } from '../step.ts';

// The state of a restore is beside the data of each member, in `restore-ID`: its plan, and an empty file for each mark.
// So any machine can go on with it, or undo it.

const names = z.array(z.string());
const planSchema = z.object({
  format: z.literal(1),
  id: z.string().regex(/^[0-9a-f]{8}$/),
  startedAt: z.iso.datetime(),
  backup: z.object({ path: z.string(), sha256: z.string(), clusterId: z.string().optional() }),
  /** Added to the revision of the backup. */
  bump: z.int(),
  /** At which the restored cluster starts. */
  revision: z.int(),
  members: z.array(z.object({ name: z.string(), peerUrls: names })),
  /** The cluster that it replaces. */
  old: z.object({
    clusterId: z.string().optional(),
    withData: names,
    running: names.default([]),
    withLeader: names,
  }),
});

/** What every host must agree on. */
export type Plan = z.infer<typeof planSchema>;

/** In order. An undo may begin after any of the first four. */
export type Mark =
  | 'staged'
  | 'aside'
  | 'placed'
  | 'finished'
  | 'undoing'
  | 'withdrawn'
  | 'returned'
  | 'undone';

export const stateFolder = ({ id }: Plan): string => `restore-${id}`;

/** The ids of the cluster and its members follow from it, so no old member can join. */
export const tokenOf = ({ id }: Plan): string => `drill-${id}`;

/** The data that etcd does not use has one of these suffixes. */
export const suffixes = ({ id }: Plan) => ({
  staged: `restored-${id}`,
  old: `before-${id}`,
  undone: `undone-${id}`,
});

/** Lines that run only until they have once reached their end. */
export const once = (plan: Plan, mark: Mark, lines: readonly string[] = []): string[] => [
  `if [ ! -e ${stateFolder(plan)}/${mark} ]; then`,
  ...[...lines, `touch ${stateFolder(plan)}/${mark}`, `sync ${stateFolder(plan)}`].map(
    (line) => `  ${line}`,
  ),
  'fi',
];

/** What the data folder of a member tells. */
export interface FolderState {
  /** Its entries, such as `member`. */
  readonly entries: readonly string[];
  /** When its log was last written, by the clock of the host. */
  readonly writtenAtMs?: number;
  readonly restores: readonly {
    readonly plan: Plan;
    readonly marks: readonly string[];
    /** When it began there, by the clock of the host. A script may run long after it was planned. */
    readonly beganAtMs: number;
  }[];
}

export async function readState({ member, files }: Host): Promise<FolderState> {
  const output = await runCommand(
    command(files, [
      `cd ${quoted(member.dataFolder)} 2>/dev/null || exit 0`,
      '! command -v flock >/dev/null || { exec 9<. && flock 9; }',
      'for entry in member*; do [ ! -e "$entry" ] || echo "entry $entry"; done',
      `stat -c 'written %Y' ${quoted(member.logFolder)}/*.wal 2>/dev/null || true`,
      'for plan in restore-*/plan.json; do',
      '  [ ! -f "$plan" ] || printf \'restore %s\\t%s\\t%s\\n\' "$(stat -c %Y "$plan")" "$(cd "${plan%/*}" && echo *)" "$(cat "$plan")"',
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
      `A file restore-*/plan.json in ${member.dataFolder} of ${member.name} is damaged, or from a newer drill. If no restore is going on, move that folder away.`,
    );
  });
  return {
    entries: lines('entry'),
    ...(written.length > 0 && { writtenAtMs: 1000 * Math.max(...written) }),
    restores,
  };
}
