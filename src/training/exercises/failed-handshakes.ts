import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Session } from '../../cluster/session.ts';
import { accessFolder } from '../../cluster/tls-flags.ts';
import { isForClientsOnly } from '../../diagnosis/certificate-fields.ts';
import { certificatePath } from '../../diagnosis/certificate-path.ts';
import { certificatesIn, isForServersOnly } from '../../etcd/explain-silence.ts';
import { quoted } from '../../lib/advice.ts';
import { settingOf } from '../../etcd/settings.ts';
import { type Exercise, restoreAll } from '../exercise.ts';
import { nextSettingsOf, seenFromShell } from '../member-files.ts';

const hourMs = 3_600_000;
/** Less than the 30 days of a certificate that openssl issues without `-days`. */
const soonMs = 28 * 24 * hourMs;

const renewAll = `
for m in m1 m2 m3; do
  cd /members/$m/tls
  openssl x509 -x509toreq -copy_extensions copyall -in member.pem -signkey member-key.pem -out /tmp/$m.csr
  openssl x509 -req -in /tmp/$m.csr -copy_extensions copyall -CA /root/ca/ca.pem -CAkey /root/ca/ca-key.pem -days 365 -out member.pem
done
`;

const names = ['m1', 'm2', 'm3'];

export const failedHandshakes: Exercise = {
  title: 'Nobody can connect after a restart of the network',
  topic: 'Certificates',
  level: 2,
  cluster: { tls: true },
  alert:
    'EtcdNoLeader: the cluster has no leader since the network was restarted. All members run. The certificate authority is in /root/ca.',
  users: 'Nobody can order.',
  async break({ cluster, shell }) {
    const { authority } = cluster;
    if (!authority) throw new Error('the cluster has no certificates');
    await shell.must('etcdctl snapshot save /backups/last-night.db --endpoints=m1:2379', 30_000);
    await shell.must(
      `mkdir /root/ca && cp /members/m1/tls/ca.pem /root/ca/ && umask 077 && printf %s ${quoted(authority.signingKey().toString())} >/root/ca/ca-key.pem`,
    );
    // drill dials published ports, which trainees cannot know. `acceptsNewClients` checks the names.
    authority.acceptAnyName();
    authority.expireAt(new Date(Date.now() - hourMs / 2));
    for (const member of cluster.members) await member.renewCertificates();
    for (const member of cluster.members) {
      await member.kill();
      await member.start();
    }
    return {
      causeRemains: async () =>
        !(
          (await staysValid(shell)) &&
          (await acceptsNewClients(shell)) &&
          (await namesPeers(shell)) &&
          (await trustPeers(shell)) &&
          (await reachEachOther(shell))
        ),
    };
  },
  hints: [
    {
      say: [
        'All members run. Why do they not talk to each other? `member logs m1`',
        'Which certificate does a member show, and until when is it valid? `openssl x509 -in /members/m1/tls/member.pem -noout -dates -ext subjectAltName`',
        'The certificates that the members began with have expired. etcd reads them for every connection, so new files are enough.',
        'Issue new certificates with `openssl x509 -req` and the authority in /root/ca, with the same key and the same names (`-copy_extensions copyall`), and write them to /members/NAME/tls/member.pem.',
      ],
    },
  ],
  explanation:
    'Certificates are only checked when a connection begins. These had expired half an hour before, and nothing happened until every connection was opened again. etcd reads the files for each new connection: replace them, and the members find each other without a restart. Alert on certificates that expire within 30 days.',
  solutions: [
    { title: 'Renew the certificate of every member', commands: renewAll },
    {
      title: 'Issue one certificate for all members',
      commands: `
names=$(grep -h '^--advertise' /members/*/flags | sed 's|.*//\\(.*\\):.*|IP:\\1|' | paste -sd,),DNS:m1,DNS:m2,DNS:m3
openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /tmp/key.pem -subj /CN=etcd -addext subjectAltName=$names -out /tmp/etcd.csr
openssl x509 -req -in /tmp/etcd.csr -copy_extensions copyall -CA /root/ca/ca.pem -CAkey /root/ca/ca-key.pem -days 365 -out /tmp/cert.pem
for m in m1 m2 m3; do cp /tmp/cert.pem /members/$m/tls/member.pem; cp /tmp/key.pem /members/$m/tls/member-key.pem; done
`,
    },
  ],
  wrongFixes: [
    {
      title: 'Renew the certificates, and restore the backup of last night to be safe',
      commands: `${renewAll}\n${restoreAll('/backups/last-night.db')}`,
      losesData: true,
    },
    {
      title: 'Renew the certificates, then replace one with a certificate for servers only',
      commands: `${renewAll}
timeout 60 bash -c 'until etcdctl endpoint health; do sleep 1; done'
openssl x509 -req -in /tmp/m3.csr -copy_extensions copy -extfile <(echo extendedKeyUsage=serverAuth) -CA /root/ca/ca.pem -CAkey /root/ca/ca-key.pem -days 365 -out /members/m3/tls/member.pem
`,
    },
    {
      title: 'Renew the certificates, and give one member a peer certificate without its names',
      commands: `${renewAll}
openssl x509 -req -in /tmp/m3.csr -CA /root/ca/ca.pem -CAkey /root/ca/ca-key.pem -days 365 -out /members/m3/tls/peer.pem
sed -i '/^--peer-cert-file/s/member.pem/peer.pem/' /members/m3/flags
member stop m3; member start m3
`,
    },
    {
      title: 'Renew the certificates, and let one member connect with the certificate of another',
      commands: `${renewAll}
cp /members/m1/tls/member.pem /members/m3/tls/client.pem; cp /members/m1/tls/member-key.pem /members/m3/tls/client-key.pem
grep -E '^--peer-(cert|key)-file' /members/m3/flags | sed 's/--peer-/--peer-client-/; s/member/client/' > /tmp/more; cat /tmp/more >> /members/m3/flags
member stop m3; member start m3
`,
    },
    {
      title: 'Renew the certificates, and leave one member with a certificate for another key',
      commands: `${renewAll}
cd /members/m3/tls; cp member.pem client.pem; cp member-key.pem client-key.pem
grep -E '^--peer-(cert|key)-file' ../flags | sed 's/--peer-/--peer-client-/; s/member/client/' > /tmp/more; cat /tmp/more >> ../flags
member stop m3; member start m3
timeout 60 bash -c 'until etcdctl endpoint health; do sleep 1; done'; sleep 5
cp /members/m1/tls/member.pem client.pem
`,
    },
    {
      title: 'Renew the certificates, and give one member a peer certificate for clients only',
      commands: `${renewAll}
openssl x509 -req -in /tmp/m3.csr -copy_extensions copy -extfile <(echo extendedKeyUsage=clientAuth) -CA /root/ca/ca.pem -CAkey /root/ca/ca-key.pem -days 365 -out /members/m3/tls/peer.pem
sed -i '/^--peer-cert-file/s/member.pem/peer.pem/' /members/m3/flags
member stop m3; member start m3
`,
    },
    {
      title: 'Renew the certificates, and add the key of the authority to what one member trusts',
      commands: `${renewAll}\ncat /root/ca/ca-key.pem >> /members/m2/tls/ca.pem`,
    },
    {
      title: 'Renew the certificates, and link one member to a file that only this machine has',
      commands: `${renewAll}\nln -sf /root/ca/ca.pem /members/m2/tls/ca.pem`,
    },
    {
      title: 'Renew the certificates, then change the authority without a restart',
      commands: `${renewAll}
timeout 60 bash -c 'until etcdctl endpoint health; do sleep 1; done'; sleep 5
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /tmp/ca-key.pem -subj /CN=new -days 900 -out /tmp/ca.pem
for m in m1 m2 m3; do
  cat /tmp/ca.pem >> /members/$m/tls/ca.pem
  openssl x509 -req -in /tmp/$m.csr -copy_extensions copyall -CA /tmp/ca.pem -CAkey /tmp/ca-key.pem -days 365 -out /members/$m/tls/member.pem
done
`,
    },
    {
      title: 'Restart every member',
      commands: 'for m in m1 m2 m3; do member stop $m; member start $m; done',
    },
  ],
};

