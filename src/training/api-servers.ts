import type { Member } from '../cluster/member.ts';
import type { RunIdentity } from '../cluster/started/naming.ts';
import { apiPort } from '../cluster/started/sidecar.ts';
import { createApiCredentials } from '../cluster/started/start-api-server.ts';
import type { Session } from '../cluster/session.ts';
import type { Engine } from '../docker/engine.ts';
import { quoted } from '../lib/advice.ts';
import { allSettled } from '../lib/all-settled.ts';
import { apiServerName } from '../load/kubernetes/api.ts';
import { awaitObjects, type ServedMember, serveMember } from '../run/api-server-clients.ts';
import type { Responder } from './desk.ts';

export interface ApiServersContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly image: string;
  readonly signal: AbortSignal;
}

/** Starts an API server of Kubernetes for each member, and lets `kubectl --context m1` reach it from the shell. */
export async function startApiServers(
  members: readonly Member[],
  shell: Session,
  { signal, ...context }: ApiServersContext,
): Promise<readonly ServedMember[]> {
  const credentials = await createApiCredentials();
  const served = await allSettled(
    members.map((member) => serveMember(member, { ...context, credentials }, signal)),
  );
  const config = JSON.stringify(kubeconfig(served));
  await shell.must(
    `mkdir -p /root/.kube && umask 077 && printf %s ${quoted(config)} >/root/.kube/config`,
  );
  return served;
}

function kubeconfig(served: readonly ServedMember[]) {
  const names = served.map(({ server }) => server.member);
  const [tls] = served.map(({ server }) => server.tls);
  return {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': names[0],
    contexts: names.map((name) => ({ name, context: { cluster: name, user: 'admin' } })),
    clusters: names.map((name) => ({
      name,
      cluster: {
        server: `https://${name}:${apiPort}`,
        'tls-server-name': apiServerName,
        'certificate-authority-data': tls?.ca.toString('base64'),
      },
    })),
    users: [
      {
        name: 'admin',
        user: {
          'client-certificate-data': tls?.cert.toString('base64'),
          'client-key-data': tls?.key.toString('base64'),
        },
      },
    ],
  };
}

/** The command `apiserver` of the trainee's shell. */
export const apiServerCommand =
  (served: readonly ServedMember[], signal: AbortSignal): Responder =>
  async ([verb, name], say) => {
    const chosen = served.find(({ server }) => server.member === name);
    if (verb !== 'restart' || !chosen) {
      say(
        served.length === 0
          ? 'This cluster has no API servers.'
          : 'apiserver restart NAME  restart the API server on m1, m2 or m3',
      );
      return 2;
    }
    await chosen.container.restart({ t: 1 });
    await awaitObjects(chosen, signal);
    say(`The API server on ${name} has restarted`);
    return 0;
  };
