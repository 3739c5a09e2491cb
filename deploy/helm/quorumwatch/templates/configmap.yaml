{{- define "quorumwatch.objects.configmap" }}
{{- $current := include "quorumwatch.configMapName" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $current }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
  annotations:
    # Argo CD cannot run the lookup below, and would otherwise delete the old ConfigMaps before the rollout.
    argocd.argoproj.io/sync-options: PruneLast=true
immutable: true
data:
  {{- include "quorumwatch.configMapData" . | nindent 2 }}

{{- /* A Pod cannot restart without its ConfigMaps, so those of existing Pods stay in the release until a later upgrade. */}}
{{- $inUse := list }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- range .spec.volumes }}
{{- if and .configMap (has .name (list "config" "rules")) }}{{ $inUse = append $inUse .configMap.name }}{{ end }}
{{- end }}
{{- end }}
{{- $selector := include "quorumwatch.selectorLabels" . | fromYaml }}
{{- range $name := uniq $inUse | sortAlpha }}
{{- $old := lookup "v1" "ConfigMap" $.Release.Namespace $name }}
{{- $labels := dig "metadata" "labels" dict $old }}
{{- if and (ne $name $current) (deepEqual $selector (pick $labels "app.kubernetes.io/name" "app.kubernetes.io/instance")) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- toYaml $labels | nindent 4 }}
{{ toYaml (pick $old "immutable" "data") }}
{{- end }}
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.configmap") }}
