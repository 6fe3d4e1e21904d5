import { settingIn, splitGates } from '../cluster/started/flags.ts';
import { type ClusterSpecInput, parseClusterSpec } from '../cluster/spec.ts';
import { DrillError } from '../lib/errors.ts';

/** Fields of a drill's `cluster`, as far as they are given. */
export type ClusterFields = Partial<ClusterSpecInput>;

/** Reads the values of `--set FIELD=VALUE` or `--cluster FIELD=VALUE`. A value is JSON, or else text. `extraFlags` add up. */
export function readClusterFields(flag: string, settings: readonly string[]): ClusterFields {
  const fields = settings.map((setting) => {
    const [, name, text] = /^(\w+)=(.+)$/s.exec(setting) ?? [];
    if (name !== undefined && text !== undefined) return [name, valueOf(text)];
    throw new DrillError(
      `\`--${flag} ${setting}\`: expected FIELD=VALUE, for example electionMs=5000.`,
    );
  });
  const given: ClusterFields = Object.fromEntries(fields);
  parseClusterSpec(given);
  const extraFlags = fields.flatMap(([name, value]) => (name === 'extraFlags' ? value : []));
  return { ...given, ...(given.extraFlags && { extraFlags: extraFlags.map(String) }) };
}

/** The fields that `--cluster` may set; the others have a flag, which also names the cell. */
export function readRunFields(settings: readonly string[]): ClusterFields {
  const given = readClusterFields('cluster', settings);
  const flag = (['members', 'etcd', 'tls', 'auth', 'kubernetes'] as const).find(
    (name) => name in given,
  );
  if (flag !== undefined)
    throw new DrillError(`\`--cluster ${flag}=…\` has its own flag: use \`--${flag}\`.`);
  return given;
}

/** The drill's own fields win, because it is about them. Additional flags of etcd add up. */
export function applyFields(
  own: ClusterFields,
  given: ClusterFields,
): { readonly cluster: ClusterFields; readonly applied: string[]; readonly ignored: string[] } {
  const asked = (given.extraFlags ?? []).flatMap(splitGates);
  const owned = [...(own.extraFlags ?? []), ...(own.portableFlags ?? [])].flatMap(splitGates);
  const overruled = asked.filter((flag) =>
    owned.some((each) => each !== flag && settingIn(each) === settingIn(flag)),
  );
  const kept = asked.filter((flag) => !overruled.includes(flag));
  const flags = [...kept, ...(own.extraFlags ?? [])];
  // Of two flags with one name, etcd takes the later.
  const portableFlags = [...(given.portableFlags ?? []), ...(own.portableFlags ?? [])];
  const names = Object.keys(given) as (keyof ClusterFields)[];
  const isOwn = (name: keyof ClusterFields): boolean =>
    name !== 'extraFlags' && name !== 'portableFlags' && own[name] !== undefined;
  const written = (name: keyof ClusterFields): string => `${name}=${JSON.stringify(given[name])}`;
  return {
    cluster: {
      ...given,
      ...own,
      ...(given.extraFlags && { extraFlags: flags }),
      ...(given.portableFlags && { portableFlags }),
    },
    applied: names.flatMap((name) => {
      if (name !== 'extraFlags' || overruled.length === 0) return isOwn(name) ? [] : written(name);
      return kept.length === 0 ? [] : `extraFlags=${JSON.stringify(kept)}`;
    }),
    ignored: [
      ...names.filter(isOwn).map(written),
      ...overruled.map((flag) => `extraFlags=${JSON.stringify([flag])}`),
    ],
  };
}

function valueOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
