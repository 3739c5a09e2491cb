# Add your clusters here. Keep the mesh, through which the replicas locate faults.
targets:
  - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
  - system: redis
    name: sessions
    # List each Pod, not a load-balanced Service.
    members:
      - sessions-0.sessions.shop.svc:6379
      - sessions-1.sessions.shop.svc:6379
      - sessions-2.sessions.shop.svc:6379
    password_file: /etc/quorumwatch/secrets/redis/password
  - system: kafka
    name: events
    bootstrap: [events-kafka-bootstrap.shop.svc:9092]
placement:
  peers: [_http-metrics._tcp.quorumwatch-clusters.quorumwatch.svc.cluster.local]
  node_daemons: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]
alerting:
  external_labels:
    # By default, a replica would have the same name as its node's daemon.
    daemon: env:QUORUMWATCH_POD
    # As on the alerts of Prometheus, because routes and silences may match them.
    prometheus: monitoring/kube-prometheus-stack-prometheus
    job: quorumwatch
    namespace: quorumwatch
    container: quorumwatch
    endpoint: http-metrics
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
rules:
  external_url: http://127.0.0.1:10979
alertmanagers:
  - url: http://alertmanager-kube-prometheus-stack-alertmanager-0.alertmanager-operated.monitoring.svc:9093
