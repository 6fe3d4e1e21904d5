import { z } from 'zod';

export const repairNames = ['replace', 'restore'] as const;

/** What the checks of the repairs have said about one member, as far as they only read. */
export const repairChecks = z.object({
  member: z.string(),
  /** drill could not read how the member is installed, so no check ran. */
  isUnread: z.boolean().optional(),
  obstacles: z
    .array(
      z.object({
        code: z.enum([
          'unfit',
          'toolbox',
          'settings',
          'host',
          'join',
          'space',
          'tools',
          'revision',
          'versions',
        ]),
        repairs: z.array(z.enum(repairNames)).readonly(),
        /** As the repair says it, with what to do. */
        message: z.string(),
      }),
    )
    .readonly(),
  /** Why some checks could not run. */
  unchecked: z.array(z.string()).readonly(),
});

export type RepairChecks = z.infer<typeof repairChecks>;
export type Obstacle = RepairChecks['obstacles'][number];

/** The reason in `unchecked` for what only a staged restore can check. */
export const needsShell = 'space and folders need a shell beside the running etcd';
