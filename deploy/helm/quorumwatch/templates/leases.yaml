{{- /* Two releases of one name may both read in kube-system. */}}
{{- $name := printf "%s-%s-leases" .Release.Namespace (include "quorumwatch.fullname" .) }}
{{- range $namespace, $leases := include "quorumwatch.leases" . | fromYaml }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: {{ toJson $leases }}
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "quorumwatch.serviceAccountName" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
