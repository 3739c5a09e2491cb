# The keys and values that the release added to those of 0.6.0. Only `quorumwatch check` reads this file.
alerting: {group_label: fault}
targets:
  - system: application
    name: a
    members: [a.example:8080]
    path: /jobs
    only_if: {pointer: /jobs/*/state, values: [running]}
    replication:
      lag: {pointer: /jobs/*/lag, unit: milliseconds, idle_values: ["-1"]}
  - system: kafka
    name: b
    bootstrap: [b.example:9092]
    consumers:
      - {match: billing, purpose: work}
      - {match: nightly, consumer_window: 25h}
