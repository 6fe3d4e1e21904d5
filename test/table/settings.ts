/** Parameters for the fault table: the effect on etcd must be immediate, and end with the fault. */
export const settings: Readonly<
  Record<string, { readonly target?: string; readonly set?: readonly string[] }>
> = {
  'slow-start': { set: ['delay=1s'] },
  'crash-loop': { set: ['every=1s'] },
  // etcd exits if the disk is completely full, and no lease restarts it.
  'disk-full': { set: [`free=${32 * 1024 * 1024}`] },
  // A busy disk may not reach the default limit of 20 requests/s.
  'disk-throttle': { set: ['iops=5'] },
  // On a fast machine, an idle member may never need the default of 5 ms in a period of 100 ms.
  'cpu-quota': { set: ['percent=2'] },
  'pool-full': { target: 'all' },
  zones: { target: 'all' },
};
