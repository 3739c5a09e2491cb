targets:
  - system: pond
    name: home
    members: [a]
alerting:
  mode: secondary
  external_labels: {cluster: c1, a-b: x, list: [1]}
  resend_interval: 5m
  watchdog: perhaps
  watchdogs: true
