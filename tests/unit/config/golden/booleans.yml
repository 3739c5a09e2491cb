targets:
  - {system: pond, name: n0, members: [a], frozen: yes}
  - {system: pond, name: n1, members: [a], frozen: no}
  - {system: pond, name: n2, members: [a], frozen: on}
  - {system: pond, name: n3, members: [a], frozen: True}
  - {system: pond, name: n4, members: [a], frozen: TRUE}
  - {system: pond, name: n5, members: [a], frozen: "true"}
  - {system: pond, name: n6, members: [a], frozen: 1}
  - {system: pond, name: n7, members: [a], frozen: ~}
