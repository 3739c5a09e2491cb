targets:
  - system: pond
    name: home
    members: [a]
    nests:
      - {host: a, eggs: 13}
      - {hots: b}
      - c
      - {host: d, eggs: many}
