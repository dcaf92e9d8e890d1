{{- /* Makes room for Incumbent in a wrapped container. */ -}}

{{- /* Raises the container's requests and limits, but never introduces a limit. Takes a list: the container and the
     resources of Incumbent's container. */ -}}
{{- define "incumbent.addResources" -}}
{{- $own := index . 1 -}}
{{- $resources := default dict (index . 0).resources -}}
{{- $requests := default dict $resources.requests -}}
{{- $limits := default dict $resources.limits -}}
{{- /* The volume with the binary counts toward the pod's ephemeral storage. */ -}}
{{- range $name, $amount := merge (dict "ephemeral-storage" "128Mi") $own.requests -}}
{{- $limit := get $limits $name | default 0 -}}
{{- $limited := include "incumbent.quantity" $limit | float64 -}}
{{- if $limited -}}
{{- $_ := set $limits $name (include "incumbent.sum" (list $name $limit (get $own.limits $name | default $amount))) -}}
{{- end -}}
{{- /* An omitted request defaults to the limit, which already includes Incumbent. */ -}}
{{- if or (not (kindIs "invalid" (index $requests $name))) (and (not $limited) (hasKey $own.requests $name)) -}}
{{- $_ := set $requests $name (include "incumbent.sum" (list $name (get $requests $name | default 0) $amount)) -}}
{{- if not $limited }}{{ $_ := unset $limits $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $_ := set (index . 0) "resources" (set $resources "requests" $requests) -}}
{{- end -}}

{{- /* Adds two quantities, rounding up to millicores or MiB. Takes a list: the resource's name and the quantities. */ -}}
{{- define "incumbent.sum" -}}
{{- $unit := ternary "m" "Mi" (eq (index . 0) "cpu") -}}
{{- $sum := addf (include "incumbent.quantity" (index . 1)) (include "incumbent.quantity" (index . 2)) -}}
{{- divf $sum (include "incumbent.quantity" (print "1" $unit)) | ceil | int64 }}{{ $unit -}}
{{- end -}}

{{- /* Converts a Kubernetes quantity, such as 0.5, 100m, 1.5Gi or 129e6, to a plain number. */ -}}
{{- define "incumbent.quantity" -}}
{{- $factors := dict "n" 1e-9 "u" 1e-6 "m" 1e-3 "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18
    "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 -}}
{{- $number := regexFind `^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+$)?` (toString .) -}}
{{- $factor := get $factors (trimPrefix $number (toString .)) -}}
{{- if not (and $number $factor) -}}
{{- fail (printf "The resources of run.container contain '%v'. Use a Kubernetes quantity, such as 500m or 256Mi." .) -}}
{{- end -}}
{{- mulf $number $factor -}}
{{- end -}}
