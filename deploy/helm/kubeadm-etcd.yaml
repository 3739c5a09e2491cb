# kubeadm's etcd, watched from the control plane's nodes: a release of its own, so that no other node gets a key to the cluster's state.
nodeSelector: {kubernetes.io/os: linux, node-role.kubernetes.io/control-plane: ""}
# The main release monitors the hosts. This DaemonSet measures only the network between the members.
config: {targets: []}
clusters:
  tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}]
  secrets: [etcd-client]
  config:
    targets:
      - system: etcd
        name: control-plane
        # The nodes of the control plane.
        members: ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"]
        tls:
          ca_file: /etc/quorumwatch/secrets/etcd-client/ca.crt
          cert_file: /etc/quorumwatch/secrets/etcd-client/tls.crt
          key_file: /etc/quorumwatch/secrets/etcd-client/tls.key
