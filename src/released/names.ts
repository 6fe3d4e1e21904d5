/** Options of faults under names that earlier versions used. */
export interface OldOptions {
  readonly delay: {
    /** @deprecated Use `delay`. */
    readonly delayMs?: number;
    /** @deprecated Use `jitter`. */
    readonly jitterMs?: number;
  };
  readonly reorder: {
    /** @deprecated Use `delay`. */
    readonly delayMs?: number;
  };
  readonly 'disk-full': {
    /** @deprecated Use `free`. */
    readonly freeBytes?: number;
  };
  readonly 'disk-noisy': {
    /** @deprecated Use `limited`. */
    readonly sharingLimits?: boolean;
  };
  readonly 'disk-throttle': {
    /** @deprecated Use `bytes`, with `iops: 0` if requests are not limited. */
    readonly bytesPerSecond?: number;
  };
}

type Names = Readonly<Record<string, string>>;

const oldOptions: { readonly [F in keyof OldOptions]: Record<keyof OldOptions[F], string> } = {
  delay: { delayMs: 'delay', jitterMs: 'jitter' },
  reorder: { delayMs: 'delay' },
  'disk-full': { freeBytes: 'free' },
  'disk-noisy': { sharingLimits: 'limited' },
  'disk-throttle': { bytesPerSecond: 'bytes' },
};

/** What an old option meant for the options that were left out. */
const implied: Readonly<Record<string, object>> = { bytesPerSecond: { iops: 0 } };

/** Parameters for `--set`, of drills and faults. */
const oldParameters: Readonly<Record<string, Names>> = {
  'disk-noisy': { 'sharing-limits': 'limited' },
  'power-loss': { members: 'target' },
};

/** Flags of etcd that scenarios could set themselves before the cluster had a field for them. */
export const onceFreeFlags: readonly string[] = ['snapshot-catchup-entries'];

type Numbers = Readonly<Record<string, readonly ('fractional' | 'larger')[]>>;

/** How the numbers that the functions of 0.1 took went beyond those of `--set`. */
const oldNumbers: Readonly<Record<string, Numbers>> = {
  bandwidth: { kbit: ['fractional'] },
  corrupt: { percent: ['fractional'] },
  'cpu-burn': { burners: ['larger'] },
  'cpu-quota': { percent: ['fractional', 'larger'] },
  'disk-noisy': { writers: ['larger'] },
  'disk-throttle': { bytes: ['larger'], iops: ['larger'] },
  duplicate: { percent: ['fractional'] },
  loss: { percent: ['fractional'], burst: ['fractional', 'larger'] },
  reorder: { percent: ['fractional'] },
  truncate: { percent: ['fractional'] },
};

/** Whether 0.1 took this number for the option of a fault, whose parameter has this range. */
export function isOldNumber(
  fault: string,
  name: string,
  value: number,
  range: { readonly min: number; readonly max: number },
): boolean {
  const beyond = oldNumbers[fault]?.[name] ?? [];
  return (
    (beyond.includes('fractional') ? Number.isFinite(value) : Number.isSafeInteger(value)) &&
    value >= range.min &&
    (beyond.includes('larger') || value <= range.max)
  );
}

/** The words of a command line with the current name of the command. 0.1 also took the flags of `restore` there. */
export const currentCommand = (words: readonly string[]): readonly string[] =>
  words[0] === 'restore' && words[1] === 'prove'
    ? ['restore', 'verify', ...words.slice(2).filter((word) => word !== '--mark-compacted')]
    : words;

/** The options of a fault under their current names. */
export function currentOptions(
  fault: string,
  options: object,
): Readonly<Record<string, string | number | boolean | undefined>> {
  const names: Names = fault in oldOptions ? oldOptions[fault as keyof OldOptions] : {};
  const given = Object.entries(options);
  const renamed = given.map(([name, value]) => [names[name] ?? name, value]);
  return Object.assign({}, ...given.map(([name]) => implied[name]), Object.fromEntries(renamed));
}

/** The current name of a parameter of a drill or fault. */
export const currentParameter = (of: string, name: string): string =>
  oldParameters[of]?.[name] ?? name;
