import { createInterface } from 'node:readline';
import { quoted } from '../../lib/advice.ts';
import type { Output } from '../member-log.ts';
import type { HostEtcd } from './host-process.ts';
import { followPodLog, recordReader } from './pod-log.ts';
import { runOnHost } from './ssh.ts';

/** What an etcd logs from now on, in the journal or in its static pod. Undefined if it runs in neither. */
export function logOfHost(
  host: string,
  { unit, container }: HostEtcd,
  onLine: (line: string) => void,
): Output | undefined {
  if (unit !== undefined)
    return follow(host, `exec journalctl -f -n 0 -o cat -u ${quoted(unit)}`, onLine);
  return container && follow(host, followPodLog(container), onLine, recordReader);
}

const follow =
  (
    host: string,
    script: string,
    onLine: (line: string) => void,
    decode: typeof recordReader = (asIs) => asIs,
  ): Output =>
  async (stdout, stderr) => {
    // Ends with its input, so that nothing is left on the host if drill dies.
    const child = runOnHost(host, `sh -c ${quoted(`(${script}) & cat >/dev/null; kill $!`)}`);
    if (!child.stdout || !child.stderr) throw new Error('ssh has no pipes');
    child.stderr.pipe(stderr, { end: false });
    const pass = (line: string): void => {
      onLine(line);
      stdout.write(`${line}\n`);
    };
    createInterface({ input: child.stdout }).on('line', decode(pass));
    child.stdout.once('close', () => child.stdin?.end());
    return child.stdout;
  };
