tls_server_config: {cert_file: a_file.crt, key_file: a_file.crt, min_version: TLS13, max_version: TLS12}
