tls_server_config:
  cert_file: a_file.crt
  key_file: a_file.crt
  min_version: TLS10
  max_version: SSL3
  client_auth_type: require
