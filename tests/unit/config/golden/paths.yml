targets:
  - system: pond
    name: home
    members: [a]
    map_file: no-such.map
    charts: [a_file.crt, no-such.chart, ""]
