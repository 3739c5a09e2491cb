targets:
  - system: pond
    name: home
    members: [a]
    map_file: [x]
    charts: a_file.crt
