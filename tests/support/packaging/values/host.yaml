# The nodes' own network.
image: {repository: quorumwatch}
hostNetwork: true
secrets: [redis]
config:
  targets:
    - {system: host, name: host}
    - {system: redis, name: sessions, members: ["10.0.1.1:6379"], password_file: /etc/quorumwatch/secrets/redis/password}
