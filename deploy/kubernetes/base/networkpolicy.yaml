# Admits this namespace and Prometheus. An overlay adds other scrapers and the Ingress controller to the first `from`.
# Egress is open, because targets can be anywhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorumwatch
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: http-metrics, protocol: TCP}]
      from:
        - podSelector: {}
        # The Prometheus Operator gives its Pods these names.
        - namespaceSelector: {}
          podSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent]}]}
    - ports: [{port: stamp, protocol: UDP}]
      from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch}}
