{{- if .Values.dashboards.enabled }}
{{- range $file, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorumwatch.fullname" $ }}-dashboard-{{ include "quorumwatch.stem" $file }}
  namespace: {{ $.Values.dashboards.namespace | default $.Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
    {{- with $.Values.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $.Values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $file }}: |
    {{- include "quorumwatch.dashboard" (dict "root" $ "file" $file) | nindent 4 }}
{{- end }}
{{- end }}
