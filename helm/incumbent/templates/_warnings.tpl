{{- /* Warnings about a wrapped command, for the release notes. */ -}}

{{- /* The public template for the NOTES.txt of an application's chart; see docs/reference/kubernetes-applications.md.
     Helm renders a subchart's notes first, so they cannot see the workload. Takes a list: this chart's context, the
     workload as YAML before Incumbent is added, and any number of manifests with the application's Services. */ -}}
{{- define "incumbent.warnings" -}}
{{- $root := index . 0 -}}
{{- if and (include "incumbent.runContainer" $root) (index . 1 | fromYaml) -}}
{{- $workload := include "incumbent.inject" (list $root (index . 1 | fromYaml)) | fromYaml -}}
{{- $services := list -}}
{{- range regexSplit "(?m)^---" (slice . 2 | join "\n---\n") -1 -}}
{{- $object := fromYaml . -}}
{{- /* The headless Service of a StatefulSet must include the standbys, for their DNS records. */ -}}
{{- if and (eq (toString $object.kind) "Service") (not (and (eq (toString $object.spec.clusterIP) "None")
    (eq (toString $object.metadata.name) (toString $workload.spec.serviceName)))) -}}
{{- $services = append $services $object -}}
{{- end -}}
{{- end -}}
{{- include "incumbent.cpuWarning" (first $workload.spec.template.spec.containers) -}}
{{- include "incumbent.routeWarnings" (list $root $workload.spec.template $services) -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.warning" }}

{{ print "WARNING: " . | wrap 120 }}
{{- end -}}

{{- /* The threshold is the one for cpu.limit. Takes the wrapped container. */ -}}
{{- define "incumbent.cpuWarning" -}}
{{- with ((.resources).limits).cpu -}}
{{- $cores := include "incumbent.quantity" . | float64 -}}
{{- if and (gt $cores 0.0) (lt $cores 0.5) -}}
{{- include "incumbent.warning" (printf "The container '%s' has a CPU limit of %v, including Incumbent's share. Below 500m, a busy program can make Incumbent miss lease renewals, which stops the program. Raise or remove the limit." $.name .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the root context, the pod template after Incumbent has been added, and the application's Services.
     With readiness routing, a Service normally routes only to the leader. */ -}}
{{- define "incumbent.routeWarnings" -}}
{{- $root := index . 0 -}}
{{- $template := index . 1 -}}
{{- range index . 2 }}{{ include "incumbent.serviceWarnings" (list $root $template .) }}{{ end -}}
{{- if and (include "incumbent.writesRoute" $root) (not (index . 2)) -}}
{{- $container := first $template.spec.containers -}}
{{- $routed := list (print (include "incumbent.proxyTargetPort" $root) "/TCP") -}}
{{- range list "http" "management" }}{{ $routed = append $routed (print (include "incumbent.port" (list $root .)) "/TCP") }}{{ end -}}
{{- range include "incumbent.trafficPorts" $root | fromJsonArray -}}
{{- $routed = append $routed (printf "%v/%s" .containerPort .protocol) -}}
{{- end -}}
{{- range $container.ports -}}
{{- $port := printf "%v/%s" .containerPort (default "TCP" .protocol) -}}
{{- if not (has $port $routed) -}}
{{- include "incumbent.warning" (printf "The port %s of the container '%s' is closed on standbys, and this chart does not route it to the leader. Add it to applicationService.ports, or use a Service that selects 'incumbent.io/service: leader' with label routing." $port $container.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the root context, the pod template and a Service, which may belong to another workload. */ -}}
{{- define "incumbent.serviceWarnings" -}}
{{- $root := index . 0 -}}
{{- $template := index . 1 -}}
{{- $service := index . 2 -}}
{{- $selector := default dict $service.spec.selector -}}
{{- $selectsPods := not (empty $selector) -}}
{{- range $key, $value := omit $selector "incumbent.io/service" -}}
{{- if ne (toString $value) (toString (get $template.metadata.labels $key)) }}{{ $selectsPods = false }}{{ end -}}
{{- end -}}
{{- $routing := $root.Values.incumbent.routing -}}
{{- $label := get $selector "incumbent.io/service" -}}
{{- $name := $service.metadata.name -}}
{{- if not $selectsPods -}}
{{- else if and $label (or (ne (toString $label) "leader") (eq $routing "endpointslice")) -}}
{{- include "incumbent.warning" (printf "The Service '%s' has no endpoints, because no pod gets the label 'incumbent.io/service: %v' with %s routing. Use label routing, and the value 'leader'." $name $label $routing) -}}
{{- else -}}
{{- $includesStandbys := ternary (not (empty $service.spec.publishNotReadyAddresses)) (not $label) (eq $routing "readiness") -}}
{{- range $service.spec.ports -}}
{{- $target := toString (default .port .targetPort) -}}
{{- if and $includesStandbys (include "incumbent.isProgramPort" (list $root $template.spec $target)) -}}
{{- include "incumbent.warning" (printf "The Service '%s' also sends its port %v to standbys, where nothing listens on it, so those connections fail. Use label routing, with 'incumbent.io/service: leader' in the Service's selector." $name .port) -}}
{{- else if and (eq $target (include "incumbent.proxyTargetPort" $root)) (eq (default "TCP" .protocol) "TCP") -}}
{{- include "incumbent.warning" (printf "The port %v of the Service '%s' bypasses the proxy, so requests fail in every change of leader. Set its targetPort to %s." .port $name (include "incumbent.proxyPort" $root)) -}}
{{- end -}}
{{- end -}}
{{- if and $label (eq $routing "label") (not $service.spec.publishNotReadyAddresses) -}}
{{- include "incumbent.warning" (printf "The Service '%s' has no endpoint while the leader's pod fails a probe. Set publishNotReadyAddresses to true." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Returns a non-empty string if only the wrapped program listens on a port. An undeclared port may belong to a
     sidecar, if there is one. Takes a list: the root context, the pod spec, and the port's name or number. */ -}}
{{- define "incumbent.isProgramPort" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 1 -}}
{{- $number := index . 2 -}}
{{- $result := true -}}
{{- range $pod.initContainers }}{{ if .restartPolicy }}{{ $result = false }}{{ end }}{{ end -}}
{{- range (first $pod.containers).ports -}}
{{- if has $number (list (toString .name) (toString .containerPort)) -}}
{{- $number = toString .containerPort -}}
{{- $result = true -}}
{{- end -}}
{{- end -}}
{{- if and $result (not (has $number (list (include "incumbent.proxyPort" $root) (include "incumbent.port" (list $root "http"))
    (include "incumbent.port" (list $root "management"))))) }}yes{{ end -}}
{{- end -}}
