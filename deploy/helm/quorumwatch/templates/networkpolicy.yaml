{{/* Who can reach the HTTP port. Empty admits everyone, because an Ingress controller that httpFrom does not name can be anywhere. */}}
{{- define "quorumwatch.httpPeers" -}}
{{- $peers := .Values.networkPolicy.httpFrom | default list -}}
{{- $isDefaultOfNodes := not (or .isClusters $peers) -}}
{{- if not (and $isDefaultOfNodes (.Values.ingress).enabled (not (include "quorumwatch.hasClusters" .))) -}}
{{- /* The Pods share their alert state, incidents, placement and observations. */ -}}
{{- $own := dict "matchLabels" (include "quorumwatch.selectorLabels" . | fromYaml) -}}
{{- $peers = append $peers (dict "podSelector" (or .isClusters $isDefaultOfNodes | ternary dict $own)) -}}
{{- if or .Values.podMonitor.enabled $isDefaultOfNodes -}}
{{- /* The Prometheus Operator gives its Pods these names. */ -}}
{{- $name := dict "key" "app.kubernetes.io/name" "operator" "In" "values" (list "prometheus" "prometheus-agent") -}}
{{- $namespaces := dict -}}
{{- with .Values.networkPolicy.prometheusNamespace }}{{ $namespaces = dict "matchLabels" (dict "kubernetes.io/metadata.name" .) }}{{ end -}}
{{- $peers = append $peers (dict "namespaceSelector" $namespaces "podSelector" (dict "matchExpressions" (list $name))) -}}
{{- end -}}
{{- toYaml $peers -}}
{{- end -}}
{{- end -}}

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
      {{- with include "quorumwatch.httpPeers" . }}
      from:
        {{- . | nindent 8 }}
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
