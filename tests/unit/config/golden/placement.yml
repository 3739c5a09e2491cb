targets:
  - {system: lake, name: a, members: ["10.0.0.1:6379"], placement: one_node}
  - {system: lake, name: b, members: ["10.0.0.1:6379"], placement: somewhere}
placement:
  peers: ["10.0.0.1", "10.0.0.1", _http-metrics._tcp.quorumwatch.example]
  port: 0
  interval: 10ms
  nodes: 3
