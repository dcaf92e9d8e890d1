{{- /* The container's environment variables. Settings are passed by value, and secrets by reference. */ -}}

{{- /* Converts a key to a variable name: incumbent.election.drain-timeout -> INCUMBENT_ELECTION_DRAIN_TIMEOUT */ -}}
{{- define "incumbent.variable" -}}
{{- . | upper | replace "." "_" | replace "-" "_" -}}
{{- end -}}

{{- /* Helm parses every number as a float. This keeps 10485760 from being rendered as 1.048576e+07. */ -}}
{{- define "incumbent.scalar" -}}
{{- if and (kindIs "float64" .) (eq (float64 (int64 .)) .) -}}{{ int64 . }}{{- else -}}{{ . }}{{- end -}}
{{- end -}}

{{- /* The name of the Secret that holds the secrets set as values. The suffix avoids overwriting a user's
     Secret. */ -}}
{{- define "incumbent.ownSecret" -}}
{{ include "incumbent.fullname" . }}-values
{{- end -}}

{{- /* Renders one variable that refers to a Secret, or nothing if it has no source. Takes a dict: variable, value
     (empty unless it was set as a value), ownSecret and ownKey (the chart's Secret), secret and key (the user's
     Secret), and optional. */ -}}
{{- define "incumbent.secretVariable" -}}
{{- if .value }}
- name: {{ .variable }}
  valueFrom:
    secretKeyRef:
      name: {{ .ownSecret }}
      key: {{ .ownKey }}
{{- else if and .secret .key }}
- name: {{ .variable }}
  valueFrom:
    secretKeyRef:
      name: {{ .secret | quote }}
      key: {{ .key | quote }}
      {{- if .optional }}
      optional: true
      {{- end }}
{{- end }}
{{- end -}}

{{- /* Returns the contents of the chart's Secret as JSON. */ -}}
{{- define "incumbent.ownSecretData" -}}
{{- $data := dict -}}
{{- if .Values.bundled.enabled -}}
{{- $password := include "incumbent.bundledPassword" . -}}
{{- $host := include "incumbent.fullname" . -}}
{{- $_ := set $data "databaseUrl" (printf "jdbc:postgresql://%s-postgresql:5432/incumbent" $host) -}}
{{- $_ := set $data "databaseUsername" "incumbent" -}}
{{- $_ := set $data "databasePassword" $password -}}
{{- $_ := set $data "redisHosts" (printf "redis://%s-redis:6379" $host) -}}
{{- $_ := set $data "redisPassword" $password -}}
{{- else -}}
{{- range $key := list "databaseUrl" "databaseUsername" "databasePassword" "redisHosts" "redisPassword" -}}
{{- with index $.Values.stores $key -}}{{- $_ := set $data $key . -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- if not (include "incumbent.providesRedis" .) -}}{{- $data = omit $data "redisHosts" "redisPassword" -}}{{- end -}}
{{- range $key := list "signalsSecrets" "signalsBearerTokens" "dispatchBearerTokens" "deliverySecrets" -}}
{{- with index $.Values.credentials $key -}}{{- $_ := set $data $key . -}}{{- end -}}
{{- end -}}
{{- toJson $data -}}
{{- end -}}

{{- define "incumbent.storeEnv" -}}
{{- $own := include "incumbent.ownSecretData" . | fromJson -}}
{{- $variables := dict "databaseUrl" "INCUMBENT_DATABASE_URL"
    "databaseUsername" "INCUMBENT_DATABASE_USERNAME" "databasePassword" "INCUMBENT_DATABASE_PASSWORD"
    "redisHosts" "INCUMBENT_REDIS_HOSTS" "redisPassword" "QUARKUS_REDIS_PASSWORD" -}}
{{- if not (include "incumbent.usesRedis" .) }}
{{- $variables = omit $variables "redisHosts" "redisPassword" }}
{{- include "incumbent.keyVariable" (list "incumbent.election.lease-store" "postgresql") }}
{{- end }}
{{- range $key, $variable := $variables }}
{{- include "incumbent.secretVariable" (dict "variable" $variable "value" (get $own $key)
    "ownSecret" (include "incumbent.ownSecret" $) "ownKey" $key "secret" $.Values.stores.existingSecret
    "key" (index $.Values.stores.secretKeys $key) "optional" (eq $key "redisPassword")) }}
{{- end }}
{{- end -}}

