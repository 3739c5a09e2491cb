# The password is "compat". The test generates the certificate.
tls_server_config:
  cert_file: cert.pem
  key_file: key.pem
  client_ca_file: cert.pem
  client_auth_type: RequireAndVerifyClientCert
  client_allowed_sans: [localhost]
  min_version: TLS12
  max_version: TLS13
  prefer_server_cipher_suites: true
http_server_config:
  http2: true
  headers: {X-Frame-Options: deny}
basic_auth_users:
  compat: $2b$04$vOoG250iNhOZ2BfBl74pzOxbUC68Agkl7WjmWg9pos64bOQFV8.WO
