# The Strimzi clusters of one namespace, monitored by a release in that namespace (docs/discovery.md).
clusters:
  # If another release already runs on the nodes, use its DaemonSet, and add this namespace to its networkPolicy.replicasFrom.
  # nodesService: quorumwatch.quorumwatch
  config:
    targets:
      - system: kafka
        name: strimzi
        bootstrap:
          kubernetes: {namespace: shop, selector: strimzi.io/broker-role=true, group_by: strimzi.io/cluster, port: 9093}
        controller_pods:
          kubernetes: {namespace: shop, selector: strimzi.io/controller-role=true, group_by: strimzi.io/cluster}
        sasl:
          mechanism: SCRAM-SHA-512
          username: quorumwatch
          password_file: /etc/quorumwatch/secrets/kafka/$(group).password
        tls:
          ca_file: /etc/quorumwatch/secrets/kafka/$(group).crt
          server_name: $(group)-kafka-bootstrap
  extraVolumeMounts:
    - {name: kafka, mountPath: /etc/quorumwatch/secrets/kafka, readOnly: true}
  extraVolumes:
    - name: kafka
      projected:
        defaultMode: 0440
        sources:
          # Your Secret, with a key CLUSTER.password for each cluster.
          - secret: {name: quorumwatch-kafka}
          # One entry for each cluster. `optional` lets the Pods start after the cluster is deleted.
          - secret: {name: events-cluster-ca-cert, optional: true, items: [{key: ca.crt, path: events.crt}]}
