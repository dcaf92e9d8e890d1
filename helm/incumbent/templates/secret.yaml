{{- with include "incumbent.ownSecretData" . | fromJson }}
# Secrets that were set as values. Anyone who can read the Helm release can also read them.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "incumbent.ownSecret" $ }}
  labels:
    {{- include "incumbent.labels" (list $ "instance") | nindent 4 }}
type: Opaque
data:
  {{- range $key, $value := . }}
  {{ $key }}: {{ $value | b64enc | quote }}
  {{- end }}
{{- end }}
