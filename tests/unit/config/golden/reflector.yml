targets:
  - system: pond
    name: home
    members: [a]
reflector:
  listen: ["10.0.0.1:862", "10.0.0.1:862", "[::]:862"]
  packets_per_second: 0
  packets_per_second_and_source: 2000000
  ports: 862
