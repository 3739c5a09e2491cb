# Both workloads, with volumes and the Prometheus Operator.
image: {repository: quorumwatch}
config:
  alerting: {watchdog: true}
clusters:
  replicas: 3
  storage: {persistent: true, className: fast}
  secrets: [redis]
  config:
    targets:
      - {system: redis, name: sessions, members: ["127.0.0.1:1"], password_file: /etc/quorumwatch/secrets/redis/password}
podMonitor: {enabled: true}
prometheusRule: {enabled: true, labels: {release: kube-prometheus-stack}}
networkPolicy:
  httpFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  egress: []
