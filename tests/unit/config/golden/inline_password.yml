targets:
  - system: pond
    name: home
    members: [a]
    password: correct-horse-battery
