targets:
  - system: pond
    name: home
    members: [a]
    tls: {key_file: a_file.crt}
