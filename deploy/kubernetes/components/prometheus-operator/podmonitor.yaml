apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorumwatch
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {app.kubernetes.io/name: quorumwatch}
  podMetricsEndpoints:
    - port: http-metrics
      path: /metrics
      scheme: http
      interval: 15s
      scrapeTimeout: 10s
      relabelings:
        # Whose view it is.
        - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node, action: replace}
        - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: daemon, action: replace}
