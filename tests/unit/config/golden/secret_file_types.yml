targets:
  - {system: pond, name: n0, members: [a], password_file: [a]}
  - {system: pond, name: n1, members: [a], password_file: {a: b}}
  - {system: pond, name: n2, members: [a], password_file: ~}
  - {system: pond, name: n3, members: [a], password_file: ""}
