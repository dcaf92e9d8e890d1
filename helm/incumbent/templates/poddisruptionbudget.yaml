{{- if and (include "incumbent.writesRoute" .) (ne (toString (.Values.podDisruptionBudget).enabled) "false") }}
# Evicts one pod at a time. Not created with readiness routing, where it would block node drains.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
spec:
  maxUnavailable: 1
  # An instance that is not Ready does not contribute to availability.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "incumbent.selector" (list . "instance") | nindent 6 }}
{{- end }}
