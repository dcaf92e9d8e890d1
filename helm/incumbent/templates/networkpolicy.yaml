{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "incumbent.selector" (list . "instance") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: {{ include "incumbent.portName" (list . "http") }}
          protocol: TCP
      {{- with .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
        # The `helm test` pods.
        - podSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ "test") | nindent 14 }}
      {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports:
        - port: {{ include "incumbent.portName" (list $ "management") }}
          protocol: TCP
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with include "incumbent.trafficPorts" . | fromJsonArray }}
    # The application's traffic. The proxy's target stays closed, so that clients cannot forge the term header.
    - ports:
        {{- range . }}
        {{- /* Only the names that applicationService assigns are independent of the workload. */}}
        - port: {{ ternary .name .containerPort (hasPrefix "app-" .name) }}
          protocol: {{ .protocol }}
        {{- end }}
      {{- with $.Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with include "incumbent.proxyPort" . }}
    # A standby forwards the application's requests to the leader.
    - ports:
        - port: {{ . }}
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ "instance") | nindent 14 }}
    {{- end }}
  egress:
    {{- include "incumbent.dnsEgress" . | nindent 4 }}
    {{- with include "incumbent.proxyPort" . }}
    # A standby forwards the application's requests to the leader.
    - ports:
        - port: {{ . }}
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ "instance") | nindent 14 }}
    {{- end }}
    {{- if include "incumbent.usesApi" . }}
    # The Kubernetes API server. It cannot be selected by pod, and the chart does not know its addresses.
    - ports:
        {{- range .Values.networkPolicy.kubernetesApiPorts }}
        - port: {{ int . }}
          protocol: TCP
        {{- end }}
    {{- end }}
    {{- if .Values.bundled.enabled }}
    {{- range $name, $port := include "incumbent.bundledPorts" . | fromJson }}
    - ports:
        - port: {{ $port }}
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ $name) | nindent 14 }}
    {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- if .Values.bundled.enabled }}
{{- range $name, $port := include "incumbent.bundledPorts" . | fromJson }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "incumbent.fullname" $ }}-{{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ $name) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "incumbent.selector" (list $ $name) | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: {{ $port }}
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ "instance") | nindent 14 }}
{{- end }}
{{- end }}
{{- if .Values.migrate.enabled }}
---
# A hook, like the Job. Without it, the Job could not reach the database in a default-deny namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "incumbent.fullname" . }}-migrate
  labels:
    {{- include "incumbent.labels" (list . "migrate") | nindent 4 }}
  annotations:
    {{- include "incumbent.migrateHook" "-10" | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "incumbent.selector" (list . "migrate") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    {{- include "incumbent.dnsEgress" . | nindent 4 }}
    {{- toYaml .Values.networkPolicy.egress | nindent 4 }}
{{- end }}
{{- end }}
{{- define "incumbent.dnsEgress" -}}
- ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
{{- end -}}
