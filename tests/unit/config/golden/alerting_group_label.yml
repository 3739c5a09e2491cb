targets:
  - system: pond
    name: home
    members: [a]
    labels: {team: a}
alerting:
  group_label: team
