{{- /* Runs the command of one container under `incumbent run`, so that the pod needs no Incumbent container. */ -}}

{{- /* Returns the name of the wrapped container, or nothing if there is none. */ -}}
{{- define "incumbent.runContainer" -}}
{{- default "" (.Values.run).container -}}
{{- end -}}

{{- /* Takes a list: a copy of the root context, the pod spec, and the container to wrap. */ -}}
{{- define "incumbent.injectRun" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 1 -}}
{{- $container := index . 2 -}}
{{- include "incumbent.checkWrappable" (list $root $container) -}}
{{- /* The options depend on which settings the user has set, so they come before the derived settings. */ -}}
{{- $probes := include "incumbent.probeOptions" (list $root $container) | fromJsonArray -}}
{{- include "incumbent.deriveTimings" (list $root $container $pod.terminationGracePeriodSeconds) -}}
{{- include "incumbent.deriveWaitTimeout" $root -}}
{{- include "incumbent.injectInstance" (list $root $pod) -}}
{{- $instance := first $pod.containers -}}
{{- include "incumbent.wrap" (list $root $container $instance $probes) -}}
{{- $_ := set $pod "containers" (list $container) -}}
{{- $_ := set $pod "initContainers" (append (default list $pod.initContainers)
    (include "incumbent.copyContainer" (list $container $instance) | fromYaml)) -}}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "incumbent-binary" "emptyDir" dict)) -}}
{{- end -}}

{{- /* In a handover, new requests wait for the open ones, for the program to stop, and for its successor to start. The
     setting allows at most an hour. Takes a copy of the root context. */ -}}
{{- define "incumbent.deriveWaitTimeout" -}}
{{- if and (include "incumbent.proxyPort" .) (not (include "incumbent.isConfigured" (list . "proxy.wait-timeout"))) -}}
{{- $stop := include "incumbent.totalSeconds" (list . (dict "application.stop-timeout" "10s")) -}}
{{- $_ := set .Values.incumbent.proxy "wait-timeout" (add $stop $stop 30 | min 3600 | printf "%ds") -}}
{{- end -}}
{{- end -}}

{{- /* Merges Incumbent's container into the application's. Takes a list: the root context, the application's container,
     Incumbent's container, and the options for the probes. */ -}}
{{- define "incumbent.wrap" -}}
{{- $root := index . 0 -}}
{{- $container := index . 1 -}}
{{- $instance := index . 2 -}}
{{- $launcher := list "/.incumbent/incumbent" (printf "-Xmx%sm" (include "incumbent.heapMi" $root))
    "run" "--http" "--restart" "--kill-mode=mixed"
    (print "--stop-timeout=" (include "incumbent.setting" (list $root "application.stop-timeout"))) -}}
{{- $launcher = append $launcher (print "--exit-zero=" (default "failure" $root.Values.run.exitZero)) -}}
{{- if ne (toString $root.Values.run.exitOnFailure) "false" }}{{ $launcher = append $launcher "--exit-on-failure" }}{{ end -}}
{{- $_ := set $container "command"
    (concat $launcher (index . 3) (list "--") (default $container.command $root.Values.run.command)) -}}
{{- $additions := dict "env" (include "incumbent.runEnv" $instance.env | fromJsonArray) "ports" $instance.ports
    "volumeMounts" (append $instance.volumeMounts (dict "name" "incumbent-binary" "mountPath" "/.incumbent" "readOnly" true)) -}}
{{- include "incumbent.checkAdditions" (list $container $additions) -}}
{{- range $field, $items := $additions -}}
{{- $_ := set $container $field (concat (default list (get $container $field)) $items) -}}
{{- end -}}
{{- range $field, $probe := pick $instance "startupProbe" "livenessProbe" "readinessProbe" -}}
{{- $_ := set $container $field $probe -}}
{{- end -}}
{{- $_ := unset $container "restartPolicy" -}}
{{- include "incumbent.addResources" (list $container $instance.resources) -}}
{{- end -}}

{{- /* Takes Incumbent's variables, and returns them as JSON under names that `incumbent run` hides from the program. The
     stop timeout is passed as an option instead. */ -}}
{{- define "incumbent.runEnv" -}}
{{- $env := include "incumbent.podIpEnv" . | fromYamlArray -}}
{{- $renamed := dict -}}
{{- range . -}}
{{- if .value }}{{ $_ := set . "value" (include "incumbent.replaceReferences" (list .value $renamed)) }}{{ end -}}
{{- if hasPrefix "QUARKUS_" .name -}}
{{- $_ := set $renamed (printf "$(%s)" .name) (printf "$(INCUMBENT_%s)" .name) -}}
{{- $_ := set . "name" (print "INCUMBENT_" .name) -}}
{{- end -}}
{{- if ne .name "INCUMBENT_APPLICATION_STOP_TIMEOUT" }}{{ $env = append $env . }}{{ end -}}
{{- end -}}
{{- toJson $env -}}
{{- end -}}

