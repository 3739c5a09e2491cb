tls_server_config: {cert_file: no.crt, key_file: no.key}
