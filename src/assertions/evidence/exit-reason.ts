/** A line of etcd's log for people: of a JSON line at the end of `text`, only its message, error and panic. */
export function exitReason(text = 'reason unknown'): string {
  // Its last line then has nothing to do with the exit.
  if (/^exit code 137: \{.*\}$/s.test(text)) return 'it was killed (SIGKILL)';
  const line = text.replace(/^exit code \d+: (?=\S)/, '').replace(/^(exit code \d+): $/, '$1');
  const json = /\{".*$/s.exec(line);
  if (json === null) return line;
  const fields = ['msg', 'error', 'panic'].flatMap(
    (name) => new RegExp(`"${name}":("(?:[^"\\\\]|\\\\.)*")`).exec(json[0])?.[1] ?? [],
  );
  const words = fields.map((field) => JSON.parse(field) as string);
  return words.length === 0 ? line : `${line.slice(0, json.index)}${words.join(': ')}`;
}

/** What the system or the flags prevent, whatever the files contain. */
export const isAboutSystem = (detail = ''): boolean =>
  /address already in use|cannot assign requested address|permission denied|no space left|too many open files|cannot allocate memory|read-only file system|flag provided but not defined|^exit code 137/.test(
    detail,
  );

/** How etcd, its database and the Go runtime name damaged data. */
export const isAboutDamage = (detail = ''): boolean =>
  !isAboutSystem(detail) &&
  /corrupt|inconsisten|mismatch|checksum|out of range|unmarshal|wire[ -]?(type|format)|unexpected (EOF|fault)|cannot be repaired|snapshot file doesn't exist|file size too small|cannot use none as id|invalid (database|page)|freelist|freepages|already freed|SIGBUS|SIGSEGV|fatal error: fault/i.test(
    detail,
  );

/** Whether a refusal is about the user who asked. */
export const isAboutUser = (reason: string): boolean =>
  /authentication failed|user name is empty|permission denied/.test(reason);
