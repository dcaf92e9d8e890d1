{{- /* Validation for _workload.tpl. Each error names the problem and how to fix it. */ -}}

{{- define "incumbent.checkWorkloadArguments" -}}
{{- if not (and (kindIs "slice" .) (eq (len .) 2) (kindIs "map" (first .)) ((first .).Values).leaseStore
    (kindIs "string" (last .))) -}}
{{- fail "incumbent.workload takes the subchart and a manifest: (list .Subcharts.incumbent (include \"NAME\" .)). If the dependency has an alias, use .Subcharts.ALIAS." -}}
{{- end -}}
{{- if not (include "incumbent.embedded" (first .)) -}}
{{- fail (printf "incumbent.workload is used, but Incumbent's own Deployment would compete for leadership with your application. Set %s.deployment.enabled=false." (first .).Chart.Name) -}}
{{- end -}}
{{- /* fromYaml would silently drop all documents but the first. */ -}}
{{- $documents := list -}}
{{- range regexSplit "(?m)^---" (last .) -1 }}{{ $documents = append $documents (fromYaml .) }}{{ end -}}
{{- if not (deepEqual (compact $documents) (compact (list (fromYaml (last .))))) -}}
{{- fail "incumbent.workload takes one valid YAML document. Move other objects and the --- separators out of the define block." -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the root context and the parsed workload of an application's chart. */ -}}
{{- define "incumbent.checkWorkload" -}}
{{- $root := index . 0 -}}
{{- $workload := index . 1 -}}
{{- with $workload.Error -}}
{{- fail (printf "incumbent.workload cannot parse the manifest: %s" .) -}}
{{- end -}}
{{- if not (and (has $workload.kind (list "Deployment" "StatefulSet")) ($workload.metadata).name
    ((($workload.spec).template).spec).containers) -}}
{{- fail (printf "incumbent.workload takes a Deployment or StatefulSet with a name and at least one container. Check the manifest of kind '%v'." $workload.kind) -}}
{{- end -}}
{{- $name := toString $workload.metadata.name -}}
{{- if ne (toString (default $root.Release.Namespace $workload.metadata.namespace)) $root.Release.Namespace -}}
{{- fail (printf "%s is in the namespace '%v', but Incumbent's Services and Role are in '%s'. Install the release in the workload's namespace." $name $workload.metadata.namespace $root.Release.Namespace) -}}
{{- end -}}
{{- if and (eq $name (include "incumbent.fullname" $root)) (not $root.Values.fullnameOverride) -}}
{{- fail (printf "Your chart and Incumbent both name their resources '%s'. Set %s.fullnameOverride to another name." $name $root.Chart.Name) -}}
{{- end -}}
{{- if ne $name (default $name $root.workloadName) -}}
{{- fail (printf "incumbent.workload is used for both %s and %s, which would share one leader. Add the dependency once per workload, each with its own alias and incumbent.election.group." $root.workloadName $name) -}}
{{- end -}}
{{- $_ := set $root "workloadName" $name -}}
{{- end -}}

{{- /* Rejects the application's writable volumes that the next leader would not see. Takes a list: the root context, and
     the workload before Incumbent is added. */ -}}
{{- define "incumbent.checkVolumes" -}}
{{- $values := (index . 0).Values -}}
{{- $spec := (index . 1).spec -}}
{{- $pod := $spec.template.spec -}}
{{- $owners := dict -}}
{{- range $spec.volumeClaimTemplates }}{{ $_ := set $owners (toString (.metadata).name) "pod" }}{{ end -}}
{{- range concat (default list $pod.volumes) (default list $values.extraVolumes) -}}
{{- if .ephemeral }}{{ $_ := set $owners .name "pod" }}{{ end -}}
{{- if and .hostPath (not (has .hostPath.type (list "Socket" "CharDevice"))) }}{{ $_ := set $owners .name "node" }}{{ end -}}
{{- end -}}
{{- range $values.perPodVolumes }}{{ $_ := unset $owners . }}{{ end -}}
{{- $containers := concat (default list $pod.containers) (default list $values.applicationContainers) -}}
{{- range $pod.initContainers }}{{ if .restartPolicy }}{{ $containers = append $containers . }}{{ end }}{{ end -}}
{{- range $container := $containers -}}
{{- range concat (default list .volumeMounts) (default list .volumeDevices) -}}
{{- if and (hasKey $owners .name) (not .readOnly) -}}
{{- fail (printf "Each %s has its own volume '%[2]s', so the next leader would not see what the container '%[3]s' writes to %[4]s. Keep that data in a database or on a ReadWriteMany volume. If the next leader does not need it, add '%[2]s' to perPodVolumes in Incumbent's values." (get $owners .name) .name $container.name (default .devicePath .mountPath)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Takes the pod spec after Incumbent has been added. */ -}}
{{- define "incumbent.checkInjectedPod" -}}
{{- range $kind, $items := dict "container" (concat (default list .initContainers) .containers) "volume" .volumes -}}
{{- $seen := list -}}
{{- range $items -}}
{{- if has .name $seen -}}
{{- fail (printf "The pod has two %[1]ss named '%[2]s'. Rename your %[1]s." $kind .name) -}}
{{- end -}}
{{- $seen = append $seen .name -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list: the names of the application's containers, containerOrder and run.container. */ -}}
{{- define "incumbent.checkContainerNames" -}}
{{- $names := index . 0 -}}
{{- $order := index . 1 -}}
{{- $wrapped := index . 2 -}}
{{- range $value, $chosen := dict "containerOrder" $order "run.container" (compact (list $wrapped)) -}}
{{- range $chosen -}}
{{- if not (has . $names) -}}
{{- fail (printf "%s names '%s', but the application's containers are [%s]. Use a name from your workload's containers or from applicationContainers." $value . (join ", " $names)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and (has $wrapped $order) (ne $wrapped (last $order)) -}}
{{- fail (printf "containerOrder lists a container after '%s', but run.container always starts last. Remove '%[1]s' from the list." $wrapped) -}}
{{- end -}}
{{- end -}}
