targets:
  - system: pond
    name: home
    members: [a]
    password_file: /dev/zero
