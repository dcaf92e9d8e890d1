{{- /* Looks up Incumbent's settings in .Values.incumbent. */ -}}

{{- /* Returns a setting as text, or nothing if it is not set. Takes a list: the root context and a name such as
     "election.ttl". */ -}}
{{- define "incumbent.setting" -}}
{{- $path := splitList "." (index . 1) -}}
{{- $value := get (default dict (get (index . 0).Values.incumbent (first $path))) (last $path) -}}
{{- if not (kindIs "invalid" $value) }}{{ include "incumbent.scalar" $value }}{{ end -}}
{{- end -}}

{{- /* Returns a non-empty string if a value or extraEnv provides a setting. Takes the same list. */ -}}
{{- define "incumbent.isConfigured" -}}
{{- include "incumbent.setting" . -}}
{{- $variable := include "incumbent.variable" (print "incumbent." (index . 1)) -}}
{{- range (index . 0).Values.extraEnv }}{{ if eq (include "incumbent.variable" .name) $variable }}yes{{ end }}{{ end -}}
{{- end -}}

{{- /* The chart's defaults for settings that are empty in values.yaml. The step-down delay is needed only with label
     routing: with readiness routing the leader waits for the next probe anyway, and with endpointslice routing a pod
     deletion changes no endpoints. */ -}}
{{- define "incumbent.defaults" -}}
shutdown.drain-delay: 3s
shutdown.step-down-delay: {{ ternary "1500ms" "0s" (eq .Values.incumbent.routing "label") }}
signals.standby-policy: retry
{{- end -}}

{{- /* Like incumbent.setting, but falls back to the chart's default. */ -}}
{{- define "incumbent.settingOrDefault" -}}
{{- include "incumbent.setting" . | default (get (include "incumbent.defaults" (index . 0) | fromYaml) (index . 1)) -}}
{{- end -}}

{{- define "incumbent.defaultsEnv" -}}
{{- range $name, $default := include "incumbent.defaults" . | fromYaml }}
{{- if not (include "incumbent.setting" (list $ $name)) }}
{{- include "incumbent.keyVariable" (list (print "incumbent." $name) $default) }}
{{- end }}
{{- end }}
{{- end -}}
