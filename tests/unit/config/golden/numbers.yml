targets:
  - {system: pond, name: n0, members: [a], depth: deep}
  - {system: pond, name: n1, members: [a], depth: .inf}
  - {system: pond, name: n2, members: [a], depth: nan}
  - {system: pond, name: n3, members: [a], depth: inf}
  - {system: pond, name: n4, members: [a], depth: "1.5"}
  - {system: pond, name: n5, members: [a], depth: 1.5m}
  - {system: pond, name: n6, members: [a], depth: 1e999}
