{{- define "quorumwatch.objects.service" }}
{{- /* An EndpointSlice has one IP family, and a daemon reads only two slices. */}}
{{- $families := empty (include "quorumwatch.readsSlices" .) | ternary .Values.ipFamilies (slice .Values.ipFamilies 0 1) }}
---
# Headless: each daemon tells what it sees itself, and the mesh finds its nodes by the SRV records of the port stamp. A Pod that is not
# ready is still a node.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorumwatch.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilies: [{{ join ", " $families }}]
  ipFamilyPolicy: {{ eq (len $families) 2 | ternary "RequireDualStack" "SingleStack" }}
  selector:
    {{- include "quorumwatch.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http-metrics, port: {{ .Values.port }}, targetPort: http-metrics, protocol: TCP}
    {{- if include "quorumwatch.hasReflector" . }}
    - {name: stamp, port: {{ .Values.mesh.port }}, targetPort: stamp, protocol: UDP}
    {{- end }}
{{- end }}
{{- include "quorumwatch.forEachWorkload" (list . "quorumwatch.objects.service") }}
---
# One address for the status page and the API, served by any ready Pod. Its port has another name than the one that is scraped.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorumwatch.fullname" . }}-web
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
spec:
  ipFamilies: [{{ join ", " .Values.ipFamilies }}]
  ipFamilyPolicy: {{ eq (len .Values.ipFamilies) 2 | ternary "RequireDualStack" "SingleStack" }}
  selector:
    {{- if include "quorumwatch.hasClusters" . }}
    {{- include "quorumwatch.clustersSelectorLabels" . | nindent 4 }}
    {{- else }}
    {{- include "quorumwatch.selectorLabels" . | nindent 4 }}
    {{- end }}
  ports:
    - {name: {{ lower .Values.web.scheme }}, port: {{ .Values.port }}, targetPort: http-metrics, protocol: TCP}
