targets:
  - {system: lake, name: "north sea", members: []}
  - {system: lake, name: "", members: []}
  - {system: lake, name: schön, members: []}
  - {system: lake, name: xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx, members: []}
