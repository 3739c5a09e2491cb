# The routes and inhibit rules that kube-prometheus installs, before the changes of docs/production.md.
route:
  receiver: Default
  group_by: [namespace]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - {matchers: [alertname = Watchdog], receiver: Watchdog}
    - {matchers: [alertname = InfoInhibitor], receiver: "null"}
    - {matchers: [severity = critical], receiver: Critical}
inhibit_rules:
  - {source_matchers: [severity = critical], target_matchers: [severity =~ warning|info], equal: [namespace, alertname]}
  - {source_matchers: [severity = warning], target_matchers: [severity = info], equal: [namespace, alertname]}
  - {source_matchers: [alertname = InfoInhibitor], target_matchers: [severity = info], equal: [namespace]}
