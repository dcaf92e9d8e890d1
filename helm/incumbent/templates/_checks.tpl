{{- /* Validation that the schema cannot express. Each error names the problem and how to fix it. */ -}}

{{- define "incumbent.checks" -}}
{{- if eq (toString .Values.enabled) "false" -}}
{{- fail (printf "enabled is false, but only a parent chart can disable this chart. Add 'condition: %s.enabled' to the dependency in its Chart.yaml." .Chart.Name) -}}
{{- end -}}
{{- include "incumbent.checkIdentity" . -}}
{{- include "incumbent.checkSecrets" . -}}
{{- include "incumbent.checkStores" . -}}
{{- include "incumbent.checkMigrate" . -}}
{{- include "incumbent.checkTls" . -}}
{{- include "incumbent.checkCredentials" . -}}
{{- include "incumbent.checkProxy" . -}}
{{- include "incumbent.checkApplicationService" . -}}
{{- include "incumbent.checkRun" . -}}
{{- include "incumbent.checkPods" . -}}
{{- include "incumbent.checkNetwork" . -}}
{{- end -}}

{{- define "incumbent.checkIdentity" -}}
{{- if hasKey .Values.incumbent.election "hostname" -}}
{{- fail "incumbent.election.hostname must not be set, because all pods would share it. Each instance uses its pod name." -}}
{{- end -}}
{{- if hasKey .Values.incumbent "kubernetes" -}}
{{- fail "incumbent.kubernetes.* must not be set, because the chart fills in these settings for each pod." -}}
{{- end -}}
{{- $group := include "incumbent.group" . -}}
{{- if not (regexMatch "^[A-Za-z0-9._-]+$" $group) -}}
{{- fail (printf "incumbent.election.group is '%s'. Use only letters, digits, dots, hyphens and underscores." $group) -}}
{{- end -}}
{{- if and (eq .Release.Namespace "default") (not .Values.incumbent.election.group) (not .Values.bundled.enabled) -}}
{{- $value := print (ternary "" (print .Chart.Name ".") .Chart.IsRoot) "incumbent.election.group" -}}
{{- fail (printf "%[1]s is required in the namespace 'default'. Helm also assumes that namespace if it renders without --namespace, so all copies of the manifests would share one group. If this release is already running, keep its current name with %[1]s=%[2]s, because a new name would elect a second leader. Otherwise, choose a name that is unique among the users of your stores, or pass --namespace." $value $group) -}}
{{- end -}}
{{- end -}}

{{- /* A setting that is passed by value appears in the workload as plain text. */ -}}
{{- define "incumbent.checkSecrets" -}}
{{- range $secret := list (list "database" "url" "stores.databaseUrl")
    (list "database" "username" "stores.databaseUsername")
    (list "database" "password" "stores.databasePassword") (list "redis" "hosts" "stores.redisHosts")
    (list "signals" "secrets" "credentials.signalsSecrets") (list "signals" "bearer-tokens" "credentials.signalsBearerTokens")
    (list "dispatch" "bearer-tokens" "credentials.dispatchBearerTokens")
    (list "delivery" "secrets" "credentials.deliverySecrets") -}}
{{- if hasKey (default dict (get $.Values.incumbent (index $secret 0))) (index $secret 1) -}}
{{- fail (printf "incumbent.%s.%s must not be set, because it would appear in the Deployment as plain text. Use a Secret, or %s for evaluation." (index $secret 0) (index $secret 1) (index $secret 2)) -}}
{{- end -}}
{{- end -}}
{{- include "incumbent.checkVariables"
    (concat (include "incumbent.keyEnv" . | fromYamlArray) (default list .Values.extraEnv)) -}}
{{- if regexMatch `-D(incumbent|quarkus)\.\S*(password|secrets?|authorization|tokens?)=` (toString .Values.jvmOptions) -}}
{{- fail "jvmOptions contains a secret, which would appear in the workload as plain text. Store it in a Secret, and load it with a secretKeyRef in extraEnv." -}}
{{- end -}}
{{- end -}}

