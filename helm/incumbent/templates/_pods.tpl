{{- /* Helpers shared by all pods in this chart. */ -}}

{{- /* Meets the "restricted" Pod Security Standard. Takes the user ID, or null to let the cluster assign one. */ -}}
{{- define "incumbent.podSecurity" -}}
runAsNonRoot: true
{{- with . }}
runAsUser: {{ int64 . }}
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- define "incumbent.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{- /* Settings for every pod that runs the Incumbent image: no service links and an unprivileged user. Takes a list:
     the root context and whether the pod calls the Kubernetes API. If it does not, no token is mounted. */ -}}
{{- define "incumbent.podBasics" -}}
{{- $root := index . 0 -}}
automountServiceAccountToken: {{ index . 1 }}
# The variables for a Service such as incumbent-redis would be mistaken for Incumbent's settings.
enableServiceLinks: false
securityContext:
  {{- include "incumbent.podSecurity" $root.Values.podSecurity.runAsUser | nindent 2 }}
{{- end -}}

{{- /* Image pull and scheduling settings for all pods, including bundled stores, Jobs and tests. Takes a list: the root
     context, the affinity and the tolerations. */ -}}
{{- define "incumbent.placement" -}}
{{- with (index . 0).Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with (index . 0).Values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with (index . 0).Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with index . 1 }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with index . 2 }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- /* Pods other than the instances use only the node affinity, because pod anti-affinity could keep them off the nodes
     that run the instances. */ -}}
{{- define "incumbent.otherPlacement" -}}
{{- include "incumbent.placement" (list . (pick (default dict .Values.affinity) "nodeAffinity") .Values.tolerations) -}}
{{- end -}}

