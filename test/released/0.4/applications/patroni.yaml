compose: ../compose.yaml
readyWithin: 5m
# Patroni looks at etcd every 10 s.
settle: 15s
probes:
  writable:
    in: [pg1, pg2]
    run: psql -c "INSERT INTO probe VALUES ($DRILL_VALUE)"
    maxGap: 5s
    backWithin: 45s
    readBack: psql -Atc 'SELECT value FROM probe'
  primary:
    in: [pg1, pg2]
    run: test "$(psql -Atc 'SELECT pg_is_in_recovery()')" = f
    every: 500ms
    atMostOne: true
