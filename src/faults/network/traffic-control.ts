import { type FaultTarget, FaultNotVerified } from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { byHand } from '../define-fault.ts';
import { alreadyShaped, faultNumber, linkNumber } from './fault-number.ts';
import type { NoShaper, ShapedLink, Shaper } from './shape.ts';

/** Handle of the root qdisc that all faults of a device share, in hexadecimal. */
const root = 'd411:';

/**
 * Shapes each link by a class of its own below an HTB root that does not affect other packets. Class
 * numbers and filter preferences tell which fault they belong to; the last fault removes the root.
 */
export async function trafficControl(
  fault: string,
  from: FaultTarget,
  links: readonly ShapedLink[],
): Promise<Shaper | NoShaper> {
  const refusal = await tryQdiscs(from, links);
  if (refusal !== undefined) return { why: refusal };
  const device = await deviceOf(from);
  const classes = classesOf(fault, links);
  refuseForeignRoot(from, device, await readQdiscs(from, device));
  await refuseShaped(from, device, fault, classes);
  return {
    by: links[0]?.qdisc.split(' ', 1)[0] ?? '',
    inject: injectScript(device, fault, classes),
    undo: undoScript(device, fault, classes),
    countPackets: () => countPackets(from, device, fault, classes),
    async verifyGone() {
      const now = await readQdiscs(from, device);
      const filters = await readFilters(from, device, fault);
      if (filters !== '' || now.some(({ parent }) => classes.some(({ id }) => id === parent)))
        throw new Error(`${from.name} still has tc classes or filters of ${fault} on ${device}`);
    },
  };
}

/** The class of one link. */
interface LinkClass {
  readonly link: ShapedLink;
  /** `d411:21` */
  readonly id: string;
  /** `21:` */
  readonly handle: string;
}

const classesOf = (fault: string, links: readonly ShapedLink[]): LinkClass[] =>
  links.map((link, index) => {
    const minor = linkNumber(fault, index).toString(16);
    return { link, id: `${root}${minor}`, handle: `${minor}:` };
  });

/** Creates and removes the same qdiscs on loopback; returns the kernel's error, if any. */
async function tryQdiscs(
  { session }: FaultTarget,
  links: readonly ShapedLink[],
): Promise<string | undefined> {
  const lines = [...new Set(links.map(({ qdisc }) => qdisc))].flatMap((qdisc, index) => [
    `tc class add dev lo parent ${root} classid ${root}${index + 1} htb rate 10gbit quantum 60000`,
    `tc qdisc add dev lo parent ${root}${index + 1} handle ${index + 1}: ${qdisc}`,
    `tc filter add dev lo parent ${root} protocol ip pref 1 u32 match ip dst 192.0.2.1/32 flowid ${root}${index + 1}`,
  ]);
  const { code, stderr } = await session.run(
    `tc qdisc add dev lo root handle ${root} htb || exit 1; ( set -e\n${lines.join('\n')}\n) ; code=$?; tc qdisc del dev lo root handle ${root}; exit $code`,
  );
  return code === 0 ? undefined : `tc: ${stderr.trim().split('\n', 1)[0]}`;
}

function refuseForeignRoot(target: FaultTarget, device: string, qdiscs: readonly Qdisc[]): void {
  const foreign = qdiscs.find(
    ({ handle, parent }) => parent === 'root' && handle !== '0:' && handle !== root,
  );
  if (!foreign) return;
  throw new DrillError(
    `${device} on ${target.name} has a qdisc that drill did not create: \`${foreign.text}\`. ` +
      `Choose another member, or remove it: \`${byHand(target, `tc qdisc del dev ${device} root`)}\`.`,
  );
}

async function refuseShaped(
  from: FaultTarget,
  device: string,
  fault: string,
  classes: readonly LinkClass[],
): Promise<void> {
  const { code, stdout } = await from.session.run(`tc filter show dev ${device} parent ${root}`);
  if (code !== 0) return;
  const taken = classes.find(({ link }) => stdout.includes(hexOf(link.to.address)));
  if (taken) throw alreadyShaped(taken.link);
  if (stdout.includes(` pref ${faultNumber(fault)} `))
    throw new DrillError(
      `Another fault on ${from.name} has the same number as ${fault}: inject the fault again.`,
    );
}

