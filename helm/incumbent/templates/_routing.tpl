{{- /* Helpers for the routing modes (incumbent.routing), which determine how the Service finds the leader. */ -}}

{{- /* Returns a non-empty string if the leader publishes its route through the Kubernetes API. In these modes, every
     healthy instance is Ready. */ -}}
{{- define "incumbent.writesRoute" -}}
{{- if ne .Values.incumbent.routing "readiness" }}yes{{ end -}}
{{- end -}}

{{- /* Returns a non-empty string if the instances need a token and the Role. */ -}}
{{- define "incumbent.usesApi" -}}
{{- include "incumbent.writesRoute" . }}{{ include "incumbent.checksAdoption" . -}}
{{- end -}}

{{- /* The label that the Service selects. With readiness routing, every pod has it and only the leader is Ready. With
     label routing, the leader adds it to its own pod. With endpointslice routing, no pod has it, because the leader
     writes the endpoints itself. The selector is the same in every mode, so changing the mode leaves the Service
     unchanged, and old and new pods each receive traffic through their own mode. Without a selector, Kubernetes would
     keep the previous mode's endpoints forever. */ -}}
{{- define "incumbent.routedLabel" -}}
incumbent.io/service: leader
{{- end -}}

{{- /* Records a pod's routing mode, so that a leader does not remove the routing label from pods that use another
     mode. The adoption check recognizes the pods with Incumbent by this label. */ -}}
{{- define "incumbent.routingLabel" -}}
incumbent.io/routing: {{ .Values.incumbent.routing }}
{{- end -}}

{{- define "incumbent.routingEnv" -}}
{{- include "incumbent.keyVariable" (list "incumbent.routing" .Values.incumbent.routing) }}
{{- $fields := dict }}
{{- if include "incumbent.usesApi" . }}
{{- $fields = dict "namespace" "metadata.namespace" "pod-name" "metadata.name" "pod-uid" "metadata.uid" }}
{{- end }}
{{- if include "incumbent.writesRoute" . }}
{{- $fields = merge $fields (dict "pod-ips" "status.podIPs" "node-name" "spec.nodeName") }}
{{- end }}
{{- range $key, $field := $fields }}
- name: {{ include "incumbent.variable" (printf "incumbent.kubernetes.%s" $key) }}
  valueFrom:
    fieldRef:
      fieldPath: {{ $field }}
{{- end }}
{{- if include "incumbent.checksAdoption" . }}
{{- include "incumbent.keyVariable" (list "incumbent.kubernetes.workload-selector" .workloadSelector) }}
{{- end }}
{{- if include "incumbent.writesRoute" . }}
{{- $selector := printf "%s\n%s" (include "incumbent.selector" (list . "instance"))
    (include "incumbent.routingLabel" .) }}
{{- include "incumbent.keyVariable" (list "incumbent.kubernetes.service" (include "incumbent.fullname" .)) }}
{{- include "incumbent.keyVariable"
    (list "incumbent.kubernetes.pod-selector" ($selector | replace ": " "=" | replace "\"" "" | replace "\n" ",")) }}
{{- include "incumbent.keyVariable"
    (list "incumbent.kubernetes.application-service" (include "incumbent.applicationService" .)) }}
{{- end }}
{{- if eq .Values.incumbent.routing "endpointslice" }}
{{- $ports := list }}
{{- range include "incumbent.applicationPorts" . | fromJsonArray }}
{{- $ports = append $ports (printf "%s=%v/%s" .name .podPort .protocol | trimSuffix "/TCP") }}
{{- end }}
{{- include "incumbent.keyVariable" (list "incumbent.kubernetes.application-ports" (join "," $ports)) }}
{{- end }}
{{- end -}}

{{- /* Grants the instances' Role. Takes a list: the root context and the name of the pods' ServiceAccount. No subject in
     this chart names a namespace, so Kubernetes uses the RoleBinding's namespace wherever it is applied. */ -}}
{{- define "incumbent.roleBinding" -}}
{{- $root := index . 0 -}}
{{- $name := printf "%s-routing" (include "incumbent.fullname" $root) -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $root "instance") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ index . 1 | quote }}
{{- end -}}
