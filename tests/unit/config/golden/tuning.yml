defaults:
  thresholds: {replication_lag: 30, consumer_lags: 1m}
targets:
  - {system: lake, name: a, members: [x], labels: {target: a, my-team: b, severity: page, __meta: c, env: ""}}
  - {system: lake, name: b, members: [x], labels: [team=a]}
  - {system: lake, name: c, members: [x], labels: {namespace: shop}}
  - {system: lake, name: d, members: [x], thresholds: {consumer_lag: 5m, consumer_lag_critical: 2m, rebalances: 0}}
  - system: lake
    name: e
    members: [x]
    consumers:
      - {thresholds: {consumer_lag: 1m}}
      - {match: "*-nightly"}
      - {topic: "(", consumer_window: 8d}
      - {match: a, consumer_lag: 1m}
      - {match: a, thresholds: {replication_lag: 1m}, labels: {topic: a}}
      - {match: a, topic: b, thresholds: {rebalances: 50}}
rules:
  scrape_labels: {namespace: monitoring}
