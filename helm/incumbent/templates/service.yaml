# Routes to the verified leader. See _routing.tpl.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  ports:
    - name: http
      port: {{ int .Values.service.port }}
      targetPort: {{ include "incumbent.portName" (list . "http") }}
      protocol: TCP
      appProtocol: http
  selector:
    {{- include "incumbent.selector" (list . "instance") | nindent 4 }}
    {{- include "incumbent.routedLabel" . | nindent 4 }}
---
# Includes every instance, Ready or not, so that the status API is reachable when there is no leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "incumbent.fullname" . }}-instances
  labels:
    {{- include "incumbent.labels" (list . "instances") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  ports:
    - name: http
      port: {{ include "incumbent.port" (list . "http") }}
      targetPort: {{ include "incumbent.portName" (list . "http") }}
      protocol: TCP
      appProtocol: http
  selector:
    {{- include "incumbent.selector" (list . "instance") | nindent 4 }}