/**
 * Whether all members trust each other's certificates for four more weeks, also as clients of their peers. etcd reads the
 * authorities only when it starts. It does not start if their file also has a key.
 */
async function staysValid(shell: Session): Promise<boolean> {
  const uses = [
    [isForClientsOnly, 'trusted-ca-file', ['cert-file']],
    [isForClientsOnly, 'peer-trusted-ca-file', ['peer-cert-file']],
    [isForServersOnly, 'peer-trusted-ca-file', ['peer-client-cert-file', 'peer-cert-file']],
  ] as const;
  for (const [isUnfit, authority, own] of uses) {
    const chains = await textsOf(shell, own);
    for (const trusted of await textsOf(shell, [authority], `${accessFolder}/ca.pem`))
      if (!chains.every((chain) => isAccepted(chain, trusted, isUnfit))) return false;
  }
  return true;
}

/** By the rules of Go, which differ from those of openssl. Exported for its test. */
export function isAccepted(
  chain: string,
  trusted: string,
  isUnfit: (each: X509Certificate) => boolean,
): boolean {
  if (/^-*BEGIN(?! CERTIFICATE-)/m.test(trusted)) return false;
  const { verified, isSigned, flaw } = certificatePath(
    certificatesIn(chain),
    certificatesIn(trusted),
  );
  const lasts = ({ validToDate }: X509Certificate) => validToDate.getTime() > Date.now() + soonMs;
  return isSigned && flaw === undefined && verified.every((each) => lasts(each) && !isUnfit(each));
}

