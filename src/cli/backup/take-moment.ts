import { resolve } from 'node:path';
import { momentsIn } from '../../backup/continuous/files/change-file.ts';
import { doubtsAbout } from '../../backup/continuous/moment/doubts.ts';
import { etcdChooser } from '../../backup/continuous/moment/replay-etcd.ts';
import { saveMoment, type Surroundings } from '../../backup/continuous/moment/save-moment.ts';
import { removeAbandoned } from '../../backup/rescue/work-folder.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { fromHere } from '../../lib/from-here.ts';
import { privateFolder } from '../../lib/private-folder.ts';
import { interruptWhile } from '../interrupt.ts';
import { warnings } from '../screen.ts';
import { isWritable } from '../writable-folder.ts';
import type { MomentFlags } from './moment-flags.ts';
import { momentLines } from './moment-lines.ts';
import type { NamedMoment } from './name-moment.ts';

interface Taking {
  /** For a restore: the ids that the cluster is known to have had. Without them, a doubt is only a warning. */
  readonly guardedBy?: readonly string[];
  /** Default: beside the changes. */
  readonly to?: string;
}

/** Saves a moment as an ordinary backup, says what it contains, and returns its path. */
export async function takeMoment(
  { catalog, ...moment }: NamedMoment,
  flags: MomentFlags,
  { guardedBy, to = placeFor(catalog.folder) }: Taking = {},
): Promise<string> {
  await removeAbandoned(to);
  const doubts = await doubtsAbout(moment, catalog, guardedBy ?? []);
  const saved = await interruptWhile((signal) =>
    saveMoment(moment, catalog, { ...surroundingsOf(flags, to), signal }),
  );
  // The standard output may be a script or JSON.
  warnings.write(`${momentLines(moment, saved, catalog).join('\n')}\n`);
  if (guardedBy && doubts.length > 0)
    throw new DrillError(
      [
        ...doubts.map(({ text }) => text),
        `To restore this moment all the same, name ${fromHere(saved.path)} instead of the folder, without \`--until\`.`,
      ].join('\n'),
    );
  for (const { text } of doubts) warn(text);
  return saved.path;
}

export const surroundingsOf = (flags: MomentFlags, to: string): Surroundings => ({
  to,
  etcdFor: etcdChooser({ program: flags['etcd-program'], announce: printSteps(process.stderr) }),
  warn,
});

const warn = (message: string): void => void warnings.write(`drill: Warning: ${message}\n`);

/** A copy of the folder may be mounted read-only. */
function placeFor(folder: string): string {
  const place = momentsIn(isWritable(folder) ? folder : resolve('reports'));
  return explained(
    () => privateFolder(place),
    (reason) => `Cannot create ${place}: ${reason}. Run drill in a folder that it may write to.`,
  );
}
