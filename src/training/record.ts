/** What happened during an exercise. Times are in milliseconds since the trainee was called. */
export interface TrainingRecord {
  readonly exercise: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly commands: TypedCommand[];
  readonly hints: { readonly t: number; readonly text: string }[];
  /** The keys of lost writes, whenever they changed; undefined while no member can be read. */
  readonly lost: {
    readonly t: number;
    /** How long the read took that ended at `t`. */
    readonly readMs?: number;
    readonly keys: readonly string[] | undefined;
    /** A member that could not be read may have them. */
    readonly hasUnread?: boolean;
    /** How many more are missing that the exercise excuses. */
    readonly allowed?: number | undefined;
  }[];
  readonly states: { readonly t: number; readonly member: string; readonly state: string }[];
  solutionMs?: number;
  fixedMs?: number;
}

export interface TypedCommand {
  readonly t: number;
  readonly text: string;
  /** Tells the terminals of several trainees apart. */
  readonly terminal: string;
  endedMs?: number;
  code?: number;
}

/** A command that made things worse. */
export interface Detour {
  readonly command: TypedCommand;
  readonly cost: string;
}

const changing = [
  /\bmember +(?:start|stop)\b/,
  /\bapiserver +restart\b/,
  /\bkubectl\b.* (?:apply|create|delete|edit|label|patch|replace)\b/,
  /\betcdctl\b.* (?:put|del|txn|compact(?:ion)?|defrag|move-leader|disarm|restore|enable|disable|grant|revoke|add|remove|promote|update)\b/,
  /\betcdutl\b.* (?:restore|defrag|migrate)\b/,
  /(?<![\w-])(?:rm|mv|cp|dd|ln|chmod|chown|rsync|tee|truncate|fallocate|install|nano|vim?|openssl req(?!.* -noout\b)|openssl x509 .*-out) /,
  /\bxargs\b.* rm\b/,
  /\bsed\b.* -[Enr-]?i/,
  /-delete\b/,
];

/** To a file that etcd may use. */
const redirection = /(?:^|[^0-9&])>{1,2} *(?![ >]|\/dev\/|["']?\/tmp\/|&)\S/;
const runsText = /(?:sh -c|\beval|(?:^|[;&|])\s*watch(?: +[-\d]\S*)*) +$/;
const commentOrArithmetic = /(?<=^|\s)#.*|\(\([^()]*\)\)/g;
const onlyLooks = /^\s*(?:[ef]?grep|man|which) | --help\b|\betcd[cu]tl(?: help|.* -h)\b/;
/** Copies and probes that etcd does not read. */
const writesAside =
  /\b(?:tee(?: +-a)?|cp(?!.* -\w*t| .*--target) .*) +["']?\/tmp(?:\/\S*)?["']?\s*$|\bdd .*\bof=(?:\/tmp\/|\/dev\/null|\S*\/probe\b)/;

/** Whether a command line may change the cluster or its files, as opposed to looking at them. */
export function changes(line: string): boolean {
  // Quoted text is one word, unless a shell runs it.
  const acting = line
    .replaceAll('\\\n', '')
    .replaceAll(/'[^']*'|"[^"]*"/g, (text, at: number, all: string) =>
      runsText.test(all.slice(0, at))
        ? text
        : text.replaceAll(/(\$\([^()]*\))|[\s>;&|]/g, (_, run?: string) => run ?? '_'),
    )
    .replaceAll(commentOrArithmetic, '');
  const substitution = /\$\([^()]*\)/g;
  const commands = [acting.replaceAll(substitution, '_'), ...(acting.match(substitution) ?? [])]
    .flatMap((each) => each.split(/[;&|\n]/))
    .filter((command) => !onlyLooks.test(command))
    .filter((command) => !writesAside.test(command.replaceAll(/\d?>+ *\S*/g, '')));
  return (
    redirection.test(acting) ||
    commands.some((command) => changing.some((pattern) => pattern.test(command)))
  );
}

/** How many writes are lost now that were there before. */
export function newlyLost(now: readonly string[] = [], before: readonly string[] = []): number {
  const known = new Set(before);
  return now.filter((key) => !known.has(key)).length;
}
