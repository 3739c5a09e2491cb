targets:
  - system: pond
    name: home
    members: [a]
    interval: 5
    timeout: 2000
