targets:
  - system: pond
    name: home
    members: [a]
alerting:
  relabel:
    - {action: replace, source_labels: [a]}
    - {action: keep, regex: "("}
    - {action: hashmod, modulus: 4}
    - {action: lowercase}
    - {source_labels: severity, regex: none, action: drop}
    - drop
