{{- /* Mounts the certificates for the stores and for deliveries, sets the keys that refer to them, and adds the user's
     volumes. */ -}}

{{- define "incumbent.tlsEnv" -}}
{{- include "incumbent.databaseTlsEnv" (list . (and .Values.stores.tls.database.certificateKey "database")) }}
{{- with include "incumbent.redisTls" . | fromJson }}
{{- if and .secret .caKey }}
- name: INCUMBENT_REDIS_CA
  value: /etc/incumbent/tls/redis/ca.crt
{{- end }}
{{- if .certificateKey }}
- name: INCUMBENT_REDIS_CERTIFICATE
  value: /etc/incumbent/tls/redis/tls.crt
- name: INCUMBENT_REDIS_KEY
  value: /etc/incumbent/tls/redis/tls.key
{{- end }}
{{- end }}
{{- end -}}

{{- /* The migration Job presents its own client certificate if it has one, and otherwise that of the instances. */ -}}
{{- define "incumbent.migrateTlsEnv" -}}
{{- $directory := and .Values.stores.tls.database.certificateKey "database" -}}
{{- include "incumbent.databaseTlsEnv" (list . (ternary $directory "migrate" (empty .Values.migrate.tls.secret))) }}
{{- end -}}

{{- /* Takes a list: the root context, and the directory of the client certificate, which is empty if there is none. */ -}}
{{- define "incumbent.databaseTlsEnv" -}}
{{- $tls := (index . 0).Values.stores.tls.database -}}
{{- $directory := index . 1 -}}
{{- /* Each connection pool has its own TLS settings. */}}
{{- range list "" "COORDINATION_" "VERIFY_" "SETUP_" }}
{{- $prefix := printf "QUARKUS_DATASOURCE_%sJDBC_ADDITIONAL_JDBC_PROPERTIES" . }}
{{- if $tls.secret }}
- name: {{ $prefix }}_SSLMODE
  value: {{ $tls.mode }}
- name: {{ $prefix }}_SSLROOTCERT
  value: {{ ternary "system" "/etc/incumbent/tls/database/ca.crt" (empty $tls.caKey) }}
{{- end }}
{{- if $directory }}
- name: {{ $prefix }}_SSLCERT
  value: /etc/incumbent/tls/{{ $directory }}/tls.crt
- name: {{ $prefix }}_SSLKEY
  value: /etc/incumbent/tls/{{ $directory }}/tls.key
{{- end }}
{{- end }}
{{- end -}}

{{- define "incumbent.deliveryTlsEnv" -}}
{{- with .Values.deliveryTls }}
{{- if .secret }}
{{- if .caKey }}
- name: INCUMBENT_DELIVERY_CA
  value: /etc/incumbent/tls/delivery/ca.crt
{{- end }}
{{- if .certificateKey }}
- name: INCUMBENT_DELIVERY_CERTIFICATE
  value: /etc/incumbent/tls/delivery/tls.crt
- name: INCUMBENT_DELIVERY_KEY
  value: /etc/incumbent/tls/delivery/tls.key
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- /* Takes a map from directory names to TLS values. Maps each directory name to a Secret and to the files created
     from its keys. Other keys are not mounted. */ -}}
{{- define "incumbent.tlsFiles" -}}
{{- $files := dict -}}
{{- range $directory, $tls := . -}}
{{- $items := dict -}}
{{- range $file, $key := dict "ca.crt" $tls.caKey "tls.crt" $tls.certificateKey "tls.key" $tls.keyKey -}}
{{- if $key -}}{{- $_ := set $items $file $key -}}{{- end -}}
{{- end -}}
{{- if and $tls.secret $items -}}{{- $_ := set $files $directory (dict "secret" $tls.secret "items" $items) -}}{{- end -}}
{{- end -}}
{{- toJson $files -}}
{{- end -}}

{{- define "incumbent.instanceTlsFiles" -}}
{{- include "incumbent.tlsFiles" (dict "database" .Values.stores.tls.database
    "redis" (include "incumbent.redisTls" . | fromJson) "delivery" .Values.deliveryTls) -}}
{{- end -}}

{{- /* The migration Job gets no private key other than the one that it presents to PostgreSQL. */ -}}
{{- define "incumbent.migrateTlsFiles" -}}
{{- $database := .Values.stores.tls.database -}}
{{- if .Values.migrate.tls.secret -}}{{- $database = pick $database "secret" "caKey" -}}{{- end -}}
{{- include "incumbent.tlsFiles" (dict "database" $database "migrate" .Values.migrate.tls) -}}
{{- end -}}

{{- /* Takes a list: the root context, the files and, for an instance, the volume that survives container restarts.
     Never uses subPath, because such a file would not be updated when its Secret changes. */ -}}
{{- define "incumbent.mounts" -}}
{{- $prefix := include "incumbent.prefix" (index . 0) -}}
{{- $mounts := list -}}
{{- range $name, $_ := index . 1 -}}
{{- $mounts = append $mounts (dict "name" (print $prefix $name "-tls") "mountPath" (printf "/etc/incumbent/tls/%s" $name)
    "readOnly" true) -}}
{{- end -}}
{{- range slice . 2 -}}{{- $mounts = append $mounts
    (dict "name" (print $prefix .) "mountPath" "/run/incumbent") -}}{{- end -}}
{{- with concat $mounts (default list (index . 0).Values.extraVolumeMounts) }}
volumeMounts:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "incumbent.volumes" -}}
{{- $prefix := include "incumbent.prefix" (index . 0) -}}
{{- $volumes := list -}}
{{- range $name, $from := index . 1 -}}
{{- $items := list -}}
{{- range $file, $key := $from.items -}}{{- $items = append $items (dict "key" $key "path" $file) -}}{{- end -}}
{{- $volumes = append $volumes (dict "name" (print $prefix $name "-tls")
    "secret" (dict "secretName" $from.secret "items" $items)) -}}
{{- end -}}
{{- range slice . 2 -}}{{- $volumes = append $volumes
    (dict "name" (print $prefix .) "emptyDir" (dict "medium" "Memory" "sizeLimit" "1Mi")) -}}{{- end -}}
{{- with concat $volumes (default list (index . 0).Values.extraVolumes) }}
volumes:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}
