{{- define "quorumwatch.objects.podmonitor" }}
{{- if .Values.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "quorumwatch.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "quorumwatch.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http-metrics
      path: /metrics
      scheme: {{ lower .Values.web.scheme }}
      interval: {{ .Values.podMonitor.interval }}
      scrapeTimeout: {{ .Values.podMonitor.scrapeTimeout }}
      relabelings:
        # Whose view it is.
        - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node, action: replace}
        {{- /* Prometheus's copy of an alert must have the labels of the daemon's copy. */}}
        {{- if .isClusters }}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: daemon, action: replace}
        - {replacement: {{ include "quorumwatch.name" .root | quote }}, targetLabel: job, action: replace}
        {{- else if or (include "quorumwatch.hasClusters" .) (not (include "quorumwatch.rulesConfig" . | fromYaml).scrape_labels) }}
        - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: daemon, action: replace}
        {{- end }}
      {{- with .Values.podMonitor.endpoint }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.podmonitor") }}
