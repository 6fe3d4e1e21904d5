import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { checkOwnCluster } from '../../src/gameday/check-plan.ts';
import { read } from '../../src/gameday/conditions.ts';
import { withAlert } from '../../src/gameday/expect-alert.ts';
import { planSchema } from '../../src/gameday/plan.ts';

test('`check` and a stage say that the name of an alert may be wrong if no rule can be read', async () => {
  await using gateway = createServer(({ url = '' }, response) => {
    if (url.includes('rules')) response.writeHead(404).end();
    else response.end(JSON.stringify({ data: { result: [] } }));
  });
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  // drill remembers the addresses that have listed rules, and an earlier test may have had this port.
  const prometheus = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/gateway`;
  const misspelt = { prometheus, alert: 'EtcdMembrDown' };
  const plan = planSchema.parse({
    name: 'gateway',
    cluster: { members: 3 },
    hypothesis: [{ check: 'writes' }],
    stopConditions: [misspelt],
    stages: [{ pause: 'Stop a member', for: '3s' }],
  });
  expect((await checkOwnCluster(plan, 3)).map(({ what }) => what)).toContain(
    'Now: no alert EtcdMembrDown (its rule cannot be read, so its name is not checked)',
  );
  const alert = { ...(await read(misspelt, () => [])), afterMs: 3000, isFirst: false };
  const expected = { prometheus, name: misspelt.alert, within: '2s' };
  expect(withAlert({ state: 'passed' }, expected, alert).result).toBe(
    'The alert EtcdMembrDown did not fire. Its rule cannot be read, so check its name.',
  );
});
