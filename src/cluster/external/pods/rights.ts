import { stringify } from 'yaml';
import { ask, type Namespace } from './api.ts';

/** What drill needs beyond reading, by the names of RBAC. */
const rights = {
  deletion: { resource: 'pods', verbs: ['delete'] },
  eviction: { resource: 'pods/eviction', verbs: ['create'] },
  image: { resource: 'pods', verbs: ['patch'] },
  ephemeral: { resource: 'pods/ephemeralcontainers', verbs: ['patch'] },
  // A WebSocket begins with GET, for which newer releases also want `create`.
  forward: { resource: 'pods/portforward', verbs: ['get', 'create'] },
  exec: { resource: 'pods/exec', verbs: ['get', 'create'] },
} as const;

export type Right = keyof typeof rights;

/** Those that faults and repairs need. */
export async function missingRights(where: Namespace, pod: string): Promise<Right[]> {
  const names = (Object.keys(rights) as Right[]).filter((right) => right !== 'forward');
  const granted = await Promise.all(names.map((right) => hasRight(where, pod, right)));
  return names.filter((_, index) => !granted[index]);
}

export async function hasRight(where: Namespace, pod: string, right: Right): Promise<boolean> {
  const { resource, verbs } = rights[right];
  return (await Promise.all(verbs.map((verb) => isAllowed(where, pod, resource, verb)))).every(
    Boolean,
  );
}

async function isAllowed(where: Namespace, name: string, path: string, verb: string) {
  const [resource, subresource] = path.split('/');
  const resourceAttributes = { namespace: where.namespace, name, resource, subresource, verb };
  const { status } = await ask<{ status: { allowed: boolean } }>(
    where,
    '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    { method: 'POST', body: { spec: { resourceAttributes } } },
  );
  return status.allowed;
}

export const lacksRight = (right: Right): string =>
  `you may not ${rights[right].verbs.join(' and ')} ${rights[right].resource}`;

/** The Role that grants these rights for these pods, or for all, as YAML. */
export const roleFor = (
  namespace: string,
  pods: readonly string[] | undefined,
  missing: readonly Right[],
) =>
  stringify(
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata: {
        name: missing.includes('forward') ? 'drill-forwards' : 'drill-faults',
        namespace,
      },
      rules: missing.map((right) => ({
        apiGroups: [''],
        resources: [rights[right].resource],
        resourceNames: pods,
        verbs: rights[right].verbs,
      })),
    },
    { aliasDuplicateObjects: false },
  );
