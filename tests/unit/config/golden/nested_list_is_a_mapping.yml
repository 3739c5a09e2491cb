targets:
  - system: pond
    name: home
    members: [a]
    nests: {host: a}
