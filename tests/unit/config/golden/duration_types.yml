targets:
  - system: pond
    name: home
    members: [a]
    grace: [5s]
    ripple:
    interval: {}
    timeout: -1s
