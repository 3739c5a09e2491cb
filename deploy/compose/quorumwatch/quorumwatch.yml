# Add your targets here. A server on the Docker host is reachable as host.docker.internal, unless it listens only on loopback.
# Password and certificate files go into this directory, and must be readable by the container's user, 65532.
targets:
  - {system: host, name: localhost}

# One alert for a failed host instead of one for each symptom.
causes: {explain: true}

alertmanagers:
  - url: http://alertmanager:9093

# Give each daemon its own name, here and in prometheus.yml, so that none can resolve the alerts of another.
alerting:
  group_label: fault      # names the fault, for the grouping in alertmanager.yml
  external_labels: {daemon: quorumwatch, job: quorumwatch, instance: "quorumwatch:10979"}

rules:
  # If you change this URL, also change it in the entrypoint of Prometheus in compose.yaml.
  external_url: http://localhost:10979
