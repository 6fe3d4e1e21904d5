import { expect, test } from 'vitest';
import { send } from '../../../src/cluster/external/pods/api.ts';
import { startFakePods } from '../../fixtures/fake-pods.ts';

test.for([
  ['a request', {}],
  ['a log that is followed', { until: new AbortController().signal }],
] as const)('%s fails if Kubernetes does not answer', async ([, request]) => {
  await using pods = await startFakePods();
  const sent = send(pods.placeOf('etcd-0').pod, '/silent', { ...request, withinMs: 200 });
  await expect(sent).rejects.toThrow('Kubernetes does not answer in time.');
});
