# Two replicas that probe the clusters and serve the status page, as the Helm chart's `clusters` values do. The overlay provides the
# configuration (../../overlays/clusters), because a ConfigMap that is generated here would replace that of the overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [statefulset.yaml, access.yaml]
patches:
  - target: {kind: Service, name: quorumwatch-web}
    patch: |
      - {op: replace, path: /spec/selector, value: {app.kubernetes.io/name: quorumwatch-clusters}}
  - target: {kind: NetworkPolicy, name: quorumwatch}
    patch: |
      - op: add
        path: /spec/ingress/-
        value:
          ports: [{port: http-metrics, protocol: TCP}, {port: stamp, protocol: UDP}]
          from: [{podSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}}}]
replacements:
  - source: {kind: DaemonSet, name: quorumwatch, fieldPath: "spec.template.spec.containers.[name=quorumwatch].image"}
    targets:
      - select: {kind: StatefulSet, name: quorumwatch-clusters}
        fieldPaths: ["spec.template.spec.containers.[name=quorumwatch].image"]
