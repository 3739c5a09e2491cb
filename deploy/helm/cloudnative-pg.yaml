# The CloudNativePG clusters of one namespace, monitored by a release in that namespace (docs/discovery.md).
clusters:
  # If another release already runs on the nodes, use its DaemonSet, and add this namespace to its networkPolicy.replicasFrom.
  # nodesService: quorumwatch.quorumwatch
  config:
    targets:
      - system: postgres
        name: cloudnative-pg
        members:
          kubernetes: {namespace: shop, selector: cnpg.io/podRole=instance, group_by: cnpg.io/cluster}
        username: quorumwatch
        password_file: /etc/quorumwatch/secrets/postgres/$(group).password
        tls:
          ca_file: /etc/quorumwatch/secrets/postgres/$(group).crt
          server_name: $(group)-rw
          renew_before: 7d
  extraVolumeMounts:
    - {name: postgres, mountPath: /etc/quorumwatch/secrets/postgres, readOnly: true}
  extraVolumes:
    - name: postgres
      projected:
        defaultMode: 0440
        sources:
          # Your Secret, with a key CLUSTER.password for each cluster.
          - secret: {name: quorumwatch-postgres}
          # One entry for each cluster. `items` leaves out the CA's private key, and `optional` lets the Pods start after the cluster is deleted.
          - secret: {name: orders-ca, optional: true, items: [{key: ca.crt, path: orders.crt}]}
