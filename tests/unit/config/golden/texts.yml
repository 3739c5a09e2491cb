targets:
  - system: pond
    name: home
    members: [a]
    greeting: [hi]
    nickname: {a: b}
    limit: 3
    colour: ~
