targets:
  - system: pond
    name: home
    members: [a]
    grace: 5 s
    ripple: soon
    interval: 30s1m
    timeout: 200y
