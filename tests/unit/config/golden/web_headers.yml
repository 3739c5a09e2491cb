http_server_config:
  headers:
    X-Frame-Option: deny
    Set-Cookie: a=b
    X-Frame-Options: allow
    X-Content-Type-Options: sniff
    X-XSS-Protection: [1]
    Content-Security-Policy: "a\r\nSet-Cookie: b"
