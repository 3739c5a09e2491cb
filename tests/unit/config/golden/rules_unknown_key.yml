targets:
  - system: pond
    name: home
    members: [a]
rules:
  file: alerts/*.yml
  intervall: 5s
  groups: []
