import type Docker from 'dockerode';
import type { Engine } from '../../docker/engine.ts';
import { runOnce } from '../../docker/run-once.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { confined } from '../started/confined.ts';

/** The files of a member that drill started. A trial only reads them. */
export interface TrialData {
  /** The names of its volumes, by the paths at which it has them. */
  readonly volumes: Readonly<Record<string, string>>;
  /** The image that copies them. */
  readonly toolbox: string;
}

/** Fills the volumes of a trial's container. The member may be running. */
export async function copyData(
  engine: Engine,
  { volumes, toolbox }: TrialData,
  trial: Docker.Container,
): Promise<void> {
  const paths = Object.keys(volumes).map(quoted).join(' ');
  const { status, output } = await runOnce(engine, {
    image: toolbox,
    command: ['sh', '-ec', script(paths)],
    hostConfig: {
      ...confined,
      // The copy keeps owners and modes, also those that lock etcd out.
      CapAdd: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'],
      VolumesFrom: [trial.id],
      Mounts: Object.entries(volumes).map(([path, name]) => ({
        Type: 'volume',
        Source: name,
        Target: `/from${path}`,
        ReadOnly: true,
      })),
    },
  });
  if (status !== 0) throw new DrillError(`its files could not be copied: ${output.trim()}`);
}

/** As after a crash, each database is that of one moment, and the log is no older. */
const script = (paths: string): string => `cd /from
copy() { cp -a --sparse=always "$1" "\${1#.}"; }
for path in ${paths}; do cp -a --sparse=always ".$path/." "$path"; done
find . -type f -name db | while read -r file; do
  tries=0
  until cmp -s "$file" "\${file#.}"; do
    [ $((tries += 1)) -le 20 ] || { echo "\${file#.} keeps changing"; exit 1; }
    copy "$file"
  done
done
find . -type f -name '*.wal' | while read -r file; do copy "$file"; done`;
