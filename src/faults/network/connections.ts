import type { FaultTarget, Listener } from '../../cluster/fault.ts';

/** `refused`: packets pass both ways, but nothing listens. `silent`: no answer in time. */
export type Attempt = 'open' | 'refused' | 'silent';

/** Connects to every address at the same time and prints those that answer. */
const connectProgram = `
use Socket qw(:DEFAULT SOCK_NONBLOCK); use Errno qw(EINPROGRESS ECONNREFUSED);
my ($port, $left, @addresses) = @ARGV;
my %pending;
sub answered { my ($address, $error) = @_; print $error == 0 ? "$address open\\n" : $error == ECONNREFUSED ? "$address refused\\n" : ""; }
for my $address (@addresses) {
  socket(my $socket, PF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0) or die "socket: $!";
  if (connect($socket, pack_sockaddr_in($port, inet_aton($address)))) { answered($address, 0); }
  elsif ($! == EINPROGRESS) { $pending{fileno $socket} = [$socket, $address]; }
  else { answered($address, $! + 0); }
}
while (%pending) {
  my $ready = ""; vec($ready, $_, 1) = 1 for keys %pending;
  (my $count, $left) = select(undef, $ready, undef, $left);
  last if $count < 1;
  for (grep { vec($ready, $_, 1) } keys %pending) {
    my ($socket, $address) = @{delete $pending{$_}};
    answered($address, unpack("i", getsockopt($socket, SOL_SOCKET, SO_ERROR)));
  }
}`;

/** Tries to open a TCP connection from a member to every address at the same time. */
export async function connect(
  from: FaultTarget,
  addresses: readonly string[],
  port: number,
  withinMs: number,
): Promise<ReadonlyMap<string, Attempt>> {
  const words = [port, withinMs / 1000, ...addresses].join(' ');
  const printed = await from.session.must(
    `perl - ${words} <<'CONNECT'\n${connectProgram}\nCONNECT`,
  );
  const lines = new Set(printed.split('\n'));
  return new Map(
    addresses.map((address): [string, Attempt] => {
      if (lines.has(`${address} open`)) return [address, 'open'];
      return [address, lines.has(`${address} refused`) ? 'refused' : 'silent'];
    }),
  );
}

/** Selects connections of a member, in the syntax of `ss`. */
export type ConnectionFilter = string;

export const peerConnections = (addresses: readonly string[]): ConnectionFilter =>
  `( sport = 2380 or dport = 2380 ) and ( ${addresses.map((address) => `dst ${address}`).join(' or ')} )`;

export const listenersOf = ({ clientListeners = [] }: FaultTarget): readonly Listener[] =>
  clientListeners.length > 0 ? clientListeners : [{ port: 2379 }];

export function clientConnections(member: FaultTarget): ConnectionFilter {
  const filters = listenersOf(member).map(({ ip, port }) =>
    ip === undefined ? `sport = ${port}` : `src ${ip.includes(':') ? `[${ip}]` : ip}:${port}`,
  );
  return `( ${[...new Set(filters)].join(' or ')} )`;
}

/** Connections as `local peer` addresses with ports. */
export interface ResetConnections {
  /** Those that were open before. */
  readonly open: readonly string[];
  readonly reset: readonly string[];
  /** The same as in `openSockets`. */
  readonly resetSockets: readonly string[];
}

/**
 * Resets a member's open connections, so that both ends reconnect at once: TCP's own backoff would take
 * 12 s more after a cut of 15 s. `ss -K` also exits with 0 if the kernel cannot reset connections, so
 * its output counts.
 */
export async function resetConnections(
  from: FaultTarget,
  filter: ConnectionFilter,
): Promise<ResetConnections> {
  const printed = await from.session.must(`ss -Htn '${filter}'; echo --; ss -KHtn -e '${filter}'`);
  // The row of a socket that is being closed ends with dashes, too.
  const [open = '', reset = ''] = printed.split(/^--$/m);
  return { open: endsOf(open), reset: endsOf(reset), resetSockets: socketsOf(reset) };
}

/** With the kernel's id of each socket: after a reset, the next connection may get the same port. */
export const openSockets = async (from: FaultTarget, filter: ConnectionFilter): Promise<string[]> =>
  socketsOf(await from.session.must(`ss -Htn -e state established '${filter}'`));

/** Whether the kernel can reset connections, tested on one that `member` opens to its own `port`. */
export async function canReset({ address, session }: FaultTarget, port: number): Promise<boolean> {
  // A single member listens for peers on loopback by default.
  for (const ip of [address, '127.0.0.1']) {
    const own = `'dst ${ip} and dport = ${port} and src ${ip}'`;
    const printed = await session.must(`bash -c "exec 3<>/dev/tcp/${ip}/${port}; ss -KHtn ${own}"`);
    if (endsOf(printed).length > 0) return true;
  }
  return false;
}

/** The state may or may not be a column before the two queues and the addresses. */
const rowsOf = (text: string) => [
  ...text.matchAll(/^ *(?:[A-Za-z]\S* +)*\d+\s+\d+\s+(\S+)\s+(\S+)(?:.* (sk:\w+))?/gm),
];

const endsOf = (text: string): string[] => rowsOf(text).map((row) => row.slice(1, 3).join(' '));

const socketsOf = (text: string): string[] => rowsOf(text).map((row) => row.slice(1).join(' '));
