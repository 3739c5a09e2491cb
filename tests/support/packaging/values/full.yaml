# Every value is another than the default.
image:
  repository: registry.example/team/quorumwatch
  tag: not-used
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
  pullSecrets: [{name: registry}]
nameOverride: watch
fullnameOverride: quorum-watch
global: {team: storage}
config:
  defaults: {interval: 2s, timeout: 1500ms}
  targets:
    - system: etcd
      name: control-plane
      members: ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"]
      tls:
        ca_file: /etc/quorumwatch/secrets/etcd-client/ca.crt
        cert_file: /etc/quorumwatch/secrets/etcd-client/tls.crt
        key_file: /etc/quorumwatch/secrets/etcd-client/tls.key
    - system: redis
      name: sessions
      members: ["sessions-0.sessions.shop.svc:6379"]
      password_file: /etc/quorumwatch/secrets/redis/password
    - system: postgres
      name: orders
      members: ["10.0.2.1:5432"]
      username: monitor
      password_file: env:POSTGRES_PASSWORD
      tls: {ca_file: /etc/ssl/orders/ca.crt}
    - system: kafka
      name: events
      bootstrap: ["10.0.3.1:9092"]
      # A number that Helm must not write as 1e+06.
      series_limit: 1000000
      placement: one_node
      # Text that would be a template, if Helm looked at it.
      groups: {include: ["orders-.*", "{{ .Values.port }}"]}
  reflector: {packets_per_second: 5000}
  placement:
    tls: {ca_file: /etc/ssl/orders/ca.crt, server_name: quorumwatch}
    username: peers
    password_file: env:POSTGRES_PASSWORD
  rules: {interval: 10s, scrape_labels: {job: watch}}
  alertmanagers:
    - url: http://alertmanager-0.alertmanager-operated.monitoring.svc:9093
  alerting:
    mode: shadow
    prometheus: {url: "http://prometheus-operated.monitoring.svc:9090"}
    external_labels: {cluster: example}
    relabel:
      - {source_labels: [severity], regex: "(.*)", target_label: priority, replacement: "$1"}
mesh:
  enabled: true
  port: 20862
  clusterDomain: cluster.example
  target: {methods: [stamp], packets: 20, interval: 10s}
rules: {enabled: true, runbookUrl: "https://runbooks.example/quorumwatch/"}
port: 20979
ipFamilies: [IPv4, IPv6]
log: {level: debug, format: json}
web: {configSecret: web, scheme: HTTPS, password: true}
secrets: [etcd-client, redis]
state: {hostPath: /var/lib/quorumwatch, sizeLimit: 1Gi}
hostNetwork: false
ping: false
runAsUser: 1000650000
serviceAccount: {create: true, name: watcher, annotations: {example.com/owner: storage}}
podLabels: {example.com/tier: watch}
podAnnotations: {example.com/note: "2"}
resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 1Gi}
priorityClassName: system-node-critical
nodeSelector: {kubernetes.io/os: linux, example.com/watched: "true"}
tolerations: [{operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: example.com/virtual, operator: DoesNotExist}]
maxUnavailable: 10%
terminationGracePeriodSeconds: 30
livenessProbe: {initialDelaySeconds: 5, periodSeconds: 20, timeoutSeconds: 10, failureThreshold: 6}
readinessProbe: {initialDelaySeconds: 1, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
env:
  - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: password}}}
extraVolumes:
  - {name: orders-ca, configMap: {name: orders-ca}}
extraVolumeMounts:
  - {name: orders-ca, mountPath: /etc/ssl/orders, readOnly: true}
podMonitor:
  enabled: true
  labels: {release: kube-prometheus-stack}
  interval: 30s
  scrapeTimeout: 20s
  endpoint:
    tlsConfig: {ca: {configMap: {name: web-ca, key: ca.crt}}, serverName: quorumwatch}
    basicAuth: {username: {name: web-user, key: name}, password: {name: web-user, key: password}}
prometheusRule: {enabled: true, scrapesOnly: false, labels: {release: kube-prometheus-stack}, namespace: monitoring}
dashboards:
  enabled: true
  labels: {grafana_dashboard: "1", team: storage}
  annotations: {grafana_folder: Quorumwatch}
  namespace: monitoring
networkPolicy:
  enabled: true
  prometheusNamespace: monitoring
  httpFrom:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      podSelector: {matchLabels: {app.kubernetes.io/name: prometheus}}
  egress:
    - to: [{ipBlock: {cidr: 10.0.0.0/16}}]
      ports: [{port: 2379, protocol: TCP}]
extraManifests:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: orders-ca, namespace: watch}
    data: {ca.crt: "written by hand"}
  - |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: {{ include "quorumwatch.fullname" . }}-notes
      namespace: {{ .Release.Namespace }}
    data: {port: {{ .Values.port | quote }}}
