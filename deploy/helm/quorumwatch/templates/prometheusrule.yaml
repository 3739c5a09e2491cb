{{- if .Values.prometheusRule.enabled }}
{{- $files := include "quorumwatch.prometheusSends" . | empty | ternary "scrapes" "*" }}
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
  {{- include "quorumwatch.ruleFile" (dict "root" $ "file" $file) | nindent 2 }}
{{- end }}
{{- end }}
