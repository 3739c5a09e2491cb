targets:
  - system: pond
    name: home
    members: [a]
    password_file: env:QW_NO_SUCH_VARIABLE
