/** What drill reads from a JSON line. etcd puts requests and keys into other fields, such as `request`, `detail` and `key`. */
const texts = ['msg', 'error', 'panic'];
const facts = [
  'level',
  'ts',
  'caller',
  'stacktrace',
  'data-dir',
  'force-new-cluster',
  'determined-cluster-version',
];

/** A line of etcd's log without the requests of clients, whose keys may be secret. */
export function withoutRequests(line: string): string {
  const fields = fieldsOf(line);
  if (fields === undefined) return withoutQuoted(line);
  const kept = Object.entries(fields).flatMap(([name, value]) => {
    if (facts.includes(name)) return [[name, value]];
    return texts.includes(name) && typeof value === 'string' ? [[name, withoutQuoted(value)]] : [];
  });
  return JSON.stringify(Object.fromEntries(kept));
}

function fieldsOf(line: string): object | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    return JSON.parse(line) as object;
  } catch {
    return undefined; // cut off, because the process was killed
  }
}

/** etcd also quotes the version of data that it does not support. */
const version = /^"3\.\d+\.0"$/;

/** In running text, etcd prints requests in quotes, and traces in braces. */
const withoutQuoted = (text: string): string =>
  text
    .replaceAll(/"(?:[^"\\]|\\.)*"?/g, (part) => (version.test(part) ? part : '"…"'))
    .replace(/\{.*/s, '{…}');
