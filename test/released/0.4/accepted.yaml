- check: lease.no-early-expiry
  issue: 15247 # without it, the entry also hides other bugs in this check
  versions: '>=3.5.16'
  reason: A resumed leader revokes renewed leases
  expires: 2027-06-30
  drills: [pause] # optional
  intermittent: true # optional: it does not show in every run
