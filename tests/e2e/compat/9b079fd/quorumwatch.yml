# The configuration that wrote storage/. The test writes the member lists.
defaults: {interval: 1s, timeout: 1s}
targets:
  - system: redis
    name: up
    members: {files: [up.json]}
    events: [{topic: orders, sequence: /number}]
  - {system: redis, name: down, members: {files: [down.json]}}
  - {system: etcd, name: shared, members: {files: [down.json]}, placement: one_node}
placement: {peers: [127.0.0.1], self: 127.0.0.1}
rules: {files: [rules.yml], interval: 1s}
