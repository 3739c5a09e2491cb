# An installation with team routes and Alertmanager's default intervals, before the changes of docs/production.md.
route:
  receiver: tickets
  group_by: [service]
  routes:
    - matchers: [team = payments]
      receiver: payments-tickets
      group_by: [service, environment]
      routes:
        - {matchers: [severity = critical], receiver: payments-pager}
    - {matchers: [severity = critical], receiver: pager}
inhibit_rules:
  - {source_matchers: [severity = critical], target_matchers: [severity = warning], equal: [service]}
