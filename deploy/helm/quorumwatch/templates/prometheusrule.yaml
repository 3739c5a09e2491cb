{{- if .Values.prometheusRule.enabled }}
{{- $context := dict "root" . }}
{{- include "quorumwatch.fillContext" $context }}
{{- $files := empty .Values.prometheusRule.scrapesOnly | ternary "*" "scrapes" }}
{{- range $file, $_ := .Files.Glob (printf "files/rules/%s.rules.yml" $files) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "quorumwatch.fullname" $ }}-{{ include "quorumwatch.stem" $file }}
  namespace: {{ $.Values.prometheusRule.namespace | default $.Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
    {{- with $.Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "quorumwatch.overriddenRuleFile" (dict "root" $context "file" $file) | nindent 2 }}
{{- end }}
{{- end }}
