{{- define "quorumwatch.name" -}}
{{- .Values.nameOverride | default .Chart.Name | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "quorumwatch.fullname" -}}
{{- $name := include "quorumwatch.name" . -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 52 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "quorumwatch.selectorLabels" -}}
app.kubernetes.io/name: {{ include "quorumwatch.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "quorumwatch.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{ include "quorumwatch.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/component: monitoring
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "quorumwatch.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- .Values.serviceAccount.name | default (include "quorumwatch.fullname" .) -}}
{{- else -}}
{{- .Values.serviceAccount.name | default "default" -}}
{{- end -}}
{{- end -}}

{{- define "quorumwatch.image" -}}
{{- $repository := required "image.repository must name where your nodes find the image, as REGISTRY/quorumwatch: deploy/image/build makes it" .Values.image.repository -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{/* [::] takes IPv4 too. */}}
{{- define "quorumwatch.listenAddress" -}}
{{- printf "%s:%d" (has "IPv6" .Values.ipFamilies | ternary "[::]" "0.0.0.0") (int .Values.port) -}}
{{- end -}}

{{/* As Prometheus writes the address of a Pod. */}}
{{- define "quorumwatch.instance" -}}
{{- printf (eq (first .Values.ipFamilies) "IPv6" | ternary "[$(QUORUMWATCH_POD_IP)]:%d" "$(QUORUMWATCH_POD_IP):%d") (int .Values.port) -}}
{{- end -}}

{{/* What the operator's PodMonitor makes of this Pod: where Prometheus evaluates the shipped rules too, both alerts are one. */}}
{{- define "quorumwatch.scrapeLabels" -}}
{{- dict "job" (include "quorumwatch.name" .root) "namespace" .Release.Namespace "container" "quorumwatch" "endpoint" "http-metrics"
    "instance" "env:QUORUMWATCH_INSTANCE" "pod" "env:QUORUMWATCH_POD" "node" "env:QUORUMWATCH_NODE" | toYaml -}}
{{- end -}}

{{/* What `config` says, and what the mesh, the placement and the rules add to it; where both say something, `config` wins. */}}
{{- define "quorumwatch.config" -}}
{{- $config := deepCopy .Values.config -}}
{{- $targets := $config.targets | default list -}}
{{- range $targets -}}
{{- if and (not $.isClusters) (include "quorumwatch.isSharedCluster" .) }}{{ $_ := set . "placement" (.placement | default "one_node") }}{{ end -}}
{{- end -}}
{{- if .Values.mesh.enabled -}}
{{- $service := printf "_stamp._udp.%s.svc.%s" (include "quorumwatch.nodesService" .root) .Values.mesh.clusterDomain -}}
{{- $mesh := dict "system" "nodes" "name" "mesh" "members" (list $service) -}}
{{- $targets = append $targets (mustMergeOverwrite $mesh (deepCopy .Values.mesh.target)) -}}
{{- end -}}
{{- if include "quorumwatch.hasReflector" . -}}
{{- $listen := list -}}
{{- range .Values.ipFamilies -}}
{{- $listen = append $listen (printf "%s:%d" (eq . "IPv6" | ternary "[::]" "0.0.0.0") (int $.Values.mesh.port)) -}}
{{- end -}}
{{- $_ := set $config "reflector" (mustMergeOverwrite (dict "listen" $listen) ($config.reflector | default dict)) -}}
{{- end -}}
{{- /* The Pods copy each other's alert state, look up each other's incidents, and share the targets with `placement`. */ -}}
{{- $pages := printf "_http-metrics._tcp.%s.%s.svc.%s" (include "quorumwatch.fullname" .) .Release.Namespace .Values.mesh.clusterDomain -}}
{{- $_ := set $config "placement" (mustMergeOverwrite (dict "peers" (list $pages)) ($config.placement | default dict)) -}}
{{- include "quorumwatch.checkOverrides" . -}}
{{- with include "quorumwatch.rulesConfig" . | fromYaml }}{{ $_ := set $config "rules" . }}{{ else }}{{ $_ := unset $config "rules" }}{{ end -}}
{{- $_ := set $config "alerting" (include "quorumwatch.alertingConfig" . | fromYaml) -}}
{{- $_ := set $config "targets" $targets -}}
{{- toYaml $config -}}
{{- end -}}

{{/* Whether a target is the same cluster from every node, unlike a server on loopback or on a Unix socket. Call with the target. */}}
{{- define "quorumwatch.isSharedCluster" -}}
{{- $isLocal := pick . "members" "bootstrap" | toJson | regexMatch `["/](localhost\b|127\.|\[?::1\b)|"(unix:)?/` -}}
{{- if not (or $isLocal (has .system (list "host" "nodes" "clocks" "dns" "multipath" "pacemaker"))) }}true{{ end -}}
{{- end -}}

{{/* The daemon's `rules` section. */}}
{{- define "quorumwatch.rulesConfig" -}}
{{- $own := deepCopy (.Values.config.rules | default dict) -}}
{{- $rules := dict -}}
{{- with include "quorumwatch.externalUrl" . }}{{ $_ := set $own "external_url" . }}{{ end -}}
{{- if .Values.rules.enabled -}}
{{- with .Values.rules.runbookUrl }}{{ $_ := set $rules "runbook_url" . }}{{ end -}}
{{- if and .Values.podMonitor.enabled (include "quorumwatch.prometheusSends" .root) -}}
{{- $_ := set $rules "scrape_labels" (include "quorumwatch.scrapeLabels" . | fromYaml) -}}
{{- end -}}
{{- else -}}
{{- $_ := set $rules "builtin" false -}}
{{- /* If the daemon has no rules, overrides apply only to the PrometheusRules. */ -}}
{{- if not (or $own.files $own.builtin) }}{{ $_ := unset $own "overrides" }}{{ end -}}
{{- end -}}
{{- mustMergeOverwrite $rules $own | toYaml -}}
{{- end -}}

{{/* The daemon's `alerting` section. */}}
{{- define "quorumwatch.alertingConfig" -}}
{{- $alerting := deepCopy (.Values.config.alerting | default dict) -}}
{{- /* A replica needs a name that differs from its node's daemon, and that it keeps on another node. With scrape_labels, a daemon adds no name itself. */ -}}
{{- if or .isClusters (and (include "quorumwatch.hasClusters" .root) (include "quorumwatch.rulesConfig" . | fromYaml).scrape_labels) -}}
{{- $name := empty .isClusters | ternary "env:QUORUMWATCH_NODE" "env:QUORUMWATCH_POD" -}}
{{- $_ := set $alerting "external_labels" (mustMergeOverwrite (dict "daemon" $name) ($alerting.external_labels | default dict)) -}}
{{- end -}}
{{- /* All daemons share one warning about a dead host, because each late copy would repeat its notification. */ -}}
{{- $share := dict "source_labels" (list "alertname" "severity") "regex" "QuorumwatchHostUnreachable;warning" "target_label" "daemon" "replacement" "" -}}
{{- $_ := set $alerting "relabel" (prepend ($alerting.relabel | default list) $share) -}}
{{- toYaml $alerting -}}
{{- end -}}

{{/* Whether the daemons send their own alerts at all times. */}}
{{- define "quorumwatch.daemonsSend" -}}
{{- range list .Values.config (mustMergeOverwrite (deepCopy .Values.config) (((.Values.clusters).config) | default dict | deepCopy)) -}}
{{- if and .alertmanagers (dig "builtin" $.Values.rules.enabled (.rules | default dict)) (ne ((.alerting).mode | toString) "shadow") }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* Whether the PrometheusRules contain every alert, instead of only those about scrapes. */}}
{{- define "quorumwatch.prometheusSends" -}}
{{- $choice := .Values.prometheusRule.scrapesOnly -}}
{{- $isScrapesOnly := kindIs "bool" $choice | ternary $choice (include "quorumwatch.daemonsSend" .) -}}
{{- if and .Values.prometheusRule.enabled (not $isScrapesOnly) }}true{{ end -}}
{{- end -}}

{{/* The base of the links in alerts. The daemon's own default is its host name, which only on the host network can have a DNS record. */}}
{{- define "quorumwatch.externalUrl" -}}
{{- $ingress := .Values.ingress | default dict -}}
{{- $own := (.Values.config.rules | default dict).external_url -}}
{{- if $own -}}
{{- $own -}}
{{- else if $ingress.enabled -}}
{{- printf "%s://%s" (empty $ingress.tlsSecret | ternary "http" "https") $ingress.host -}}
{{- else if or (not .Values.hostNetwork) (include "quorumwatch.hasClusters" .) -}}
{{- printf "%s://127.0.0.1:%d" (lower .Values.web.scheme) (int .Values.port) -}}
{{- end -}}
{{- end -}}

{{/* The `data` of the ConfigMap that the Pods mount. */}}
{{- define "quorumwatch.configMapData" -}}
quorumwatch.yml: |
  {{- include "quorumwatch.config" . | nindent 2 }}
{{- end -}}

{{/* The name ends in the hash of the content, so a change replaces the Pods and never reaches a running one. */}}
{{- define "quorumwatch.configMapName" -}}
{{- include "quorumwatch.fullname" . }}-{{ include "quorumwatch.configMapData" . | sha256sum | trunc 10 -}}
{{- end -}}

{{/* Fails on an override that names no shipped alert. If `config` has its own rule files, only the daemon can check the names. */}}
{{- define "quorumwatch.checkOverrides" -}}
{{- $own := .Values.config.rules | default dict -}}
{{- if and $own.overrides (not $own.files) -}}
{{- $known := list -}}
{{- range $file, $_ := .Files.Glob "files/rules/*.rules.yml" -}}
{{- range ($.Files.Get $file | fromYaml).groups }}{{ range .rules }}{{ $known = append $known .alert }}{{ end }}{{ end -}}
{{- end -}}
{{- range $name, $_ := $own.overrides -}}
{{- if not (or (has $name $known) (has (print "Quorumwatch" $name) $known)) -}}
{{- fail (printf "config.rules.overrides: unknown alert %s; `quorumwatch rules` prints the shipped alerts" $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A shipped dashboard, never a template itself, with the same URLs as the rules. Call with (dict "root" $ "file" PATH). */}}
{{- define "quorumwatch.dashboard" -}}
{{- $text := .root.Files.Get .file | trimSuffix "\n" -}}
{{- with (.root.Values.config.rules).runbook_url | default .root.Values.rules.runbookUrl -}}
{{- $text = replace "${status_url:raw}/runbooks" (trimSuffix "/" .) $text -}}
{{- end -}}
{{- with include "quorumwatch.externalUrl" .root -}}
{{- $text = replace "http://quorumwatch:10979" (trimSuffix "/" .) $text -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{/* A shipped rule file, never a template itself, with the URLs, config.rules.overrides and config.alerting.group_label applied.
     Call with (dict "root" $ "file" PATH). */}}
{{- define "quorumwatch.ruleFile" -}}
{{- $text := .root.Files.Get .file | trimSuffix "\n" -}}
{{- with (.root.Values.config.rules).runbook_url | default .root.Values.rules.runbookUrl -}}
{{- $text = replace "http://quorumwatch:10979/runbooks" (trimSuffix "/" .) $text -}}
{{- end -}}
{{- with include "quorumwatch.externalUrl" .root -}}
{{- $text = replace "http://quorumwatch:10979/" (print (trimSuffix "/" .) "/") $text -}}
{{- end -}}
{{- $overrides := (.root.Values.config.rules).overrides | default dict -}}
{{- $groupLabel := dig "group_label" "fault" (.root.Values.config.alerting | default dict) -}}
{{- if or $overrides (ne $groupLabel "fault") -}}
{{- $groups := list -}}
{{- range $group := (fromYaml $text).groups -}}
{{- $rules := list -}}
{{- range $rule := $group.rules -}}
{{- $alert := $rule.alert | default "" -}}
{{- $override := get $overrides $alert | default (get $overrides (trimPrefix "Quorumwatch" $alert)) | default dict -}}
{{- with $override.for }}{{ $_ := set $rule "for" . }}{{ end -}}
{{- /* The shipped value of `fault` depends on the severity. With it, a page could join a group of warnings. */ -}}
{{- with ($rule.labels).fault -}}
{{- $_ := unset $rule.labels "fault" -}}
{{- $keepsSeverity := eq (($override.labels).severity | default $rule.labels.severity | toString) $rule.labels.severity -}}
{{- if and $groupLabel $keepsSeverity }}{{ $_ := set $rule.labels $groupLabel . }}{{ end -}}
{{- end -}}
{{- range $name, $value := $override.labels -}}
{{- $_ := set $rule "labels" (set ($rule.labels | default dict) $name (toString $value)) -}}
{{- end -}}
{{- if dig "enabled" true $override }}{{ $rules = append $rules $rule }}{{ end -}}
{{- end -}}
{{- if $rules }}{{ $groups = append $groups (set $group "rules" $rules) }}{{ end -}}
{{- end -}}
{{- $text = toYaml (dict "groups" $groups) -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{/* "leadership" of files/rules/leadership.rules.yml, as a part of an object's name. */}}
{{- define "quorumwatch.stem" -}}
{{- base . | trimSuffix ".json" | trimSuffix ".rules.yml" | replace "_" "-" | lower -}}
{{- end -}}

{{- define "quorumwatch.probe" -}}
{{- $root := .root -}}
{{- if $root.Values.web.password -}}
tcpSocket: {port: http-metrics}
{{- else -}}
httpGet: {path: {{ .path }}, port: http-metrics, scheme: {{ $root.Values.web.scheme }}}
{{- end }}
{{ toYaml .times }}
{{- end -}}

{{/* The replicas probe the mesh, to notice when they are cut off, but are not members of it. */}}
{{- define "quorumwatch.hasReflector" -}}
{{- if and .Values.mesh.enabled (not .isClusters) }}true{{ end -}}
{{- end -}}

{{- define "quorumwatch.readsSlices" -}}
{{- if eq (.Values.mesh.discovery | default "") "api" }}true{{ end -}}
{{- end -}}

{{/* The names of Leases by namespace, of those targets that ask the Pod's own API. Empty where there are none. */}}
{{- define "quorumwatch.leases" -}}
{{- $leases := dict -}}
{{- range .Values.config.targets | default list -}}
{{- if and (eq (.system | default "") "kubernetes") (not .members) -}}
{{- range toStrings (.leases | default list) -}}
{{- if not (regexMatch "^[^/]+/[^/]+$" .) }}{{ fail (printf "leases: %s: expected namespace/name" .) }}{{ end -}}
{{- $_ := set $leases (dir .) (append (get $leases (dir .) | default list) (base .) | uniq) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with $leases }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The namespaces whose Pods are discovered through the Pod's own API server, each with whether the service account needs a Role there.
     A source with its own token_file needs only the CA that is mounted with the account's token. Empty if there are none. */}}
{{- define "quorumwatch.podNamespaces" -}}
{{- $namespaces := dict -}}
{{- range .Values.serviceAccount.podNamespaces }}{{ $_ := set $namespaces . true }}{{ end -}}
{{- range $target := append (.Values.config.targets | default list) (.Values.mesh.enabled | ternary (.Values.mesh.target | default dict) dict) -}}
{{- range $key, $value := $target -}}
{{- if and (kindIs "map" $value) (kindIs "map" $value.kubernetes) (not $value.kubernetes.api_server) -}}
{{- $namespace := required (printf "%s.kubernetes.namespace is required" $key) $value.kubernetes.namespace | toString -}}
{{- $_ := set $namespaces $namespace (or (not $value.kubernetes.token_file) (eq (get $namespaces $namespace | toString) "true")) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with $namespaces }}{{ toYaml . }}{{ end -}}
{{- end -}}
