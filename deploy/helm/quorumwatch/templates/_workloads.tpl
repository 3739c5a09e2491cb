{{/* The DaemonSet and the StatefulSet share their templates. Each gets a context in which .Values describes that workload,
     .root is the chart's own context, and .isClusters marks the StatefulSet. */}}

{{/* Renders a template for each workload. Call with (list $ NAME). */}}
{{- define "quorumwatch.forEachWorkload" -}}
{{- $root := first . -}}
{{- if include "quorumwatch.hasDaemonSet" $root }}
{{- $nodes := dict "root" $root }}
{{- include "quorumwatch.fillNodesContext" $nodes }}
{{ include (last .) $nodes }}
{{- end }}
{{- if include "quorumwatch.hasClusters" $root }}
{{- $clusters := dict "root" $root }}
{{- include "quorumwatch.fillClustersContext" $clusters }}
{{ include (last .) $clusters }}
{{- end }}
{{- end -}}

{{- define "quorumwatch.hasClusters" -}}
{{- if or ((.Values.clusters).config).targets ((.Values.clusters).config).target_files }}true{{ end -}}
{{- end -}}

{{- define "quorumwatch.hasDaemonSet" -}}
{{- if not (and (include "quorumwatch.hasClusters" .) .Values.clusters.nodesService) }}true{{ end -}}
{{- end -}}

{{/* NAME.NAMESPACE of the DaemonSet's headless Service. */}}
{{- define "quorumwatch.nodesService" -}}
{{- if include "quorumwatch.hasDaemonSet" . -}}
{{- include "quorumwatch.fullname" . }}.{{ .Release.Namespace -}}
{{- else -}}
{{- .Values.clusters.nodesService -}}
{{- end -}}
{{- end -}}

{{/* The DaemonSet's selector cannot be changed, so the replicas need another name to stay out of it. */}}
{{- define "quorumwatch.clustersName" -}}
{{- trunc 43 . | trimSuffix "-" }}-clusters
{{- end -}}

{{- define "quorumwatch.clustersSelectorLabels" -}}
app.kubernetes.io/name: {{ include "quorumwatch.name" . | include "quorumwatch.clustersName" }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/* What both workloads have in common. Like the next two, it fills (dict "root" $). */}}
{{- define "quorumwatch.fillContext" -}}
{{- range list "Release" "Chart" "Files" "Template" "Capabilities" }}{{ $_ := set $ . (index $.root .) }}{{ end -}}
{{- $_ := set . "Values" (deepCopy .root.Values.AsMap) -}}
{{- end -}}

{{- define "quorumwatch.fillNodesContext" -}}
{{- include "quorumwatch.fillContext" . -}}
{{- if include "quorumwatch.hasClusters" .root -}}
{{- /* The DaemonSet must not feed the replicas' dead man's switch. If its watchdog is enabled, a label tells the two apart. */ -}}
{{- $config := mustMergeOverwrite (dict "metrics" "essential" "alerting" (dict "watchdog" false)) .Values.config -}}
{{- if $config.alerting.watchdog -}}
{{- $mark := dict "source_labels" (list "alertname") "regex" "QuorumwatchWatchdog" "target_label" "workload" "replacement" "nodes" -}}
{{- $_ := set $config.alerting "relabel" (prepend ($config.alerting.relabel | default list) $mark) -}}
{{- end -}}
{{- $_ := set .Values "config" $config -}}
{{- end -}}
{{- end -}}

{{/* `helm upgrade --reuse-values` from an older chart lacks the defaults of `clusters`, so every key is optional. */}}
{{- define "quorumwatch.fillClustersContext" -}}
{{- include "quorumwatch.fillContext" . -}}
{{- $_ := set . "isClusters" true -}}
{{- $values := .Values -}}
{{- $own := $values.clusters -}}
{{- $_ := set $values "nameOverride" (include "quorumwatch.name" .root | include "quorumwatch.clustersName") -}}
{{- $_ := set $values "fullnameOverride" (include "quorumwatch.fullname" .root | include "quorumwatch.clustersName") -}}
{{- range list "secrets" "env" "extraVolumes" "extraVolumeMounts" -}}
{{- $_ := set $values . (concat (get $values . | default list) (get $own . | default list) | uniq) -}}
{{- end -}}
{{- range list "podLabels" "podAnnotations" "resources" "nodeSelector" -}}
{{- $_ := set $values . (mustMergeOverwrite (get $values . | default dict) (get $own . | default dict)) -}}
{{- end -}}
{{- /* The DaemonSet tolerates a cordoned node, to which a drained replica would return. */ -}}
{{- $_ := set $values "tolerations" $own.tolerations -}}
{{- $_ := set $values "affinity" $own.affinity -}}
{{- $_ := set $values "serviceAccount" (mustMergeOverwrite (dict "create" true) ($own.serviceAccount | default dict)) -}}
{{- $_ := set $values "state" (dict "sizeLimit" (($own.storage).size | default "1Gi")) -}}
{{- range list "hostNetwork" "hostDisks" }}{{ $_ := unset $values . }}{{ end -}}

{{- if or ($own.config.rules).overrides ($own.config.rules).external_url -}}
{{- fail "set rules.overrides and rules.external_url in `config`, not in `clusters.config`, so that all copies of an alert agree" -}}
{{- end -}}
{{- if $own.nodesService -}}
{{- range $values.config.targets -}}
{{- if ne .system "host" }}{{ fail (printf "with clusters.nodesService, no Pod probes %s; move it to clusters.config.targets" .name) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $config := omit $values.config "targets" "target_files" "reflector" "metrics" -}}
{{- $placement := omit ($config.placement | default dict) "peers" "self" -}}
{{- $nodes := printf "_http-metrics._tcp.%s.svc.%s" (include "quorumwatch.nodesService" .root) $values.mesh.clusterDomain -}}
{{- $_ := set $placement "node_daemons" (list $nodes) -}}
{{- /* The replicas do not inherit a name that `config` gives to the nodes' daemons. */ -}}
{{- with ($config.alerting).external_labels }}{{ $_ := unset . "daemon" }}{{ end -}}
{{- $_ := set $values "config" (mustMergeOverwrite (set $config "placement" $placement) $own.config) -}}
{{- end -}}
