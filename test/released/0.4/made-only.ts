import {
  type Assertion,
  type BackedUp,
  type Cluster,
  type CutShape,
  type Damage,
  type Direction,
  type Fault,
  type FaultTarget,
  type Hold,
  type KeptLeases,
  type Member,
  type Phase,
  type PreparedDamage,
  type RecordedClient,
  type RecordedRun,
  type Restore,
  type RoundTrips,
  type Scenario,
  type Stage,
  type StageWatch,
  type StepName,
  type Undo,
  type Verdict,
  DrillError,
  addLearner,
  backUp,
  backUpHealthy,
  backupsComplete,
  bandwidth,
  bitFlip,
  bridge,
  catchUpBySnapshot,
  certificatesCurrent,
  certificatesRefused,
  clockSkew,
  corrupt,
  corruptionFound,
  cpuBurn,
  cpuQuota,
  crashLoop,
  cutPower,
  dataLoss,
  defragmentsAlone,
  delay,
  diskErrors,
  diskFull,
  diskLatency,
  diskNoisy,
  diskReadOnly,
  diskStall,
  diskThrottle,
  duplicate,
  durable,
  elects,
  fileDescriptors,
  flapping,
  flipBit,
  forceNewCluster,
  fsyncSpared,
  fsyncWithin,
  fullServiceWithin,
  holdFaults,
  isolatedRefuses,
  keepsQuorum,
  kill,
  loginsAccepted,
  loss,
  majoritiesRing,
  measureRoundTrips,
  membersSurvive,
  memoryLimit,
  nameList,
  noSpace,
  othersSpared,
  partitionAlong,
  pause,
  poolFull,
  quorum,
  rebuildMember,
  recoversWithin,
  reorder,
  reset,
  restoreAlone,
  restoreMembers,
  ridesOut,
  roundTripsBetween,
  serializableAnswers,
  sizeWithin,
  slowStart,
  spaceReclaimed,
  stableLeader,
  stop,
  survivesPowerCuts,
  survivorKeepsMore,
  throughput,
  timeoutsFit,
  truncate,
  tryCertificates,
  twoSides,
  wrongFlag,
  zones,
} from 'etcd-drill';

const roundTrips: RoundTrips = { 'a-b': 20, 'b-c': 80, 'a-c': 80 };

/** Made, and not injected: it needs kernels, disks or minutes that a test does not have. */
export function everyFault(members: readonly Member[], one: Member): Fault[] {
  const others = members.filter((member) => member !== one);
  const direction: Direction = 'inbound';
  const sides: CutShape<FaultTarget> = twoSides([one], others, direction);
  const damage: Damage = flipBit(one, 'db', { text: 'a value' });
  return [
    damage,
    partitionAlong(sides, { scope: 'all', heal: 'natural' }),
    partitionAlong(bridge(one, others.slice(0, 1), others.slice(1))),
    ...(members.length < 5 ? [] : [partitionAlong(majoritiesRing(members))]),
    delay([one], others, { delay: '40ms', jitter: 5, distribution: 'normal' }),
    delay([one], others),
    loss([one], others, { percent: 20, burst: 3 }),
    duplicate([one], others, { percent: 10 }),
    reorder([one], others, { percent: 25, delay: '20ms' }),
    corrupt([one], others, { percent: 10 }),
    bandwidth([one], others, { kbit: 500 }),
    reset([one], others, { scope: 'client' }),
    flapping([one], others, { fault: 'reset', on: '1s', off: 2000, cycles: 3 }),
    zones(members, { rtt: '20ms' }),
    roundTripsBetween(members, roundTrips),
    diskErrors(one, { disk: 'data' }),
    diskFull(one, { disk: 'data', free: 4096 }),
    diskLatency(one, { delay: '20ms' }),
    diskNoisy(one, { writers: 3, limited: true }),
    diskReadOnly(one),
    diskStall(one),
    diskThrottle(one, { bytes: 1_000_000, iops: 0 }),
    diskThrottle(one, { iops: 5 }),
    bitFlip(one, { file: 'wal', percent: 10 }),
    poolFull(members),
    truncate(one, { file: 'snapshot', percent: 50 }),
    dataLoss([one], { process: 'left' }),
    crashLoop(one, { every: '2s' }),
    kill([one], { back: 'in-turn' }),
    pause([one], { means: 'freezer' }),
    slowStart(one, { delay: '1s' }),
    stop([one]),
    wrongFlag(one),
    cpuBurn(one, { burners: 2 }),
    cpuQuota(one, { percent: 10 }),
    fileDescriptors(one, { most: 200 }),
    memoryLimit(one),
    clockSkew(one, { by: '1h', direction: 'behind' }),
  ];
}

