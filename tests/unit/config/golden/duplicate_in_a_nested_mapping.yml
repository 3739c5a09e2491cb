targets:
  - system: pond
    name: home
    members: [a]
    tls: {server_name: a, server_name: b}
