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
{{- if not (hasKey ($config.causes | default dict) "explain") -}}
{{- $_ := set $config "causes" (set ($config.causes | default dict) "explain" true) -}}
{{- end -}}
{{- include "quorumwatch.checkOverrides" . -}}
{{- $own := $config.rules | default dict -}}
{{- with include "quorumwatch.externalUrl" . }}{{ $_ := set $own "external_url" . }}{{ $_ := set $config "rules" $own }}{{ end -}}
{{- if .Values.rules.enabled -}}
{{- /* The mounted files are the built-in rules with rules.runbookUrl applied. Loading both would duplicate every alert. */ -}}
{{- $rules := hasKey $own "builtin" | ternary dict (dict "files" (list "/etc/quorumwatch/rules/*.rules.yml")) -}}
{{- if and .Values.podMonitor.enabled .Values.prometheusRule.enabled (not .Values.prometheusRule.scrapesOnly) -}}
{{- $_ := set $rules "scrape_labels" (include "quorumwatch.scrapeLabels" . | fromYaml) -}}
{{- end -}}
{{- $_ := set $config "rules" (mustMergeOverwrite $rules $own) -}}
{{- else if not (or $own.files $own.builtin) -}}
{{- /* The daemon has no rules, so overrides apply only to the PrometheusRules. */ -}}
{{- $_ := set $config "rules" (set (omit $own "overrides") "builtin" false) -}}
{{- end -}}
{{- $_ := set $config "targets" $targets -}}
{{- toYaml $config -}}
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

{{/* The `data` of the two ConfigMaps that the Pods mount. */}}
{{- define "quorumwatch.data.config" -}}
quorumwatch.yml: |
  {{- include "quorumwatch.config" . | nindent 2 }}
{{- end -}}

{{- define "quorumwatch.data.rules" -}}
{{- range $file, $_ := .Files.Glob "files/rules/*.rules.yml" }}
{{ base $file }}: |
  {{- include "quorumwatch.ruleFile" (dict "root" $ "file" $file) | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Their names by volume. A name ends in the hash of the content, so a change replaces the Pods and never reaches a running one. */}}
{{- define "quorumwatch.configMaps" -}}
{{- $name := include "quorumwatch.fullname" . -}}
config: {{ $name }}-{{ include "quorumwatch.data.config" . | sha256sum | trunc 10 }}
{{- if .Values.rules.enabled }}
rules: {{ $name }}-rules-{{ include "quorumwatch.data.rules" . | sha256sum | trunc 10 }}
{{- end }}
{{- end -}}

{{/* A shipped rule file, never a template itself. Call with (dict "root" $ "file" PATH). */}}
{{- define "quorumwatch.ruleFile" -}}
{{- $text := .root.Files.Get .file -}}
{{- with .root.Values.rules.runbookUrl -}}
{{- $text = replace "http://quorumwatch:10979/runbooks" (trimSuffix "/" .) $text -}}
{{- end -}}
{{- $text | trimSuffix "\n" -}}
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

{{/* A shipped rule file with the external URL and config.rules.overrides applied, as the daemon applies them. Call with (dict "root" $ "file" PATH). */}}
{{- define "quorumwatch.overriddenRuleFile" -}}
{{- $text := include "quorumwatch.ruleFile" . -}}
{{- with include "quorumwatch.externalUrl" .root -}}
{{- $text = replace "http://quorumwatch:10979/" (print (trimSuffix "/" .) "/") $text -}}
{{- end -}}
{{- $overrides := (.root.Values.config.rules | default dict).overrides -}}
{{- if $overrides -}}
{{- $groups := list -}}
{{- range $group := (fromYaml $text).groups -}}
{{- $rules := list -}}
{{- range $rule := $group.rules -}}
{{- $alert := $rule.alert | default "" -}}
{{- $override := get $overrides $alert | default (get $overrides (trimPrefix "Quorumwatch" $alert)) | default dict -}}
{{- with $override.for }}{{ $_ := set $rule "for" . }}{{ end -}}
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
