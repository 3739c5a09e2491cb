targets:
  - system: pond
    name: home
    members: [a]
    ducks: 1
    ducks: 2
    ducks: 2
