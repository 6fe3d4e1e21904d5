import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import type { ClusterFile } from '../cluster/external/cluster-file.ts';
import type { Gap } from '../explain/coverage.ts';
import { explain, type Explanation, type Question } from '../explain/explain.ts';
import { renderExplanation } from '../explain/page.ts';
import type { ReadSource } from '../explain/read/read-source.ts';
import { zoneOf } from '../explain/read/times.ts';
import { DrillError, exitCode, isSystemError, messageOf } from '../lib/errors.ts';
import { visible } from '../lib/format.ts';
import { ignoredFolder, privateFolder } from '../lib/private-folder.ts';
import { command, json } from './command.ts';
import { explanationJson } from './explain/explanation-json.ts';
import { explanationText } from './explain/explanation-text.ts';
import { readFiles } from './explain/open-files.ts';
import { readMoment } from './explain/read-moment.ts';
import { flag } from './flag.ts';
import type { FlagTable, FlagValues } from './flags.ts';
import { type ClusterFlags, clusterNote, on, podFlags } from './on/flags.ts';
import { print, say, warnings } from './screen.ts';
import { writableFolder } from './writable-folder.ts';

const flags = {
  logs: flag.arguments('LOG', 'File, folder or archive with etcd logs, or - for a pipe'),
  on,
  since: flag.text('TIME', 'Begin at this date and time, or this long ago, such as 12h', {
    otherwise: '24h with `--on`',
  }),
  until: flag.text('TIME', 'End at this date and time, or this long ago'),
  zone: flag.text('ZONE', 'Show times in ZONE, and assume it for times without a zone'),
  verbose: flag.switch('Also print the timeline'),
  json,
  output: flag.text('DIR', 'Write the page to a new folder in DIR', { default: 'reports' }),
  context: podFlags.context,
} as const satisfies FlagTable;
type Flags = FlagValues<typeof flags>;

export default command({
  flags,
  examples: {
    'explain etcd-1.log etcd-2.log etcd-3.log': 'Ask what happened, and why',
    'explain --on prod.yaml --since 12h': 'Fetch the logs from hosts, containers or pods first',
    'explain logs.tar.gz --zone Europe/Berlin': 'Compare logs whose times have no zone',
  },
  notes: [
    clusterNote,
    'It only reads. Neither the page nor the JSON contains keys or values. With `--on`, the fetched logs are saved beside the page, where only you can read them.',
  ],
  exitCodes: {
    0: 'There was no incident',
    1: 'There was at least one incident',
    2: 'No incident was found, but the logs miss a member, a period, or the level info',
    3: 'The logs could not be read, or contain no etcd lines',
  },
  run: async (given) => {
    keepHeapSmall();
    const nowMs = Date.now();
    const question = questionOf(given, nowMs);
    const stamp = new Date(nowMs).toISOString().replaceAll(/[-:Z]/g, '').replaceAll(/[T.]/g, '-');
    const folder = join(given.output, `explain-${stamp}`);
    const cluster = given.on === undefined ? undefined : await clusterOf(given.on, given);
    const { sources, gaps } = cluster
      ? await fetchSources(cluster.content, given.output, join(folder, 'logs'), question, nowMs)
      : { sources: await readFiles(given.logs, { ...question, nowMs }), gaps: [] };
    const found = explain(sources, { ...question, repairFile: cluster?.repairFile });
    const explanation = { ...found, gaps: [...gaps, ...found.gaps] };
    const page = writePage(explanation, given.output, folder);
    if (given.json) print(JSON.stringify(explanationJson(explanation, page), null, 2));
    else {
      for (const line of explanationText(explanation, given.verbose)) say(visible(line));
      if (page !== undefined) say(`Timeline: ${page}`);
    }
    if (explanation.incidents.length > 0) return exitCode.violated;
    return explanation.gaps.length > 0 ? exitCode.inconclusive : exitCode.held;
  },
});

/** By default, V8 takes several times the memory that the events of a large log need. */
function keepHeapSmall(): void {
  setFlagsFromString('--heap-growing-percent=25');
  setFlagsFromString('--semi-space-growth-factor=1');
  // Starting threads takes longer than collecting so small a space.
  setFlagsFromString('--no-parallel-scavenge');
}

function questionOf(given: Flags, nowMs: number): Question {
  if ((given.on === undefined) === (given.logs.length === 0))
    throw new DrillError(
      'Name either files with the logs of the members, or a cluster with `--on`.',
    );
  const zone = given.zone === undefined ? undefined : zoneOf(given.zone);
  const untilMs =
    given.until === undefined ? undefined : readMoment('--until', given.until, nowMs, zone);
  const usualMs = given.on === undefined ? undefined : (untilMs ?? nowMs) - 24 * 3_600_000;
  const sinceMs =
    given.since === undefined ? usualMs : readMoment('--since', given.since, nowMs, zone);
  if ((sinceMs ?? -Infinity) >= (untilMs ?? nowMs))
    throw new DrillError(
      `\`--since ${given.since}\` is not before ${given.until === undefined ? 'now' : `\`--until ${given.until}\``}.`,
    );
  return { zone, sinceMs, untilMs, nowMs };
}

async function clusterOf(name: string, given: ClusterFlags) {
  // It needs the clients for Docker, ssh and Kubernetes, which take long to load.
  const { locateLogs } = await import('./explain/locate-logs.ts');
  return locateLogs(name, given);
}

/** The logs are saved, so that the lines which an incident names can be looked up. */
async function fetchSources(
  cluster: ClusterFile,
  output: string,
  folder: string,
  { zone, sinceMs = 0 }: Question,
  nowMs: number,
): Promise<{ sources: ReadSource[]; gaps: Gap[] }> {
  const { fetchLogs } = await import('../cluster/external/fetch-logs.ts');
  const { files, failures } = await fetchLogs(cluster, sinceMs, () => {
    writableFolder(output);
    return writableFolder(folder, '--output', privateFolder);
  });
  if (files.length === 0) throw new DrillError(failures.join('\n'));
  const sources = await readFiles(files, { zone, nowMs });
  return {
    sources: sources.map((source) => ({ ...source, reachesMs: nowMs })),
    gaps: failures.map((text) => ({ code: 'not-fetched', text: text.replace(/\.$/, '') })),
  };
}

/** The answer does not depend on the page, and logs are often read in a folder such as /var/log. */
function writePage(explanation: Explanation, output: string, folder: string): string | undefined {
  const path = join(folder, 'explain.html');
  try {
    ignoredFolder(output);
    ignoredFolder(folder);
    writeFileSync(path, renderExplanation(explanation));
    return path;
  } catch (error) {
    if (!isSystemError(error)) throw error;
    warnings.write(
      `drill: Warning: Cannot write ${path}: ${messageOf(error)}. Choose another folder with \`--output\`.\n`,
    );
    return undefined;
  }
}
