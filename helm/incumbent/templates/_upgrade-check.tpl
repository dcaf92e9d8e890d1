{{- /* The post-upgrade hook, which fails unless the new version's work keeps running. */ -}}

{{- /* Returns a non-empty string if the hook runs. By default, it does for a wrapped command, unless an upgrade leaves
     pods of the previous version in place. Takes a list: the root context and the parsed workload. */ -}}
{{- define "incumbent.checksUpgrade" -}}
{{- $enabled := ((index . 0).Values.upgradeCheck).enabled -}}
{{- $spec := (index . 1).spec -}}
{{- if not (kindIs "bool" $enabled) -}}
{{- $enabled = and (include "incumbent.runContainer" (index . 0)) (not $spec.paused)
    (ne (toString ($spec.updateStrategy).type) "OnDelete") (not (($spec.updateStrategy).rollingUpdate).partition) -}}
{{- end -}}
{{- if $enabled }}yes{{ end -}}
{{- end -}}

{{- /* Takes the same list. */ -}}
{{- define "incumbent.upgradeCheck" -}}
{{- if include "incumbent.checksUpgrade" . }}{{ include "incumbent.upgradeCheckObjects" . }}{{ end -}}
{{- end -}}

{{- define "incumbent.upgradeCheckObjects" -}}
{{- $root := index . 0 }}
{{- $name := printf "%s-upgrade-check" (include "incumbent.fullname" $root) }}
{{- $stable := int $root.Values.upgradeCheck.stableSeconds }}
{{- $timeout := int $root.Values.upgradeCheck.timeoutSeconds }}
{{- if or (lt $stable 1) (ge $stable $timeout) (gt $timeout 3600) }}
{{- fail (printf "upgradeCheck.stableSeconds is %d and upgradeCheck.timeoutSeconds is %d. Both must be from 1 to 3600, and the timeout must be longer, because it also covers the rollout." $stable $timeout) }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list $root $name "-10") | nindent 2 }}
automountServiceAccountToken: false
---
# Allows the check to tell the pods of the new version from the old ones.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list $root $name "-10") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, replicasets{{ if include "incumbent.embedded" $root }}, statefulsets{{ end }}]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "incumbent.upgradeCheckMetadata" (list $root $name "-9") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $template := include "incumbent.upgradeCheckPod" (concat . (list $name $stable $timeout)) }}
  {{- include "incumbent.upgradeCheckMetadata"
      (list $root (include "incumbent.versionedName" (list $name $template)) "0") | nindent 2 }}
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
    {{- $template | nindent 4 }}
{{- end -}}

{{- /* Takes a list: the root context, the workload, the name of the ServiceAccount, the stable time and the
     timeout. */ -}}
{{- define "incumbent.upgradeCheckPod" -}}
{{- $root := index . 0 -}}
metadata:
  {{- include "incumbent.jobPodMetadata" (list $root "test") | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ index . 2 }}
  {{- include "incumbent.podBasics" (list $root true) | nindent 2 }}
  {{- with include "incumbent.checkPlacement" . }}{{ . | nindent 2 }}{{ end }}
  containers:
    - name: upgrade-check
      {{- include "incumbent.checkContainer" (list $root (list "smoke-test" "upgrade")) | nindent 6 }}
      env:
        - name: SMOKE_TEST_SELECTOR
          value: {{ include "incumbent.selector" (list $root "instance")
              | replace ": " "=" | replace "\"" "" | replace "\n" "," | quote }}
        - name: SMOKE_TEST_PORT
          value: {{ include "incumbent.port" (list $root "http") | quote }}
        - name: SMOKE_TEST_STABLE_TIME
          value: {{ index . 3 }}s
        - name: SMOKE_TEST_TIMEOUT
          value: {{ index . 4 }}s
{{- end -}}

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
