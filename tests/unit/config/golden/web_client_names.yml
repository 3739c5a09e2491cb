tls_server_config: {cert_file: a_file.crt, key_file: a_file.crt, client_ca_file: a_file.crt, client_auth_type: RequireAnyClientCert, client_allowed_sans: [db.example]}
