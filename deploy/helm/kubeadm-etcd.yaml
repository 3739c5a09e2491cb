# kubeadm's etcd, watched from the control plane's nodes: a release of its own, so that no other node gets a key to the cluster's state.
mesh: {enabled: false}
nodeSelector: {kubernetes.io/os: linux, node-role.kubernetes.io/control-plane: ""}
secrets: [etcd-client]
config:
  # Each Pod labels its own copy of an alert, so that it cannot resolve the copy of another.
  alerting:
    external_labels: {daemon: "env:QUORUMWATCH_NODE"}
  targets:
    - system: etcd
      name: control-plane
      # The nodes of the control plane.
      members: ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"]
      tls:
        ca_file: /etc/quorumwatch/secrets/etcd-client/ca.crt
        cert_file: /etc/quorumwatch/secrets/etcd-client/tls.crt
        key_file: /etc/quorumwatch/secrets/etcd-client/tls.key
