readyWithin: 30s
probes:
  checkout:
    http:
      ['http://127.0.0.1:8080/orders/${DRILL_VALUE}', 'http://127.0.0.1:8081/orders/${DRILL_VALUE}']
    method: POST
    timeout: 1s
    maxGap: 5s
    readBack: http://127.0.0.1:8080/orders
  config:
    run: [./show-config.sh a, ./show-config.sh b]
    shows: { key: /app/config, within: 2s }
