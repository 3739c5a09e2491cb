# An example: a cluster with kube-prometheus-stack and Grafana's sidecar, and a configuration of one's own with a secret in it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base, podmonitor.yaml]
components:
  - ../../components/clusters
  - ../../components/prometheus-operator
  - ../../components/dashboards
configMapGenerator:
  - name: quorumwatch
    namespace: quorumwatch
    behavior: replace
    files: [quorumwatch.yml]
  - name: quorumwatch-clusters
    namespace: quorumwatch
    files: [quorumwatch.yml=clusters.yml]
# `kubectl -n quorumwatch create secret generic redis --from-file=password` makes the secret.
patches:
  - path: secret.yaml
  # Admits Prometheus to the replicas.
  - target: {kind: NetworkPolicy, name: quorumwatch-clusters}
    patch: |
      - {op: add, path: /spec/ingress/0/from/-, value: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}}
  # kube-prometheus-stack looks only at objects with its release's name.
  - target: {group: monitoring.coreos.com}
    patch: |
      - {op: add, path: /metadata/labels/release, value: kube-prometheus-stack}