{{- /* The checks of an upgrade pull their images and choose their nodes as the workload's pods do. Takes a list: the root
     context, and the workload after Incumbent has been added. */ -}}
{{- define "incumbent.checkPlacement" -}}
{{- $pod := (index . 1).spec.template.spec -}}
{{- $placement := pick $pod "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "runtimeClassName" -}}
{{- with ($pod.affinity).nodeAffinity }}{{ $_ := set $placement "affinity" (dict "nodeAffinity" .) }}{{ end -}}
{{- $placement = merge $placement (include "incumbent.otherPlacement" (index . 0) | fromYaml) -}}
{{- with $placement }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{- /* Renders a list of containers as native sidecars. They start before Incumbent and stop after it, because a leader
     still needs its stores while it steps down. A Job also does not wait for them to exit. */ -}}
{{- define "incumbent.sidecars" -}}
{{- with . }}
initContainers:
  {{- range . }}
  {{- toYaml (list (merge (dict "restartPolicy" "Always") .)) | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* Heap and non-heap memory in MiB: the configured value, or the default for the runtime. */ -}}
{{- define "incumbent.heapMi" -}}
{{- .Values.memory.heapMi | default (eq (include "incumbent.runtime" .) "native" | ternary 64 128) | int -}}
{{- end -}}
{{- define "incumbent.otherMi" -}}
{{- $default := eq (include "incumbent.runtime" .) "native" | ternary 64 256 -}}
{{- if include "incumbent.proxyPort" . -}}
{{- /* The socket buffers of a stalled request take up to 96 KiB, and there is a request for each 64 KiB of heap. */ -}}
{{- $default = add $default (div (mul (min (include "incumbent.heapMi" .) 1024) 3) 2) -}}
{{- end -}}
{{- .Values.memory.otherMi | default $default | int -}}
{{- end -}}

{{- /* A container that runs the Incumbent image, without its environment. Takes a list: the root context and the
     arguments. */ -}}
{{- define "incumbent.container" -}}
{{- $root := index . 0 -}}
{{- $arguments := index . 1 -}}
{{- if eq (include "incumbent.runtime" $root) "native" -}}
{{- $arguments = prepend $arguments (printf "-Xmx%sm" (include "incumbent.heapMi" $root)) -}}
{{- end -}}
image: {{ include "incumbent.image" $root | quote }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
{{- with $arguments }}
args: {{ toJson . }}
{{- end }}
securityContext:
  {{- include "incumbent.containerSecurity" $root | nindent 2 }}
resources:
  {{- $memory := printf "%dMi" (add (include "incumbent.heapMi" $root) (include "incumbent.otherMi" $root)) }}
  requests:
    cpu: {{ $root.Values.cpu.request | quote }}
    memory: {{ $memory }}
  limits:
    {{- with $root.Values.cpu.limit }}
    cpu: {{ . | quote }}
    {{- end }}
    memory: {{ $memory }}
{{- end -}}

{{- /* Like incumbent.container, for the checks of an upgrade. They run by default, so they need little CPU, and have the
     limit that a ResourceQuota or a LimitRange may require. */ -}}
{{- define "incumbent.checkContainer" -}}
{{- $container := include "incumbent.container" . | fromYaml -}}
{{- $_ := set $container.resources.requests "cpu" "100m" -}}
{{- $_ := set $container.resources.limits "cpu" (default "500m" $container.resources.limits.cpu) -}}
{{- toYaml $container -}}
{{- end -}}

{{- /* The metadata of a Job's pod. Takes a list: the root context and the component. */ -}}
{{- define "incumbent.jobPodMetadata" -}}
{{- $values := (index . 0).Values -}}
labels:
  {{- include "incumbent.selector" . | nindent 2 }}
  {{- with merge (dict) (default dict $values.jobPodLabels) (default dict $values.podLabels) }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with $values.jobPodAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- /* Sets the JVM heap size. This overrides the image's percentage, which would leave too little non-heap
     memory. */ -}}
{{- define "incumbent.jvmEnv" -}}
{{- if eq (include "incumbent.runtime" .) "jvm" }}
- name: JAVA_TOOL_OPTIONS
  value: {{ printf "-Xmx%sm %s" (include "incumbent.heapMi" .) .Values.jvmOptions | trim | quote }}
{{- end }}
{{- end -}}

{{- /* Converts a duration such as 500ms, 5s, 2m, 1h or 1d to seconds, rounding up. */ -}}
{{- define "incumbent.seconds" -}}
{{- $number := regexFind "^[0-9]+" . | int -}}
{{- $unit := regexFind "[a-z]+$" . -}}
{{- if eq $unit "ms" -}}{{ div (add $number 999) 1000 }}
{{- else -}}{{ mul $number (get (dict "s" 1 "m" 60 "h" 3600 "d" 86400) $unit) }}
{{- end -}}
{{- end -}}

{{- /* Adds up duration settings. Takes a list: the root context and a map from their names to their defaults. */ -}}
{{- define "incumbent.totalSeconds" -}}
{{- $total := 0 -}}
{{- range $name, $default := index . 1 -}}
{{- $duration := include "incumbent.setting" (list (index $ 0) $name) | default $default -}}
{{- if not (regexMatch "^[0-9]+(ms|s|m|h|d)$" $duration) -}}
{{- fail (printf "incumbent.%s is '%s'. Use a whole number with a unit, such as 30s, so that the chart can compute the termination grace period." $name $duration) -}}
{{- end -}}
{{- $total = add $total (include "incumbent.seconds" $duration) -}}
{{- end -}}
{{- $total -}}
{{- end -}}

{{- /* Returns the number of instances, or nothing if an autoscaler or a parent chart determines it. */ -}}
{{- define "incumbent.replicas" -}}
{{- if not (or (kindIs "invalid" .Values.replicas) (include "incumbent.embedded" .)) }}{{ int .Values.replicas }}{{ end -}}
{{- end -}}

{{- /* Returns a non-empty string if the failover test runs. It needs at least two replicas. */ -}}
{{- define "incumbent.testsFailover" -}}
{{- if and .Values.tests.failover (not (has (include "incumbent.replicas" .) (list "0" "1"))) }}yes{{ end -}}
{{- end -}}

{{- /* The number of seconds that the startup probe allows. */ -}}
{{- define "incumbent.startupSeconds" -}}
{{- mul (int .Values.probes.startup.periodSeconds) (int .Values.probes.startup.failureThreshold) -}}
{{- end -}}

{{- /* The longest that a terminating leader waits for a standby. */ -}}
{{- define "incumbent.successorSeconds" -}}
{{- include "incumbent.seconds" (index .Values.incumbent.shutdown "await-successor") -}}
{{- end -}}

{{- /* The longest that a graceful shutdown can take. The drain delay applies twice, before and after stepping down.
     The last 15 s cover releasing the lease and the term, finishing requests and exiting. */ -}}
{{- define "incumbent.minGrace" -}}
{{- $stepDownDelay := include "incumbent.seconds"
    (include "incumbent.settingOrDefault" (list . "shutdown.step-down-delay")) | int -}}
{{- $successor := include "incumbent.successorSeconds" . | int -}}
{{- $drainDelay := include "incumbent.seconds"
    (include "incumbent.settingOrDefault" (list . "shutdown.drain-delay")) | int -}}
{{- $deliveries := include "incumbent.seconds" (index .Values.incumbent.dispatch "drain-timeout") | int -}}
{{- $fenced := include "incumbent.seconds" (index .Values.incumbent.election "drain-timeout") | int -}}
{{- $work := include "incumbent.sessionStopSeconds" . | int -}}
{{- if include "incumbent.runContainer" . -}}
{{- $work = include "incumbent.totalSeconds" (list . (dict "application.stop-timeout" "10s")) -}}
{{- end -}}
{{- $proxy := 0 -}}
{{- if include "incumbent.proxyPort" . -}}
{{- $proxy = include "incumbent.totalSeconds" (list . (dict "application.stop-timeout" "10s" "proxy.wait-timeout" "30s")) -}}
{{- end -}}
{{- add $stepDownDelay $successor $deliveries $work $proxy $fenced $drainDelay $drainDelay 15 -}}
{{- end -}}

{{- define "incumbent.grace" -}}
{{- $minimum := include "incumbent.minGrace" . | int -}}
{{- $grace := default $minimum .Values.rollout.terminationGracePeriodSeconds | int -}}
{{- if lt $grace $minimum -}}
{{- fail (printf "rollout.terminationGracePeriodSeconds is %d, but a graceful shutdown can take %d seconds (step-down-delay + await-successor + 2 x drain-delay + both drain timeouts + 15, plus application.stop-timeout + election.ttl with a session socket, plus application.stop-timeout with run.container, plus application.stop-timeout + proxy.wait-timeout with the proxy). Increase it or leave it empty." $grace $minimum) -}}
{{- end -}}
{{- $grace -}}
{{- end -}}
