probes:
  orders:
    run: echo $DRILL_VALUE >>orders.txt
    every: 500ms
    maxGap: 5s
    readBack: cat orders.txt
  # Without a limit.
  status:
    run: test -d .
    every: 500ms
