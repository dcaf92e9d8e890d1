{{- if (.Values.upgradeCheck).enabled }}
{{- $name := printf "%s-upgrade-check" (include "incumbent.fullname" .) }}
{{- $stable := int (default 30 .Values.upgradeCheck.stableSeconds) }}
{{- $timeout := int (default 240 .Values.upgradeCheck.timeoutSeconds) }}
{{- if or (lt $stable 1) (ge $stable $timeout) (gt $timeout 3600) }}
{{- fail (printf "upgradeCheck.stableSeconds is %d and upgradeCheck.timeoutSeconds is %d. Both must be from 1 to 3600, and the timeout must be longer, because it also covers the rollout." $stable $timeout) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list . $name "-10") | nindent 2 }}
automountServiceAccountToken: false
---
# Allows the check to tell the pods of the new version from the old ones.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list . $name "-10") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, replicasets{{ if include "incumbent.embedded" . }}, statefulsets{{ end }}]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list . $name "-9") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list . $name "0") | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  # The command's verdict is final, but a pod that was evicted has not reached one.
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
  # Ends a check that cannot start, for example because Incumbent's new image does not exist.
  activeDeadlineSeconds: {{ add $timeout 45 }}
  # Keep a failed Job for its log, but delete it eventually, because `helm uninstall` does not delete hooks.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "incumbent.selector" (list . "test") | nindent 8 }}
        {{- with merge (dict) (default dict .Values.jobPodLabels) (default dict .Values.podLabels) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.jobPodAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      {{- include "incumbent.podBasics" (list . true) | nindent 6 }}
      {{- include "incumbent.otherPlacement" . | trim | nindent 6 }}
      containers:
        - name: upgrade-check
          {{- include "incumbent.container" (list . (list "smoke-test" "upgrade")) | nindent 10 }}
          env:
            - name: SMOKE_TEST_SELECTOR
              value: {{ include "incumbent.selector" (list . "instance")
                  | replace ": " "=" | replace "\"" "" | replace "\n" "," | quote }}
            - name: SMOKE_TEST_NAMESPACE
              value: {{ .Release.Namespace | quote }}
            - name: SMOKE_TEST_PORT
              value: {{ include "incumbent.port" (list . "http") | quote }}
            - name: SMOKE_TEST_STABLE_TIME
              value: {{ $stable }}s
            - name: SMOKE_TEST_TIMEOUT
              value: {{ $timeout }}s
{{- end }}
{{- /* The hook does not run on a rollback, and replaces what a failed check has left behind. Takes a list: the root
     context, the name and the weight. */ -}}
{{- define "incumbent.upgradeCheckMetadata" -}}
name: {{ index . 1 }}
labels:
  {{- include "incumbent.labels" (list (index . 0) "test") | nindent 2 }}
annotations:
  helm.sh/hook: post-upgrade
  helm.sh/hook-weight: {{ index . 2 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
