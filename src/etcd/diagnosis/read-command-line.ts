import { z } from 'zod';
import type { EtcdTarget } from '../client.ts';
import { getHttp } from '../get-http.ts';
import { isSwitchedOn } from '../is-switched-on.ts';
import type { MemberState } from './state.ts';

const variables = z.object({ cmdline: z.array(z.string()) });

/** What the flags of a member tell. What is absent can still be set in a file or a variable. */
export async function readCommandLine(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
): Promise<Pick<MemberState, 'initialCluster' | 'isForced'>> {
  try {
    const { body } = await getHttp(target, '/debug/vars', 2000);
    return toldBy(variables.parse(JSON.parse(body)).cmdline);
  } catch {
    return {}; // what depends on it counts as not looked at
  }
}

function toldBy(words: readonly string[]): Pick<MemberState, 'initialCluster' | 'isForced'> {
  const valueOf = (name: string, isSwitch = false): string | undefined => {
    const at = words.findLastIndex((word) => /^--?([^=]*)/.exec(word)?.[1] === name);
    if (at === -1) return undefined;
    return /=(.*)/.exec(words[at] ?? '')?.[1] ?? (isSwitch ? 'true' : words[at + 1]);
  };
  // With such a file, etcd ignores all other flags.
  if (valueOf('config-file')) return {};
  const initialCluster = valueOf('initial-cluster');
  return {
    ...(initialCluster !== undefined && { initialCluster }),
    ...(isSwitchedOn(valueOf('force-new-cluster', true)) && { isForced: true }),
  };
}
