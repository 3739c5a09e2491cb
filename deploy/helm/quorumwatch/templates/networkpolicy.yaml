{{- define "quorumwatch.objects.networkpolicy" }}
{{- if and .Values.networkPolicy.enabled (not .Values.hostNetwork) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "quorumwatch.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "quorumwatch.selectorLabels" . | nindent 6 }}
  policyTypes:
    - Ingress
    {{- if kindIs "slice" .Values.networkPolicy.egress }}
    - Egress
    {{- end }}
  ingress:
    - ports:
        - {port: http-metrics, protocol: TCP}
      {{- if .isClusters }}
      from:
        {{- append (.Values.networkPolicy.httpFrom | default list) (dict "podSelector" dict) | toYaml | nindent 8 }}
      {{- else if .Values.networkPolicy.httpFrom }}
      from:
        {{- toYaml .Values.networkPolicy.httpFrom | nindent 8 }}
        # The Pods share their alert state, incidents, placement and observations.
        - podSelector:
            matchLabels:
              {{- include "quorumwatch.selectorLabels" $ | nindent 14 }}
      {{- end }}
    {{- if include "quorumwatch.hasReflector" . }}
    - ports:
        - {port: stamp, protocol: UDP}
      from:
        - podSelector:
            matchLabels:
              {{- include "quorumwatch.selectorLabels" . | nindent 14 }}
    {{- end }}
    {{- $replicas := .Values.networkPolicy.replicasFrom | default list }}
    {{- if include "quorumwatch.hasClusters" . }}
    {{- $labels := include "quorumwatch.clustersSelectorLabels" .root | fromYaml }}
    {{- $replicas = append $replicas (dict "podSelector" (dict "matchLabels" $labels)) }}
    {{- end }}
    {{- if and $replicas (not .isClusters) }}
    - ports:
        - {port: http-metrics, protocol: TCP}
        - {port: stamp, protocol: UDP}
      from:
        {{- toYaml $replicas | nindent 8 }}
    {{- end }}
  {{- if kindIs "slice" .Values.networkPolicy.egress }}
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    {{- if .Values.mesh.enabled }}
    - ports:
        - {port: {{ .Values.mesh.port }}, protocol: UDP}
      {{- if not .isClusters }}
      to:
        - podSelector:
            matchLabels:
              {{- include "quorumwatch.selectorLabels" . | nindent 14 }}
      {{- end }}
    {{- end }}
    - ports:
        - {port: {{ .Values.port }}, protocol: TCP}
      {{- /* The replicas also reach the nodes' daemons, which may be on the host network or in another release. */}}
      {{- if not .isClusters }}
      to:
        - podSelector:
            matchLabels:
              {{- include "quorumwatch.selectorLabels" . | nindent 14 }}
      {{- end }}
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.networkpolicy") }}
