import type { Stage } from '../run/stage.ts';

/** Defragments one member after another, the leader last. */
export async function defragmentInTurn({
  cluster,
  load,
  step,
}: Pick<Stage, 'cluster' | 'load' | 'step'>): Promise<void> {
  const leader = await cluster.leader();
  for (const member of [...cluster.except(leader), leader]) {
    await step(
      { id: 'defragment', title: `Defragment ${member.name}`, effect: 'members were defragmented' },
      () => member.admin.defragment(),
    );
    // Waiting clients get their answers before the next member starts.
    await load.run('500ms');
  }
}
