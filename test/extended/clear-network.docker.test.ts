import { expect, test } from 'vitest';
import { clearNetwork } from '../../src/cluster/external/kept-network.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { runOnce } from '../../src/docker/run-once.ts';
import { silently } from '../fixtures/docker/members.ts';

test.for([
  ['d411:', false],
  ['7:', true],
] as const)(
  "clearing a network removes only drill's rules; the qdisc %s stays: %s",
  async ([handle, stays]) => {
    const engine = await connectEngine({ env: process.env });
    const script = `set -e
tc qdisc add dev lo root handle ${handle} htb
iptables -t raw -N DRILL_f1_OUT; iptables -t raw -A OUTPUT -j DRILL_f1_OUT
iptables -t raw -A OUTPUT -d 192.0.2.1 -j DROP
${clearNetwork}
tc qdisc show; iptables-save -t raw`;
    const { status, output } = await runOnce(engine, {
      image: await ensureToolbox({ engine, announce: silently }),
      command: ['sh', '-c', script],
      hostConfig: { CapAdd: ['NET_ADMIN'] },
    });
    expect(status, output).toBe(0);
    expect(output.includes('qdisc htb')).toBe(stays);
    expect(output).not.toContain('DRILL_');
    expect(output).toContain('192.0.2.1');
  },
);
