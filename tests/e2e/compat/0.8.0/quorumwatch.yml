# The configuration that wrote storage/. The test writes the member lists. 192.0.2.1 has no route in the test's network namespace.
defaults: {interval: 1s, timeout: 1s}
targets:
  - system: redis
    name: up
    members: {files: [up.json]}
    events: [{topic: orders, sequence: /number}]
    locks: [leader]
    lists: [jobs]
    consumer_window: 5s
    thresholds: {consumer_lag: 2s}
    write_check: true
  - {system: redis, name: down, members: {files: [down.json]}}
  - {system: etcd, name: shared, members: {files: [down.json]}, placement: one_node}
  - system: redis
    name: pods
    members:
      kubernetes:
        namespace: default
        group_by: cluster
        api_server: https://127.0.0.1:6443
        token_file: password
        tls: {ca_file: cert.pem}
  - {system: nodes, name: mesh, members: [127.0.0.1, 127.0.0.2], self: 127.0.0.1, methods: [stamp], peer_observations: false}
reflector: {listen: ["127.0.0.2:862"]}
target_files: [team.yml]
hosts: {app-1: [127.0.0.1], db-1: [192.0.2.1]}
placement: {peers: [127.0.0.1], self: 127.0.0.1}
rules:
  runbook_url: https://wiki.example/runbooks
  files: [rules.yml]
  interval: 1s
  # Within the short run, each alert either fires or stays pending.
  overrides:
    QuorumwatchTargetDown: {for: 2s}
    QuorumwatchHostUnreachable: {for: 2s}
    QuorumwatchConsumerLagging: {for: 1h}
