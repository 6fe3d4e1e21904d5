import { z } from 'zod';
import { quoted } from '../../lib/advice.ts';
import type { Session } from '../session.ts';

/** A container of a static pod, as its manifest names it. */
export interface PodContainer {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

/** The end of what the last start of a container printed. */
export interface PodLog {
  /** Empty if the kubelet has no log, as after the manifest was moved away. */
  readonly lines: readonly string[];
  /** If it has ended, and containerd ran it. */
  readonly exitCode?: number;
}

/** etcd reports an invalid flag first, and then prints pages of usage. */
const lastLines = 500;

export async function readPodLog(
  session: Pick<Session, 'must'>,
  container: PodContainer,
): Promise<PodLog> {
  const [status = '', ...records] = (await session.must(printLastStart(container))).split('\n');
  const lines: string[] = [];
  records.filter(Boolean).forEach(recordReader((line) => lines.push(line)));
  const exitCode = /"FinishedAt":[1-9].*"ExitCode":(\d+)/.exec(status)?.[1];
  return { lines, ...(exitCode !== undefined && { exitCode: Number(exitCode) }) };
}

/** Prints a line with what containerd knows about the last start, and then its log. */
const printLastStart = (container: PodContainer): string => `${podLogs(container)}
log=$(pod_logs -t | head -n 1)
id=$(find /var/log/containers -lname "$log" 2>/dev/null | sed -n '1s/.*-\\(.*\\)[.]log$/\\1/p')
echo "status $(cat /var/lib/containerd/io.containerd.grpc.v1.cri/containers/"$id"/status 2>/dev/null)"
[ -z "$log" ] || tail -n ${lastLines} "$log"`;

/** Shell script that prints the records of every start that the kubelet has kept, with their rotated files. */
export const printPodLogs = (container: PodContainer): string => `${podLogs(container)}
for log in $(pod_logs -tr); do
  for file in "$log".* "$log"; do [ ! -f "$file" ] || gzip -dcf "$file" || exit; done
done`;

/** Shell script that prints new records until it is killed. Each start and each rotation makes a new file. */
export const followPodLog = (container: PodContainer): string => `${podLogs(container)}
trap 'kill $tails; exit 0' TERM
known=' ' tails= from=0
while :; do
  set -- $(pod_logs -i)
  while [ $# -gt 0 ]; do
    case $known in *" $1 "*) ;; *) tail -n $from -f "$2" & tails="$tails $!" known="$known$1 " ;; esac
    shift 2
  done
  from=+1
  sleep 0.5
done`;

/**
 * Shell function that lists the logs of a container, with these options of `ls`. The kubelet appends the name of the node
 * to that of the pod, so the shortest match is the right one: `etcd-` also begins the folder of `etcd-events`.
 */
const podLogs = ({ namespace, pod, container }: PodContainer): string => `pod_logs() {
  shortest=
  for folder in /var/log/pods/${quoted(`${namespace}_${pod}-`)}*; do
    name=\${folder%_*}
    [ -n "$shortest" ] && [ \${#shortest} -le \${#name} ] || shortest=$name
  done
  ls -L "$@" "$shortest"_*/${quoted(container)}/*.log 2>/dev/null
}`;

const dockerRecord = z.object({ log: z.string() });

/** Turns records of the runtime into the lines that a container printed. A long line has several records. */
export function recordReader(onLine: (line: string) => void): (record: string) => void {
  let line = '';
  return (record) => {
    line += textOf(record);
    if (!line.endsWith('\n')) return;
    onLine(line.slice(0, -1));
    line = '';
  };
}

function textOf(record: string): string {
  const [, tag, text] = /^\S+ std(?:out|err) ([FP]) (.*)$/s.exec(record) ?? [];
  if (text !== undefined) return tag === 'F' ? `${text}\n` : text;
  try {
    return dockerRecord.parse(JSON.parse(record)).log;
  } catch {
    return `${record}\n`; // `tail` began within a record, or the disk was full.
  }
}
