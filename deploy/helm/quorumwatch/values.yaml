# Chart values. Unknown keys are rejected (values.schema.json).

image:
  # The chart of a release names its image. In the source tree, build one with deploy/image/Dockerfile and push it to your registry.
  repository: ""
  # Defaults to the chart's appVersion. A digest ("sha256:...") overrides the tag.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  # Image pull Secrets, for example [{name: registry}].
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""

# The daemon's configuration (docs/configuration.md). The mesh and rules values below add to it.
# rules.external_url, the base of the links in alerts, defaults to the Ingress, or else to the address of `kubectl port-forward`, or
# with hostNetwork to the node's host name.
# Put databases in `clusters`. Here, they default to `placement: one_node`, unless their address is on loopback or is a Unix socket.
# The chart lists all Pods in placement.peers, so that they share alert state, incidents and observations. If the web server uses TLS or
# authentication, they also need tls, username and password_file in `placement`.
config:
  targets:
    - {system: host, name: host}
  # Overrides apply to the daemons and to the PrometheusRules.
  # rules:
  #   overrides:
  #     QuorumwatchClockUnproved: {enabled: false}
  # alertmanagers:
  #   - url: http://alertmanager-0.alertmanager-operated.monitoring.svc:9093
  #   - url: http://alertmanager-1.alertmanager-operated.monitoring.svc:9093

# The StatefulSet that probes your clusters. It exists if it has targets, and then serves the status page and the links in alerts.
# The DaemonSet then has `metrics: essential` and sends no watchdog. A replica's label `daemon` is the name of its Pod.
clusters:
  # The replicas' configuration. It inherits the `config` above, except for targets, target_files, reflector and metrics.
  config:
    targets: []
  # 2 or 3, spread over nodes and zones. Each replica probes every target.
  replicas: 2
  # For the alert state, the journal and the recording. To change a persistent volume or to add one, first run
  # `kubectl delete statefulset NAME-clusters --cascade=orphan`.
  storage:
    persistent: false
    size: 1Gi
    className: ""
  # NAME.NAMESPACE of another release's headless Service. The replicas then use that DaemonSet, and this release has none.
  # The other release must admit them in networkPolicy.replicasFrom.
  nodesService: ""
  # For the replicas only, in addition to the top-level values of the same name.
  secrets: []
  env: []
  extraVolumes: []
  extraVolumeMounts: []
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  resources:
    requests: {}
    limits: {}
  # Instead of the top-level values of the same name.
  tolerations: []
  affinity: {}
  serviceAccount:
    create: true
    name: ""
    podNamespaces: []
    annotations: {}

# Runs `quorumwatch check` in a Job before each installation and upgrade, so that Helm rejects an invalid configuration. Disable it if
# the configuration needs files that an injected container provides.
check:
  enabled: true

# Measures latency, packet loss and clock offset between all nodes. Adds a reflector, and a `nodes` target whose members are the SRV
# records of the chart's headless Service.
mesh:
  enabled: true
  # UDP port of the reflector. Ports above 1023 need no capability.
  port: 10862
  # dns or api. One DNS response lists only several hundred Pods. With api, each Pod polls two EndpointSlices instead, and
  # the mesh uses only the first of ipFamilies. Peers then have no DNS names, so TLS needs config.placement.tls.server_name.
  # With api, `placement: one_node` can choose an owner for each EndpointSlice (100 Pods), so put such targets in `clusters`.
  discovery: dns
  clusterDomain: cluster.local
  # Additional keys for the target; see `system: nodes` in the configuration reference.
  target: {}

# The daemons' built-in rules. Put other `rules` keys in `config`. To add your own rule files, mount them with extraVolumes and
# extraVolumeMounts, and list them in config.rules.files.
rules:
  # If false, the daemons evaluate only config.rules.files.
  enabled: true
  # Prefix of the alert name in runbook_url, for the daemons and the PrometheusRules. Defaults to the daemon's /runbooks.
  runbookUrl: ""

# TCP port for the metrics, status page and API.
port: 10979
# IP families of the Pods: IPv4, IPv6 or both.
ipFamilies: [IPv4]

log:
  level: info
  format: logfmt

# TLS and authentication for the daemon's web server, in the format of the Prometheus exporters. configSecret names a Secret with
# the key web-config.yml. That file can refer to the Secret's other keys as /etc/quorumwatch/web/NAME.
web:
  configSecret: ""
  scheme: HTTP
  # Set to true if a password is required. The kubelet's probes then only check that the port is open.
  password: false

# Publishes the status page and the API through the Service NAME-web. It needs web.password or allowWithoutPassword.
# With `clusters`, or if networkPolicy.httpFrom is set, add the controller to networkPolicy.httpFrom.
ingress:
  enabled: false
  host: ""
  className: ""
  # A Secret with the certificate for the host. The links in alerts then use https.
  tlsSecret: ""
  # Set to true if the Ingress controller or a client certificate authenticates users, or if everyone may read the pages.
  allowWithoutPassword: false
  annotations: {}

