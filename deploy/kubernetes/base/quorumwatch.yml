# The mesh of the nodes and what each sees of itself. An overlay replaces this file (overlays/operator). Both DNS names contain
# the namespace and the cluster's domain.
targets:
  - {system: host, name: host}
  - system: nodes
    name: mesh
    members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]
reflector: {listen: ["0.0.0.0:10862"]}
# The Pods copy each other's alert state and look up each other's incidents.
placement: {peers: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]}
alerting:
  # All daemons share one warning about a dead host, because each late copy would repeat its notification.
  relabel:
    - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
rules:
  # Links in alerts open through `kubectl port-forward`. With an Ingress for the Service quorumwatch-web, put its URL here.
  external_url: http://127.0.0.1:10979
