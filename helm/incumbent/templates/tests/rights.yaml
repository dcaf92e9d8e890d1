{{- if .Values.tests.enabled }}
{{- $endpoints := dict "apiGroups" (list "discovery.k8s.io") "resources" (list "endpointslices") "verbs" (list "list") }}
{{- $rulesByTest := dict "one-endpoint" (list $endpoints) }}
{{- if include "incumbent.testsFailover" . }}
{{- $_ := set $rulesByTest "failover"
    (list $endpoints (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "delete"))) }}
{{- end }}
{{- range $test, $rules := $rulesByTest }}
{{- $name := printf "%s-test-%s" (include "incumbent.fullname" $) $test }}
---
# Exists only while the test runs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ "test") | nindent 4 }}
  annotations:
    {{- include "incumbent.testHook" "-10" | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ "test") | nindent 4 }}
  annotations:
    {{- include "incumbent.testHook" "-10" | nindent 4 }}
rules:
  {{- toYaml $rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ "test") | nindent 4 }}
  annotations:
    {{- include "incumbent.testHook" "-9" | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
{{- end }}
{{- end }}
