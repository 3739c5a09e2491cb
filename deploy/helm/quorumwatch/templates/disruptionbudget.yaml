{{- if include "quorumwatch.hasClusters" . }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "quorumwatch.fullname" . | include "quorumwatch.clustersName" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  {{- if semverCompare ">=1.27-0" .Capabilities.KubeVersion.Version }}
  # Replicas that cannot start must not block the drain of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "quorumwatch.clustersSelectorLabels" . | nindent 6 }}
{{- end }}
