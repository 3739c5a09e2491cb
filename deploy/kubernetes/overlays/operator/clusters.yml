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
  # The operator adds the label `prometheus` to the alerts of Prometheus.
  external_labels: {daemon: "env:QUORUMWATCH_POD", prometheus: monitoring/kube-prometheus-stack-prometheus}
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  # Add the same rule to Prometheus's additionalAlertRelabelConfigs.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
causes: {explain: true}
rules:
  files: ["/etc/quorumwatch/rules/*.rules.yml"]
  external_url: http://127.0.0.1:10979
  # Network faults only warn, because a cluster that they harm raises its own critical alert. kustomization.yaml must make
  # the same changes to the PrometheusRules.
  overrides:
    QuorumwatchHostPartitioned: {labels: {severity: warning}}
    QuorumwatchLinkFault: {labels: {severity: warning}}
    QuorumwatchHeavyPacketLoss: {labels: {severity: warning}}
  # The PodMonitor's labels, so that Alertmanager deduplicates the alerts.
  scrape_labels:
    job: quorumwatch
    namespace: quorumwatch
    container: quorumwatch
    endpoint: http-metrics
    instance: env:QUORUMWATCH_INSTANCE
    pod: env:QUORUMWATCH_POD
    node: env:QUORUMWATCH_NODE
alertmanagers:
  - url: http://alertmanager-kube-prometheus-stack-alertmanager-0.alertmanager-operated.monitoring.svc:9093
