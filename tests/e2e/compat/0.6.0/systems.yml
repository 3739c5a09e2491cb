# The keys that the release added to those of 0.5.0. Only `quorumwatch check` reads this file.
defaults:
  thresholds: {replication_lag_critical: never, consumer_lag_critical: never}
targets:
  - system: application
    name: a
    members: [a.example:8080]
    path: /metrics
    leader: {metric: raft_is_leader}
    replication:
      position: {metric: raft_applied_index, unit: entries}
      leader_position: {metric: raft_commit_index}
      lag: {metric: raft_lag_milliseconds, unit: milliseconds}
  - system: application
    name: b
    members: [b.example:8080]
    path: /queues
    backlog:
      count: {pointer: /*/waiting}
      age: {pointer: /*/age, unit: seconds}
      consumed: {pointer: /*/done}
      produced: {pointer: /*/added}
      consumers: {pointer: /*/workers}
      shared: true
    queues: {exclude: [tmp-.*]}
    parked: [archive]
    consumer_window: 5m
    series_limit: 1000
  - system: application
    name: c
    mode: patroni
    members: [c.example:8008]
    path: /patroni
    leader: {pointer: /role, values: [primary]}
  - {system: nodes, name: d, members: from_targets}
