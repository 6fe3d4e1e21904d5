import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { settingOf, urlsIn, withFlags } from '../etcd/settings.ts';

/** That of `writes-refused`. The orders fill it within hours. */
export const leastQuotaBytes = 20 * 1024 ** 2;

/** What a member gives up that works only because its flags switch off a protection. */
export function unsafeFlags(name: string, words: readonly string[], hadTls: boolean): string[] {
  const settings = withFlags(words);
  const valueOf = (flag: string) => settingOf(settings, flag);
  const has = (flag: string): boolean => Boolean(valueOf(flag));
  const isOn = (flag: string): boolean => isSwitchedOn(valueOf(flag));
  const quota = Number(valueOf('quota-backend-bytes'));
  const asksClients = has('trusted-ca-file') || isOn('client-cert-auth');
  const plain = (flag: string, danger: string): string[] =>
    (hadTls ? urlsIn(settings, flag) : [])
      .filter((url) => /^http:\/\/(?!127\.|localhost:|\[::1\])/i.test(url))
      .map((url) => `${danger}: ${name} listens without TLS at ${url}`);
  return [
    ...plain('listen-peer-urls', 'Anybody can pose as a member'),
    ...plain('listen-client-urls', 'Anybody can read and write'),
    ...(isSwitchedOn(valueOf('enable-grpc-gateway') ?? 'true')
      ? plain('listen-client-http-urls', 'Anybody can read and write')
      : []),
    quota > 0 &&
      quota < leastQuotaBytes &&
      `It will break again: the orders soon fill the quota of ${name}`,
    isOn('unsafe-no-fsync') &&
      `A power cut can destroy the data of ${name}: it runs with \`--unsafe-no-fsync\``,
    has('peer-cert-file') &&
      !has('peer-trusted-ca-file') &&
      `It will break again: ${name} trusts no other member without \`--peer-trusted-ca-file\``,
    // etcd ignores `--peer-auto-tls` if it has a certificate.
    isOn('peer-auto-tls') &&
      !has('peer-cert-file') &&
      `Anybody can pose as a member: ${name} runs with \`--peer-auto-tls\``,
    (has('cert-file') || isOn('auto-tls')) &&
      !asksClients &&
      `Anybody can read and write: ${name} asks clients for no certificate`,
  ].filter((problem) => problem !== false);
}
