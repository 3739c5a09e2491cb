# Everything off that can be: one target, probed by every node.
image: {repository: quorumwatch}
config:
  targets:
    - {system: etcd, name: control-plane, members: ["10.0.0.1:2379"], placement: every_node}
mesh: {enabled: false}
rules: {enabled: false}
ping: false
serviceAccount: {create: false}
networkPolicy: {enabled: false}
resources: {requests: null, limits: null}
nodeSelector: null
tolerations: []
