targets:
  - system: pond
    name: home
    members: [a]
alertmanagers:
  - {url: "10.0.8.1:9093"}
  - {timeout: 1s}
  - {url: "http://a", timeout: 50ms}
  - {url: "http://a", tls: {}}
  - {url: "https://a", tls: {ca: nowhere.pem}}
  - {url: "http://a", username: u, password_file: nowhere, bearer_token_file: nowhere}
  - http://10.0.8.1:9093
