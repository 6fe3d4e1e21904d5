import {
  type FaultTarget,
  FaultNotVerified,
  type HealableFault,
  type PreparedFault,
  byHand,
} from 'etcd-drill';

/** A fault as a scenario defines one itself: it leaves a file in the sidecar of a member. */
export const marked = (target: FaultTarget): HealableFault => ({
  name: 'marked',
  title: `Leave a mark on ${target.name}`,
  effect: `${target.name} had a mark`,
  undo: 'leased',
  targets: [target],
  parameters: { harmless: true },
  prepare: (id) => Promise.resolve(prepare(target, `/tmp/mark-${id}`)),
});

function prepare(target: FaultTarget, mark: string): PreparedFault {
  const { session } = target;
  const isThere = async (): Promise<boolean> => (await session.run(`test -e ${mark}`)).code === 0;
  const look = async (): Promise<void> => {
    if (!(await isThere())) throw new FaultNotVerified(`${mark} is gone`);
  };
  const inject = `touch ${mark}`;
  const undo = `rm -f ${mark}`;
  return {
    undoScripts: new Map([[target, undo]]),
    inject: async () => void (await session.must(inject)),
    verify: async () => {
      await look();
      return [`${mark} is there`];
    },
    verifyActive: look,
    heal: async () => void (await session.must(undo)),
    verifyHealed: async () => {
      if (await isThere()) throw new Error(`${mark} is still there`);
      return [`${mark} is gone`];
    },
    commands: { inject: [byHand(target, inject)], heal: [byHand(target, undo)] },
  };
}
