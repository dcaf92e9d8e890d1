{{- if .Values.ingress.enabled }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ . | quote }}
      http:
        paths:
          {{- /* The paths are exact, because some controllers would match /signals/github to /signals/github2. */}}
          {{- range $path := include "incumbent.intakePaths" $ | fromJsonArray }}
          {{- range list $path (printf "%s/" $path) }}
          - path: {{ . | quote }}
            pathType: Exact
            backend:
              service:
                name: {{ include "incumbent.fullname" $ }}-intake
                port:
                  name: http
          {{- end }}
          {{- end }}
          - path: /signals
            pathType: Prefix
            backend:
              service:
                name: {{ include "incumbent.fullname" $ | quote }}
                port:
                  name: http
    {{- end }}
{{- end }}