# Secrets to mount in all Pods as /etc/quorumwatch/secrets/NAME/KEY, for the *_file keys in the configuration.
secrets: []

# Storage for the alert state, the journal and the recording. Without hostPath, they are deleted with the Pod, and a new Pod takes the
# alert state from the other Pods.
state:
  # A directory on each node that nothing else uses. The namespace must allow privileged Pods.
  hostPath: ""
  # Creates hostPath and gives it to runAsUser, in an init container that runs as root with only CAP_CHOWN. If this is false or
  # runAsUser is null, the directory must exist and be writable.
  setOwner: true
  # Kubernetes evicts a Pod that exceeds this. Raise it with journal.max_bytes and recording.max_bytes.
  sizeLimit: 256Mi

# Directories of the node to mount read-only under /host, such as [/mnt/disks]. The `host` target then reports whether the file systems
# at and below them are full or stalled. Each must exist on every node. The namespace must allow privileged Pods.
hostDisks: []

# Monitor the node's network (TCP connections, chronyd on loopback, routes) instead of the Pod's. The namespace must allow privileged
# Pods, and NetworkPolicies do not apply.
hostNetwork: false
# Allows ICMP echo without a capability, for nodes that have no reflector. With hostNetwork, the node's own
# net.ipv4.ping_group_range applies instead.
ping: true

# User ID, group ID and group of mounted files. Set to null if the platform assigns the user, as OpenShift does.
runAsUser: 65532

serviceAccount:
  create: true
  # Defaults to the release name. The account gets a Role and a mounted token only if a target names Leases or discovers Pods.
  name: ""
  # Further namespaces in which the account may list and watch Pods. Needed only for targets in `target_files`, which the chart cannot read.
  podNamespaces: []
  annotations: {}

podLabels: {}
podAnnotations: {}

# There is no CPU limit, because throttling distorts the measurements.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 256Mi}

priorityClassName: ""
nodeSelector: {kubernetes.io/os: linux}
# Include control plane nodes in the mesh.
tolerations:
  - {effect: NoSchedule, operator: Exists}
# Exclude nodes that cannot run DaemonSets, on which Pods would stay pending.
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
            - {key: type, operator: NotIn, values: [virtual-kubelet]}
# Number or percentage of Pods to replace at a time. A percentage is rounded up.
maxUnavailable: 10%
terminationGracePeriodSeconds: 10

# The delay lets the first probe round finish before the readiness probe starts.
startupProbe: {initialDelaySeconds: 10, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 60}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3}
readinessProbe: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}

# Additional environment variables (for env:NAME in the configuration), volumes and mounts (such as a ConfigMap with CA certificates).
# The chart sets QUORUMWATCH_POD, QUORUMWATCH_NODE, QUORUMWATCH_POD_IP and QUORUMWATCH_INSTANCE (the Pod's address and port).
env: []
extraVolumes: []
extraVolumeMounts: []

# podMonitor and prometheusRule need the Prometheus Operator. kube-prometheus-stack selects them by the label {release: NAME}.
podMonitor:
  enabled: false
  labels: {}
  interval: 15s
  scrapeTimeout: 10s
  # Additional endpoint keys, such as tlsConfig, basicAuth or metricRelabelings.
  endpoint: {}
prometheusRule:
  enabled: false
  # Each alert needs one sender. By default, Prometheus only reports daemons that it cannot scrape, and gets all rules only if the
  # daemons do not send: without Alertmanagers, with rules.enabled=false, or with config.alerting.mode=shadow (docs/production.md).
  # true or false overrides that choice. With all rules and podMonitor, the chart sets rules.scrape_labels to the PodMonitor's labels.
  scrapesOnly: null
  labels: {}
  # Defaults to the release namespace.
  namespace: ""

# Creates one ConfigMap per dashboard, for Grafana's sidecar. Their links lead to the same URLs as those of the alerts.
dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
  annotations: {}
  namespace: ""

networkPolicy:
  enabled: true
  # NetworkPolicy peers that can reach the HTTP port. The release's own Pods always can, and this namespace can reach the replicas.
  # If empty, this namespace and Prometheus can reach the DaemonSet, or everyone if the Ingress leads to it.
  httpFrom: []
  # With podMonitor, Prometheus can reach both workloads. It is any Pod whose label app.kubernetes.io/name is prometheus or
  # prometheus-agent. Set this to admit such Pods from one namespace only. Add other scrapers to httpFrom.
  prometheusNamespace: ""
  # NetworkPolicy peers that can reach both ports of the DaemonSet: the replicas of other releases (clusters.nodesService).
  replicasFrom: []
  # null allows all egress. A list of egress rules allows only those destinations, DNS and the release's own Pods.
  egress: null

# Additional objects, as mappings or template strings.
extraManifests: []
