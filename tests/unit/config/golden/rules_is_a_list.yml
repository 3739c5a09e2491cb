targets:
  - system: pond
    name: home
    members: [a]
rules:
  - alerts/*.yml
