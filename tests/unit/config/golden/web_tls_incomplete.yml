tls_server_config: {cert_file: a_file.crt}
