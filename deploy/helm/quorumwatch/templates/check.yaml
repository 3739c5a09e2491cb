{{- define "quorumwatch.objects.check" }}
{{- /* Runs `quorumwatch check` on the new files, with the new image, before Helm changes anything. */}}
{{- if dig "enabled" true (.Values.check | default dict) }}
{{- $missing := include "quorumwatch.missingObjects" . }}
{{- /* The check cannot wait for an object that this release or a parent chart creates, or that the user adds after installing. */}}
{{- if and $missing .Release.IsUpgrade (not (include "quorumwatch.createsMore" .)) (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- fail (printf "the Pods need %s in the namespace %s; create what is missing, or set check.enabled=false" $missing .Release.Namespace) }}
{{- end }}
{{- if not $missing }}
{{- $name := print (include "quorumwatch.fullname" .) "-check" }}
{{- $configMap := print $name "-config" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $configMap }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  {{- include "quorumwatch.configMapData" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Older versions of Helm do not print the log, so a failed Job stays for an hour.
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Ends a Job whose Pod cannot start, before Helm and Flux time out. Argo CD would wait for ever.
  activeDeadlineSeconds: 270
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        # Another name keeps this Pod out of the DaemonSet and the Services. A sidecar would keep the Job from completing.
        {{- $own := dict "app.kubernetes.io/name" $name "app.kubernetes.io/instance" .Release.Name "sidecar.istio.io/inject" "false" }}
        {{- merge $own (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "linkerd.io/inject" "disabled") (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- /* An account that this release creates does not exist before the installation. */}}
      {{- $account := include "quorumwatch.serviceAccountName" . }}
      {{- if lookup "v1" "ServiceAccount" .Release.Namespace $account }}
      serviceAccountName: {{ $account }}
      {{- end }}
      {{- include "quorumwatch.podSettings" . | nindent 6 }}
      {{- if and .Values.priorityClassName (not (include "quorumwatch.createsMore" .)) }}
      priorityClassName: {{ .Values.priorityClassName }}
      {{- end }}
      securityContext:
        {{- include "quorumwatch.podSecurity" . | nindent 8 }}
      containers:
        - name: check
          {{- include "quorumwatch.container" . | nindent 10 }}
          args:
            - check
            - --config.file=/etc/quorumwatch/config/quorumwatch.yml
            {{- if .Values.web.configSecret }}
            - --web.config.file=/etc/quorumwatch/web/web-config.yml
            {{- end }}
          volumeMounts:
            {{- include "quorumwatch.inputMounts" . | nindent 12 }}
      volumes:
        {{- include "quorumwatch.inputVolumes" (dict "root" . "configMap" $configMap) | nindent 8 }}
      tolerations:
        {{- range .Values.tolerations }}
        {{- if .key }}
        - {{ toJson . }}
        {{- else if ne (.effect | default "") "NoExecute" }}
        - {operator: Exists, effect: {{ .effect | default "NoSchedule" }}}
        {{- end }}
        {{- end }}
        # These match no taint. They replace the default tolerations, with which this Pod could be scheduled on a dead node.
        - {key: node.kubernetes.io/not-ready, value: never, effect: NoExecute}
        - {key: node.kubernetes.io/unreachable, value: never, effect: NoExecute}
      {{- with (.Values.affinity | default dict).nodeAffinity }}
      affinity:
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.check") }}