const injectScript = (device: string, fault: string, classes: readonly LinkClass[]): string =>
  [
    'set -e',
    `tc qdisc show dev ${device} | grep -q '^qdisc htb ${root} ' || tc qdisc add dev ${device} root handle ${root} htb`,
    ...classes.flatMap(({ link, id, handle }) => [
      `tc class add dev ${device} parent ${root} classid ${id} htb rate 10gbit quantum 60000`,
      `tc qdisc add dev ${device} parent ${id} handle ${handle} ${link.qdisc}`,
      `tc filter add dev ${device} parent ${root} protocol ip pref ${faultNumber(fault)} u32 match ip dst ${link.to.address}/32 flowid ${id}`,
    ]),
  ].join('\n');

function undoScript(device: string, fault: string, classes: readonly LinkClass[]): string {
  const pref = `pref ${faultNumber(fault)}`;
  const ids = classes.map(({ id }) => id).join(' ');
  return [
    `if tc qdisc show dev ${device} | grep -q '^qdisc htb ${root} '`,
    `then if tc filter show dev ${device} parent ${root} | grep -q ' ${pref} '; then tc filter del dev ${device} parent ${root} protocol ip ${pref} || exit 1; fi`,
    `for id in ${ids}; do if tc class show dev ${device} | grep -q "^class htb $id "; then tc class del dev ${device} classid $id || exit 1; fi; done`,
    `[ -n "$(tc class show dev ${device})" ] || tc qdisc del dev ${device} root handle ${root} || exit 1`,
    'fi',
  ].join('; ');
}

async function readFilters(
  { session }: FaultTarget,
  device: string,
  fault: string,
): Promise<string> {
  const { stdout } = await session.run(
    `tc filter show dev ${device} parent ${root} 2>/dev/null | grep ' pref ${faultNumber(fault)} '`,
  );
  return stdout;
}

async function countPackets(
  from: FaultTarget,
  device: string,
  fault: string,
  classes: readonly LinkClass[],
): Promise<ReadonlyMap<ShapedLink, number>> {
  const qdiscs = await readQdiscs(from, device);
  const filters = await readFilters(from, device, fault);
  return new Map(
    classes.map(({ link, id, handle }): [ShapedLink, number] => {
      const own = qdiscs.find((each) => each.handle === handle && each.parent === id);
      // iproute2 6.1 prints `*flowid`.
      if (own && filters.includes(`flowid ${id} `)) return [link, own.packets];
      throw new FaultNotVerified(
        `the qdisc or filter for packets to ${link.to.name} is missing on ${from.name}`,
      );
    }),
  );
}

/** A queueing discipline, as `tc qdisc show` prints it. */
interface Qdisc {
  readonly handle: string;
  /** `root`, or the class that it belongs to. */
  readonly parent: string;
  readonly text: string;
  readonly packets: number;
}

async function readQdiscs({ session }: FaultTarget, device: string): Promise<Qdisc[]> {
  const printed = await session.must(`tc -s qdisc show dev ${device}`);
  return printed.split(/^(?=qdisc )/m).flatMap((block) => {
    const [, text = '', handle = '', parent = ''] =
      /^(qdisc \S+ (\S+) (?:dev \S+ )?(?:parent )?(\S+).*)/.exec(block) ?? [];
    if (text === '') return [];
    const [, sent, dropped] = / (\d+) pkt \(dropped (\d+)/.exec(block) ?? [];
    const packets = Number(sent) + Number(dropped);
    return [{ handle, parent, text: text.replace(/ refcnt \d+/, '').trim(), packets }];
  });
}

/** The network device with the member's address, which is not always eth0. */
async function deviceOf({ name, address, session }: FaultTarget): Promise<string> {
  const printed = await session.must(`ip -o -4 addr show to ${address}/32`);
  const device = /^\d+: (\S+)/.exec(printed)?.[1];
  if (device !== undefined) return device;
  throw new DrillError(`${name} has no network device with its address ${address}.`);
}

/** `10.0.0.2` → `0a000002`, as `tc filter show` prints it. */
const hexOf = (address: string): string =>
  address
    .split('.')
    .map((byte) => Number(byte).toString(16).padStart(2, '0'))
    .join('');
