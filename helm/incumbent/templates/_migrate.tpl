{{- /* The environment of the migration Job. */ -}}

{{- /* Returns the Job's secrets that were set as values, as JSON. */ -}}
{{- define "incumbent.migrateSecretData" -}}
{{- $data := dict -}}
{{- range $key := list "databaseUrl" "databaseUsername" "databasePassword" -}}
{{- with index $.Values.migrate $key -}}{{- $_ := set $data $key . -}}{{- end -}}
{{- end -}}
{{- if not (include "incumbent.migrateHas" (list . "databaseUrl")) -}}
{{- with .Values.stores.databaseUrl -}}{{- $_ := set $data "databaseUrl" . -}}{{- end -}}
{{- end -}}
{{- toJson $data -}}
{{- end -}}

{{- /* Returns "true" if the Job has its own URL, username or password. Takes a list: the root context and the key. */ -}}
{{- define "incumbent.migrateHas" -}}
{{- $values := (index . 0).Values.migrate -}}
{{- if or (index $values (index . 1)) (and $values.existingSecret (index $values.secretKeys (index . 1))) -}}true{{- end -}}
{{- end -}}

{{- /* Takes a list: the root context, the key and the name of the variable. */ -}}
{{- define "incumbent.migrateSecretVariable" -}}
{{- $root := index . 0 -}}
{{- $key := index . 1 -}}
{{- $usesInstanceUrl := and (eq $key "databaseUrl") (not (include "incumbent.migrateHas" (list $root $key))) -}}
{{- $source := ternary $root.Values.stores $root.Values.migrate $usesInstanceUrl -}}
{{- include "incumbent.secretVariable" (dict "variable" (index . 2)
    "value" (get (include "incumbent.migrateSecretData" $root | fromJson) $key)
    "ownSecret" (printf "%s-migrate" (include "incumbent.fullname" $root)) "ownKey" $key
    "secret" $source.existingSecret "key" (index $source.secretKeys $key) "optional" false) -}}
{{- end -}}

{{- /* Renders the owner's login, and disables each source of the instances' login that would take precedence. */ -}}
{{- define "incumbent.migrateLoginEnv" -}}
{{- include "incumbent.migrateSecretVariable" (list . "databaseUrl" "INCUMBENT_DATABASE_URL") }}
{{- include "incumbent.migrateSecretVariable" (list . "databaseUsername" "INCUMBENT_DATABASE_USERNAME") }}
{{- include "incumbent.migrateSecretVariable" (list . "databasePassword" "INCUMBENT_DATABASE_PASSWORD") }}
{{- if include "incumbent.migrateHas" (list . "databaseUsername") }}
- name: INCUMBENT_DATABASE_USERNAME_FILE
  value: ""
- name: INCUMBENT_DATABASE_PASSWORD_FILE
  value: ""
{{- end }}
{{- if include "incumbent.migrateHas" (list . "databaseUrl") }}
{{- include "incumbent.migrateSecretVariable" (list . "databaseUrl" "INCUMBENT_SCHEMA_DIRECT_URL") }}
{{- else if include "incumbent.migrateHas" (list . "databaseUsername") }}
- name: INCUMBENT_DATABASE_IGNORE_URL_CREDENTIALS
  value: "true"
{{- end }}
{{- end -}}

{{- /* The Job shares the instances' schema settings, and their election timings, which limit how long a migration may
     block the lease renewals of a running leader. Its own variables replace shared ones of the same name. */ -}}
{{- define "incumbent.migrateEnv" -}}
{{- $own := print (include "incumbent.jvmEnv" .)
    (include "incumbent.keyVariable" (list "incumbent.schema.give-up-after" .Values.migrate.giveUpAfter))
    (include "incumbent.migrateLoginEnv" .) (include "incumbent.migrateTlsEnv" .) | fromYamlArray -}}
{{- $ownNames := list -}}
{{- range $own -}}{{- $ownNames = append $ownNames .name -}}{{- end -}}
{{- $settings := "" -}}
{{- range $block, $keys := dict "schema" (omit .Values.incumbent.schema "mode")
    "election" (omit .Values.incumbent.election "group" "redis-outage" "database-outage" "database-outage-limit") -}}
{{- range $key, $value := $keys -}}
{{- $settings = print $settings (include "incumbent.keyVariable" (list (printf "incumbent.%s.%s" $block $key) $value)) -}}
{{- end -}}
{{- end -}}
{{- $shared := list -}}
{{- range concat (fromYamlArray $settings) (default list .Values.extraEnv) -}}
{{- if not (has .name $ownNames) -}}{{- $shared = append $shared . -}}{{- end -}}
{{- end -}}
{{- concat $shared $own | toYaml -}}
{{- end -}}
