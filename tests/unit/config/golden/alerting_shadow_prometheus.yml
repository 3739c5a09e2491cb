targets:
  - system: pond
    name: home
    members: [a]
alerting:
  mode: shadow
  prometheus: {url: "prometheus:9090", timeout: 0s, user: x}
