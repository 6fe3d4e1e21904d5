/** One cause on one member, under a light load. The observation `cause` in the journal says which, and where. */
import { KV } from '../../src/etcd/proto/etcd_pb.js';
import { undecodedRpc } from '../../src/etcd/rpc.ts';
import * as drill from '../../src/index.ts';

type Action = (stage: drill.Stage, member: drill.Member) => Promise<void>;

const mebibyte = 2 ** 20;
const quotaBytes = 8 * mebibyte;
const keysPerRequest = 1000;

/** A little longer than the 5 s after which etcd gives up a silent connection. */
const linkTimeoutMs = 5500;
/** An election, and the seconds in which members show how they cope. */
const slowdownMs = 4500;

const held =
  (leastMs: number, make: (member: drill.Member, others: drill.Member[]) => drill.Fault): Action =>
  async (stage, member) => {
    await using _ = await stage.cluster.inject(make(member, stage.cluster.except(member)));
    await stage.load.run(leastMs + stage.random.integer(500));
  };

const downBriefly =
  (down: 'kill' | 'stop'): Action =>
  async ({ load, random }, member) => {
    await member[down]();
    await load.run(2500 + random.integer(500));
    await member.start();
  };

/** A last round of runs that is not whole leaves out the later ones, so the slowest come last. */
const actions = {
  none: ({ load }) => load.run(slowdownMs),
  'cpu-quota': held(slowdownMs, (member) => drill.cpuQuota(member, { percent: 1 })),
  delay: held(slowdownMs, (member, others) => drill.delay([member], others, { delay: '400ms' })),
  'slow-disk': held(slowdownMs, (member) => drill.diskThrottle(member, { iops: 3 })),
  'stalled-disk': held(slowdownMs, (member) => drill.diskStall(member)),
  frozen: held(linkTimeoutMs, (member) => drill.pause([member])),
  'cut-link': held(linkTimeoutMs, (member, others) =>
    drill.partition([member], others, { heal: 'natural' }),
  ),
  crash: downBriefly('kill'),
  stopped: downBriefly('stop'),
  'full-disk': fillDisk,
  quota: (stage, member) => write(stage, member, 2 * quotaBytes),
  'damaged-data': damageLog,
  certificates: expireCertificate,
  defragmentation: defragment,
  'large-requests': readEverything,
  clocks: skewClock,
} satisfies Record<string, Action>;

export type Injected = keyof typeof actions;
export const injectable = Object.keys(actions) as [Injected, ...Injected[]];

export default drill.scenario(
  {
    summary: 'Cause one incident, for `drill explain` to name.',
    parameters: {
      cause: drill.choice(injectable, 'none', 'what happens'),
      target: drill.choice(['leader', 'follower'], 'leader', 'to which member'),
    },
    cluster: ({ cause }) => ({
      ...(cause.endsWith('-disk') && { disks: { data: 300 * mebibyte } }),
      ...(cause === 'quota' && { quotaBytes }),
      tls: cause === 'certificates',
      maxTxnOps: keysPerRequest,
    }),
    load: ({ cause }) => ({
      clients: 6,
      ratePerSecond: 30,
      leases: { clients: 1 },
      lock: false,
      watches: false,
      defrag: cause === 'none' ? { everyMs: 3000 } : false,
      compaction: cause === 'none' ? { keepRevisions: 20 } : false,
    }),
    assertions: [drill.oneLeaderPerTerm()],
  },
  async (stage) => {
    const { cluster, load, random, parameters } = stage;
    const { cause, target } = parameters;
    const [member] = await drill.resolveTargets(cluster, target, random);
    if (!member) throw new Error(`The cluster has no ${target}.`);
    stage.observe('cause', { cause }, member);
    await stage.step(`Cause ${cause} on ${member.name}`, () => actions[cause](stage, member));
    await load.run('1500ms');
    stage.observe('caused', { cause }, member);
    // The soak ends the run here. Reading the final state would itself be a large request.
    await load.run('10s');
  },
);

async function write(stage: drill.Stage, member: drill.Member, totalBytes: number): Promise<void> {
  const sizes = { totalBytes, keys: 1000, valueBytes: mebibyte / 4 };
  await drill.writeVersions(stage.client(member), { ...sizes, atATime: 1 });
}

async function fillDisk(stage: drill.Stage, member: drill.Member): Promise<void> {
  const { cluster, load } = stage;
  {
    await using _ = await cluster.inject(drill.diskFull(member));
    // etcd notices only when its database has to grow.
    await write(stage, cluster.except(member)[0] ?? member, 2 * mebibyte);
    const wait = {
      subject: `${member.name} to exit`,
      withinMs: 20_000,
      code: drill.exitCode.inconclusive,
    };
    await drill.eventually(wait, () => member.state === 'exited' || undefined);
    await load.run('2500ms');
  }
  await member.start();
}

async function damageLog({ cluster, load }: drill.Stage, member: drill.Member): Promise<void> {
  await member.kill();
  await using _ = await cluster.inject(drill.bitFlip(member, { file: 'wal', percent: 50 }));
  await load.run('2500ms');
  await member.start();
}

async function expireCertificate(stage: drill.Stage, member: drill.Member): Promise<void> {
  const authority = drill.requireAuthority(stage);
  authority.expireAt(new Date(Date.now() - 2000));
  await member.renewCertificates();
  await drill.reconnect(member);
  await stage.load.run('4s');
  authority.expireAt();
  await member.renewCertificates();
}

/** Members compare their clocks 5 s after their start, and then every 30 s. */
async function skewClock(stage: drill.Stage, member: drill.Member): Promise<void> {
  const { cluster, load, random, nowMs } = stage;
  const by = 1000 * (5 + random.integer(120));
  const direction = random.integer(2) === 0 ? 'ahead' : 'behind';
  await using _ = await cluster.inject(drill.clockSkew(member, { by, direction }));
  const wereCompared = (): boolean =>
    cluster.members.some((each) => each.logExcerpt().some((line) => line.includes('clock drift')));
  const untilMs = nowMs() + 35_000;
  await load.whileIdle(async () => {
    while (nowMs() < untilMs && !wereCompared()) await load.run('500ms');
  });
}

/** Many small keys take long to copy and to read, and little memory. */
async function writeManyKeys({ client }: drill.Member): Promise<void> {
  const value = Buffer.alloc(200);
  for (let from = 0; from < 60_000; from += keysPerRequest) {
    const success = Array.from({ length: keysPerRequest }, (_, index) => {
      const put = { key: Buffer.from(`many/${from + index}`), value };
      return { request: { case: 'requestPut', value: put } } as const;
    });
    await undecodedRpc(client, KV.method.txn, { success }, 10_000);
  }
}

async function defragment(_: drill.Stage, member: drill.Member): Promise<void> {
  await writeManyKeys(member);
  await member.admin.defragment();
}

async function readEverything({ nowMs }: drill.Stage, member: drill.Member): Promise<void> {
  await writeManyKeys(member);
  const manyKeys = { key: Buffer.from('many/'), rangeEnd: Buffer.from('many0') };
  async function read(): Promise<void> {
    for (const untilMs = nowMs() + 2000; nowMs() < untilMs;)
      await undecodedRpc(member.client, KV.method.range, manyKeys, 20_000);
  }
  await Promise.all(Array.from({ length: 8 }, read));
}
