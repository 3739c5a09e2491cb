tls_server_config: {cert_file: a_file.crt, key_file: a_file.crt, cipher_suites: []}
basic_auth_user: {}
rate_limit: {interval: 1s}
http_server_config: {http2: false, read_timeout: 1s}
