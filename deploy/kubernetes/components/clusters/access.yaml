apiVersion: v1
kind: ServiceAccount
metadata: {name: quorumwatch-clusters, namespace: quorumwatch}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata: {name: quorumwatch-clusters, namespace: quorumwatch}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  selector: {app.kubernetes.io/name: quorumwatch-clusters}
  ports:
    - {name: http-metrics, port: 10979, targetPort: http-metrics, protocol: TCP}
---
# Admits only this namespace. An overlay adds Prometheus and the Ingress controller to `from`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: quorumwatch-clusters, namespace: quorumwatch}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: http-metrics, protocol: TCP}]
      from: [{podSelector: {}}]
