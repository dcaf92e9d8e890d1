{{- if .Values.httpRoute.enabled }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
  {{- with .Values.httpRoute.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  {{- with .Values.httpRoute.hostnames }}
  hostnames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- /* Each path is matched with and without a trailing slash. Older Gateway APIs allow 8 matches per rule. */}}
    {{- range include "incumbent.intakePaths" . | fromJsonArray | chunk 4 }}
    - matches:
        {{- range $path := . }}
        {{- range list $path (printf "%s/" $path) }}
        - path:
            type: Exact
            value: {{ . | quote }}
        {{- end }}
        {{- end }}
      backendRefs:
        - name: {{ include "incumbent.fullname" $ }}-intake
          port: {{ int $.Values.service.port }}
    {{- end }}
    - matches:
        - path:
            type: PathPrefix
            value: /signals
      backendRefs:
        - name: {{ include "incumbent.fullname" . | quote }}
          port: {{ int .Values.service.port }}
{{- end }}
