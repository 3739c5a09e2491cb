# The DaemonSet measures only its nodes and the network between them.
targets:
  - {system: host, name: host}
  - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
reflector: {listen: ["0.0.0.0:10862"]}
placement: {peers: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]}
metrics: essential
alerting:
  # Only the replicas feed the dead man's switch.
  watchdog: false
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
rules:
  external_url: http://127.0.0.1:10979
