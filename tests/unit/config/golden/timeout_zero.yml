targets:
  - system: pond
    name: home
    members: [a]
    timeout: 0s
