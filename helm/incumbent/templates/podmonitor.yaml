{{- if .Values.podMonitor.enabled }}
# A ServiceMonitor would not work: no Service exposes the management port, and standbys must be scraped too.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "incumbent.selector" (list . "instance") | nindent 6 }}
  podMetricsEndpoints:
    - port: {{ include "incumbent.portName" (list . "management") }}
      path: /q/metrics
      interval: {{ .Values.podMonitor.interval }}
{{- end }}
