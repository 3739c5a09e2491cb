tls_server_config: {cert_file: a_file.crt, key_file: a_file.crt, client_auth_type: RequireAndVerifyClientCert}
