/** @module-tag long */
import { test } from 'vitest';
import { pause } from '../../../src/faults/process/pause.ts';
import { expireFault } from '../../fixtures/docker/lease-holder.ts';
import { healthy, startMembers } from '../../fixtures/docker/members.ts';

test('one automatic revert resumes all members that were frozen from one container', async () => {
  await using started = await startMembers({ members: 3 }, { name: 'pause-many' });
  const [first, second] = started.cluster.members;
  if (!first || !second) throw new Error('the cluster has fewer than two members');
  const fault = await started.cluster.inject(pause([first, second], { means: 'freezer' }));
  const { session } = await first.tools('cgroups');
  await expireFault(session, fault.id);
  for (const member of [first, second]) await healthy(member);
  await fault.heal();
});
