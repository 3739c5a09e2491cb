targets:
  - system: pond
    name: home
    members: [a]
    interval: 99ms
    timeout: 5s
