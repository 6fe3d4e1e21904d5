import { DrillError } from '../lib/errors.ts';
import { fetchWithLogin } from '../lib/fetch-with-login.ts';
import { type Ask, byStatus, mostOutputBytes, tooMuchOutput } from './place.ts';

/** Asks from this machine. A redirect is a failure: a standby answers with one. */
export const askHttp: Ask = async ({ request, method, value, signal }) => {
  try {
    const url = urlOf(request, value);
    const response = await fetchWithLogin(url, { method, signal, redirect: 'manual' });
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body ?? []) {
      bytes += chunk.length;
      if (bytes > mostOutputBytes) return tooMuchOutput;
      chunks.push(chunk);
    }
    return byStatus(response.status, Buffer.concat(chunks).toString());
  } catch (error) {
    // The message may quote the URL.
    const { cause } = error as { readonly cause?: { readonly code?: string } };
    return { failure: cause?.code ?? 'the request failed', output: '' };
  }
};

/** Replaces each `${NAME}`. Throws if that gives no URL. */
export function urlOf(request: string, value: number): URL {
  const variables: NodeJS.ProcessEnv = { ...process.env, DRILL_VALUE: String(value) };
  const url = URL.parse(
    request.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => {
      const found = variables[name];
      if (found) return found;
      throw new DrillError(`its URL needs the environment variable ${name}. Set it.`);
    }),
  );
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw new DrillError('it has no valid URL. Write http://HOST:PORT/PATH, or https://….');
}
