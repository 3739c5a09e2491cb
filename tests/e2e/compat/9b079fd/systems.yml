# The systems that the release added to those of 955eb63. Only `quorumwatch check` reads this file.
targets:
  - {system: application, name: a, members: ["http://a.example:8080"], path: /status, leader: {pointer: /leader}}
  - {system: cassandra, name: a, members: [a.example]}
  - {system: certificates, name: a, members: ["a.example:443"]}
  - {system: cockroachdb, name: a, members: [a.example]}
  - {system: consul, name: a, members: [a.example]}
  - {system: dns, name: a, members: [192.0.2.1], names: [a.example]}
  - {system: haproxy, name: a, members: ["a.example:8404"], backends: [{name: shop}]}
  - {system: kubernetes, name: a, members: ["a.example:6443"], token_file: password, leases: [kube-system/kube-scheduler]}
  - {system: multipath, name: a}
  - {system: mysql, name: a, members: [a.example], username: monitor, password_file: password}
  - {system: nats, name: a, members: [a.example], streams: {include: ["orders-.*"]}}
  - {system: pacemaker, name: a}
  - {system: rabbitmq, name: a, members: [a.example], username: monitor, password_file: password}
  - {system: temporal, name: a, members: [a.example], task_queues: [orders]}
  - {system: zookeeper, name: a, members: [a.example]}
recording: {max_bytes: 16777216}
