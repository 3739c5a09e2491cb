# Example configuration. Try it with:
#
#   quorumwatch check quorumwatch.example.yml     reports all problems
#   quorumwatch once --config.file=...           probes every target once and prints the result
#   quorumwatch reference                         prints every key with its default
#
# Unknown keys are rejected. Durations have a unit: 250ms, 5s, 1m30s.
# Commented-out lines refer to files that you must create first. Relative paths are resolved against this file.

# Defaults for all targets.
defaults:
  interval: 5s
  # Timeout of a whole probe round, including DNS lookups and connecting. Must not exceed the interval.
  timeout: 2s
  # Alert thresholds. A target can override them.
  thresholds: {replication_lag: 30s, replication_lag_critical: 10m}

targets:
  # etcd: list the client address of every member. A load balancer would hide which member is the leader.
  - system: etcd
    # The `target` label of every metric. Must be unique per system.
    name: control-plane
    members:
      - 10.0.0.1:2379
      - 10.0.0.2:2379
      - 10.0.0.3:2379
    # Or use service discovery, which needs no reload: `members: {files: ["members/etcd-*.yml"]}` for files in
    # Prometheus' file_sd format, or `members: {dns: ["_client._tcp.etcd.default.svc.cluster.local"]}` for the headless
    # Service of a StatefulSet (set publishNotReadyAddresses: true, or an unhealthy member drops out of the list).
    # Enables TLS. An empty mapping, `tls: {}`, uses the system's CAs and no client certificate.
    # tls: {ca_file: etcd-ca.crt, cert_file: etcd.crt, key_file: etcd.key}
    # The election timeout, if it is not on the members' command line (etcd's default is 1s). Needed to report the safety margin.
    # election_timeout: 1s
    # Only for clusters with authentication. The user usually needs no role, but etcd after 3.4 then hides alarms and its version.
    # username: monitor
    # password_file: credential:etcd

  # Redis: the data nodes and their Sentinels, if any.
  - system: redis
    name: sessions
    members: [10.0.1.1:6379, 10.0.1.2:6379, 10.0.1.3:6379]
    sentinels: [10.0.1.1:26379, 10.0.1.2:26379, 10.0.1.3:26379]
    # The master name in Sentinel. Needed only if the Sentinels monitor several masters.
    sentinel_master: sessions
    # A failover takes only seconds, so probe often enough to see it.
    interval: 1s
    timeout: 500ms
    # Secrets are never in this file. A `..._file` key takes a path, env:NAME for an environment variable, or
    # credential:NAME for a systemd credential (LoadCredential=).
    # username: monitor
    # password_file: redis.password

  # PostgreSQL: the primary and its standbys, addressed directly and never through a pooler.
  - system: postgres
    name: orders
    members: [10.0.2.1:5432, 10.0.2.2:5432]
    # A role in pg_monitor: CREATE ROLE monitor LOGIN CONNECTION LIMIT 30 PASSWORD '...' IN ROLE pg_monitor;
    # If the role also has REPLICATION and a matching pg_hba.conf line, the size of a split brain is reported in bytes.
    username: monitor
    # password_file: postgres.password
    # sslmode is as in libpq. The default is prefer, or verify-full with `tls`.
    # tls: {ca_file: postgres-ca.crt}
    # sslmode: verify-ca

  # Kafka: brokers are discovered from the bootstrap servers. Each KRaft controller is probed directly.
  - system: kafka
    name: events
    bootstrap: [10.0.3.1:9092, 10.0.3.2:9092]
    controllers: [10.0.3.1:9093, 10.0.3.2:9093, 10.0.3.3:9093]
    # Only one of the daemons in `placement` below probes this target, because lag is the same from anywhere.
    placement: one_node
    # Added to the target's series and alerts, for routing in Alertmanager.
    labels: {team: payments}
    thresholds: {consumer_lag: 30s, consumer_lag_critical: 2m}
    # Overrides by consumer group. Only the first matching entry applies.
    consumers:
      - match: "orders-nightly-.*"
        # `never` confirms that the lag of these groups does not page.
        thresholds: {consumer_lag: 6h, consumer_lag_critical: never}
        consumer_window: 26h
        labels: {team: data}
    # Excluded groups are not queried.
    groups: {include: ["orders-.*"], exclude: []}
    # tls: {ca_file: kafka-ca.crt}
    # sasl: {mechanism: SCRAM-SHA-512, username: monitor, password_file: kafka.password}

  # The hosts: round-trip time, packet loss per direction and clock offset. Use the same list and a reflector on every node.
  - system: nodes
    name: mesh
    # `from_targets` in place of the list means the hosts of the other targets.
    members: [10.0.0.1, 10.0.0.2, 10.0.0.3]
    # In order of preference. A node without a reflector is probed with the next method.
    methods: [stamp, icmp]
    # zones: {10.0.0.1: rack-a, 10.0.0.2: rack-b, 10.0.0.3: rack-c}

# Joins several addresses or names into one machine. Without an entry, each address is a machine of its own.
# hosts:
#   db-1: [10.0.2.1, db-1.internal]

# Answers round-trip packets from the other nodes. Port 862 requires CAP_NET_BIND_SERVICE. Allow only those nodes in the firewall.
reflector:
  listen: ["0.0.0.0:862", "[::]:862"]

# The daemons that share the targets with `placement: one_node`. Use the same list on every node. If omitted, this daemon probes them all.
placement:
  peers: [10.0.0.1, 10.0.0.2, 10.0.0.3]

# The built-in rules are evaluated by default. To add your own, list them in `files`.
rules:
  overrides:
    QuorumwatchReplicationLag: {for: 5m, labels: {team: database}}
    QuorumwatchClockUnproved: {enabled: false}
  # The base of the links in notifications. The daemon listens only on 127.0.0.1 until you set --web.listen-address (docs/production.md).
  external_url: https://monitor-a.example:10979
  # Resolve alerts whose target is unreachable, as Prometheus does. By default they stay active, marked as unknown.
  # no_data: resolve

# Each Alertmanager receives every alert. List all instances, not a load balancer.
alertmanagers:
  - url: http://10.0.8.1:9093
  - url: http://10.0.8.2:9093
    # username: monitor
    # password_file: alertmanager.password

alerting:
  # Added to every alert. Use the same labels in the scrape job of Prometheus.
  external_labels: {cluster: prod}
  # Send no alerts while this Prometheus evaluates the same rules. Also add `sender: daemon` to the labels above.
  # mode: shadow
  # prometheus: {url: "http://10.0.8.1:9090"}

# Events (elections, partitions, alerts) for the status page and `quorumwatch report`, stored under --storage.path.
journal: {max_age: 14d, max_bytes: 67108864}
