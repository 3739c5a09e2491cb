targets:
  - {system: lake, name: big, members: []}
  - {system: pond, name: big, members: [a]}
  - {system: lake, name: big, members: []}
