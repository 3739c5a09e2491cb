# Every system of the release. Only `quorumwatch check` reads this file.
defaults: {interval: 5s, timeout: 2s}
targets:
  - {system: clocks, name: a, members: ["ntp://a.example", "https://a.example/"], date_kept: 1s, clock_profile: etcd}
  - system: etcd
    name: a
    members: {dns: [_etcd-client._tcp.a.example], addresses: ["a.example:2379"], refresh: 1m}
    tls: &tls {ca_file: cert.pem, cert_file: cert.pem, key_file: key.pem, insecure_skip_verify: false}
    username: monitor
    password_file: password
    election_timeout: 1s
    heartbeat_interval: 100ms
    peer_port: 2380
  - {system: host, name: a, peers: 20, chrony: 127.0.0.1}
  - system: kafka
    name: a
    placement: one_node
    bootstrap: ["a.example:9092"]
    controllers: ["a.example:9093"]
    quorum_fetch_timeout: 2s
    groups: {include: ["orders-.*"], exclude: [orders-test]}
    topics: {include: [".*"], exclude: ["_.*"]}
    tls: *tls
    sasl: {mechanism: SCRAM-SHA-512, username: monitor, password_file: password}
    canary: {topic: canary, interval: 1s, lost_after: 30s}
    consumer_window: 2m
    worst_partitions: 5
    series_limit: 10000
    compatibility: kafka_lag_exporter
  - system: nodes
    name: a
    members: [a.example, b.example]
    zones: {a.example: rack-a, b.example: rack-b}
    self: a.example
    methods: [stamp, icmp, tcp]
    port: 862
    packets: 100
    spacing: 4ms
    source_ports: 2
    tcp_port: 22
    tcp_reset: true
    full_mesh_up_to: 16
    degree: 10
  - {system: postgres, name: a, members: [a.example], username: monitor, password_file: password, database: shop, sslmode: verify-ca, tls: *tls}
  - system: redis
    name: a
    members: [a.example]
    sentinels: [a.example]
    sentinel_master: sessions
    username: monitor
    password_file: password
    sentinel_username: monitor
    sentinel_password_file: password
alertmanagers:
  - {url: "https://a.example:9093", timeout: 5s, tls: {server_name: localhost}, username: monitor, password_file: password}
  - {url: "http://b.example:9093", bearer_token_file: password}
alerting:
  mode: shadow
  prometheus: {url: "http://a.example:9090", timeout: 5s}
  external_labels: {cluster: a}
  relabel: [{action: replace, source_labels: [system, target], separator: /, regex: "(.*)", target_label: service, replacement: $1}]
  resend_interval: 30s
  watchdog: false
reflector: {listen: ["0.0.0.0:862"], packets_per_second: 10000, packets_per_second_and_source: 1000}
rules:
  files: [rules.yml]
  interval: 5s
  query_offset: 1s
  no_data: resolve
  history: 10m
  scrape_labels: {job: quorumwatch}
  external_url: https://a.example/
journal: {max_age: 14d, max_bytes: 67108864}
placement: {peers: [a.example, b.example], self: a.example, port: 10979, interval: 5s, tls: *tls, username: monitor, password_file: password}
