{{- $ingress := .Values.ingress | default dict }}
{{- if $ingress.enabled }}
{{- $host := required "ingress.host is required if ingress.enabled is true" $ingress.host }}
{{- if not (or (and .Values.web.configSecret .Values.web.password) $ingress.allowWithoutPassword) }}
{{- fail "the Ingress would publish the status page and the API without a login; set web.configSecret and web.password, or set ingress.allowWithoutPassword=true if the Ingress controller authenticates users or everyone may read them" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "quorumwatch.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "quorumwatch.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - {hosts: [{{ quote $host }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ include "quorumwatch.fullname" . }}-web, port: {number: {{ .Values.port }}}}
{{- end }}
