{{- define "quorumwatch.objects.serviceaccount" }}
{{- if .Values.serviceAccount.create }}
---
# It has a Role, and the Pods its token, only if a target names Leases or discovers Pods, or with mesh.discovery=api.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "quorumwatch.serviceAccountName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.serviceaccount") }}
