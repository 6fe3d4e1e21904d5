import { parseDocument } from 'yaml';

/** YAML 1.2 wants a space here, but etcd does not: before a comment, and where a list or a quoted string goes on. */
const lacksSpace = /^(?:Comments must be separated|Flow \w+ in block collection|Missing closing)/;
const mostSpaces = 200;

/**
 * The settings in a configuration file. Like etcd, it reads the first document, takes the last value of a repeated key,
 * ignores the case of keys, and resolves `<<`.
 */
export function parseSettings(given: string): Record<string, unknown> {
  let text = given.replaceAll(/\r\n?/g, '\n');
  let first: Error | undefined;
  for (let spaces = 0; spaces <= mostSpaces; spaces += 1) {
    const document = parseDocument(text, { uniqueKeys: false, merge: true });
    const error = document.errors.find(({ code }) => code !== 'MULTIPLE_DOCS');
    if (error === undefined) {
      const settings: unknown = document.toJS() ?? {};
      if (settings?.constructor !== Object) throw new Error('it has no `key: value`');
      return inLowerCase(settings);
    }
    if (!lacksSpace.test(error.message)) throw error;
    first ??= error;
    const next = text.length - text.slice(error.pos[0]).trimStart().length;
    if (next === text.length) break;
    const at = error.message.startsWith('Comments') ? next : text.lastIndexOf('\n', next) + 1;
    text = `${text.slice(0, at)} ${text.slice(at)}`;
  }
  throw first;
}

const inLowerCase = (settings: object): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key.toLowerCase(),
      /-transport-security$/i.test(key) && value ? inLowerCase(value) : value,
    ]),
  );
