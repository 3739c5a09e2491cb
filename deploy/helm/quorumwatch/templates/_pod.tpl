{{/* What the daemon's Pods and the Pod of the configuration check have in common. */}}

{{- define "quorumwatch.podSettings" -}}
automountServiceAccountToken: {{ ne (print (include "quorumwatch.leases" .) (include "quorumwatch.podNamespaces" .) (include "quorumwatch.readsSlices" .)) "" }}
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "quorumwatch.podSecurity" -}}
runAsNonRoot: true
{{- if .Values.runAsUser }}
runAsUser: {{ int64 .Values.runAsUser }}
runAsGroup: {{ int64 .Values.runAsUser }}
fsGroup: {{ int64 .Values.runAsUser }}
{{- end }}
seccompProfile: {type: RuntimeDefault}
{{- end -}}

{{- define "quorumwatch.container" -}}
image: {{ include "quorumwatch.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  # The daemon names itself and its machine after QUORUMWATCH_NODE. rules.scrape_labels can use all four.
  - {name: QUORUMWATCH_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: QUORUMWATCH_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - {name: QUORUMWATCH_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
  - {name: QUORUMWATCH_INSTANCE, value: "{{ include "quorumwatch.instance" . }}"}
  {{- with .Values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  privileged: false
  capabilities: {drop: [ALL]}
{{- end -}}

{{/* The files that the configuration can name. */}}
{{- define "quorumwatch.inputMounts" -}}
- {name: config, mountPath: /etc/quorumwatch/config, readOnly: true}
{{- if .Values.web.configSecret }}
- {name: web, mountPath: /etc/quorumwatch/web, readOnly: true}
{{- end }}
{{- range $i, $secret := .Values.secrets }}
- {name: secret-{{ $i }}, mountPath: /etc/quorumwatch/secrets/{{ $secret }}, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Their volumes. Call with (dict "root" $ "configMap" NAME). */}}
{{- define "quorumwatch.inputVolumes" -}}
{{- $values := .root.Values -}}
- name: config
  configMap: {name: {{ .configMap }}}
{{- with $values.web.configSecret }}
- name: web
  secret: {secretName: {{ . }}, defaultMode: 0440}
{{- end }}
{{- range $i, $secret := $values.secrets }}
- name: secret-{{ $i }}
  secret: {secretName: {{ $secret }}, defaultMode: 0440}
{{- end }}
{{- with $values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Whether this release or a parent chart may create further objects, which do not exist yet when the check runs. */}}
{{- define "quorumwatch.createsMore" -}}
{{- if or .Values.extraManifests (contains "/charts/" .Template.BasePath) }}true{{ end -}}
{{- end -}}

{{/* The objects without which a Pod cannot start and that do not exist yet, as "Secret redis, ConfigMap ca". Without a cluster, none exists. */}}
{{- define "quorumwatch.missingObjects" -}}
{{- $needed := list -}}
{{- range concat (.Values.secrets | default list) (list .Values.web.configSecret) | compact -}}
{{- $needed = append $needed (dict "Secret" (dict "name" .)) -}}
{{- end -}}
{{- if include "quorumwatch.createsMore" . -}}
{{- range .Values.image.pullSecrets }}{{ $needed = append $needed (dict "Secret" .) }}{{ end -}}
{{- end -}}
{{- range .Values.env -}}
{{- with .valueFrom }}{{ $needed = append $needed (dict "Secret" .secretKeyRef "ConfigMap" .configMapKeyRef) }}{{ end -}}
{{- end -}}
{{- range $volume := .Values.extraVolumes -}}
{{- range append (dig "projected" "sources" list $volume) $volume -}}
{{- $needed = append $needed (dict "Secret" .secret "ConfigMap" .configMap "PersistentVolumeClaim" .persistentVolumeClaim) -}}
{{- end -}}
{{- end -}}
{{- $missing := list -}}
{{- range $needed -}}
{{- range $kind, $reference := . -}}
{{- if and $reference (not $reference.optional) -}}
{{- $name := coalesce $reference.name $reference.secretName $reference.claimName | toString -}}
{{- if not (lookup "v1" $kind $.Release.Namespace $name) }}{{ $missing = append $missing (print $kind " " $name) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- uniq $missing | join ", " -}}
{{- end -}}
