targets:
  - system: "pond
