# Add your targets here. A server on the Docker host is reachable as host.docker.internal, unless it listens only on loopback.
# Password and certificate files go into this directory, and must be readable by the container's user, 65532.
targets:
  - {system: host, name: localhost}

alertmanagers:
  - url: http://alertmanager:9093

# As on the alerts of Prometheus, because routes and silences may match them.
alerting:
  external_labels: {job: quorumwatch, instance: "quorumwatch:10979"}

rules:
  # If you change this URL, also change it in the entrypoints of Prometheus and Grafana in compose.yaml.
  external_url: http://localhost:10979
