{{- /* Adds Incumbent to a Deployment or StatefulSet: either in this chart or in an application's chart. */ -}}

{{- /* Returns a non-empty string if the instances run in the workload of a parent chart. By default, they do if
     run.container names a container that only the parent chart can have. */ -}}
{{- define "incumbent.embedded" -}}
{{- if kindIs "bool" .Values.deployment.enabled -}}
{{- if not .Values.deployment.enabled }}yes{{ end -}}
{{- else if and (include "incumbent.runContainer" .) (not .Chart.IsRoot) -}}
{{- $names := list -}}
{{- range .Values.applicationContainers }}{{ $names = append $names .name }}{{ end -}}
{{- if not (has .Values.run.container $names) }}yes{{ end -}}
{{- end -}}
{{- end -}}

{{- /* Returns a non-empty string if Incumbent joins a pod or a container that the application defines. */ -}}
{{- define "incumbent.isGuest" -}}
{{- include "incumbent.embedded" . }}{{ include "incumbent.runContainer" . -}}
{{- end -}}

{{- /* The public template for an application's chart; see docs/guides/kubernetes-image.md. Takes a list: this chart's
     context (.Subcharts.incumbent) and the workload as YAML. Renders the workload, its RoleBinding and its hooks. */ -}}
{{- define "incumbent.workload" -}}
{{- include "incumbent.checkWorkloadArguments" . -}}
{{- $root := index . 0 -}}
{{- /* The manifest is empty if a condition in the application's template has disabled it. */ -}}
{{- with $workload := index . 1 | fromYaml -}}
{{- include "incumbent.checks" $root -}}
{{- include "incumbent.checkWorkload" (list $root $workload) -}}
{{- include "incumbent.checkAdoptedReplicas" (list $root $workload) -}}
{{- $pod := $workload.spec.template.spec -}}
{{- include "incumbent.addMetadata" (list $workload.spec.template "annotations"
    (dict "kubectl.kubernetes.io/default-container" (first $pod.containers).name)) -}}
{{- range $root.Values.image.pullSecrets -}}
{{- $_ := set $pod "imagePullSecrets" (append (default list $pod.imagePullSecrets) (dict "name" .) | uniq) -}}
{{- end -}}
{{- if include "incumbent.usesApi" $root -}}
{{- /* Binding the default ServiceAccount would grant the permissions to unrelated pods. */ -}}
{{- $account := coalesce $pod.serviceAccountName $pod.serviceAccount "default" -}}
{{- if eq $account "default" }}{{ $account = include "incumbent.fullname" $root }}{{ end -}}
{{- $_ := set (unset $pod "serviceAccount") "serviceAccountName" $account -}}
{{- include "incumbent.roleBinding" (list $root $account) }}
---
{{ end -}}
{{- include "incumbent.workloadWithHooks" (list $root $workload) -}}
{{- end -}}
{{- end -}}

{{- /* The hooks depend on the workload, which the templates of a subchart cannot see. Takes a list: the root context and
     the parsed workload. */ -}}
{{- define "incumbent.workloadWithHooks" -}}
{{- $rendered := include "incumbent.inject" . -}}
{{- $injected := list (index . 0) (fromYaml $rendered) -}}
{{ $rendered }}
{{- include "incumbent.imageCheck" $injected }}
{{- include "incumbent.upgradeCheck" $injected }}
{{- end -}}

