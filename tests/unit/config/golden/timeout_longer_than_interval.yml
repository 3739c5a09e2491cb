targets:
  - system: pond
    name: home
    members: [a]
    interval: 2s
    timeout: 2s1ms
