/** Who stops a member. Reverting faults must not start a member whose data a repair is moving. */
export type Stopper = 'fault' | 'repair';
