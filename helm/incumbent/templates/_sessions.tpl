{{- /* Shares incumbent.application.socket with the application's containers. */ -}}

{{- define "incumbent.socket" -}}
{{- include "incumbent.setting" (list . "application.socket") -}}
{{- end -}}

{{- /* Renders the application's containers as JSON, with the socket's directory and the variable that the clients read.
     Connecting to a socket works on a read-only mount, which protects the instance's other files. Takes a list: the
     root context and the containers. */ -}}
{{- define "incumbent.withSocket" -}}
{{- $socket := include "incumbent.socket" (index . 0) -}}
{{- $containers := deepCopy (default list (index . 1)) -}}
{{- if $socket -}}
{{- $mount := dict "name" (print (include "incumbent.prefix" (index . 0)) "runtime-directory")
    "mountPath" "/run/incumbent" "readOnly" true -}}
{{- $variable := dict "name" "INCUMBENT_APPLICATION_SOCKET" "value" $socket -}}
{{- range $container := $containers -}}
{{- $_ := set $container "volumeMounts" (append (default list $container.volumeMounts) $mount) -}}
{{- $env := list $variable -}}
{{- range $container.env }}{{ if ne .name $variable.name }}{{ $env = append $env . }}{{ end }}{{ end -}}
{{- $_ := set $container "env" $env -}}
{{- end -}}
{{- end -}}
{{- toJson $containers -}}
{{- end -}}

{{- /* The socket gets the volume's group, and Kubernetes adds that group to every container of the pod. If the cluster
     assigns the user, as OpenShift does, it also assigns this group. */ -}}
{{- define "incumbent.socketGroup" -}}
{{- if and (include "incumbent.socket" .) .Values.podSecurity.runAsUser -}}
{{ int64 .Values.podSecurity.runAsUser }}
{{- end -}}
{{- end -}}

{{- /* The longest that a handover waits for a session, in seconds: the stop timeout plus one validity period, which is
     shorter than the TTL. */ -}}
{{- define "incumbent.sessionStopSeconds" -}}
{{- if include "incumbent.socket" . -}}
{{- include "incumbent.totalSeconds" (list . (dict "application.stop-timeout" "10s" "election.ttl" "9s")) -}}
{{- end -}}
{{- end -}}
