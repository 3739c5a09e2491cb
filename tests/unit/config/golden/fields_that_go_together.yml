targets:
  - system: pond
    name: home
    members: [a]
    limit: 3