export const everyAssertion: readonly Assertion[] = [
  backupsComplete(),
  corruptionFound(),
  defragmentsAlone({ others: '1s' }),
  durable(),
  durable({ allowedLoss: 'after-restore' }),
  elects(),
  fsyncSpared({ fault: 'disk-noisy', times: 5 }),
  fsyncWithin({ p99: '100ms', of: 'quorum' }),
  fullServiceWithin({ within: '30s' }),
  isolatedRefuses(),
  keepsQuorum(),
  membersSurvive(),
  noSpace({ again: '5s' }),
  othersSpared({ by: '50ms' }),
  recoversWithin('10s'),
  serializableAnswers(),
  sizeWithin({ bytes: 1_000_000 }),
  spaceReclaimed(50),
  stableLeader(),
  survivorKeepsMore(),
  timeoutsFit(),
  survivesPowerCuts({ expected: true }),
  throughput({ atLeast: 10, during: 'x' }),
  certificatesCurrent(),
  certificatesRefused(),
  loginsAccepted(),
  ...ridesOut({ within: '10s', writes: 10, hold: '2s' }),
  {
    name: 'of-my-own',
    title: 'The run has events',
    options: {},
    judge: (run: RecordedRun): Verdict => ({
      assertion: 'of-my-own',
      title: 'The run has events',
      status: run.events.length > 0 ? 'held' : 'inconclusive',
      summary: `${run.events.length} events`,
      counts: {},
      measurements: [],
    }),
  },
];

/** Steps that take minutes, each called as a drill does. */
export async function everyStep(stage: Stage, member: Member, phase: Phase): Promise<Scenario[]> {
  const { cluster }: { cluster: Cluster } = stage;
  const through: RecordedClient = stage.client(member);
  await through.must({ kind: 'put', key: 'k', value: 'v' });
  await addLearner(stage, () => stage.load.run('1s'));
  const end: BackedUp = await backUp(stage, member, { verify: true });
  if (end.kind === 'refused') throw new DrillError(end.reason);
  await backUpHealthy(stage, member, { verify: false });
  const { fromMs, toMs } = await catchUpBySnapshot(stage, member);
  stage.observe('caught-up', { tookMs: toMs - fromMs }, member);
  await forceNewCluster(stage, member, phase);
  stage.observe('rtt', { ms: await measureRoundTrips(cluster.members) });
  await rebuildMember(stage, member);
  await cutPower(stage, 1);
  await tryCertificates(stage, member, { http: 'same', revocations: true });
  const alone = await restoreAlone(stage, member, '/backup.db', 'own');
  stage.observe('alone', { kind: alone.kind, because: alone.because });
  const restore: Restore = { snapshot: '/backup.db', bump: 1000 };
  await restoreMembers(cluster, restore, phase);
  await using leases: KeptLeases = await stage.leases([member], { count: quorum(3), ttl: '5s' });
  stage.observe('leases', { count: leases.count });
  using watch: StageWatch = stage.watch(member, { key: 'k' });
  await watch.reaches(5, '1s');
  await member.restart({ flags: ['--force-new-cluster'], image: stage.image('3.6.16') });
  const named: StepName = { id: 'x', title: nameList(cluster.members) };
  const hold: Hold = { hold: '1s', revert: false };
  await stage.step(named, () => holdFaults(stage, [], hold));
  return [];
}

export type { PreparedDamage, Undo };
