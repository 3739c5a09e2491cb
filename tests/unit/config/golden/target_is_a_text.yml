targets:
  - pond
  - system: lake
    name: big
    members: [a]
