{{- /* Decides which parts of the release need Redis. Each condition returns "true" or an empty string. */ -}}

{{- /* Whether the pods of this revision use Redis. */ -}}
{{- define "incumbent.usesRedis" -}}
{{- if ne .Values.leaseStore "postgresql" -}}true{{- end -}}
{{- end -}}

{{- /* Whether the release provides what a pod needs to use Redis, even if only pods of the previous revision do. */ -}}
{{- define "incumbent.providesRedis" -}}
{{- if or (include "incumbent.usesRedis" .) .Values.keepRedis -}}true{{- end -}}
{{- end -}}

{{- /* Returns the port of each bundled store by name, as JSON. */ -}}
{{- define "incumbent.bundledPorts" -}}
{{- $ports := dict "postgresql" 5432 -}}
{{- if include "incumbent.providesRedis" . -}}{{- $_ := set $ports "redis" 6379 -}}{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{- /* Returns stores.tls.redis as JSON, or an empty object if the pods do not use Redis. */ -}}
{{- define "incumbent.redisTls" -}}
{{- ternary dict .Values.stores.tls.redis (empty (include "incumbent.usesRedis" .)) | toJson -}}
{{- end -}}
