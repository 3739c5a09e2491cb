targets:
  - {system: pond, name: a, members: one:1}
  - {system: pond, name: b, members: {one: 1}}
  - {system: pond, name: c, members: []}
  - {system: pond, name: d, members: ~}
  - {system: pond, name: e, members: [x, [y], ~]}
  - system: pond
    name: f
    members:
      - x
      -
      - z
