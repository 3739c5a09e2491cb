# Written by deploy/kubernetes/render. Each dashboard as a ConfigMap for Grafana's sidecar.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
generatorOptions:
  disableNameSuffixHash: true
  labels: {grafana_dashboard: "1"}
configMapGenerator:
  - {name: quorumwatch-dashboard-clock-skew, namespace: quorumwatch, files: [clock-skew.json]}
  - {name: quorumwatch-dashboard-cluster, namespace: quorumwatch, files: [cluster.json]}
  - {name: quorumwatch-dashboard-consumer-lag, namespace: quorumwatch, files: [consumer-lag.json]}
  - {name: quorumwatch-dashboard-databases, namespace: quorumwatch, files: [databases.json]}
  - {name: quorumwatch-dashboard-infrastructure, namespace: quorumwatch, files: [infrastructure.json]}
  - {name: quorumwatch-dashboard-leader-elections, namespace: quorumwatch, files: [leader-elections.json]}
  - {name: quorumwatch-dashboard-locks, namespace: quorumwatch, files: [locks.json]}
  - {name: quorumwatch-dashboard-overview, namespace: quorumwatch, files: [overview.json]}
  - {name: quorumwatch-dashboard-queues, namespace: quorumwatch, files: [queues.json]}
  - {name: quorumwatch-dashboard-replication-lag, namespace: quorumwatch, files: [replication-lag.json]}
  - {name: quorumwatch-dashboard-round-trip, namespace: quorumwatch, files: [round-trip.json]}
  - {name: quorumwatch-dashboard-self, namespace: quorumwatch, files: [self.json]}
  - {name: quorumwatch-dashboard-split-brain, namespace: quorumwatch, files: [split-brain.json]}
