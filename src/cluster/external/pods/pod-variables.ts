import type { Container, Pod, Variable } from './objects.ts';
import type { ReadKeys } from './read-keys.ts';

export type Variables = ReadonlyMap<string, string>;

export interface PodVariables {
  readonly values: Variables;
  /** Some are in an object that drill may not read. */
  readonly isPartial: boolean;
}

/** The variables that the kubelet gives a container. Those of its image are unknown. */
export async function readVariables(
  pod: Pod,
  { env = [], envFrom = [] }: Container,
  readKeys: ReadKeys,
): Promise<PodVariables> {
  const values = new Map([['HOSTNAME', pod.metadata.name]]);
  let isPartial = false;
  for (const { prefix = '', configMapRef, secretRef } of envFrom) {
    const resource = configMapRef
      ? `configmaps/${configMapRef.name}`
      : `secrets/${secretRef?.name}`;
    const keys = await readKeys(resource);
    isPartial ||= keys === undefined;
    for (const [key, value] of Object.entries(keys ?? {})) values.set(prefix + key, String(value));
  }
  for (const { name, value = '', valueFrom } of env) {
    const found = valueFrom ? await valueOf(valueFrom, pod, readKeys) : expanded(value, values);
    if (found === undefined) isPartial ||= name.startsWith('ETCD_');
    else values.set(name, found);
  }
  return { values, isPartial };
}

/** Replaces `$(NAME)` as the kubelet does. */
export const expanded = (text: string, values: Variables): string =>
  text.replaceAll(/\$\$|\$\(([^)]*)\)/g, (whole, name?: string) =>
    name === undefined ? '$' : (values.get(name) ?? whole),
  );

async function valueOf(
  { fieldRef, configMapKeyRef, secretKeyRef }: NonNullable<Variable['valueFrom']>,
  pod: Pod,
  readKeys: ReadKeys,
): Promise<string | undefined> {
  if (fieldRef) return fieldOf(pod, fieldRef.fieldPath);
  const reference = configMapKeyRef ?? secretKeyRef;
  if (reference === undefined) return undefined;
  const keys = await readKeys(`${configMapKeyRef ? 'configmaps' : 'secrets'}/${reference.name}`);
  return keys?.[reference.key]?.toString();
}

/** Such as `status.podIP` or `metadata.labels['app']`. */
function fieldOf(pod: Pod, path: string): string | undefined {
  const [fields = '', key] = path.split(/\['|'\]/);
  let found: unknown = pod;
  for (const name of [...fields.split('.'), ...(key ? [key] : [])])
    found = (found as Record<string, unknown> | undefined)?.[name];
  return typeof found === 'string' ? found : undefined;
}
