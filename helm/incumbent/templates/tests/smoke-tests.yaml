{{- if .Values.tests.enabled }}
{{- $name := printf "%s-test" (include "incumbent.fullname" .) }}
{{- $tests := list (dict "name" "one-endpoint" "needsRbac" true) }}
{{- /* Maps each authentication method to its Secret key and to the variable that passes it to the test. */}}
{{- $sender := get (dict "standard-webhooks" (list "signalsSecrets" "SMOKE_TEST_SECRETS")
    "bearer" (list "signalsBearerTokens" "SMOKE_TEST_BEARER_TOKENS")) .Values.incumbent.signals.authentication }}
{{- if and $sender .Values.tests.signals }}
{{- $tests = concat $tests (list (dict "name" "signed-signal" "sends" true)
    (dict "name" "unsigned-signal" "sends" true)) }}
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
  name: {{ $name }}-{{ $test.name }}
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
  restartPolicy: Never
  {{- if $test.needsRbac }}
  serviceAccountName: {{ $name }}-{{ $test.name }}
  {{- end }}
  {{- include "incumbent.podBasics" (list $ (hasKey $test "needsRbac")) | nindent 2 }}
  {{- include "incumbent.otherPlacement" $ | trim | nindent 2 }}
  containers:
    - name: test
      {{- include "incumbent.container" (list $ (list "smoke-test" $test.name)) | nindent 6 }}
      env:
        - name: SMOKE_TEST_SERVICE
          value: {{ include "incumbent.fullname" $ | quote }}
        - name: SMOKE_TEST_PORT
          value: {{ int $.Values.service.port | quote }}
        - name: SMOKE_TEST_NAMESPACE
          value: {{ $.Release.Namespace | quote }}
        - name: SMOKE_TEST_TIMEOUT
          value: {{ int $.Values.tests.timeoutSeconds }}s
        {{- if $test.sends }}
        {{- $key := first $sender }}
        {{- $own := include "incumbent.ownSecretData" $ | fromJson }}
        {{- include "incumbent.secretVariable" (dict "variable" (last $sender) "value" (get $own $key)
            "ownSecret" (include "incumbent.ownSecret" $) "ownKey" $key "secret" $.Values.credentials.existingSecret
            "key" (index $.Values.credentials.secretKeys $key) "optional" false) | trim | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
{{- define "incumbent.testHook" -}}
helm.sh/hook: test
helm.sh/hook-weight: {{ . | quote }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
