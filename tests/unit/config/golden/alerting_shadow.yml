targets:
  - system: pond
    name: home
    members: [a]
alerting:
  mode: shadow