{{- /* Renders a workload with Incumbent in it. Takes a list: the root context and the parsed workload. */ -}}
{{- define "incumbent.inject" -}}
{{- $root := index . 0 -}}
{{- $workload := index . 1 -}}
{{- $template := $workload.spec.template -}}
{{- $selector := include "incumbent.selector" (list $root "instance") | fromYaml -}}
{{- include "incumbent.addMetadata" (list $workload "labels" $selector) -}}
{{- $labels := merge (dict) (default dict $root.Values.podLabels) $selector
    (include "incumbent.routingLabel" $root | fromYaml) -}}
{{- if not (include "incumbent.writesRoute" $root) -}}
{{- $labels = merge $labels (include "incumbent.routedLabel" $root | fromYaml) -}}
{{- end -}}
{{- include "incumbent.addMetadata" (list $template "labels" $labels) -}}
{{- include "incumbent.addMetadata" (list $template "annotations" (default dict $root.Values.podAnnotations)) -}}
{{- /* Restarts the pods when the chart's Secret changes. An existing Secret needs `kubectl rollout restart`. */ -}}
{{- include "incumbent.addMetadata" (list $template "annotations"
    (dict (printf "checksum/%svalues" (include "incumbent.prefix" $root))
    (include "incumbent.ownSecretData" $root | sha256sum))) -}}
{{- /* Some settings depend on the workload. They go into a copy of the values, which other templates do not see. */ -}}
{{- $copy := set (omit $root "Values") "Values" (deepCopy $root.Values) -}}
{{- $_ := set $copy "workloadSelector" (include "incumbent.workloadSelector" $workload) -}}
{{- include "incumbent.checkVolumes" (list $root $workload) -}}
{{- include "incumbent.injectRollout" (list $copy $workload) -}}
{{- include "incumbent.injectPod" (list $copy $template.spec) -}}
{{- include "incumbent.checkInjectedPod" $template.spec -}}
{{- toYaml $workload -}}
{{- end -}}

{{- /* Adds entries without overwriting any. Takes a list: the object, "labels" or "annotations", and the entries. */ -}}
{{- define "incumbent.addMetadata" -}}
{{- $metadata := default dict (index . 0).metadata -}}
{{- $_ := set $metadata (index . 1) (merge (default dict (get $metadata (index . 1))) (index . 2)) -}}
{{- $_ := set (index . 0) "metadata" $metadata -}}
{{- end -}}

{{- /* Makes the container that runs Incumbent the pod's only regular container. The others become native sidecars, which
     Kubernetes stops only after Incumbent has handed over and exited. Takes a list: a copy of the root context, and
     the pod spec. */ -}}
{{- define "incumbent.injectPod" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 1 -}}
{{- $application := include "incumbent.withSocket" (list $root
    (concat (default list $pod.containers) (default list $root.Values.applicationContainers))) | fromJsonArray -}}
{{- $containers := concat (default list $root.Values.extraContainers)
    (include "incumbent.inStartOrder" (list $root $application) | fromJsonArray) -}}
{{- $running := $containers -}}
{{- range $pod.initContainers -}}
{{- if eq (toString .restartPolicy) "Always" }}{{ $running = append $running . }}{{ end -}}
{{- end -}}
{{- include "incumbent.checkPortCollisions" (list $root $running) -}}
{{- include "incumbent.movePortNameToProxy" (list $root $running) -}}
{{- /* The application keeps the time to stop that Kubernetes gives it by default. */ -}}
{{- if and (include "incumbent.isGuest" $root) (kindIs "invalid" $pod.terminationGracePeriodSeconds) -}}
{{- $_ := set $pod "terminationGracePeriodSeconds" 30 -}}
{{- end -}}
{{- if include "incumbent.runContainer" $root -}}
{{- include "incumbent.injectRun" (list $root $pod (last $containers)) -}}
{{- $containers = initial $containers -}}
{{- else -}}
{{- include "incumbent.injectInstance" . -}}
{{- end -}}
{{- with (include "incumbent.sidecars" $containers | fromYaml).initContainers -}}
{{- $_ := set $pod "initContainers" (concat (default list $pod.initContainers) .) -}}
{{- end -}}
{{- $group := include "incumbent.socketGroup" $root -}}
{{- if and $group (kindIs "invalid" ($pod.securityContext).fsGroup) -}}
{{- $_ := set $pod "securityContext" (set (default dict $pod.securityContext) "fsGroup" (int64 $group)) -}}
{{- end -}}
{{- $_ := set $pod "terminationGracePeriodSeconds"
    (add (include "incumbent.grace" $root) (default 0 $pod.terminationGracePeriodSeconds)) -}}
{{- end -}}

{{- /* Returns the application's containers as JSON: first those in containerOrder, and last the wrapped one. Takes a
     list: the root context and the containers. */ -}}
{{- define "incumbent.inStartOrder" -}}
{{- $order := default list (index . 0).Values.containerOrder -}}
{{- $wrapped := include "incumbent.runContainer" (index . 0) -}}
{{- $names := list -}}
{{- range index . 1 }}{{ $names = append $names .name }}{{ end -}}
{{- include "incumbent.checkContainerNames" (list $names $order $wrapped) -}}
{{- $sorted := list -}}
{{- range $name := append (without (concat $order $names | uniq) $wrapped) $wrapped -}}
{{- range index $ 1 }}{{ if deepEqual .name $name }}{{ $sorted = append $sorted . }}{{ end }}{{ end -}}
{{- end -}}
{{- toJson $sorted -}}
{{- end -}}

