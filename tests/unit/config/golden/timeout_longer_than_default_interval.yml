defaults: {interval: 3s}
targets:
  - system: pond
    name: home
    members: [a]
    timeout: 10s
