targets:
  - system: pond
    name: home
    members: [a]
    tls: {ca_file: none.crt, cert_file: a_file.crt, insecure_skip_verify: yes, ca: x}
