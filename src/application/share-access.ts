import { putAccess } from '../cluster/started/access-files.ts';
import { confined } from '../cluster/started/confined.ts';
import { createPlainVolume } from '../cluster/started/disks.ts';
import { labelsFor, nameOf, type RunIdentity } from '../cluster/started/naming.ts';
import type { Member } from '../cluster/member.ts';
import { accessFolder } from '../cluster/tls-flags.ts';
import { docker } from '../docker/docker-errors.ts';
import type { Engine } from '../docker/engine.ts';
import type { Tls } from '../etcd/connection.ts';
import { messageOf } from '../lib/errors.ts';
import { certificateFolder } from './compose-override.ts';

/** How services reach the members. They log in as root, because only the application knows which keys it needs. */
export function variablesFor(members: readonly Member[]): Record<string, string> {
  const { tls, credentials } = members[0]?.client.target ?? {};
  const hosts = members.map(({ address }) => `${address}:2379`);
  return {
    DRILL_HOSTS: hosts.join(','),
    DRILL_ENDPOINTS: hosts.map((host) => `${tls ? 'https' : 'http'}://${host}`).join(','),
    ...(tls && {
      DRILL_CACERT: `${certificateFolder}/ca.pem`,
      DRILL_CERT: `${certificateFolder}/cert.pem`,
      DRILL_KEY: `${certificateFolder}/key.pem`,
    }),
    ...(credentials && { DRILL_USER: credentials.user, DRILL_PASSWORD: credentials.password() }),
  };
}

export interface SharedCertificates extends AsyncDisposable {
  readonly volume: string;
}

interface Context {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly toolbox: string;
  readonly warn: (message: string) => void;
}

const lookEveryMs = 100;
/** The user of a service is unknown. */
const forEverybody = 0o644;

/** Puts the client certificate into a volume, and replaces it there whenever a drill renews it. */
export async function shareCertificates(
  tls: Tls,
  { engine, identity, toolbox, warn }: Context,
): Promise<SharedCertificates> {
  const volume = await createPlainVolume(engine, identity, 'app', 'access');
  // It never runs: Docker copies files only into a container.
  const holder = await docker(engine, 'create a container for the certificates', () =>
    engine.docker.createContainer({
      name: nameOf(identity, 'app-access'),
      Image: toolbox,
      Entrypoint: ['true'],
      Labels: labelsFor(identity, 'certificates'),
      HostConfig: { ...confined, Binds: [`${volume}:${accessFolder}`] },
    }),
  );
  let shared: Tls['cert'];
  const share = async (): Promise<void> => {
    const { ca, cert, key } = tls;
    if (cert === shared || !ca || !cert || !key) return;
    shared = cert;
    await putAccess(holder, { 'ca.pem': ca, 'cert.pem': cert, 'key.pem': key }, '.', forEverybody);
  };
  let sharing = share();
  await sharing;
  const timer = setInterval(() => {
    sharing = sharing
      .then(share)
      .catch((error) => warn(`The application got no new certificate: ${messageOf(error)}`));
  }, lookEveryMs);
  return {
    volume,
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await sharing;
    },
  };
}
