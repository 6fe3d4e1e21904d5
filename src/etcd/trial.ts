/** What a release of etcd did with the settings of a member. */
export type Trial =
  | { readonly state: 'started'; readonly memberId: string; readonly revision: number }
  /** It exited; `reason` is in its own words. */
  | { readonly state: 'refused'; readonly reason: string }
  /** Never a pass. */
  | { readonly state: 'unknown'; readonly reason: string };
