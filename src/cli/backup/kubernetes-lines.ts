import type { Kubernetes } from '../../backup/snapshot/kubernetes.ts';
import { amount, count, visible } from '../../lib/format.ts';
import { sizeText } from './backup-lines.ts';

const mostResources = 3;

/** What a backup of Kubernetes contains, and what it needs but does not contain. */
export function kubernetesLines(kubernetes: Kubernetes | undefined): string[] {
  if (kubernetes === undefined) return [];
  const { resources, encryptedWith, needsToken, prefixes } = kubernetes;
  const objects = resources.reduce((sum, each) => sum + each.objects, 0);
  const largest = resources
    .slice(0, mostResources)
    .map((each) => `${visible(each.resource)} ${sizeText(each.bytes)} (${count(each.objects)})`);
  return [
    `  Kubernetes: ${amount(objects, 'object')} of ${amount(resources.length, 'resource')}; largest: ${largest.join(', ')}`,
    ...(prefixes
      ? [
          `  ${count(prefixes.length)} clusters share this etcd, such as those below ${visible(prefixes.slice(0, 2).join(' and '))}: stop the API servers of all of them during a restore`,
        ]
      : []),
    ...encryptedWith.map(
      (key) =>
        `  not in the backup: the key ${visible(key)}, without which encrypted objects are lost; it is in ${key.endsWith('(kms)') ? 'your key management service' : 'the file of the API server’s `--encryption-provider-config`'}`,
    ),
    ...(needsToken
      ? [
          '  not in the backup: the token of the k3s or RKE2 cluster, without which it does not start; it is in /var/lib/rancher/k3s/server/token or /var/lib/rancher/rke2/server/token',
        ]
      : []),
  ];
}
