{{- /* Renamed settings. A value can be set under its current name or its former name. */ -}}

{{- /* Maps each current name to the former name. Both are relative to .Values.incumbent. */ -}}
{{- define "incumbent.formerNames" -}}
delivery.backoff-multiplier: delivery.retry-factor
delivery.breaker-initial-delay: delivery.breaker-first
delivery.breaker-max-delay: delivery.breaker-longest
delivery.initial-backoff: delivery.retry-first
delivery.max-backoff: delivery.retry-longest
election.renew-interval: election.heartbeat
election.renewals-per-consistency-check: election.check-every-beats
history.instance-retention: ledger.forget-after
history.retention: ledger.history-retention
http.header-timeout: http.head-timeout
instance.heartbeat-interval: ledger.sign-of-life-every
instance.stale-after: ledger.stale-after
query.timeout: observe.timeout
schema.initial-backoff: schema.retry-first
schema.lock-holder-idle-timeout: schema.holder-silence
schema.max-backoff: schema.retry-longest
schema.poll-interval: schema.watch-every
shutdown.drain-delay: shutdown.answer-on
shutdown.step-down-delay: shutdown.lead-on
signals.batch-size: signals.group-size
signals.standby-policy: signals.follower-policy
{{- end -}}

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

{{- /* Like incumbent.setting, but falls back to the former name. */ -}}
{{- define "incumbent.renamedSetting" -}}
{{- $formerName := get (include "incumbent.formerNames" . | fromYaml) (index . 1) -}}
{{- include "incumbent.setting" . | default (include "incumbent.setting" (list (index . 0) $formerName)) -}}
{{- end -}}

{{- /* The defaults of renamed settings are here and not in values.yaml, where they would conflict with a value that the
     user sets under the other name. The step-down delay is needed only with label routing: with readiness routing the
     leader waits for the next probe anyway, and with endpointslice routing a pod deletion changes no endpoints. */ -}}
{{- define "incumbent.renamedDefaults" -}}
shutdown.drain-delay: 3s
shutdown.step-down-delay: {{ ternary "1500ms" "0s" (eq .Values.incumbent.routing "label") }}
signals.standby-policy: retry
{{- end -}}

{{- /* Like incumbent.renamedSetting, but falls back to the chart's default. */ -}}
{{- define "incumbent.renamedSettingOrDefault" -}}
{{- $default := get (include "incumbent.renamedDefaults" (index . 0) | fromYaml) (index . 1) -}}
{{- include "incumbent.renamedSetting" . | default $default -}}
{{- end -}}

{{- /* Passes the defaults under their former names, which every version of the image accepts. */ -}}
{{- define "incumbent.renamedDefaultsEnv" -}}
{{- $formerNames := include "incumbent.formerNames" . | fromYaml -}}
{{- range $name, $default := include "incumbent.renamedDefaults" . | fromYaml }}
{{- if not (include "incumbent.renamedSetting" (list $ $name)) }}
{{- include "incumbent.keyVariable" (list (printf "incumbent.%s" (get $formerNames $name)) $default) }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "incumbent.checkAliases" -}}
{{- $defaults := include "incumbent.renamedDefaults" . | fromYaml -}}
{{- range $name, $formerName := include "incumbent.formerNames" . | fromYaml -}}
{{- $current := include "incumbent.setting" (list $ $name) -}}
{{- $former := include "incumbent.setting" (list $ $formerName) -}}
{{- if and $current $former (ne $current $former) -}}
{{- fail (printf "incumbent.%s ('%s') and incumbent.%s ('%s') are two names for the same setting, but their values differ. Remove incumbent.%s, which is the former name." $name $current $formerName $former $formerName) -}}
{{- end -}}
{{- if or $current $former (hasKey $defaults $name) -}}
{{- $variables := list (include "incumbent.variable" (printf "incumbent.%s" $name))
    (include "incumbent.variable" (printf "incumbent.%s" $formerName)) -}}
{{- range $.Values.extraEnv -}}
{{- if has .name $variables -}}
{{- fail (printf "extraEnv sets %s, which is already set. Use the value incumbent.%s instead." .name $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