{{- /* Refers only to the credentials that are in use, so that a Secret can omit the other keys. */ -}}
{{- define "incumbent.credentialEnv" -}}
{{- $own := include "incumbent.ownSecretData" . | fromJson -}}
{{- $used := dict "deliverySecrets" "INCUMBENT_DELIVERY_SECRETS" -}}
{{- if eq .Values.incumbent.signals.authentication "standard-webhooks" }}{{ $_ := set $used "signalsSecrets" "INCUMBENT_SIGNALS_SECRETS" }}{{ end -}}
{{- if eq .Values.incumbent.signals.authentication "bearer" }}{{ $_ := set $used "signalsBearerTokens" "INCUMBENT_SIGNALS_BEARER_TOKENS" }}{{ end -}}
{{- if eq .Values.incumbent.dispatch.authentication "bearer" }}{{ $_ := set $used "dispatchBearerTokens" "INCUMBENT_DISPATCH_BEARER_TOKENS" }}{{ end -}}
{{- range $key, $variable := $used }}
{{- include "incumbent.secretVariable" (dict "variable" $variable "value" (get $own $key)
    "ownSecret" (include "incumbent.ownSecret" $) "ownKey" $key "secret" $.Values.credentials.existingSecret
    "key" (index $.Values.credentials.secretKeys $key) "optional" false) }}
{{- end }}
{{- end -}}

{{- /* Renders the settings that are not secrets. Routing is handled in _routing.tpl. The chart computes the defaults of
     election.group and schema.mode. */ -}}
{{- define "incumbent.keyEnv" -}}
{{- range $block, $keys := omit .Values.incumbent "routing" }}
{{- range $key, $value := $keys }}
{{- if and (or (eq $block "redis") (eq $key "redis-outage")) (not (include "incumbent.usesRedis" $)) }}{{ continue }}{{ end }}
{{- if and (eq $key "await-successor") $.omitsSuccessorWait }}{{ continue }}{{ end }}
{{- if kindIs "map" $value }}{{ include "incumbent.namedKeys"
    (list (printf "incumbent.%s.%s" $block $key) $value) }}{{ continue }}{{ end }}
{{- if and (eq $block "election") (eq $key "group") }}{{ $value = include "incumbent.group" $ }}{{ end }}
{{- if and (eq $block "schema") (eq $key "mode") }}{{ $value = include "incumbent.schemaMode" $ }}{{ end }}
{{- include "incumbent.keyVariable" (list (printf "incumbent.%s.%s" $block $key) $value) }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* Renders keys that contain a user-defined name. They keep their dotted form, because Incumbent could not recover
     the name from an uppercase variable. */ -}}
{{- define "incumbent.namedKeys" -}}
{{- $name := index . 0 -}}
{{- range $key, $value := index . 1 }}
- name: {{ printf "%s.%s" $name $key | quote }}
  value: {{ include "incumbent.scalar" $value | quote }}
{{- end }}
{{- end -}}

{{- define "incumbent.keyVariable" -}}
{{- if not (has (toString (index . 1)) (list "" "<nil>")) }}
- name: {{ include "incumbent.variable" (index . 0) }}
  value: {{ include "incumbent.scalar" (index . 1) | quote }}
{{- end }}
{{- end -}}

{{- define "incumbent.env" -}}
{{- include "incumbent.jvmEnv" . }}
{{- include "incumbent.portEnv" . }}
{{- include "incumbent.routingEnv" . }}
{{- include "incumbent.keyEnv" . }}
{{- include "incumbent.defaultsEnv" . }}
{{- if not (dig "instance" "runtime-directory" "" .Values.incumbent) }}
{{- include "incumbent.keyVariable" (list "incumbent.instance.runtime-directory" "/run/incumbent") }}
{{- end }}
{{- include "incumbent.storeEnv" . }}
{{- include "incumbent.credentialEnv" . }}
{{- include "incumbent.tlsEnv" . }}
{{- include "incumbent.deliveryTlsEnv" . }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}
