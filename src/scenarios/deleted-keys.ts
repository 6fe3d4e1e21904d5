import {
  advisedBump,
  backUpThenWrite,
  choice,
  DrillError,
  duration,
  exitCode,
  fullServiceWithin,
  integer,
  type KeyValue,
  type RecordedClient,
  restoreBackup,
  scenario,
  sound,
  writeKeys,
} from '../index.ts';

const prefix = 'drill/config/';
const end = 'drill/config0';
const atATime = 8;

export default scenario(
  {
    summary:
      'Delete the keys of one application by mistake. Write them back from an older revision, while every other key stays as it is.',
    teaches:
      'A restore takes the whole cluster back, with everything that others wrote since the backup. It is rarely necessary: etcd keeps old revisions until they are compacted, so the deleted keys can be read at the revision before the deletion and written back in a second. `drill recover` does this. Be quick, because Kubernetes compacts every five minutes.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      keys: integer({ min: 1, max: 10_000 }, 500, 'number of deleted keys'),
      way: choice(
        ['revision', 'restore'],
        'revision',
        'write back the keys of an older revision, or restore a backup on every member',
      ),
      after: duration('3s', 'how long clients write after the backup, and after the deletion'),
    },
    short: { after: '1s' },
    control: {
      set: { way: 'restore' },
      violates: ['durable'],
      because: 'a restore takes back what all other clients have written since the backup',
    },
    // It would remove the revision with the keys.
    load: { compaction: false },
    // The write-back takes one transaction per key.
    assertions: ({ after, keys }) => [
      fullServiceWithin(after + Math.max(30_000, 10 * keys)),
      ...sound(),
    ],
  },
  async (stage) => {
    const { cluster, client, load, step, recovery, nowMs, parameters } = stage;
    const { keys: count, way, after } = parameters;
    const application = client(await cluster.leader());
    const range = { kind: 'range', key: prefix, end } as const;
    await step('Write the keys of an application', () => writeKeys(application, { prefix, count }));
    const backup = await backUpThenWrite(stage, after);
    const { kvs, revision } = await application.must(range);
    const deletedMs = nowMs();
    await step(
      count === 1
        ? { title: 'Delete 1 key', effect: '1 key was deleted' }
        : { title: `Delete ${count} keys`, effect: `${count} keys were deleted` },
      async () => {
        await application.must({ kind: 'delete', key: prefix, end });
        await load.run(after);
      },
    );
    if (way === 'restore') await restoreBackup(stage, backup, deletedMs, advisedBump(cluster));
    else
      await recovery(`Write them back as at revision ${revision}`, deletedMs, async (phase) => {
        const old = await phase('read', () => application.must({ ...range, revision }));
        await phase('write', () => writeBack(application, old.kvs));
      });
    const { kvs: now } = await application.must(range);
    const isBack = now.length === kvs.length && now.every((kv, at) => kv.value === kvs[at]?.value);
    if (!isBack)
      throw new DrillError(
        `Only ${now.length} of ${count} keys are back with their values.`,
        exitCode.violated,
      );
    await step('Keep writing', () => load.run('1s'));
  },
);

/** Leaves alone what somebody has written since. */
async function writeBack(client: RecordedClient, kvs: readonly KeyValue[]): Promise<void> {
  const queue = [...kvs];
  const work = async (): Promise<void> => {
    for (let kv = queue.pop(); kv; kv = queue.pop()) {
      const { key, value } = kv;
      await client.must({
        kind: 'txn',
        compare: [{ key, target: 'version', is: '=', value: 0 }],
        success: [{ kind: 'put', key, value }],
        failure: [],
      });
    }
  };
  await Promise.all(Array.from({ length: atATime }, work));
}
