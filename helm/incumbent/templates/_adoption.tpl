{{- /* Makes a group's first election wait for the pods from before Incumbent was added to the workload. */ -}}

{{- /* Returns a non-empty string if the instances check for such pods. The chart's own Deployment never has any. */ -}}
{{- define "incumbent.checksAdoption" -}}
{{- if and (include "incumbent.embedded" .) (ne (toString (.Values.adoptionCheck).enabled) "false") }}yes{{ end -}}
{{- end -}}

{{- /* Returns the selector of a workload in the syntax of a query. Takes the parsed workload. */ -}}
{{- define "incumbent.workloadSelector" -}}
{{- $terms := list -}}
{{- range $key, $value := (.spec.selector).matchLabels -}}
{{- $terms = append $terms (printf "%s=%v" $key $value) -}}
{{- end -}}
{{- range (.spec.selector).matchExpressions -}}
{{- if .values -}}
{{- $terms = append $terms (printf "%s %s (%s)" .key (lower .operator) (join "," .values)) -}}
{{- else -}}
{{- $terms = append $terms (print (ternary "" "!" (eq .operator "Exists")) .key) -}}
{{- end -}}
{{- end -}}
{{- join "," $terms -}}
{{- end -}}

{{- /* A Deployment scales its old pods before it replaces them. Only Helm can see the running one, so this check passes
     for a rendered manifest. Takes a list: the root context and the parsed workload. */ -}}
{{- define "incumbent.checkAdoptedReplicas" -}}
{{- $workload := index . 1 -}}
{{- if and (index . 0).Release.IsUpgrade (eq $workload.kind "Deployment") -}}
{{- with lookup "apps/v1" "Deployment" (index . 0).Release.Namespace $workload.metadata.name -}}
{{- $running := int .spec.replicas -}}
{{- if and (not (hasKey .spec.template.metadata.labels "incumbent.io/routing"))
    (gt $running 0) (gt (int $workload.spec.replicas) $running) -}}
{{- fail (printf "This upgrade adds Incumbent to %s and raises its replicas from %d to %d, so Kubernetes would start another copy without Incumbent. Upgrade with %[2]d first, and raise the number once the old pods are gone." .metadata.name $running (int $workload.spec.replicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
