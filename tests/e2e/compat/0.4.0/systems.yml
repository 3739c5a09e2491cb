# The keys that the release added to those of 0.3.0. Only `quorumwatch check` reads this file.
metrics: essential
placement: {peers: [a.example, b.example], node_daemons: [nodes.example]}
targets:
  - {system: postgres, name: a, members: [a.example], username: monitor, failover_time: 90s}
  - {system: mysql, name: a, members: [a.example], username: monitor, failover_time: 90s}
  - {system: redis, name: a, members: [a.example], failover_time: 90s}
  - {system: zookeeper, name: ensemble, members: [a.example]}
  - {system: kafka, name: a, bootstrap: [a.example], zookeeper: ensemble}
  - {system: nodes, name: a, members: [a.example, b.example]}