{{- /* Replaces $(NAME) references and $$ escapes, which it finds as Kubernetes does. Takes a list: the text, and a map
     from references to their replacements. */ -}}
{{- define "incumbent.replaceReferences" -}}
{{- range regexFindAll `\$\$|\$\([^)]*\)|\$|[^$]+` (index . 0) -1 }}{{ dig . . (index $ 1) }}{{ end -}}
{{- end -}}

{{- /* The init container that delivers the binary. With the resources of the wrapped container, it changes neither the
     pod's QoS class nor its total. Takes a list: the wrapped container and Incumbent's container. */ -}}
{{- define "incumbent.copyContainer" -}}
name: incumbent-copy
{{ pick (index . 1) "image" "imagePullPolicy" "securityContext" | toYaml }}
args: [copy-to, /.incumbent]
volumeMounts: [{name: incumbent-binary, mountPath: /.incumbent}]
resources:
  {{- range $kind, $quantities := pick (index . 0).resources "requests" "limits" }}
  {{ $kind }}: {{ pick (default dict $quantities) "cpu" "memory" "ephemeral-storage" | toJson }}
  {{- end }}
{{- end -}}

{{- define "incumbent.checkRun" -}}
{{- if include "incumbent.runContainer" . -}}
{{- if ne (include "incumbent.runtime" .) "native" -}}
{{- fail "run.container needs Incumbent's native image, whose binary runs in your container. Use that image, and remove image.runtime." -}}
{{- end -}}
{{- if include "incumbent.isConfigured" (list . "application.socket") -}}
{{- fail "run.container and incumbent.application.socket are both set, but a wrapped command cannot attach a session. Remove one of them." -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- if not (regexMatch `^(INCUMBENT_|QUARKUS_|incumbent\.)` .name) -}}
{{- fail (printf "extraEnv sets %s, which would also reach the program of run.container. Remove it, or move it to that container's env." .name) -}}
{{- end -}}
{{- if eq .name "INCUMBENT_APPLICATION_STOP_TIMEOUT" -}}
{{- fail (printf "extraEnv sets %s, which determines the termination grace period. Set the value incumbent.application.stop-timeout instead." .name) -}}
{{- end -}}
{{- end -}}
{{- else if (.Values.run).command -}}
{{- fail "run.command is set without run.container. Name the container that runs the command." -}}
{{- else if (.Values.run).exitOnFailure -}}
{{- fail "run.exitOnFailure is set without run.container. Name the container that runs the command." -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the root context and the application's container. */ -}}
{{- define "incumbent.checkWrappable" -}}
{{- $container := index . 1 -}}
{{- if not (or (index . 0).Values.run.command $container.command) -}}
{{- fail (printf "The container '%s' has no command, and Helm cannot read it from the image. Set run.command to the image's entrypoint, followed by its Cmd unless the container has args. To look them up, run: docker image inspect --format '{{json .Config.Entrypoint}} {{json .Config.Cmd}}' %v" $container.name $container.image) -}}
{{- end -}}
{{- range $name, $hook := pick (default dict $container.lifecycle) "postStart" "preStop" -}}
{{- if and $hook (not (or ($hook).sleep
    (regexMatch `^(\S*sh -c )?(\S*/)?sleep [0-9.]+s?$` (join " " (($hook).exec).command | trim)))) -}}
{{- fail (printf "The container '%s' has a %s hook, which Kubernetes would also run on standbys, and not when leadership changes. Remove the hook, or move its work into a script in run.command. Only a hook that sleeps can stay." $container.name $name) -}}
{{- end -}}
{{- end -}}
{{- range $container.env -}}
{{- if hasPrefix "incumbent" (lower .name) }}{{ include "incumbent.checkVariables" (list .) }}{{ end -}}
{{- end -}}
{{- if or $container.stdin $container.tty -}}
{{- fail (printf "The container '%s' sets stdin or tty, but a wrapped program has no input or terminal. Remove both, and run the program in its noninteractive mode." $container.name) -}}
{{- end -}}
{{- range $container.ports -}}
{{- if and .hostPort (include "incumbent.isProxyTarget" (list (index $ 0) .)) -}}
{{- fail (printf "The container '%s' has the hostPort %v, which bypasses the proxy and is closed on standbys. Remove it, and use a NodePort or LoadBalancer Service." $container.name .hostPort) -}}
{{- end -}}
{{- end -}}
{{- if ne (default "SIGTERM" ($container.lifecycle).stopSignal) "SIGTERM" -}}
{{- fail (printf "The container '%s' sets lifecycle.stopSignal, but Incumbent stops the program with SIGTERM. Set it to SIGTERM, and translate the signal in a script in run.command if necessary." $container.name) -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the application's container, and the lists that Incumbent adds to it. */ -}}
{{- define "incumbent.checkAdditions" -}}
{{- $container := index . 0 -}}
{{- range $field, $key := dict "env" "name" "ports" "name" "volumeMounts" "mountPath" -}}
{{- $taken := list -}}
{{- range get (index $ 1) $field }}{{ $taken = append $taken (get . $key | clean) }}{{ end -}}
{{- range default list (get $container $field) -}}
{{- if has (get . $key | toString | clean) $taken -}}
{{- fail (printf "The container '%s' has '%s' in its %s, and Incumbent's values add the same %s. Change or remove yours." $container.name (get . $key) $field $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
