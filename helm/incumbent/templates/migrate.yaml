{{- if .Values.migrate.enabled }}
{{- $name := printf "%s-migrate" (include "incumbent.fullname" .) }}
{{- /* All of these resources are hooks, because a pre-install Job cannot use the release's regular resources. */ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list . "migrate") | nindent 4 }}
  annotations:
    {{- include "incumbent.migrateHook" "-10" | nindent 4 }}
    {{- with .Values.serviceAccount.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
automountServiceAccountToken: false
{{- with include "incumbent.migrateSecretData" . | fromJson }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ "migrate") | nindent 4 }}
  annotations:
    {{- include "incumbent.migrateHook" "-10" | nindent 4 }}
type: Opaque
data:
  {{- range $key, $value := . }}
  {{ $key }}: {{ $value | b64enc | quote }}
  {{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $template := include "incumbent.migratePod" . }}
  name: {{ include "incumbent.versionedName" (list $name $template) }}
  labels:
    {{- include "incumbent.labels" (list . "migrate") | nindent 4 }}
  annotations:
    {{- include "incumbent.migrateHook" "0" | nindent 4 }}
    # Makes Helm print the Job's log if it fails.
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # The command already retries while the database is unavailable, so a second pod would fail in the same way.
  backoffLimit: 0
  activeDeadlineSeconds: {{ int .Values.migrate.activeDeadlineSeconds }}
  # Keep a failed Job for its log, but delete it eventually, because `helm uninstall` does not delete hooks.
  ttlSecondsAfterFinished: 3600
  template:
    {{- $template | nindent 4 }}
{{- end }}
{{- define "incumbent.migratePod" -}}
{{- $files := include "incumbent.migrateTlsFiles" . | fromJson -}}
metadata:
  {{- include "incumbent.jobPodMetadata" (list . "migrate") | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "incumbent.fullname" . }}-migrate
  {{- include "incumbent.podBasics" (list . false) | nindent 2 }}
  {{- include "incumbent.otherPlacement" . | trim | nindent 2 }}
  {{- include "incumbent.sidecars" .Values.extraContainers | trim | nindent 2 }}
  containers:
    - name: migrate
      {{- include "incumbent.container" (list . (list "migrate")) | nindent 6 }}
      env:
        {{- include "incumbent.migrateEnv" . | nindent 8 }}
      {{- include "incumbent.mounts" (list . $files) | trim | nindent 6 }}
  {{- include "incumbent.volumes" (list . $files) | trim | nindent 2 }}
{{- end -}}
{{- /* The Job is deleted when it succeeds. A Job left over from a failed attempt is replaced. */ -}}
{{- define "incumbent.migrateHook" -}}
helm.sh/hook: pre-install,pre-upgrade
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
