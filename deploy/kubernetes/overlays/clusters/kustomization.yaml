# An example: a light DaemonSet, and two replicas for the clusters. Add your Alertmanagers to both files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
components: [../../components/clusters]
configMapGenerator:
  - {name: quorumwatch, namespace: quorumwatch, behavior: replace, files: [quorumwatch.yml=nodes.yml]}
  - {name: quorumwatch-clusters, namespace: quorumwatch, files: [quorumwatch.yml=clusters.yml]}
