import { converges, durable, scenario, triggered } from '../../index.ts';

const prefix = 'drill/bug-18667/';

export default scenario(
  {
    summary:
      'Send one transaction that writes a key and reads a compacted revision. All members must execute it alike (etcd #18667).',
    matrix: { members: [3, 5, 7] },
    load: { compaction: false },
    assertions: [triggered(), durable(), converges()],
  },
  async ({ cluster, client, load, step, trigger }) => {
    if (cluster.members.length === 1) trigger(false, 'One member cannot differ from others');
    const asked = await cluster.leader();
    const etcd = client(asked);
    await step(
      {
        title: `Write and read a compacted revision at ${asked.name}, in one transaction`,
        effect: 'a transaction read a compacted revision',
      },
      async () => {
        const old = await etcd.must({ kind: 'put', key: `${prefix}a`, value: '1' });
        const { revision } = await etcd.must({ kind: 'put', key: `${prefix}a`, value: '2' });
        await etcd.must({ kind: 'compact', revision });
        const outcome = await etcd.perform({
          kind: 'txn',
          compare: [],
          success: [
            { kind: 'put', key: `${prefix}b`, value: 'written by some members only' },
            { kind: 'range', key: `${prefix}a`, revision: old.revision },
          ],
          failure: [],
        });
        const said = outcome.status === 'ok' ? 'success' : outcome.error.message;
        trigger(
          said.includes('compacted'),
          `${asked.name} answered the transaction with "${said}"`,
        );
      },
    );
    await step('Keep writing', () => load.run('2s'));
  },
);