{{- /* Replaces the pod's containers with Incumbent's, and adds its volumes. Takes a list: the root context and the pod
     spec. */ -}}
{{- define "incumbent.injectInstance" -}}
{{- $root := index . 0 -}}
{{- $pod := index . 1 -}}
{{- $container := include "incumbent.instanceContainer" $root | fromYaml -}}
{{- with $container.Error }}{{ fail (printf "The values result in an invalid Incumbent container: %s" .) }}{{ end -}}
{{- $volumes := (include "incumbent.volumes"
    (list $root (include "incumbent.instanceTlsFiles" $root | fromJson) "runtime-directory") | fromYaml).volumes -}}
{{- if include "incumbent.embedded" $root -}}
{{- /* The pod's security context and token setting belong to the application, so the container gets its own. */ -}}
{{- $_ := merge $container.securityContext
    (include "incumbent.podSecurity" $root.Values.podSecurity.runAsUser | fromYaml) -}}
{{- if include "incumbent.usesApi" $root -}}
{{- $token := include "incumbent.tokenVolume" $root | fromYaml -}}
{{- $volumes = append $volumes $token -}}
{{- $path := "/var/run/secrets/kubernetes.io/serviceaccount" -}}
{{- if include "incumbent.runContainer" $root -}}
{{- /* At the standard path, the program keeps finding its own token, or none. */ -}}
{{- $path = "/etc/incumbent/serviceaccount" -}}
{{- $_ := set $container "env" (append $container.env (dict "name" "INCUMBENT_KUBERNETES_CREDENTIALS" "value" $path)) -}}
{{- end -}}
{{- $_ := set $container "volumeMounts"
    (append $container.volumeMounts (dict "name" $token.name "mountPath" $path "readOnly" true)) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $pod "containers" (list $container) -}}
{{- $_ := set $pod "volumes" (concat (default list $pod.volumes) $volumes) -}}
{{- end -}}

{{- /* The same files that automountServiceAccountToken provides. */ -}}
{{- define "incumbent.tokenVolume" -}}
name: incumbent-token
projected:
  sources:
    - serviceAccountToken: {path: token}
    - configMap:
        name: kube-root-ca.crt
        items: [{key: ca.crt, path: ca.crt}]
    - downwardAPI:
        items: [{path: namespace, fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}]
{{- end -}}

{{- define "incumbent.instanceContainer" -}}
{{- $management := include "incumbent.portName" (list . "management") -}}
name: incumbent
{{ include "incumbent.container" (list . (list)) }}
env:
  {{- print (include "incumbent.proxyAddressEnv" .) (include "incumbent.env" .) | trim | nindent 2 }}
ports:
  {{- range list "http" "management" }}
  - name: {{ include "incumbent.portName" (list $ .) }}
    containerPort: {{ include "incumbent.port" (list $ .) }}
  {{- end }}
  {{- range include "incumbent.trafficPorts" . | fromJsonArray }}
  {{- if .name }}{{ toYaml (list .) | nindent 2 }}{{ end }}
  {{- end }}
# Uses the liveness endpoint, because /q/health/started requires the database. That endpoint would restart an instance
# during a long migration, and all instances while the database is unavailable.
startupProbe:
  httpGet:
    path: /q/health/live
    port: {{ $management }}
  {{- toYaml .Values.probes.startup | nindent 2 }}
livenessProbe:
  httpGet:
    path: /q/health/live
    port: {{ $management }}
  {{- toYaml .Values.probes.liveness | nindent 2 }}
readinessProbe:
  httpGet:
    # With readiness routing, this check passes only on the verified leader. Otherwise, it passes on every healthy
    # instance. It keeps its result on a terminating pod, so the old leader serves until the new one does.
    path: /q/health/group/serving
    port: {{ $management }}
  {{- toYaml .Values.probes.readiness | nindent 2 }}
{{- include "incumbent.mounts" (list . (include "incumbent.instanceTlsFiles" . | fromJson) "runtime-directory") }}
{{- end -}}
