targets:
  - {system: Pond., name: a}
  - {system: ocean, name: b}
  - {system: "", name: c}
