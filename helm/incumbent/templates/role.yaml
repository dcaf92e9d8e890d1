{{- if include "incumbent.writesRoute" . }}
{{- $name := printf "%s-routing" (include "incumbent.fullname" .) }}
{{- $slices := list (printf "%s-leader-ipv4" (include "incumbent.fullname" .))
    (printf "%s-leader-ipv6" (include "incumbent.fullname" .)) }}
# The minimum permissions that the leader needs to route the Service to itself.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
rules:
  {{- if eq .Values.incumbent.routing "label" }}
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch]
  {{- else }}
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: {{ toJson $slices }}
    # Incumbent never deletes a slice. However, the OwnerReferencesPermissionEnforcement admission plugin, which OpenShift
    # enables, requires this permission when a new leader replaces the owner reference.
    verbs: [get, update, delete]
  # The second resource exists only in OpenShift, which requires it for endpoints with pod addresses.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices, endpointslices/restricted]
    # Kubernetes cannot restrict create requests by resource name.
    verbs: [create]
  {{- end }}
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "incumbent.fullname" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
