{{- /* Translates the probes of a wrapped container for `incumbent run`. Omitted fields get Kubernetes' defaults. */ -}}

{{- /* Returns the options as JSON. Takes a list: the root context and the container. */ -}}
{{- define "incumbent.probeOptions" -}}
{{- $root := index . 0 -}}
{{- $container := index . 1 -}}
{{- $options := list -}}
{{- range $kind := list "startup" "liveness" "readiness" -}}
{{- $probe := get $container (print $kind "Probe") -}}
{{- $replaced := and (eq $kind "liveness") (include "incumbent.isConfigured" (list $root "application.health-url")) -}}
{{- if and $probe (not $replaced) -}}
{{- $check := include "incumbent.probeHandler" (list $container (print $kind "Probe")) | fromJson -}}
{{- with default $check.httpGet $check.tcpSocket -}}
{{- if has .host (list "" "localhost" "127.0.0.1" "::1") -}}
{{- /* A container can listen on a port that it does not declare. */ -}}
{{- include "incumbent.checkPortCollisions"
    (list $root (list (dict "name" $container.name "ports" (list (dict "containerPort" .port))))) -}}
{{- end -}}
{{- end -}}
{{- /* Delaying another probe lengthens every failover, so only an open port, which proves little, justifies it. */ -}}
{{- if and $probe.initialDelaySeconds (or (eq $kind "liveness") $check.tcpSocket) -}}
{{- $_ := set $check "initialDelaySeconds" (int $probe.initialDelaySeconds) -}}
{{- end -}}
{{- if not (include "incumbent.isConfigured" (list $root "application.health-timeout")) -}}
{{- $_ := set $check "timeoutSeconds" (default 1 $probe.timeoutSeconds | int) -}}
{{- end -}}
{{- /* Kubernetes expands references in the command, and the pod's address must be the only one. */ -}}
{{- $json := toRawJson $check | replace "$" "$$" | replace `"host":""` `"host":"$(INCUMBENT_POD_IP)"` -}}
{{- $options = append $options (printf "--%s-probe=%s" $kind $json) -}}
{{- end -}}
{{- end -}}
{{- toJson $options -}}
{{- end -}}

{{- /* Returns a probe without its timing, as JSON. Takes a list: the container and the probe's field. */ -}}
{{- define "incumbent.probeHandler" -}}
{{- $container := index . 0 -}}
{{- $subject := printf "The %s of the container '%s'" (index . 1) $container.name -}}
{{- $probe := get $container (index . 1) -}}
{{- $types := list -}}
{{- range list "exec" "grpc" "httpGet" "tcpSocket" }}{{ if get $probe . }}{{ $types = append $types . }}{{ end }}{{ end -}}
{{- if ne (len $types) 1 -}}
{{- fail (printf "%s has %d handlers. Give it exactly one of httpGet, tcpSocket and exec, and set the others to null." $subject (len $types)) -}}
{{- end -}}
{{- $type := first $types -}}
{{- if eq $type "grpc" -}}
{{- fail (printf "%s uses grpc, which Incumbent cannot check. Use httpGet, tcpSocket, or exec with a client such as grpc_health_probe." $subject) -}}
{{- end -}}
{{- $fields := get (dict "exec" (list "command") "tcpSocket" (list "host" "port")
    "httpGet" (list "host" "port" "path" "scheme" "httpHeaders")) $type -}}
{{- $handler := dict -}}
{{- range $field, $value := get $probe $type -}}
{{- if not (has $field $fields) -}}
{{- fail (printf "%s sets %s.%s, which Incumbent does not support. Use only these fields: %s." $subject $type $field (join ", " $fields)) -}}
{{- end -}}
{{- if $value }}{{ $_ := set $handler $field $value }}{{ end -}}
{{- end -}}
{{- if eq $type "exec" -}}
{{- if not (kindIs "slice" $handler.command) -}}
{{- fail (printf "%s has no list in exec.command. List the program and its arguments." $subject) -}}
{{- end -}}
{{- $_ := set $handler "command" (include "incumbent.probeCommand" (list $container $handler.command) | fromJsonArray) -}}
{{- else -}}
{{- $port := toString (default "" $handler.port) -}}
{{- range $container.ports }}{{ if eq (toString .name) $port }}{{ $port = toString .containerPort }}{{ end }}{{ end -}}
{{- if or (lt (atoi $port) 1) (gt (atoi $port) 65535) -}}
{{- fail (printf "%s uses the port '%s'. Use a number from 1 to 65535, or a name from the container's ports." $subject $port) -}}
{{- end -}}
{{- if not (has (default "HTTP" $handler.scheme) (list "HTTP" "HTTPS")) -}}
{{- fail (printf "%s uses the scheme '%v'. Use HTTP or HTTPS." $subject $handler.scheme) -}}
{{- end -}}
{{- $_ := set (set $handler "port" (atoi $port)) "host" (default "" $handler.host) -}}
{{- end -}}
{{- toJson (dict $type $handler) -}}
{{- end -}}

{{- /* Expands an exec probe's command as the kubelet does, with only the literal values in the container's env, and
     returns it as JSON. Takes a list: the container and the command. */ -}}
{{- define "incumbent.probeCommand" -}}
{{- $values := dict "$$" "$" -}}
{{- range (index . 0).env }}{{ $_ := set $values (printf "$(%s)" .name) (default "" .value) }}{{ end -}}
{{- $command := list -}}
{{- range index . 1 -}}
{{- $command = append $command (include "incumbent.replaceReferences" (list (include "incumbent.scalar" .) $values)) -}}
{{- end -}}
{{- toJson $command -}}
{{- end -}}

{{- /* Fills in the incumbent.application settings that the user has not set. Takes a list: a copy of the root context,
     the container, and the pod's termination grace period. */ -}}
{{- define "incumbent.deriveTimings" -}}
{{- $root := index . 0 -}}
{{- $container := index . 1 -}}
{{- $derived := dict "stop-timeout" (max 1 (index . 2)) -}}
{{- with $container.livenessProbe -}}
{{- $_ := set $derived "health-interval" (default 10 .periodSeconds) -}}
{{- $_ := set $derived "health-timeout" (default 1 .timeoutSeconds) -}}
{{- $_ := set $derived "health-failure-threshold" (default 3 .failureThreshold) -}}
{{- end -}}
{{- with default $container.livenessProbe $container.startupProbe -}}
{{- $_ := set $derived "start-timeout"
    (add (default 0 .initialDelaySeconds) (mul (default 10 .periodSeconds) (default 3 .failureThreshold))) -}}
{{- end -}}
{{- $settings := default dict $root.Values.incumbent.application -}}
{{- range $name, $number := $derived -}}
{{- if not (include "incumbent.isConfigured" (list $root (print "application." $name))) -}}
{{- $unit := ternary "" "s" (eq $name "health-failure-threshold") -}}
{{- $maximum := ternary 1000 86400 (empty $unit) -}}
{{- if or (lt (int $number) 1) (gt (int $number) $maximum) -}}
{{- fail (printf "The container '%s' needs a %[2]s of %[3]d%[4]s, but Incumbent allows 1%[4]s to %[5]d%[4]s. Set incumbent.application.%[2]s." $container.name $name (int $number) $unit $maximum) -}}
{{- end -}}
{{- $_ := set $settings $name (printf "%d%s" (int $number) $unit) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root.Values.incumbent "application" $settings -}}
{{- end -}}
