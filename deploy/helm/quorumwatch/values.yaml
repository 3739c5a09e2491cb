# Values of the chart. A key that is not here is refused (values.schema.json).

image:
  # Must be set: where your nodes find the image that deploy/image/build makes. Nobody publishes one.
  repository: ""
  # Default: the chart's appVersion. A digest ("sha256:...") wins over the tag.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets: [{name: registry}]
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""

# The configuration (config/REFERENCE.md), as it is, and what mesh and rules below add to it. `quorumwatch check` says what is wrong
# with it; a Pod with a bad one does not start, and the roll-out stops at the first. A target with `placement: one_node` (lag, which is
# the same seen from everywhere) is asked by one Pod at a time; the Pods find each other as those of the mesh do. With TLS or users on
# the pages below, `placement` needs its keys tls, username and password_file.
config:
  targets:
    - {system: host, name: host}
  # alertmanagers:
  #   - url: http://alertmanager-0.alertmanager-operated.monitoring.svc:9093
  #   - url: http://alertmanager-1.alertmanager-operated.monitoring.svc:9093

# Every node measures round trip, loss and clock of the others: a `nodes` target whose members are the SRV records of the chart's
# headless Service, and a reflector.
mesh:
  enabled: true
  # UDP, on which the nodes answer each other. Above 1023, so that nobody needs a capability for it.
  port: 10862
  clusterDomain: cluster.local
  # More keys of the target, as in `system: nodes` of the reference.
  target: {}

# The shipped rules, evaluated by every daemon itself. More keys of `rules` go to `config`. With podMonitor and prometheusRule below
# Prometheus evaluates them too: then rules.scrape_labels are what the PodMonitor makes of each Pod (job, namespace, pod, container,
# endpoint, instance, node), so that Alertmanager takes both alerts for one. What the operator's Prometheus adds besides goes to
# config.alerting.external_labels: {prometheus: NAMESPACE/NAME}.
rules:
  enabled: true
  # What stands before the alert's name in runbook_url, here and in the PrometheusRules. Default: as in the shipped files.
  runbookUrl: ""

# Where metrics, status page and API are (TCP).
port: 10979
# Which of IPv4 and IPv6 Pods have.
ipFamilies: [IPv4]

log:
  level: info
  format: logfmt

# TLS and passwords of the daemon's own pages, in the format of Prometheus' exporters: a Secret with the key web-config.yml, and
# with the files that this names as /etc/quorumwatch/web/NAME.
web:
  configSecret: ""
  scheme: HTTP
  # The kubelet knows no password: with true its probes look only whether the port is open.
  password: false

# Names of Secrets, each mounted as /etc/quorumwatch/secrets/NAME/KEY for the ..._file keys of the configuration.
secrets: []

# Where the state of alerts is kept. Empty: as long as the Pod lives. A folder of the node must exist and belong to runAsUser.
state:
  hostPath: ""
  sizeLimit: 64Mi

# true: the node's own network is seen (its TCP, its chronyd on loopback, its routes) instead of the Pod's. The namespace must then
# admit privileged Pods, and NetworkPolicies do not hold.
hostNetwork: false
# Lets the Pod send echo requests without a capability, to nodes without a reflector. Not with hostNetwork: there the node's own
# net.ipv4.ping_group_range decides.
ping: true

# User, group and the group of mounted files.
# null where the platform hands out the user, as OpenShift does.
runAsUser: 65532

serviceAccount:
  create: true
  # Default: the release's name. It has a Role, and its token is mounted, only where a target names Leases.
  name: ""
  annotations: {}

podLabels: {}
podAnnotations: {}

# No limit of CPU: a throttled daemon measures its own throttling.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 256Mi}

priorityClassName: ""
nodeSelector: {kubernetes.io/os: linux}
# Control plane nodes are part of the mesh too.
tolerations:
  - {effect: NoSchedule, operator: Exists}
# Where no DaemonSet can run, its Pods would stay pending.
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
            - {key: type, operator: NotIn, values: [virtual-kubelet]}
# Pods that are replaced at the same time: a number or a percentage.
maxUnavailable: 1
terminationGracePeriodSeconds: 10

livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3}
readinessProbe: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}

# As in a Pod: more environment (for env:NAME in the configuration), volumes and mounts (certificate authorities in a ConfigMap).
# QUORUMWATCH_POD, QUORUMWATCH_NODE, QUORUMWATCH_POD_IP and QUORUMWATCH_INSTANCE (its address and port) are there already.
env: []
extraVolumes: []
extraVolumeMounts: []

# Both need the Prometheus operator. kube-prometheus-stack selects by {release: NAME}.
podMonitor:
  enabled: false
  labels: {}
  interval: 15s
  scrapeTimeout: 10s
  # More keys of the endpoint: tlsConfig, basicAuth, metricRelabelings ...
  endpoint: {}
prometheusRule:
  enabled: false
  labels: {}
  # Default: the release's namespace.
  namespace: ""

# One ConfigMap for each dashboard, for Grafana's sidecar.
dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
  annotations: {}
  namespace: ""

networkPolicy:
  enabled: true
  # Who may reach the pages: peers as in a NetworkPolicy. Empty: everybody. The reflector is the mesh's alone.
  httpFrom: []
  # Null: the daemon may ask everybody. A list of egress rules: it may ask only those, the name servers and the mesh.
  egress: null

# Any other objects, as mappings or as text that is a template.
extraManifests: []
