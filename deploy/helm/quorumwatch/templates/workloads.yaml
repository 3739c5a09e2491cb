{{- define "quorumwatch.objects.workloads" }}
{{- $setsOwner := not (empty (and .Values.state.hostPath .Values.runAsUser (dig "setOwner" true .Values.state))) }}
{{- $hasClaim := and .isClusters (.Values.clusters.storage).persistent }}
---
apiVersion: apps/v1
kind: {{ if .isClusters }}StatefulSet{{ else }}DaemonSet{{ end }}
metadata:
  name: {{ include "quorumwatch.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "quorumwatch.selectorLabels" . | nindent 6 }}
  {{- if .isClusters }}
  serviceName: {{ include "quorumwatch.fullname" . }}
  replicas: {{ .Values.clusters.replicas | default 2 }}
  # A replica on a failed node must not keep the others from starting.
  podManagementPolicy: Parallel
  # Before the next replica stops, the new one must be in DNS and have a copy of its alert state.
  minReadySeconds: 75
  {{- if $hasClaim }}
  volumeClaimTemplates:
    # Without apiVersion and kind, Argo CD reports a difference to the stored object.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.state.sizeLimit }}}}
        {{- with .Values.clusters.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
  {{- else }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: {{ .Values.maxUnavailable }}}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "quorumwatch.selectorLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "quorumwatch.serviceAccountName" . }}
      {{- include "quorumwatch.podSettings" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- include "quorumwatch.podSecurity" . | nindent 8 }}
        {{- if and .Values.ping (not .Values.hostNetwork) }}
        sysctls:
          # Echo requests without a capability, for this group alone.
          - {name: net.ipv4.ping_group_range, value: "{{ int64 .Values.runAsUser }} {{ int64 (.Values.runAsUser | default 2147483647) }}"}
        {{- end }}
      {{- if $setsOwner }}
      initContainers:
        # The kubelet creates the directory as root, and fsGroup does not apply to a hostPath.
        - name: set-owner
          image: {{ include "quorumwatch.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [chown, "{{ int64 .Values.runAsUser }}", /var/lib/quorumwatch]
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            privileged: false
            capabilities: {drop: [ALL], add: [CHOWN]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/quorumwatch}
      {{- end }}
      containers:
        - name: quorumwatch
          {{- include "quorumwatch.container" . | nindent 10 }}
          args:
            - run
            - --config.file=/etc/quorumwatch/config/quorumwatch.yml
            - --web.listen-address={{ include "quorumwatch.listenAddress" . }}
            {{- if .Values.web.configSecret }}
            - --web.config.file=/etc/quorumwatch/web/web-config.yml
            {{- end }}
            - --storage.path=/var/lib/quorumwatch
            - --log.level={{ .Values.log.level }}
            - --log.format={{ .Values.log.format }}
            - --web.disable-reload
            {{- if include "quorumwatch.readsSlices" . }}
            - --peers.kubernetes-service={{ include "quorumwatch.nodesService" .root }}
            {{- if .isClusters }}
            - --peers.all-slices
            {{- end }}
            {{- end }}
          ports:
            - {name: http-metrics, containerPort: {{ .Values.port }}, protocol: TCP}
            {{- if include "quorumwatch.hasReflector" . }}
            - {name: stamp, containerPort: {{ .Values.mesh.port }}, protocol: UDP}
            {{- end }}
          {{- with .Values.startupProbe }}
          startupProbe:
            {{- include "quorumwatch.probe" (dict "root" $ "path" "/-/healthy" "times" .) | nindent 12 }}
          {{- end }}
          livenessProbe:
            {{- include "quorumwatch.probe" (dict "root" . "path" "/-/healthy" "times" .Values.livenessProbe) | nindent 12 }}
          readinessProbe:
            {{- include "quorumwatch.probe" (dict "root" . "path" "/-/ready" "times" .Values.readinessProbe) | nindent 12 }}
          volumeMounts:
            {{- include "quorumwatch.inputMounts" . | nindent 12 }}
            - {name: state, mountPath: /var/lib/quorumwatch}
            {{- range $i, $path := .Values.hostDisks }}
            - {name: disk-{{ $i }}, mountPath: {{ print "/host" $path | clean | quote }}, readOnly: true, mountPropagation: HostToContainer}
            {{- end }}
      volumes:
        {{- include "quorumwatch.inputVolumes" (dict "root" . "configMap" (include "quorumwatch.configMapName" .)) | nindent 8 }}
        {{- if not $hasClaim }}
        - name: state
          {{- if .Values.state.hostPath }}
          hostPath: {path: {{ .Values.state.hostPath }}, type: {{ $setsOwner | ternary "DirectoryOrCreate" "Directory" }}}
          {{- else }}
          emptyDir: {sizeLimit: {{ .Values.state.sizeLimit }}}
          {{- end }}
        {{- end }}
        {{- range $i, $path := .Values.hostDisks }}
        - name: disk-{{ $i }}
          hostPath: {path: {{ quote $path }}, type: Directory}
        {{- end }}
      {{- if .isClusters }}
      topologySpreadConstraints:
        {{- range $key, $otherwise := dict "kubernetes.io/hostname" "DoNotSchedule" "topology.kubernetes.io/zone" "ScheduleAnyway" }}
        - topologyKey: {{ $key }}
          whenUnsatisfiable: {{ $otherwise }}
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              {{- include "quorumwatch.selectorLabels" $ | nindent 14 }}
        {{- end }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.workloads") }}
