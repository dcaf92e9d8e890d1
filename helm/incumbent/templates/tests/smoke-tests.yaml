{{- if .Values.tests.enabled }}
{{- $name := printf "%s-test" (include "incumbent.fullname" .) }}
{{- $tests := list (dict "name" "one-endpoint" "needsRbac" true) }}
{{- /* Maps each authentication method to its Secret key and to the variable that passes it to the test. */}}
{{- $sender := get (dict "standard-webhooks" (list "signalsSecrets" "SMOKE_TEST_SECRETS")
    "bearer" (list "signalsBearerTokens" "SMOKE_TEST_BEARER_TOKENS")) .Values.incumbent.signals.authentication }}
{{- if and $sender .Values.tests.signals }}
{{- $tests = concat $tests (list (dict "name" "signed-signal" "sender" $sender)
    (dict "name" "unsigned-signal" "sender" $sender)) }}
{{- end }}
{{- if include "incumbent.testsFailover" . }}
{{- $tests = append $tests (dict "name" "failover" "needsRbac" true) }}
{{- end }}
{{- range $index, $test := $tests }}
---
# Runs one check with the Incumbent image. It prints one line and reports the result as its exit code.
apiVersion: v1
kind: Pod
metadata:
  {{- $spec := include "incumbent.testPodSpec" (list $ $test) }}
  name: {{ include "incumbent.versionedName" (list (printf "%s-%s" $name $test.name) $spec) }}
  labels:
    {{- include "incumbent.labels" (list $ "test") | nindent 4 }}
    {{- with merge (dict) (default dict $.Values.jobPodLabels) (default dict $.Values.podLabels) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    {{- include "incumbent.testHook" (toString $index) | nindent 4 }}
    {{- with $.Values.jobPodAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    # Print the log now, because `helm test --logs` runs after the pod has been deleted.
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  {{- $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- /* Takes a list: the root context and the test. */ -}}
{{- define "incumbent.testPodSpec" -}}
{{- $root := index . 0 -}}
{{- $test := index . 1 -}}
restartPolicy: Never
{{- if $test.needsRbac }}
serviceAccountName: {{ include "incumbent.fullname" $root }}-test-{{ $test.name }}
{{- end }}
{{- include "incumbent.podBasics" (list $root (hasKey $test "needsRbac")) | nindent 0 }}
{{- include "incumbent.otherPlacement" $root | trim | nindent 0 }}
containers:
  - name: test
    {{- include "incumbent.container" (list $root (list "smoke-test" $test.name)) | nindent 4 }}
    env:
      - name: SMOKE_TEST_SERVICE
        value: {{ include "incumbent.fullname" $root | quote }}
      - name: SMOKE_TEST_PORT
        value: {{ int $root.Values.service.port | quote }}
      - name: SMOKE_TEST_TIMEOUT
        value: {{ int $root.Values.tests.timeoutSeconds }}s
      {{- if $test.sender }}
      {{- $key := first $test.sender }}
      {{- $own := include "incumbent.ownSecretData" $root | fromJson }}
      {{- include "incumbent.secretVariable" (dict "variable" (last $test.sender) "value" (get $own $key)
          "ownSecret" (include "incumbent.ownSecret" $root) "ownKey" $key "secret" $root.Values.credentials.existingSecret
          "key" (index $root.Values.credentials.secretKeys $key) "optional" false) | trim | nindent 6 }}
      {{- end }}
{{- end -}}
{{- define "incumbent.testHook" -}}
helm.sh/hook: test
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
