{{- /* Determines which webhook paths are routed to all instances instead of only to the leader. The rules must match
     those by which a standby decides whether to store a webhook. Otherwise, senders would get rejections. */ -}}

{{- /* Returns the webhook sources as JSON: a map from the source name to its settings. Sources come from the values and
     from extraEnv. A setting whose value is loaded from a Secret or a ConfigMap is "?". A chart value takes precedence
     over extraEnv, because it is passed under the exact key. */ -}}
{{- define "incumbent.sources" -}}
{{- $sources := dict -}}
{{- range $name, $settings := .Values.incumbent.sources -}}
{{- $_ := set $sources (trimAll "\"" $name) (pick (default dict $settings) "scheme" "retries") -}}
{{- end -}}
{{- $variable := "^INCUMBENT_SOURCES_(.+)_(SCHEME|RETRIES)$" -}}
{{- range .Values.extraEnv -}}
{{- if regexMatch $variable .name -}}
{{- $uppercaseName := regexReplaceAll $variable .name "${1}" -}}
{{- $name := lower $uppercaseName -}}
{{- range $known, $_ := $sources -}}
{{- if eq (include "incumbent.variable" $known) $uppercaseName }}{{ $name = $known }}{{ end -}}
{{- end -}}
{{- $settings := default dict (get $sources $name) -}}
{{- $key := lower (regexReplaceAll $variable .name "${2}") -}}
{{- if not (hasKey $settings $key) -}}
{{- $_ := set $sources $name (set $settings $key (ternary "?" .value (hasKey . "valueFrom"))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $sources -}}
{{- end -}}

{{- /* Returns "yes", "no" or "unknown". Takes a list: the root context and the settings of a source. */ -}}
{{- define "incumbent.sourceRetries" -}}
{{- $providers := (index . 0).Files.Get "files/providers-with-retries.yaml" | fromYamlArray -}}
{{- $retries := get (index . 1) "retries" | toString | trim | lower -}}
{{- $scheme := get (index . 1) "scheme" | toString | trim -}}
{{- $unresolved := "^\\?$|\\$[({]" -}}
{{- if regexMatch $unresolved $retries -}}unknown
{{- else if has $retries (list "true" "1" "yes" "y" "on") -}}yes
{{- else if not (has $retries (list "" "<nil>")) -}}no
{{- else if regexMatch $unresolved $scheme -}}unknown
{{- else if has $scheme $providers -}}yes
{{- else -}}no
{{- end -}}
{{- end -}}

{{- /* Returns the paths on which a standby stores webhooks, as a JSON array. */ -}}
{{- define "incumbent.intakePaths" -}}
{{- $policy := include "incumbent.settingOrDefault" (list . "signals.standby-policy") -}}
{{- $paths := ternary (list "/signals") list (eq $policy "store") -}}
{{- range $name, $settings := include "incumbent.sources" . | fromJson -}}
{{- $retries := include "incumbent.sourceRetries" (list $ $settings) -}}
{{- if or (eq $policy "store") (and (eq $policy "retry") (eq $retries "no")) -}}
{{- $paths = append $paths (printf "/signals/%s" $name) -}}
{{- if eq $name "default" }}{{ $paths = append $paths "/signals" }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $paths | uniq | sortAlpha | toJson -}}
{{- end -}}
