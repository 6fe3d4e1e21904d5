import { generateKeyPairSync } from 'node:crypto';
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { stringify } from 'yaml';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { createAuthority } from '../started/authority.ts';
import { trialFolder } from './stand-ins.ts';

/** A tar with the files that `withStandIns` names. All keys in it are new. */
export async function standInFiles(settings: EtcdInvocation): Promise<Readable> {
  const authority = await createAuthority('trial');
  const { cert, key } = await authority.issue({ commonName: 'trial' });
  const files = {
    'ca.pem': authority.ca,
    'cert.pem': cert,
    'key.pem': key,
    'revoked.der': authority.revocations,
    'etcd.yaml': stringify(settings.file ?? {}),
    ...tokenKeys(settingOf(settings, 'auth-token') ?? ''),
  };
  const tar = pack();
  tar.entry({ name: trialFolder.slice(1), type: 'directory', mode: 0o700 });
  for (const [name, content] of Object.entries(files))
    tar.entry({ name: `${trialFolder.slice(1)}/${name}` }, content);
  tar.finalize();
  return Readable.from(tar);
}

/** etcd parses the keys of `--auth-token` by its `sign-method`. */
function tokenKeys(option: string): Record<string, string | Buffer> {
  if (!option.includes('-key=')) return {};
  const { publicKey, privateKey } = keyPairFor(option);
  // Before 3.5, etcd reads elliptic keys only in this format.
  const type = privateKey.asymmetricKeyType === 'ec' ? 'sec1' : 'pkcs8';
  return {
    'pub.pem': publicKey.export({ type: 'spki', format: 'pem' }),
    'priv.pem': privateKey.export({ type, format: 'pem' }),
  };
}

function keyPairFor(option: string) {
  if (option.includes('sign-method=EdDSA')) return generateKeyPairSync('ed25519');
  if (option.includes('sign-method=ES')) return generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return generateKeyPairSync('rsa', { modulusLength: 2048 });
}
