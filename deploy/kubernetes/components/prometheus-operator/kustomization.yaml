# For the Prometheus Operator: a PodMonitor for the DaemonSet, and the rules that report daemons which Prometheus cannot scrape.
# The daemons send all other alerts. ../../render writes `prometheusrules.yaml`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [podmonitor.yaml, prometheusrules.yaml]
