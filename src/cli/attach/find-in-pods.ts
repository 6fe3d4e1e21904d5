import { objectName, placesOfPods } from '../../cluster/external/cluster-file.ts';
import { currentContext } from '../../cluster/external/pods/api-server.ts';
import { podsOfStatefulSet, podsWithLabel } from '../../cluster/external/pods/find-pods.ts';
import { roleFor } from '../../cluster/external/pods/rights.ts';
import type { SurveyedMember } from '../../cluster/external/survey.ts';
import { DrillError } from '../../lib/errors.ts';
import { type AccessFlags, readCredentials, readTls } from '../access.ts';
import { filesGiven, type Found } from './find-on-hosts.ts';

type PodFlags = Partial<Record<'label' | 'context' | 'toolbox' | 'secret', string | undefined>>;

/** Finds the pods of `k8s:NAMESPACE/STATEFULSET`, or those in `k8s:NAMESPACE` with a label. */
export async function findInPods(cluster: string, given: PodFlags & AccessFlags): Promise<Found> {
  const { label, toolbox, secret } = given;
  const [namespace = '', statefulSet, ...more] = cluster.replace('k8s:', '').split('/');
  const areNames = [namespace, statefulSet ?? namespace].every((name) => objectName.test(name));
  if (!areNames || more.length > 0 || (statefulSet === undefined) === (label === undefined))
    throw new DrillError(
      `\`${cluster}\`: expected k8s:NAMESPACE/STATEFULSET, or k8s:NAMESPACE with \`--label KEY=VALUE\`.`,
    );
  const where = { context: given.context ?? (await currentContext()), namespace, secret, toolbox };
  const names = await (statefulSet === undefined
    ? podsWithLabel(where, label ?? '')
    : podsOfStatefulSet(where, statefulSet));
  // The variables of `etcdctl` are probably those of another cluster.
  const tls = readTls(given, {});
  const credentials = given.user === undefined ? undefined : readCredentials(given, process.env);
  const access = { ...(tls && { tls }), ...(credentials && { credentials }) };
  const places = await placesOfPods(where, names, access);
  return { places, tls: filesGiven(given), user: given.user };
}

/** What is missing for faults and repairs in pods. */
export function podLines(members: readonly SurveyedMember[]): string[] {
  const lacksToolbox = members.some(({ pod }) => pod && pod.toolbox === undefined);
  const note = '`replace`, `restore` and `rescue` need `--toolbox`, too: push it before an outage.';
  return [...(lacksToolbox ? ['', note] : []), ...roleLines(members)];
}

/** The Role that would allow what rights exclude now. */
function roleLines(members: readonly SurveyedMember[]): string[] {
  const missing = [...new Set(members.flatMap(({ missingRights = [] }) => missingRights))];
  const pods = members.flatMap(({ pod }) => pod ?? []);
  const [first] = pods;
  if (first === undefined || missing.length === 0) return [];
  const names = pods.map(({ name }) => name);
  const role = roleFor(first.namespace, names, missing).trimEnd().split('\n');
  return ['', 'This Role has the rights that you lack. Have it bound to your user:', '', ...role];
}
