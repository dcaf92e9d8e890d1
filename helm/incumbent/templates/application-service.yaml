{{- if include "incumbent.applicationService" . }}
# Routes the application's traffic to the leader's pod. See _routing.tpl and _ports.tpl.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "incumbent.applicationService" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "application") | nindent 4 }}
  {{- with .Values.applicationService.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ default "ClusterIP" .Values.applicationService.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- $forwardsAll := true }}
  {{- range include "incumbent.applicationPorts" . | fromJsonArray }}
  {{- $forwardsAll = and $forwardsAll (ne (int .podPort) (int .targetPort)) }}
  {{- end }}
  {{- if and $forwardsAll (eq .Values.incumbent.routing "label") }}
  # A pod whose application has crashed is not Ready, but its proxy forwards requests until the label has moved.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    {{- range include "incumbent.applicationPorts" . | fromJsonArray }}
    - name: {{ .name | quote }}
      port: {{ int .port }}
      targetPort: {{ .podPortName | default .podPort }}
      protocol: {{ .protocol }}
      {{- with .appProtocol }}
      appProtocol: {{ . | quote }}
      {{- end }}
    {{- end }}
  selector:
    {{- include "incumbent.selector" (list . "instance") | nindent 4 }}
    {{- include "incumbent.routedLabel" . | nindent 4 }}
{{- end }}
