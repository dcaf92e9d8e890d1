{{- /* Shares incumbent.application.socket with the application's containers. */ -}}

{{- define "incumbent.socket" -}}
{{- include "incumbent.setting" (list . "application.socket") -}}
{{- end -}}

{{- /* Renders the application's containers as JSON, with the socket's directory and the variable that the clients read.
     Connecting to a socket works on a read-only mount, which protects the instance's other files. */ -}}
{{- define "incumbent.applicationContainers" -}}
{{- $socket := include "incumbent.socket" . -}}
{{- $containers := deepCopy (default list .Values.applicationContainers) -}}
{{- if $socket -}}
{{- $mount := dict "name" "runtime-directory" "mountPath" "/run/incumbent" "readOnly" true -}}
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
fsGroup: {{ int64 .Values.podSecurity.runAsUser }}
{{- end -}}
{{- end -}}

{{- /* The longest that a handover waits for a session, in seconds: the stop timeout plus one validity period, which is
     shorter than the TTL. */ -}}
{{- define "incumbent.sessionStopSeconds" -}}
{{- $total := 0 -}}
{{- if include "incumbent.socket" . -}}
{{- range $name, $default := dict "application.stop-timeout" "10s" "election.ttl" "9s" -}}
{{- $duration := include "incumbent.setting" (list $ $name) | default $default -}}
{{- if not (regexMatch "^[0-9]+(ms|s|m|h|d)$" $duration) -}}
{{- fail (printf "incumbent.%s is '%s'. Use a whole number with a unit, such as 30s, so that the chart can compute the termination grace period." $name $duration) -}}
{{- end -}}
{{- $total = add $total (include "incumbent.seconds" $duration) -}}
{{- end -}}
{{- end -}}
{{- $total -}}
{{- end -}}
