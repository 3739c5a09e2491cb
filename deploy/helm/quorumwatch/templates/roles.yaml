{{- /* Grants one rule to a workload. Two releases of one name may both read in a namespace, so the name has the release's namespace. */}}
{{- define "quorumwatch.role" }}
{{- $name := printf "%s-%s-%s" .workload.Release.Namespace (include "quorumwatch.fullname" .workload) .suffix }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .namespace | quote }}
  labels:
    {{- include "quorumwatch.labels" .workload | nindent 4 }}
rules:
  - {{ toJson .rule }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .namespace | quote }}
  labels:
    {{- include "quorumwatch.labels" .workload | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "quorumwatch.serviceAccountName" .workload }}
    namespace: {{ .workload.Release.Namespace }}
{{- end }}

{{- define "quorumwatch.objects.roles" }}
{{- range $namespace, $leases := include "quorumwatch.leases" . | fromYaml }}
{{- $rule := dict "apiGroups" (list "coordination.k8s.io") "resources" (list "leases") "resourceNames" $leases "verbs" (list "get") }}
{{- include "quorumwatch.role" (dict "workload" $ "suffix" "leases" "namespace" $namespace "rule" $rule) }}
{{- end }}

{{- /* RBAC cannot limit list and watch to a label selector, so these Roles cover a whole namespace. */}}
{{- range $namespace, $needsRole := include "quorumwatch.podNamespaces" . | fromYaml }}
{{- if $needsRole }}
{{- $rule := dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "list" "watch") }}
{{- include "quorumwatch.role" (dict "workload" $ "suffix" "pods" "namespace" $namespace "rule" $rule) }}
{{- end }}
{{- end }}

{{- if include "quorumwatch.readsSlices" . }}
{{- $namespace := include "quorumwatch.nodesService" .root | splitList "." | last }}
{{- $rule := dict "apiGroups" (list "discovery.k8s.io") "resources" (list "endpointslices") "verbs" (list "list") }}
{{- include "quorumwatch.role" (dict "workload" $ "suffix" "peers" "namespace" $namespace "rule" $rule) }}
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.roles") }}
