targets:
  - system: lake
    name: big
    members: [a]
    boats: 3
