{{- if or (eq (include "incumbent.setting" (list . "signals.standby-policy")) "store")
    (include "incumbent.sources" . | fromJson) }}
# Accepts webhooks even while there is no leader. Any instance stores webhooks from providers that do not retry, and
# with standby-policy=store it stores all webhooks.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "incumbent.fullname" . }}-intake
  labels:
    {{- include "incumbent.labels" (list . "intake") | nindent 4 }}
spec:
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- if not (include "incumbent.writesRoute" .) }}
  # Only the leader is Ready, so this Service must ignore readiness. It also routes to pods that are starting or stopping.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    - name: http
      port: {{ int .Values.service.port }}
      targetPort: {{ include "incumbent.portName" (list . "http") }}
      protocol: TCP
      appProtocol: http
  selector:
    {{- include "incumbent.selector" (list . "instance") | nindent 4 }}
{{- end }}
