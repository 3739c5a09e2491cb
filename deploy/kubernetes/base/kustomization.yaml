# The daemon on every node. Needs nothing but Kubernetes 1.25. overlays/ shows what is put on top.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: quorumwatch
labels:
  - pairs: {app.kubernetes.io/name: quorumwatch, app.kubernetes.io/component: monitoring}
resources:
  - namespace.yaml
  - serviceaccount.yaml
  - service.yaml
  - networkpolicy.yaml
  - daemonset.yaml
# With a hash in its name: a change replaces the Pods, one after the other.
configMapGenerator:
  - name: quorumwatch
    files: [quorumwatch.yml]
images:
  # An overlay names the registry: `kustomize edit set image quorumwatch=REGISTRY/quorumwatch:VERSION`. ../render writes the tag.
  - {name: quorumwatch, newTag: 0.8.0}
