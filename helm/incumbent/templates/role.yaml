{{- if include "incumbent.usesApi" . }}
{{- $name := printf "%s-routing" (include "incumbent.fullname" .) }}
{{- $services := compact (list (include "incumbent.fullname" .) (include "incumbent.applicationService" .)) }}
{{- $slices := list }}
{{- range $services }}
{{- $slices = concat $slices (list (printf "%s-leader-ipv4" .) (printf "%s-leader-ipv6" .)) }}
{{- end }}
# The minimum permissions for routing the Services to the leader, and for the adoption check.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
rules:
  {{- if and (include "incumbent.checksAdoption" .) (ne .Values.incumbent.routing "label") }}
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  {{- end }}
  {{- if include "incumbent.writesRoute" . }}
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
  # The remaining rules let an instance warn about a Service that cannot work.
  - apiGroups: [""]
    resources: [services]
    resourceNames: {{ toJson $services }}
    verbs: [get]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  {{- end }}
{{- if not (include "incumbent.embedded" .) }}
---
{{ include "incumbent.roleBinding" (list . (include "incumbent.fullname" .)) }}
{{- end }}
{{- end }}
