{{- /* The ports of Incumbent, its proxy and the application. */ -}}

{{- /* Takes a list: the root context and "http" or "management". */ -}}
{{- define "incumbent.port" -}}
{{- get (index . 0).Values.ports (index . 1) | int -}}
{{- end -}}

{{- /* The name of a container port, at most 15 characters long. Takes the same list as incumbent.port. In an
     application's pod, the prefix keeps a Service with `targetPort: http` from reaching Incumbent. */ -}}
{{- define "incumbent.portName" -}}
{{- if include "incumbent.isGuest" (index . 0) -}}
{{- get (dict "http" "incumbent-http" "management" "incumbent-mgmt") (index . 1) -}}
{{- else -}}
{{- index . 1 -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.portEnv" -}}
{{- range $name, $default := dict "http" "8080" "management" "9000" }}
{{- $port := include "incumbent.port" (list $ $name) }}
{{- if ne $port $default }}{{ include "incumbent.keyVariable" (list (printf "quarkus.%s.port" $name) $port) }}{{ end }}
{{- end }}
{{- end -}}

{{- /* Returns nothing if the proxy is disabled. */ -}}
{{- define "incumbent.proxyPort" -}}
{{- include "incumbent.setting" (list . "proxy.port") -}}
{{- end -}}

{{- define "incumbent.proxyTargetPort" -}}
{{- with include "incumbent.setting" (list . "proxy.target") -}}
{{- regexFind "^http://[^/]+" . | regexFind ":[0-9]+$" | trimPrefix ":" | default "80" -}}
{{- end -}}
{{- end -}}

{{- /* Returns a non-empty string for the proxy's target. Takes a list: the root context and a container port. */ -}}
{{- define "incumbent.isProxyTarget" -}}
{{- if and (eq (toString (index . 1).containerPort) (include "incumbent.proxyTargetPort" (index . 0)))
    (eq (default "TCP" (index . 1).protocol) "TCP") }}yes{{ end -}}
{{- end -}}

{{- define "incumbent.podIpEnv" -}}
- name: INCUMBENT_POD_IP
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
{{- end -}}

{{- /* Provides the pod's IP address for the proxy's target, which a wrapped container has anyway. Also advertises it to
     the other proxies, unless the user has chosen an address. */ -}}
{{- define "incumbent.proxyAddressEnv" -}}
{{- if and (contains "$(INCUMBENT_POD_IP)" (include "incumbent.setting" (list . "proxy.target")))
    (not (include "incumbent.runContainer" .)) }}
{{ include "incumbent.podIpEnv" . }}
{{- end }}
{{- if and (include "incumbent.proxyPort" .) (not (include "incumbent.isConfigured" (list . "proxy.advertised-address"))) }}
- name: INCUMBENT_PROXY_ADVERTISED_ADDRESS
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
{{- end }}
{{- end -}}

{{- /* Returns the name of the application's Service, or nothing if there is none. */ -}}
{{- define "incumbent.applicationService" -}}
{{- if (.Values.applicationService).ports -}}
{{- .Values.applicationService.name | default (printf "%s-application" (include "incumbent.fullname" .)) -}}
{{- end -}}
{{- end -}}

{{- /* Returns applicationService.ports as JSON, each with its protocol, and with the number (podPort) and name
     (podPortName) of the port that receives its traffic. The name is the same with and without the proxy, so the
     Service reaches both old and new pods during an upgrade that enables or disables the proxy. */ -}}
{{- define "incumbent.applicationPorts" -}}
{{- $ports := list -}}
{{- range (.Values.applicationService).ports -}}
{{- $protocol := default "TCP" .protocol -}}
{{- $target := int .targetPort -}}
{{- $proxied := and (eq $protocol "TCP") (eq $target (include "incumbent.proxyTargetPort" $ | int)) -}}
{{- $name := printf "app-%s-%d" (lower $protocol) $target -}}
{{- /* A wrapped container may declare this port itself, and server-side apply rejects a second entry. */ -}}
{{- if and (include "incumbent.runContainer" $) (not $proxied) }}{{ $name = "" }}{{ end -}}
{{- $ports = append $ports (merge (dict "protocol" $protocol "podPortName" $name
    "podPort" (ternary (include "incumbent.proxyPort" $ | int) $target $proxied)) .) -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{- /* Returns the container ports that receive the application's traffic, as JSON. Incumbent's container declares
     the named ones, because older versions of Kubernetes do not resolve the port names of native sidecars. */ -}}
{{- define "incumbent.trafficPorts" -}}
{{- $ports := dict -}}
{{- with include "incumbent.proxyPort" . -}}
{{- $_ := set $ports (printf "%s/TCP" .) (dict "name" (default "incumbent-proxy" $.Values.ports.proxyName)
    "containerPort" (int .) "protocol" "TCP") -}}
{{- end -}}
{{- range include "incumbent.applicationPorts" . | fromJsonArray -}}
{{- $_ := set $ports (printf "%v/%s" .podPort .protocol)
    (dict "name" .podPortName "containerPort" .podPort "protocol" .protocol) -}}
{{- end -}}
{{- $sorted := list -}}
{{- range $ports }}{{ $sorted = append $sorted . }}{{ end -}}
{{- toJson $sorted -}}
{{- end -}}

{{- /* Returns the name that applicationService gives to the proxy's port, or nothing if it does not use the proxy. */ -}}
{{- define "incumbent.proxiedPortName" -}}
{{- $name := "" -}}
{{- range include "incumbent.applicationPorts" . | fromJsonArray -}}
{{- if ne (int .podPort) (int .targetPort) }}{{ $name = .podPortName }}{{ end -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- /* Moves a port name from the application to the proxy. A Service that targets this name then reaches both the pods
     without Incumbent and those with it, whatever the outcome of an upgrade. Takes a list: a copy of the root context,
     and the containers that run next to Incumbent. */ -}}
{{- define "incumbent.movePortNameToProxy" -}}
{{- $root := index . 0 -}}
{{- $name := default "" $root.Values.ports.proxyName -}}
{{- $automatic := and (include "incumbent.runContainer" $root) (not (include "incumbent.proxiedPortName" $root)) -}}
{{- range $container := index . 1 -}}
{{- range $port := .ports -}}
{{- $isTarget := include "incumbent.isProxyTarget" (list $root .) -}}
{{- if and $automatic $isTarget (not $name) }}{{ $name = default "" .name }}{{ end -}}
{{- if and $name (eq (toString .name) $name) -}}
{{- if not $isTarget -}}
{{- fail (printf "The proxy's port is named '%s', like port %v of the container '%s', which is not the port of incumbent.proxy.target. Correct the target, or set ports.proxyName to another name." $name .containerPort $container.name) -}}
{{- end -}}
{{- $_ := unset $port "name" -}}
{{- /* The container's probes and hooks must still reach the application. */ -}}
{{- range list $container.startupProbe $container.livenessProbe $container.readinessProbe
    ($container.lifecycle).postStart ($container.lifecycle).preStop | compact -}}
{{- range list .httpGet .tcpSocket | compact -}}
{{- if eq (toString .port) $name }}{{ $_ := set . "port" $port.containerPort }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range list "http" "management" -}}
{{- if eq $name (include "incumbent.portName" (list $root .)) -}}
{{- fail (printf "The proxy's port is named '%s', like another of Incumbent's ports. Set ports.proxyName to another name." $name) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root.Values "ports" (set $root.Values.ports "proxyName" $name) -}}
{{- end -}}

{{- define "incumbent.checkProxy" -}}
{{- $port := include "incumbent.proxyPort" . -}}
{{- $target := include "incumbent.setting" (list . "proxy.target") -}}
{{- range .Values.extraEnv -}}
{{- if has (include "incumbent.variable" .name) (list "INCUMBENT_PROXY_PORT" "INCUMBENT_PROXY_TARGET") -}}
{{- fail (printf "extraEnv sets %s, which determines how the chart routes the application's traffic. Set it as a chart value instead." .name) -}}
{{- end -}}
{{- end -}}
{{- if ne (empty $port) (empty $target) -}}
{{- fail "incumbent.proxy.port and incumbent.proxy.target must be set together, for example to 8081 and http://[$(INCUMBENT_POD_IP)]:3000." -}}
{{- end -}}
{{- if and $port (not (and (regexMatch "^[1-9][0-9]{0,4}$" $port) (le (int $port) 65535))) -}}
{{- fail (printf "incumbent.proxy.port is '%s'. Use a port number from 1 to 65535." $port) -}}
{{- end -}}
{{- if and $target (not (regexMatch "^http://[^/?#@]+/?$" $target)) -}}
{{- fail "incumbent.proxy.target must be an http:// URL with only a host and a port, such as http://[$(INCUMBENT_POD_IP)]:3000." -}}
{{- end -}}
{{- if and .Values.ports.proxyName (not $port) -}}
{{- fail "ports.proxyName is set without the proxy. Remove it, or set incumbent.proxy.port and incumbent.proxy.target." -}}
{{- end -}}
{{- with and .Values.ports.proxyName (include "incumbent.proxiedPortName" .) -}}
{{- fail (printf "ports.proxyName is set, but applicationService names the proxy's port '%s'. Remove ports.proxyName, and use that name in any Service of your own." .) -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkApplicationService" -}}
{{- $name := include "incumbent.applicationService" . -}}
{{- if and (.Values.applicationService).name (not $name) -}}
{{- fail "applicationService.name is set without applicationService.ports. List the application's ports." -}}
{{- end -}}
{{- range list "" "-instances" "-intake" -}}
{{- if eq $name (print (include "incumbent.fullname" $) .) -}}
{{- fail (printf "applicationService.name is '%s', which is the name of one of Incumbent's Services. Choose another name, or set fullnameOverride." $name) -}}
{{- end -}}
{{- end -}}
{{- $seen := list -}}
{{- range include "incumbent.applicationPorts" . | fromJsonArray -}}
{{- range list (printf "the name '%s'" .name) (printf "the port %v/%s" .port .protocol) -}}
{{- if has . $seen -}}
{{- fail (printf "applicationService.ports contains %s twice. Give each entry its own name and port." .) -}}
{{- end -}}
{{- $seen = append $seen . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Fails if two listeners in the pod need the same TCP port. Takes a list: the root context and the containers that
     run next to Incumbent. */ -}}
{{- define "incumbent.checkPortCollisions" -}}
{{- $root := index . 0 -}}
{{- $users := dict -}}
{{- if regexMatch `^http://(localhost|127\.0\.0\.1|\[::1]|\[?\$\(INCUMBENT_POD_IP\)]?)([:/]|$)`
    (include "incumbent.setting" (list $root "proxy.target")) -}}
{{- $_ := set $users (include "incumbent.proxyTargetPort" $root) "incumbent.proxy.target" -}}
{{- end -}}
{{- range include "incumbent.applicationPorts" $root | fromJsonArray -}}
{{- if eq .protocol "TCP" -}}
{{- $_ := set $users (toString .targetPort) "the application (a targetPort in applicationService.ports)" -}}
{{- end -}}
{{- end -}}
{{- range $container := index . 1 -}}
{{- range .ports -}}
{{- if eq (default "TCP" .protocol) "TCP" -}}
{{- $_ := set $users (toString .containerPort) (printf "the container '%s'" $container.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range list (list "ports.http" (include "incumbent.port" (list $root "http")))
    (list "ports.management" (include "incumbent.port" (list $root "management")))
    (list "incumbent.proxy.port" (include "incumbent.proxyPort" $root)) -}}
{{- if hasKey $users (last .) -}}
{{- fail (printf "%[1]s is %[2]s, but %[3]s also uses that port. Set %[1]s to a free port in Incumbent's values." (first .) (last .) (get $users (last .))) -}}
{{- end -}}
{{- $_ := set $users (last .) (first .) -}}
{{- end -}}
{{- end -}}
