import { expect, test } from 'vitest';
import { rememberState } from '../../../src/cluster/external/compare-state.ts';
import { startMembers } from '../../fixtures/docker/members.ts';

test("warns of others' firewall rules, and fails if one of drill's is left", async () => {
  await using started = await startMembers({ members: 1 }, { name: 'compare-state' });
  const member = await started.cluster.leader();
  const warnings: string[] = [];
  const compare = await rememberState([member], (message) => warnings.push(message));

  await member.session.must('iptables -A INPUT -p udp --dport 9 -j DROP');
  await compare();
  expect(warnings).toContain(
    'm1 is not as before: `-A INPUT -p udp -m udp --dport 9 -j DROP` is new',
  );

  await member.session.must('iptables -N DRILL_F1_IN');
  await expect(compare()).rejects.toMatchObject({
    code: 4,
    message:
      'a fault is still there: `:DRILL_F1_IN -` on m1. Run `drill fault heal --all` with the same `--on`',
  });
});
