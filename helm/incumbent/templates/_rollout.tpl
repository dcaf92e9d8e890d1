{{- /* How a workload replaces its pods. Each template takes a list: a copy of the root context, and the parsed
     workload. */ -}}

{{- define "incumbent.injectRollout" -}}
{{- $root := index . 0 -}}
{{- $workload := index . 1 -}}
{{- $spec := $workload.spec -}}
{{- $writesRoute := include "incumbent.writesRoute" $root -}}
{{- with $root.Values.minReadySeconds }}{{ $_ := set $spec "minReadySeconds" (int .) }}{{ end -}}
{{- if not $writesRoute -}}
{{- /* Only the leader is Ready, so Argo CD would otherwise show "Progressing" forever. */ -}}
{{- include "incumbent.addMetadata" (list $workload "annotations" (dict "argocd.argoproj.io/ignore-healthcheck" "true")) -}}
{{- end -}}
{{- if eq $workload.kind "StatefulSet" -}}
{{- include "incumbent.checkStatefulSet" . -}}
{{- else -}}
{{- if and $writesRoute (include "incumbent.checksUpgrade" .) (not $spec.minReadySeconds) -}}
{{- /* Helm runs the hook only after it has seen the new pods Ready, so they must not become active and crash first. */ -}}
{{- $_ := set $spec "minReadySeconds" 10 -}}
{{- end -}}
{{- $_ := set $spec "strategy" (include "incumbent.strategy" . | fromJson) -}}
{{- if and (eq $spec.strategy.type "Recreate") (gt (include "incumbent.successorSeconds" $root | int) 5) -}}
{{- /* No successor can start. Unlike 0s, Incumbent's default of 5 s still hands over to a running standby, which these
     pods need if the next upgrade is a rolling one. */ -}}
{{- $_ := set $root "omitsSuccessorWait" true -}}
{{- end -}}
{{- if not $writesRoute -}}
{{- /* The controller treats this value as "no deadline", which is needed because this rollout never completes. */ -}}
{{- $_ := set $spec "progressDeadlineSeconds" 2147483647 -}}
{{- else if not $spec.progressDeadlineSeconds -}}
{{- /* Five minutes more than a pod may take to become available. */ -}}
{{- $_ := set $spec "progressDeadlineSeconds"
    (add (include "incumbent.startupSeconds" $root) (default 0 $spec.minReadySeconds) 300) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Returns a Deployment's strategy as JSON. By default, all new pods become Ready before the first old pod stops, so
     leadership usually changes only once. With readiness routing, only one pod is ever Ready, so the controller must
     not wait for any. */ -}}
{{- define "incumbent.strategy" -}}
{{- $spec := (index . 1).spec -}}
{{- $writesRoute := include "incumbent.writesRoute" (index . 0) -}}
{{- $chosen := (index . 0).Values.strategy | default $spec.strategy | default dict -}}
{{- $type := default "RollingUpdate" $chosen.type -}}
{{- $strategy := dict "type" $type -}}
{{- if eq $type "RollingUpdate" -}}
{{- $limits := dict "maxSurge" "100%" "maxUnavailable" (ternary "100%" 0 (empty $writesRoute)) -}}
{{- range $name, $limit := $chosen.rollingUpdate -}}
{{- if not (kindIs "invalid" $limit) }}{{ $_ := set $limits $name $limit }}{{ end -}}
{{- end -}}
{{- $unavailable := toString $limits.maxUnavailable -}}
{{- if and (not $writesRoute) (ne $unavailable "100%") -}}
{{- fail (printf "strategy.rollingUpdate.maxUnavailable is %s, but with incumbent.routing=readiness only the leader is Ready, so a rollout can wait forever. Set it to 100%%, or use endpointslice routing." $unavailable) -}}
{{- end -}}
{{- if and (has $unavailable (list "0" "0%")) (has (toString $limits.maxSurge) (list "0" "0%")) -}}
{{- fail "strategy.rollingUpdate.maxSurge and maxUnavailable are both 0, so no pod could be replaced. Set maxUnavailable to 1." -}}
{{- end -}}
{{- $_ := set $strategy "rollingUpdate" $limits -}}
{{- end -}}
{{- toJson $strategy -}}
{{- end -}}

{{- define "incumbent.checkStatefulSet" -}}
{{- $spec := (index . 1).spec -}}
{{- if (index . 0).Values.strategy -}}
{{- fail "strategy applies only to a Deployment. Remove it, and set updateStrategy in the StatefulSet." -}}
{{- end -}}
{{- $ignoresReadiness := and (eq (toString $spec.podManagementPolicy) "Parallel")
    (eq (toString ($spec.updateStrategy).type) "OnDelete") -}}
{{- if not (or (include "incumbent.writesRoute" (index . 0)) $ignoresReadiness) -}}
{{- fail "A StatefulSet waits for each pod to become Ready, but with incumbent.routing=readiness only the leader is Ready. Use endpointslice routing, or set podManagementPolicy=Parallel and updateStrategy.type=OnDelete." -}}
{{- end -}}
{{- end -}}
