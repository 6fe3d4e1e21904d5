import { parseClusterFile } from '../cluster/external/cluster-file.ts';
import { etcdctl } from '../diagnosis/commands.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { type PrintedStep, scriptOf } from '../repair/script.ts';
import { loginOf } from './diagnose/login.ts';
import { program } from './screen.ts';

/** The script of a replacement. `planOn` returns the command that only shows its plan. */
export function replaceScript(
  plan: readonly string[],
  steps: readonly PrintedStep[],
  file: string,
  planOn: (file: string) => string,
): string[] {
  // `diagnose` would fail here, because of the member that is to be replaced.
  const before = {
    title: 'Compare the voters that stay',
    notes: ['This changes nothing, and fails if the member may get the wrong data.'],
    client: { script: [`${planOn(file)} >/dev/null`] },
  };
  const after = {
    title: 'Compare the members, and check the cluster',
    notes: ['The member has been replaced, even if this fails.'],
    client: { script: [`${program()} diagnose --quick --on ${quoted(file)}`] },
  };
  return scriptOf([...plan, ...needs], [before, ...steps, after]);
}

const needs = [
  'It needs etcdctl where the certificates are, and drill on this machine to compare the data.',
  'For a user, set ETCDCTL_PASSWORD as well as the password for drill. If it is interrupted, run it again.',
];

export function requireScriptable(file: string): void {
  const { tls, user } = parseClusterFile(file);
  if (tls?.host !== undefined && user !== undefined)
    throw new DrillError(
      `The script would run etcdctl on ${tls.host}, where the certificates are, and cannot pass the password of ${user} there. Name certificates of this machine in ${file}, or use \`--yes\`.`,
    );
}

/** It runs where the certificates are. */
export function etcdctlFor(file: string): string {
  const host = parseClusterFile(file).tls?.host;
  const login = loginOf({ on: file }, host === undefined ? process.env : {});
  const words = etcdctl({ ...login, members: [] }, []);
  return host === undefined ? words : `ssh -n ${quoted(host)} $SUDO ${quoted(words)}`;
}
