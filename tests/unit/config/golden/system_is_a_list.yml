targets:
  - system: [pond]
    name: home
    members: [a]
