targets:
  - system: pond
    name: home
    members: [a]
    duks: 4
    Frozen: true
    TLS: {}
