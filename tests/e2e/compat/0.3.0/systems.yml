# The keys that the release added to those of 0.2.0. Only `quorumwatch check` reads this file.
targets:
  - {system: etcd, name: a, members: [a.example], tls: true, read_check: false, write_check: true}
  - {system: consul, name: a, members: [a.example], tls: {ca_file: cert.pem, renew_before: 10d}, write_check: true}
  - {system: kafka, name: a, bootstrap: [a.example], write_check: true}
  - {system: postgresql, name: a, members: [a.example], username: monitor, write_check: true, failover_time: 30s}
  - {system: mysql, name: a, members: [a.example], username: monitor, write_check: true, failover_time: 30s}
  - {system: redis, name: a, sentinels: [a.example], write_check: true, failover_time: 30s}
  - {system: mongodb, name: a, members: [a.example], write_check: true}
  - {system: elasticsearch, name: a, members: [a.example], write_check: true}
  - {system: zookeeper, name: a, members: [a.example], write_check: {path: /monitoring}}
  - {system: nats, name: a, members: [a.example], write_check: {port: 4223, username: monitor, password_file: password, tls: true}}
  - {system: rabbitmq, name: a, members: [a.example], username: monitor, password_file: password, write_check: {vhost: shop}}
  - {system: nodes, name: a, members: [a.example, b.example], peer_observations: false}
  - {system: patroni, name: patroni, members: [a.example]}
  - {system: vault, name: vault, members: [a.example], tls: true}
  - system: application
    name: a
    members: [a.example]
    port: 8080
    path: /status
    leader: {pointer: /role, values: [leader]}
    follower: {pointer: /role, values: [follower]}
    old_version: {pointer: /version, values: [1.0.0]}
