# Add your clusters here. Keep the mesh, through which the replicas locate faults.
targets:
  - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
placement:
  peers: [_http-metrics._tcp.quorumwatch-clusters.quorumwatch.svc.cluster.local]
  node_daemons: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]
alerting:
  # By default, a replica would have the same name as its node's daemon.
  external_labels: {daemon: "env:QUORUMWATCH_POD"}
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
rules:
  external_url: http://127.0.0.1:10979
