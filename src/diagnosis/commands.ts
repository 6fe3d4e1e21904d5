import { quoted } from '../lib/advice.ts';
import { inTurn, type RepairFile, repairCommands } from './down/repair-commands.ts';
import { type Answering, answering, isVoter, whyUnhealthy } from './members.ts';
import type { ClusterState, MemberState } from './state.ts';

/** What recommended commands need besides an endpoint. */
export type Login = Pick<
  ClusterState,
  | 'login'
  | 'lacksRoot'
  | 'hasVariable'
  | 'overridden'
  | 'clusterFile'
  | 'saveCommands'
  | 'clusterFlags'
  | 'accessFlags'
>;
export type Shell = Login & Pick<ClusterState, 'members'>;

/** Learners refuse almost every command, as does a member without a leader: it comes last. */
export function takingCommands(shell: Shell): Answering[] {
  const isSick = (member: MemberState): number => Number(whyUnhealthy(shell, member) !== undefined);
  return answering(shell)
    .filter(isVoter)
    .toSorted((a, b) => isSick(a) - isSick(b));
}

/** With authentication, etcd always has the user root. */
const loginOf = ({ login = [], lacksRoot }: Login): readonly string[] =>
  lacksRoot
    ? withoutPassword(login.map((word, index) => (login[index - 1] === '--user' ? 'root' : word)))
    : login;

/** Only drill has this flag: `etcdctl` prompts for the password. */
const withoutPassword = (login: readonly string[]): string[] =>
  login.filter((word, index) => ![word, login[index - 1]].includes('--password-file'));

/** For what takes long with a large database: by default, `etcdctl` gives up after 5 s. */
export const patiently = ['--command-timeout', '10m'];

/** A command that can be pasted. Without `at`, any member that answers will do. */
export function etcdctl(
  shell: Shell,
  words: readonly string[],
  at: readonly MemberState[] = takingCommands(shell).slice(0, 1),
): string {
  const { hasVariable, overridden = [] } = shell;
  const login = withoutPassword(loginOf(shell));
  const endpoints = at.flatMap(({ endpoint }) => endpoint || []).join(',');
  const { inPod } = at[0] ?? {};
  if (inPod)
    return [...inPod.exec, 'etcdctl', ...words, '--endpoints', endpoints, ...inPod.login]
      .map(quoted)
      .join(' ');
  // Its own `etcdctl` uses the v2 API otherwise.
  const api = answering(shell).some(({ version }) => version.startsWith('3.3.'))
    ? 'ETCDCTL_API=3 '
    : '';
  const program = [...overridden.flatMap((name) => ['-u', name]), 'etcdctl', ...words];
  const named = endpoints === '' || hasVariable ? [] : ['--endpoints', endpoints];
  const variable = endpoints !== '' && hasVariable ? `ETCDCTL_ENDPOINTS=${quoted(endpoints)} ` : '';
  const env = overridden.length > 0 ? 'env ' : '';
  return api + variable + env + [...program, ...named, ...login].map(quoted).join(' ');
}

/** The same for a command of drill that changes nothing, `backup --to backups`. With `at`, it goes there, and not to the whole cluster file. */
export function drillCommand(shell: Shell, words: readonly string[], at?: string): string {
  const { clusterFile, lacksRoot, accessFlags = [] } = shell;
  const endpoint = at ?? takingCommands(shell)[0]?.endpoint;
  const direct = endpoint ? ['--endpoints', endpoint, ...loginOf(shell)] : [];
  // The file names the user who lacks it.
  const isDirect = (lacksRoot || at) && !shell.members.some(({ inPod }) => inPod);
  const access =
    clusterFile === undefined || isDirect ? direct : [...onCluster(shell), ...accessFlags];
  return ['drill', ...words, ...access].map(quoted).join(' ');
}

/** The flags that name the cluster; none without `--on`. */
export const onCluster = ({ clusterFlags, clusterFile }: Login): readonly string[] =>
  clusterFlags ?? (clusterFile === undefined ? [] : ['--on', clusterFile]);

export const repairFileOf = ({ clusterFile, saveCommands }: Login): RepairFile | undefined =>
  clusterFile === undefined ? undefined : { clusterFile, saveCommands };

/** A repair, for a sentence. Without `--on`, it is only named. */
export function repairAdvice(login: Login, words: readonly string[]): string {
  const file = repairFileOf(login);
  return inTurn(file ? repairCommands(file, words) : [['drill', ...words].map(quoted).join(' ')]);
}