/**
 * Open connections outlive a certificate with wrong names or a wrong key. Tries the names of the members, then the
 * addresses that they advertise. Throws if a member fails for another reason.
 */
async function acceptsNewClients(shell: Session): Promise<boolean> {
  const health = 'etcdctl endpoint health --command-timeout=3s';
  const { code, stderr } = await shell.run(`${health} && ${health} --cluster`, 20_000);
  if (code !== 0 && !stderr.includes('handshake failed')) throw new Error(stderr);
  return code === 0;
}

/** Whether each peer port shows a certificate for its address in the member list. Throws if one shows none. */
async function namesPeers(shell: Session): Promise<boolean> {
  for (const { host, hostname } of await peerUrls(shell)) {
    const { stdout, stderr } = await shell.run(
      `timeout 5 openssl s_client -connect ${quoted(host)} </dev/null 2>/dev/null | openssl x509 -noout -check${isIP(hostname) ? 'ip' : 'host'} ${quoted(hostname)}`,
    );
    if (stdout.includes('does NOT match')) return false;
    if (!stdout.includes('does match')) throw new Error(`${host} shows no certificate: ${stderr}`);
  }
  return true;
}

/** Without those of the member `except`. */
async function peerUrls(shell: Session, except = ''): Promise<URL[]> {
  const list = await shell.must(
    `etcdctl member list -w json | jq -r '.members[] | select(.name != "${except}") | .peerURLs[]'`,
  );
  return list.split('\n').flatMap((line) => (line.startsWith('https:') ? new URL(line) : []));
}

/**
 * Whether the other members accept the current peer certificate of each: they read their authorities only when they start. etcd
 * closes these connections anyway, because no certificate names this shell, so only a TLS alert counts as a refusal, or
 * error 58 of curl: the key does not belong to the certificate.
 */
async function trustPeers(shell: Session): Promise<boolean> {
  for (const name of names) {
    const urls = (await peerUrls(shell, name)).map(({ href }) => quoted(href)).join(' ');
    const cert = await fileOf(shell, name, ['peer-client-cert-file', 'peer-cert-file']);
    const key = await fileOf(shell, name, ['peer-client-key-file', 'peer-key-file']);
    if (cert === undefined || key === undefined) continue;
    const { stderr } = await shell.run(`curl -ksSm 2 --cert ${cert} --key ${key} ${urls}`, 20_000);
    if (/alert (?:unknown ca|bad certificate)|^curl: \(58\)/m.test(stderr)) return false;
  }
  return true;
}

const connectsWithinMs = 3000;

/** A member that all others refuse still works, over the connections that they open. Throws if one does not answer. */
async function reachEachOther(shell: Session): Promise<boolean> {
  const curl = 'curl -fsSm 5 --cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY';
  const untilMs = performance.now() + connectsWithinMs;
  for (const name of names) {
    for (;;) {
      const metrics = await shell.must(`${curl} https://${name}:2379/metrics`);
      const links = metrics.match(/^etcd_network_active_peers\S* 1$/gm) ?? [];
      if (links.length >= names.length - 1) break;
      if (performance.now() > untilMs) return false;
      await pause(200);
    }
  }
  return true;
}

/** The file that a member names with the first of these flags, or else `usual`, as a word for the trainee's shell. */
async function fileOf(
  shell: Session,
  name: string,
  flags: readonly string[],
  usual?: string,
): Promise<string | undefined> {
  const settings = await nextSettingsOf(shell, name);
  const file = flags.map((flag) => settingOf(settings, flag)).find(Boolean) ?? usual;
  return file && quoted((await seenFromShell(shell, name, file)) ?? '/dev/null');
}

/** What these files of all members contain; empty if one cannot be read. */
async function textsOf(
  shell: Session,
  flags: readonly string[],
  usual?: string,
): Promise<string[]> {
  const texts: string[] = [];
  for (const name of names) {
    const file = await fileOf(shell, name, flags, usual);
    if (file) texts.push((await shell.run(`cat ${file}`)).stdout);
  }
  return texts;
}
