{{- /* Warnings about a wrapped command, for the release notes. */ -}}

{{- /* The public template for the NOTES.txt of an application's chart; see docs/kubernetes-applications.md. Helm renders
     a subchart's notes first, so they cannot see the workload. Takes a list: this chart's context, the workload as
     YAML before Incumbent is added, and any number of manifests with the application's Services. */ -}}
{{- define "incumbent.warnings" -}}
{{- $root := index . 0 -}}
{{- if and (include "incumbent.runContainer" $root) (index . 1 | fromYaml) -}}
{{- $workload := include "incumbent.inject" (list $root (index . 1 | fromYaml)) | fromYaml -}}
{{- $services := list -}}
{{- range regexSplit "(?m)^---" (slice . 2 | join "\n---\n") -1 -}}
{{- $object := fromYaml . -}}
{{- if eq (toString $object.kind) "Service" }}{{ $services = append $services $object }}{{ end -}}
{{- end -}}
{{- include "incumbent.volumeWarnings" $workload -}}
{{- include "incumbent.cpuWarning" (first $workload.spec.template.spec.containers) -}}
{{- include "incumbent.routeWarnings" (list $root $workload.spec.template $services) -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.warning" }}

{{ print "WARNING: " . | wrap 120 }}
{{- end -}}

{{- /* Takes the workload after Incumbent has been added. */ -}}
{{- define "incumbent.volumeWarnings" -}}
{{- $owners := dict -}}
{{- range .spec.volumeClaimTemplates }}{{ $_ := set $owners (toString (.metadata).name) "pod" }}{{ end -}}
{{- range .spec.template.spec.volumes -}}
{{- if .ephemeral }}{{ $_ := set $owners .name "pod" }}{{ else if .hostPath }}{{ $_ := set $owners .name "node" }}{{ end -}}
{{- end -}}
{{- range (first .spec.template.spec.containers).volumeMounts -}}
{{- if and (hasKey $owners .name) (not .readOnly) -}}
{{- include "incumbent.warning" (printf "Each %s has its own volume '%s', so the next leader will not see the files in %s. Keep the program's data in a database or on a ReadWriteMany volume." (get $owners .name) .name .mountPath) -}}
{{- end -}}
{{- end -}}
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
{{- $selectsLeader := hasKey $selector "incumbent.io/service" -}}
{{- if not $selectsPods -}}
{{- else if ternary $service.spec.publishNotReadyAddresses (not $selectsLeader) (eq $routing "readiness") -}}
{{- /* The proxy and the sidecars also listen on standbys. */ -}}
{{- $open := list -}}
{{- range $container := concat $template.spec.initContainers $template.spec.containers -}}
{{- range .ports -}}
{{- if or (ne $container.name $root.Values.run.container) (has (toString .containerPort) (list (include "incumbent.proxyPort" $root)
    (include "incumbent.port" (list $root "http")) (include "incumbent.port" (list $root "management")))) -}}
{{- $open = concat $open (list (toString .containerPort) (toString .name)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $service.spec.ports -}}
{{- if not (has (toString (default .port .targetPort)) $open) -}}
{{- include "incumbent.warning" (printf "The Service '%s' also sends its port %v to standbys, where nothing listens on it, so those connections fail. Use label routing, with 'incumbent.io/service: leader' in the Service's selector." $service.metadata.name .port) -}}
{{- end -}}
{{- end -}}
{{- else if and $selectsLeader (eq $routing "endpointslice") -}}
{{- include "incumbent.warning" (printf "The Service '%s' has no endpoints, because no pod gets the label 'incumbent.io/service' with endpointslice routing. Use label routing." $service.metadata.name) -}}
{{- end -}}
{{- end -}}
