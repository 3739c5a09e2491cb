# Add your clusters here. Keep the mesh, through which the replicas locate faults.
targets:
  - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
placement:
  peers: [_http-metrics._tcp.quorumwatch-clusters.quorumwatch.svc.cluster.local]
  node_daemons: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]
alerting:
  external_labels: {daemon: "env:QUORUMWATCH_POD"}
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
causes: {explain: true}
rules:
  files: ["/etc/quorumwatch/rules/*.rules.yml"]
  external_url: http://127.0.0.1:10979
  # Network faults only warn, because a cluster that they harm raises its own critical alert.
  overrides:
    QuorumwatchHostPartitioned: {labels: {severity: warning}}
    QuorumwatchLinkFault: {labels: {severity: warning}}
    QuorumwatchHeavyPacketLoss: {labels: {severity: warning}}
