import type { JournalEvent } from '../record/journal/events.ts';
import { formatDuration } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import type { Session } from './session.ts';

/** Shorter ones happen on every machine and change no verdict. Those of the host add up if it lacks processors. */
const leastMs = { drill: 250, host: 100 };
const tickMs = 50;
export const stallsFile = '/run/drill/stalls';

const leastS = leastMs.host / 1000;
const uptime = 'sub uptime { open my $file, "<", "/proc/uptime"; (split " ", <$file>)[0] }';

/**
 * Runs in the helper, and writes a line per stall of the Docker host: the uptime at its end, and its length, both in
 * seconds. A process that only sleeps is late when the host is suspended or has no CPU to spare.
 */
export const hostStalls = `mkdir -p /run/drill
perl -e 'use strict; $| = 1;
${uptime}
for (my $last = uptime(); ; ) {
  select undef, undef, undef, ${tickMs / 1000};
  my $now = uptime(); my $late = $now - $last - ${tickMs / 1000}; $last = $now;
  printf "%s %.2f\\n", $now, $late if $late >= ${leastS};
}' >${stallsFile} &`;

/** A wait is recorded up to this much later than it ended. */
const lookEveryMs = 200;

/**
 * The same for a sidecar, which shares the processes of its member. Without free processors, Linux wakes a process that
 * only sleeps at once, but lets busy threads of etcd wait for seconds. The kernel counts how long and how often each
 * waited, and adds a wait at its end. So a thread that waited for longer than the time since the last look waited long.
 */
export const memberStalls = `mkdir -p /run/drill
perl -e 'use strict; $| = 1;
${uptime}
my %before;
for (my $last = uptime(); ; ) {
  select undef, undef, undef, ${lookEveryMs / 1000};
  my $now = uptime(); my $passed = $now - $last; $last = $now;
  my ($longest, %now) = (0);
  my @etcd = grep { open my $name, "<", "$_/comm"; (<$name> // "") eq "etcd\\n" } glob "/proc/[0-9]*";
  for my $path (map { glob "$_/task/*/schedstat" } @etcd) {
    open my $file, "<", $path or next;
    my (undef, $waited, $times) = split " ", <$file> // next;
    $now{$path} = [$waited, $times]; my $before = $before{$path} // $now{$path};
    my $seconds = ($waited - $before->[0]) / 1e9;
    my $mean = $seconds / ($times - $before->[1] || 1);
    $longest = $seconds if $seconds > $longest && ($mean >= ${leastS} || $seconds - $passed >= ${leastS});
  }
  %before = %now;
  printf "%s %.2f\\n", $now, $longest if $longest;
}' >${stallsFile} &`;

interface StallWatch {
  /** On the Docker host, where they record stalls: with the name of a member, those of its etcd. */
  readonly recorders?: () => readonly StallRecorder[];
  readonly nowMs: () => number;
  readonly write: (event: JournalEvent) => void;
}

interface StallRecorder {
  readonly session: Session;
  readonly member?: string;
}

/**
 * Records stalls of this process and of the Docker host, because figures measured during a stall say nothing about etcd.
 * Stalls of the host are read at the end.
 */
export function watchStalls({ recorders = () => [], nowMs, write }: StallWatch): AsyncDisposable {
  const own = watchOwnStalls(nowMs, (t, lastedMs) =>
    write({ type: 'stall', t, where: 'drill', lastedMs }),
  );
  const suspensions = watchSuspensions({ nowMs, write });
  return {
    async [Symbol.asyncDispose]() {
      own[Symbol.dispose]();
      suspensions[Symbol.dispose]();
      await Promise.all(recorders().map((recorder) => readStalls(recorder, nowMs, write)));
    },
  };
}

/** Smaller jumps are corrections of the clock. */
const leastSuspendedMs = 1000;

/** While this machine is suspended, the clock of the run stops, but the time of day and a remote cluster go on. */
function watchSuspensions({ nowMs, write }: StallWatch): Disposable {
  let last = { t: nowMs(), dayMs: Date.now() };
  const timer = setInterval(() => {
    const [t, dayMs, fromMs] = [nowMs(), Date.now(), last.t];
    const lastedMs = dayMs - last.dayMs - (t - fromMs);
    last = { t, dayMs };
    if (lastedMs < leastSuspendedMs) return;
    write({ type: 'observation', t, name: 'suspended', data: { fromMs, lastedMs } });
    const message = `The machine that runs drill was suspended for ${formatDuration(lastedMs)}, or its clock jumped. The times of this run leave that out.`;
    write({ type: 'warning', t, message });
  }, tickMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

async function readStalls(
  { session, member }: StallRecorder,
  nowMs: StallWatch['nowMs'],
  write: StallWatch['write'],
): Promise<void> {
  try {
    const [now = '', ...stalls] = lines(await session.must(`cat /proc/uptime ${stallsFile}`));
    const startMs = nowMs() - parseFloat(now) * 1000;
    for (const stall of stalls) {
      const [endS = 0, lastedS = 0] = stall.split(' ').map(Number);
      const when = { t: startMs + endS * 1000, lastedMs: lastedS * 1000 };
      write({ type: 'stall', ...when, where: 'Docker host', ...(member && { member }) });
    }
  } catch (error) {
    const message = `Could not read whether the Docker host stalled: ${messageOf(error)}`;
    write({ type: 'warning', t: nowMs(), message });
  }
}

/** Calls `notice` at the end of every stall of this process. */
export function watchOwnStalls(
  nowMs: () => number,
  notice: (t: number, lastedMs: number) => void,
): Disposable {
  let lastMs = nowMs();
  const timer = setInterval(() => {
    const t = nowMs();
    const lastedMs = t - lastMs - tickMs;
    lastMs = t;
    if (lastedMs >= leastMs.drill) notice(t, lastedMs);
  }, tickMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

const lines = (text: string): string[] => text.split('\n').filter(Boolean);
