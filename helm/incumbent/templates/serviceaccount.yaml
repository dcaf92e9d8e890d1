apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
