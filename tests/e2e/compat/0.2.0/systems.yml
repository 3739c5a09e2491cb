# The systems and most of the keys that the release added to those of 9b079fd. Only `quorumwatch check` reads this file.
defaults:
  thresholds: {replication_lag: 1m, replication_lag_critical: 20m, no_leader: 1m, leader_stalled: 10m, slot_retained_bytes: 50GiB, stale_reads: 20s}
targets:
  - {system: mongodb, name: a, srv: "mongodb+srv://a.db.example", username: monitor, password_file: password, auth_source: admin}
  - {system: elasticsearch, name: a, members: [a.example], tls: {ca_file: cert.pem}, api_key_file: password}
  - system: kafka
    name: oauth
    bootstrap: [a.example]
    tls: {}
    sasl:
      mechanism: OAUTHBEARER
      oauth: {token_url: "https://a.example/token", client_id: monitor, client_secret_file: password, scopes: [kafka]}
      extensions: {logicalCluster: a}
    thresholds: {consumer_lag: 30s, consumer_lag_critical: 2m, retention_margin: 2h, rebalances: 20}
    consumers: [{match: "nightly-.*", topic: orders, thresholds: {consumer_lag: 1m}, consumer_window: 26h, labels: {team: data}}]
    events: [{topic: orders, stream: key, sequence: /number, id: "header:ce_id", content: /body}]
  - {system: kafka, name: iam, bootstrap: [a.example], tls: {}, sasl: {mechanism: OAUTHBEARER, aws_iam: {region: eu-west-1}}}
  - {system: postgres, name: a, members: [a.example], username: monitor, tls: {ca_file: cert.pem}, aws_iam: {region: eu-west-1}}
  - {system: mysql, name: a, members: [a.example, b.example], username: monitor, password_file: password, never_primary: [b.example]}
  - {system: redis, name: a, members: [a.example], locks: [leader], locks_database: 1, streams: [{key: jobs, database: 1}], lists: [{key: mail, database: 2}]}
  - system: rabbitmq
    name: a
    members: [a.example]
    username: monitor
    password_file: password
    consumers: [{match: errors, purpose: dead_letters}, {match: celery, holds_messages: true}]
  - {system: certificates, name: a, members: ["a.example:443"], dual_certificates: true}
  - {system: dns, name: a, members: [192.0.2.1], names: [a.example], failover_changes: cname}
  - {system: haproxy, name: a, members: ["a.example:8404"], backends: [{match: "shop-.*"}]}
  - system: etcd
    name: a
    members:
      kubernetes: {namespace: shop, selector: app=etcd, port: 2379, group_by: cluster, forget_after: 2h, api_server: "https://a.example:6443", token_file: password}
rules:
  overrides:
    QuorumwatchReplicationLag: {for: 5m, labels: {severity: critical}}
    QuorumwatchClockUnproved: {enabled: false}
