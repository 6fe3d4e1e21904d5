import { observed, eventsOf, type RecordedRun } from '../../../record/journal/recorded-run.ts';

/** How to use and how to remove a cluster that `--keep` left running; nothing for other runs. */
export function keptClusterLines(run: RecordedRun, program: string): string[] {
  const [started] = eventsOf(run, 'run.started');
  const [kept] = observed(run, 'kept');
  if (started === undefined || kept === undefined) return [];
  return [
    '',
    'The cluster is still running.',
    ...usageLines(started.run, kept.endpoints, program, started.spec),
  ];
}

/** How to use and how to remove a running cluster with these settings. */
export const usageLines = (
  run: string,
  endpoints: readonly string[],
  program: string,
  spec: Readonly<Record<string, unknown>>,
): string[] => [
  ...connectLines(run, endpoints, spec),
  `  Break     ${program} fault inject partition --on ${run}`,
  `            ${program} fault list   # all faults`,
  `  Remove    ${program} down ${run}`,
];

/** Certificates and the password stay in the members' containers until somebody copies them. */
function connectLines(
  run: string,
  endpoints: readonly string[],
  { tls, auth }: Readonly<Record<string, unknown>>,
): string[] {
  const flags = [
    ...(tls
      ? ['--cacert "$access/ca.pem"', '--cert "$access/root.pem"', '--key "$access/root-key.pem"']
      : []),
    ...(auth && !tls ? ['--user root'] : []),
    `--endpoints ${endpoints.map((endpoint) => (tls ? `https://${endpoint}` : endpoint)).join(',')}`,
  ];
  const password = auth && !tls ? 'ETCDCTL_PASSWORD=$(cat "$access/password") ' : '';
  const command = `${password}etcdctl ${flags.join(' ')}`;
  if (!tls && !auth) return [`  Connect   ${command}`];
  // Only its owner can enter that folder, and it is in no repository.
  const copy = `access=$(mktemp -d) && docker cp drill-${run}-m1:/access/. "$access"`;
  return [`  Connect   ${copy}`, `            ${command}`];
}