{{- /* Takes a list of environment variables that Incumbent reads. */ -}}
{{- define "incumbent.checkVariables" -}}
{{- range . -}}
{{- $name := include "incumbent.variable" .name -}}
{{- $value := toString (default "" .value) -}}
{{- /* References to other variables are not secret themselves, also in a list or after a scheme such as Bearer. */ -}}
{{- $isSecret := and (not (regexMatch `^((\w+ )?\$\(\w+\)[, ]*)*$` $value))
    (regexMatch `^(INCUMBENT|QUARKUS)_.*(PASSWORD|SECRETS?|AUTHORIZATION|TOKENS?)(_\d+_?)?$` $name) -}}
{{- $hasPassword := and (regexMatch `^(INCUMBENT|QUARKUS)_.*(URL|HOSTS)$` $name)
    (regexMatch `://[^/@:]*:[^/@$][^/@]*@|[?&]password=[^&$]` $value) -}}
{{- if or $isSecret $hasPassword -}}
{{- fail (printf "%[1]s contains a secret, which would appear in the workload as plain text. Store it in a Secret, and load it with extraEnv: [{name: %[1]s, valueFrom: {secretKeyRef: {name: NAME, key: KEY}}}]." .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkStores" -}}
{{- if hasKey .Values.incumbent.election "lease-store" -}}
{{- fail "incumbent.election.lease-store must not be set, because the lease store also determines which resources the chart creates. Set leaseStore instead." -}}
{{- end -}}
{{- if and (eq (toString (get .Values.incumbent.election "database-outage")) "ride-through") (not (include "incumbent.usesRedis" .)) -}}
{{- fail "incumbent.election.database-outage=ride-through requires leaseStore=redis, because the standbys consent through Redis. Set it to step-down, and complete that rollout before you switch the lease store." -}}
{{- end -}}
{{- if .Values.bundled.enabled -}}
{{- if .Values.stores.existingSecret -}}
{{- fail "bundled.enabled and stores.existingSecret are both set. Use either the bundled stores or your own." -}}
{{- end -}}
{{- range $key := list "databaseUrl" "databaseUsername" "databasePassword" "redisHosts" "redisPassword" -}}
{{- if index $.Values.stores $key -}}
{{- fail (printf "bundled.enabled and stores.%s are both set. Use either the bundled stores or your own." $key) -}}
{{- end -}}
{{- end -}}
{{- if or .Values.stores.tls.database.secret .Values.stores.tls.redis.secret -}}
{{- fail "stores.tls cannot be used with bundled.enabled, because the bundled stores do not support TLS." -}}
{{- end -}}
{{- else -}}
{{- range $key := list "databaseUrl" "databaseUsername" -}}
{{- if not (or (index $.Values.stores $key)
    (and $.Values.stores.existingSecret (index $.Values.stores.secretKeys $key))) -}}
{{- fail (printf "stores.%s is required. Provide it in a Secret (stores.existingSecret), set stores.%s, or use bundled.enabled=true for evaluation." $key $key) -}}
{{- end -}}
{{- end -}}
{{- if include "incumbent.usesRedis" . -}}{{- include "incumbent.checkRedis" . -}}{{- end -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkRedis" -}}
{{- if not (or .Values.stores.redisHosts (and .Values.stores.existingSecret .Values.stores.secretKeys.redisHosts)) -}}
{{- fail "stores.redisHosts is required. Provide it in a Secret (stores.existingSecret), set stores.redisHosts, or use bundled.enabled=true for evaluation. To run without Redis, set leaseStore=postgresql." -}}
{{- end -}}
{{- if and .Values.stores.tls.redis.secret .Values.stores.redisHosts
    (not (hasPrefix "rediss://" .Values.stores.redisHosts)) -}}
{{- fail (printf "stores.tls.redis.secret is set, but stores.redisHosts is '%s'. TLS addresses must start with rediss://" .Values.stores.redisHosts) -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkTls" -}}
{{- range $name, $tls := dict "deliveryTls" .Values.deliveryTls "stores.tls.database" .Values.stores.tls.database
    "stores.tls.redis" .Values.stores.tls.redis -}}
{{- if ne (empty $tls.certificateKey) (empty $tls.keyKey) -}}
{{- fail (printf "%[1]s.certificateKey and %[1]s.keyKey must be set together." $name) -}}
{{- end -}}
{{- if and $tls.secret (not (or $tls.caKey $tls.certificateKey)) -}}
{{- fail (printf "%[1]s.secret is set, but none of its keys are used. Set %[1]s.caKey or %[1]s.certificateKey." $name) -}}
{{- end -}}
{{- if and $tls.certificateKey (not $tls.secret) -}}
{{- fail (printf "%[1]s.certificateKey is set without %[1]s.secret. Specify the Secret that contains the certificate." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkMigrate" -}}
{{- if .Values.migrate.enabled -}}
{{- if .Values.bundled.enabled -}}
{{- fail "migrate.enabled cannot be used with bundled.enabled, because the Job would run before the bundled stores exist. Disable the Job; the instances migrate the bundled database." -}}
{{- end -}}
{{- if eq (include "incumbent.schemaMode" .) "self" -}}
{{- fail "migrate.enabled is set, but incumbent.schema.mode is 'self'. Leave the mode empty, so that it defaults to 'external'." -}}
{{- end -}}
{{- range $key := list "databaseUsername" "databasePassword" -}}
{{- if and (index $.Values.migrate.secretKeys $key) (not (include "incumbent.migrateHas" (list $ $key))) -}}
{{- fail (printf "migrate.enabled is set, but migrate.%[1]s is missing. Provide it in a Secret (migrate.existingSecret) or set migrate.%[1]s. If the Job logs in without it, set migrate.secretKeys.%[1]s to an empty string." $key) -}}
{{- end -}}
{{- end -}}
{{- if and .Values.migrate.secretKeys.databaseUrl (not .Values.migrate.existingSecret) -}}
{{- fail "migrate.secretKeys.databaseUrl is set without migrate.existingSecret. Specify the Secret that contains this key." -}}
{{- end -}}
{{- $tries := include "incumbent.seconds" .Values.migrate.giveUpAfter | int -}}
{{- if le (int .Values.migrate.activeDeadlineSeconds) $tries -}}
{{- fail (printf "migrate.activeDeadlineSeconds is %d, but migrate.giveUpAfter is %s. The deadline must be longer, or Kubernetes terminates the Job before it logs the cause of a failure." (int .Values.migrate.activeDeadlineSeconds) .Values.migrate.giveUpAfter) -}}
{{- end -}}
{{- else if and .Values.bundled.enabled (eq (include "incumbent.schemaMode" .) "external") -}}
{{- fail "bundled.enabled is set, but incumbent.schema.mode is 'external', so the bundled database would never be migrated. Leave the mode empty." -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkCredentials" -}}
{{- $needed := dict -}}
{{- if eq .Values.incumbent.signals.authentication "standard-webhooks" }}{{ $_ := set $needed "signalsSecrets" "incumbent.signals.authentication is 'standard-webhooks'" }}{{ end -}}
{{- if eq .Values.incumbent.signals.authentication "bearer" }}{{ $_ := set $needed "signalsBearerTokens" "incumbent.signals.authentication is 'bearer'" }}{{ end -}}
{{- if eq .Values.incumbent.dispatch.authentication "bearer" }}{{ $_ := set $needed "dispatchBearerTokens" "incumbent.dispatch.authentication is 'bearer'" }}{{ end -}}
{{- range $key, $reason := $needed -}}
{{- if not (or (index $.Values.credentials $key)
    (and $.Values.credentials.existingSecret (index $.Values.credentials.secretKeys $key))) -}}
{{- fail (printf "%s, but credentials.%s is missing. Provide it in a Secret (credentials.existingSecret) or set credentials.%s." $reason $key $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkPods" -}}
{{- if and .Values.image.tag .Values.image.digest -}}
{{- fail (printf "image.tag is '%s' and image.digest is also set, but the digest alone identifies the image. Leave the tag empty." .Values.image.tag) -}}
{{- end -}}
{{- with include "incumbent.socket" . -}}
{{- if ne (dir .) "/run/incumbent" -}}
{{- fail (printf "incumbent.application.socket is '%s', but the chart shares only /run/incumbent with your containers. Use /run/incumbent/session.sock." .) -}}
{{- end -}}
{{- end -}}
{{- with .Values.cpu.limit -}}
{{- $millis := ternary (trimSuffix "m" .) (mulf (float64 .) 1000 | toString) (hasSuffix "m" .) | float64 -}}
{{- if lt $millis 500.0 -}}
{{- fail (printf "cpu.limit is '%s'. Use at least 500m or no limit. With less CPU, Incumbent takes minutes to start and misses lease renewals." .) -}}
{{- end -}}
{{- end -}}
{{- $startup := include "incumbent.startupSeconds" . | int -}}
{{- if lt (int $startup) 120 -}}
{{- fail (printf "probes.startup allows only %d s for startup. periodSeconds x failureThreshold must be at least 120, because startup can take minutes on a slow node." (int $startup)) -}}
{{- end -}}
{{- $own := regexFindAll "(?m)^- name: \\S+"
    (omit .Values "extraEnv" | dict "Release" .Release "Chart" .Chart "Values" | include "incumbent.env") -1 -}}
{{- $seen := list -}}
{{- range .Values.extraEnv -}}
{{- if eq .name "INCUMBENT_ELECTION_HOSTNAME" -}}
{{- fail "extraEnv sets INCUMBENT_ELECTION_HOSTNAME, but all pods would share it. Each instance uses its pod name." -}}
{{- end -}}
{{- if eq .name "INCUMBENT_ELECTION_LEASE_STORE" -}}
{{- fail "extraEnv sets INCUMBENT_ELECTION_LEASE_STORE, but the lease store also determines which resources the chart creates. Set leaseStore instead." -}}
{{- end -}}
{{- if has .name (list "QUARKUS_HTTP_PORT" "QUARKUS_MANAGEMENT_PORT" "QUARKUS_MANAGEMENT_ENABLED") -}}
{{- fail (printf "extraEnv sets %s, but the Services and probes depend on both ports. Set ports.http or ports.management instead." .name) -}}
{{- end -}}
{{- if regexMatch "^incumbent\\.sources\\..+\\.(scheme|retries)$" .name -}}
{{- fail (printf "extraEnv sets %s, which determines how the chart routes webhooks. Set it as a chart value instead." .name) -}}
{{- end -}}
{{- if or (has (printf "- name: %s" .name) $own) (has (printf "- name: %q" .name) $own) (has .name $seen) -}}
{{- fail (printf "extraEnv sets %s, which is already set. Remove the duplicate, or use the corresponding chart value." .name) -}}
{{- end -}}
{{- $seen = append $seen .name -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.checkNetwork" -}}
{{- if and .Values.networkPolicy.enabled (not .Values.bundled.enabled) (not .Values.networkPolicy.egress) -}}
{{- $stores := ternary "PostgreSQL. Add an egress rule for it" "PostgreSQL and Redis. Add egress rules for both"
    (empty (include "incumbent.providesRedis" .)) -}}
{{- fail (printf "networkPolicy.enabled is set without networkPolicy.egress, so the instances would be unable to reach %s." $stores) -}}
{{- end -}}
{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) -}}
{{- fail "ingress.enabled is set without ingress.hosts. Specify the hostnames to serve." -}}
{{- end -}}
{{- if and .Values.httpRoute.enabled (not .Values.httpRoute.parentRefs) -}}
{{- fail "httpRoute.enabled is set without httpRoute.parentRefs. Specify the Gateway to attach to." -}}
{{- end -}}
{{- end -}}
