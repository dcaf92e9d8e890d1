{{- /* The pre-upgrade hook, which starts each image of the new pod and validates Incumbent's settings. It runs only
     programs from Incumbent's image, and needs no permissions. */ -}}

{{- /* Takes a list: the root context, and the workload after Incumbent has been added. */ -}}
{{- define "incumbent.imageCheck" -}}
{{- $root := index . 0 -}}
{{- if ne (toString ($root.Values.imageCheck).enabled) "false" -}}
{{- $name := printf "%s-image-check" (include "incumbent.fullname" $root) -}}
{{- $timeout := int (default 240 ($root.Values.imageCheck).timeoutSeconds) -}}
{{- $template := include "incumbent.imageCheckPod" (append . $timeout) -}}
{{- with include "incumbent.ownSecretData" $root | fromJson }}
---
# A copy of the chart's Secret, which the upgrade has not updated yet.
apiVersion: v1
kind: Secret
metadata:
  {{- include "incumbent.imageCheckMetadata" (list $root $name "-30") | nindent 2 }}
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
  {{- include "incumbent.imageCheckMetadata"
      (list $root (include "incumbent.versionedName" (list $name $template)) "-20") | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
  # The pod's own deadline comes first and keeps the pod, whose status names the cause. This one covers scheduling.
  activeDeadlineSeconds: {{ add $timeout 45 }}
  # Keep a failed Job for its log, but delete it eventually, because `helm uninstall` does not delete hooks.
  ttlSecondsAfterFinished: 3600
  template:
    {{- $template | nindent 4 }}
{{- end -}}
{{- end -}}

{{- /* These hooks run before the migration hooks. Takes a list: the root context, the name and the weight. */ -}}
{{- define "incumbent.imageCheckMetadata" -}}
name: {{ index . 1 }}
labels:
  {{- include "incumbent.labels" (list (index . 0) "image-check") | nindent 2 }}
annotations:
  helm.sh/hook: pre-upgrade
  helm.sh/hook-weight: {{ index . 2 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}

{{- /* Takes a list: the root context, the workload and the timeout. */ -}}
{{- define "incumbent.imageCheckPod" -}}
{{- $root := index . 0 -}}
{{- $source := deepCopy (index . 1).spec.template.spec -}}
{{- $pod := merge (dict "restartPolicy" "Never" "activeDeadlineSeconds" (index . 2) "volumes" list)
    (pick $source "securityContext") (include "incumbent.checkPlacement" . | fromYaml) -}}
{{- $_ := set (set $pod "automountServiceAccountToken" false) "enableServiceLinks" false -}}
{{- /* The account can have pull Secrets, but it is missing if this upgrade creates it. */ -}}
{{- with $source.serviceAccountName -}}
{{- if lookup "v1" "ServiceAccount" $root.Release.Namespace . }}{{ $_ := set $pod "serviceAccountName" . }}{{ end -}}
{{- end -}}
{{- include "incumbent.addSettingsContainer" (list $root $source $pod) -}}
{{- include "incumbent.addImageContainers" (list $root $source $pod) -}}
{{- /* The check uses no network, and the sidecar of a service mesh could keep it from completing. */ -}}
{{- $metadata := merge
    (dict "labels" (dict "sidecar.istio.io/inject" "false") "annotations" (dict "linkerd.io/inject" "disabled"))
    (include "incumbent.jobPodMetadata" (list $root "image-check") | fromYaml) -}}
{{- toYaml (dict "metadata" $metadata "spec" $pod) -}}
{{- end -}}

{{- /* Adds a copy of the container that runs Incumbent, which only validates the settings. Takes a list: the root
     context, the workload's pod spec, and the hook's. */ -}}
{{- define "incumbent.addSettingsContainer" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 2 -}}
{{- $container := pick (first (index . 1).containers)
    "name" "image" "imagePullPolicy" "securityContext" "env" "envFrom" "volumeMounts" -}}
{{- $own := include "incumbent.checkContainer" (list $root (list "smoke-test" "settings")) | fromYaml -}}
{{- $_ := set (set $container "args" $own.args) "resources" $own.resources -}}
{{- if include "incumbent.runContainer" $root }}{{ $_ := set $container "command" (list "/.incumbent/incumbent") }}{{ end -}}
{{- $optional := concat (include "incumbent.relaxVariables" (list $root $container) | fromJsonArray)
    (include "incumbent.relaxMounts" (append . $container) | fromJsonArray) -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "SMOKE_TEST_OPTIONAL" "value" (join "," $optional))) -}}
{{- $_ := set $pod "containers" (list $container) -}}
{{- end -}}

{{- /* Returns a non-empty string if a missing Secret or ConfigMap may still be created: by the parent chart, or by a tool
     such as Argo CD, which also runs this hook before the first installation. */ -}}
{{- define "incumbent.inputsMayFollow" -}}
{{- if not (and .Chart.IsRoot .Release.IsUpgrade) }}yes{{ end -}}
{{- end -}}

{{- /* Lets a container start without the Secrets and ConfigMaps that may follow, and returns the names of the affected
     variables as JSON. Takes a list: the root context and the container. */ -}}
{{- define "incumbent.relaxVariables" -}}
{{- $root := index . 0 -}}
{{- $relax := include "incumbent.inputsMayFollow" $root -}}
{{- $names := list -}}
{{- range $variable := (index . 1).env -}}
{{- with default (.valueFrom).configMapKeyRef (.valueFrom).secretKeyRef -}}
{{- if eq .name (include "incumbent.ownSecret" $root) -}}
{{- $_ := set . "name" (printf "%s-image-check" (include "incumbent.fullname" $root)) -}}
{{- else if and $relax (not .optional) -}}
{{- $_ := set . "optional" true -}}
{{- $names = append $names $variable.name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range (index . 1).envFrom -}}
{{- $kind := ternary "ConfigMap" "Secret" (empty .secretRef) -}}
{{- $source := default .configMapRef .secretRef -}}
{{- /* The names of these variables are unknown, so the object stands in for them, as a variable that is never set. */ -}}
{{- if and $relax (not $source.optional) (not (lookup "v1" $kind $root.Release.Namespace $source.name)) -}}
{{- $_ := set $source "optional" true -}}
{{- $names = append $names (printf "%s/%s" $kind $source.name) -}}
{{- end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{- /* Keeps only the mounts that a second pod can have without side effects, adds their volumes, and returns the
     directories in which files may be missing as JSON. Takes a list: the root context, the workload's pod spec, the
     hook's, and the container. */ -}}
{{- define "incumbent.relaxMounts" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 2 -}}
{{- $container := index . 3 -}}
{{- $relax := include "incumbent.inputsMayFollow" $root -}}
{{- $volumes := dict -}}
{{- range (index . 1).volumes }}{{ $_ := set $volumes .name . }}{{ end -}}
{{- $mounts := list -}}
{{- $directories := list -}}
{{- range $container.volumeMounts -}}
{{- if eq .name "incumbent-token" }}{{ continue }}{{ end -}}
{{- $volume := default dict (get $volumes .name) -}}
{{- $isObject := or $volume.secret $volume.configMap $volume.projected $volume.downwardAPI -}}
{{- if or $isObject (hasKey $volume "emptyDir") -}}
{{- $mounts = append $mounts . -}}
{{- range concat (list $volume) (default list ($volume.projected).sources) -}}
{{- with and $relax (default .configMap .secret) }}{{ $_ := set . "optional" true }}{{ end -}}
{{- end -}}
{{- $_ := set $pod "volumes" (append $pod.volumes $volume | uniq) -}}
{{- end -}}
{{- /* Another container fills an emptyDir, unless it is one of Incumbent's. */ -}}
{{- if and (or $relax (not $isObject)) (not (has .mountPath (list "/run/incumbent" "/.incumbent"))) -}}
{{- $directories = append $directories .mountPath -}}
{{- end -}}
{{- end -}}
{{- $_ := set $container "volumeMounts" $mounts -}}
{{- toJson $directories -}}
{{- end -}}

{{- /* Adds a container for each of the pod's other containers, which prints a version and exits. That program must need
     nothing from the image. The JVM does, so its image provides the dynamic loader instead. Takes the same list as
     incumbent.addSettingsContainer. */ -}}
{{- define "incumbent.addImageContainers" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 2 -}}
{{- $mount := dict "name" "incumbent-binary" "mountPath" "/.incumbent" -}}
{{- $copy := include "incumbent.checkContainer" (list $root (list "copy-to" "/.incumbent")) | fromYaml -}}
{{- $command := list "/.incumbent/incumbent" "version" -}}
{{- if eq (include "incumbent.runtime" $root) "jvm" -}}
{{- $copy = set (omit $copy "args") "command" (list "sh" "-c" "cp -L /lib*/ld-linux*.so.? /.incumbent/loader") -}}
{{- $command = list "/.incumbent/loader" "--version" -}}
{{- end -}}
{{- range (index . 1).initContainers -}}
{{- if eq .name "incumbent-copy" }}{{ continue }}{{ end -}}
{{- $_ := set $pod "containers" (append $pod.containers (merge (pick . "name" "image" "imagePullPolicy" "securityContext")
    (dict "command" $command "resources" $copy.resources "volumeMounts" (list $mount)))) -}}
{{- end -}}
{{- if or (include "incumbent.runContainer" $root) (gt (len $pod.containers) 1) -}}
{{- $_ := merge $copy.securityContext (include "incumbent.podSecurity" $root.Values.podSecurity.runAsUser | fromYaml) -}}
{{- $_ := set $pod "initContainers" (list (merge $copy (dict "name" "incumbent-copy" "volumeMounts" (list $mount)))) -}}
{{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" $mount.name "emptyDir" dict) | uniq) -}}
{{- end -}}
{{- end -}}
