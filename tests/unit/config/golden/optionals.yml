targets:
  - system: pond
    name: home
    members: [a]
    limit: few
    nickname: a
    grace: 0s
