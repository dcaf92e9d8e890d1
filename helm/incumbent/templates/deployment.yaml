{{- include "incumbent.checks" . -}}
{{- $writesRoute := include "incumbent.writesRoute" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
  {{- if not $writesRoute }}
  annotations:
    # Only the leader is Ready, so Argo CD would otherwise show "Progressing" forever.
    argocd.argoproj.io/ignore-healthcheck: "true"
  {{- end }}
spec:
  replicas: {{ int .Values.replicas }}
  selector:
    matchLabels:
      {{- include "incumbent.selector" (list . "instance") | nindent 6 }}
  strategy:
    type: RollingUpdate
    rollingUpdate:
      {{- if $writesRoute }}
      # All new pods become Ready before the first old pod stops, so leadership usually changes only once.
      maxUnavailable: 0
      {{- else }}
      # Only one pod is ever Ready. With a lower maxUnavailable the controller would wait forever for the standbys.
      maxUnavailable: 100%
      {{- end }}
      maxSurge: 100%
  {{- if $writesRoute }}
  # Five minutes more than the startup probe allows.
  progressDeadlineSeconds: {{ add (include "incumbent.startupSeconds" .) 300 }}
  {{- else }}
  # The controller treats this value as "no deadline", which is needed because this rollout never completes.
  progressDeadlineSeconds: 2147483647
  {{- end }}
  revisionHistoryLimit: 3
  template:
    metadata:
      labels:
        {{- include "incumbent.selector" (list . "instance") | nindent 8 }}
        app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
        {{- include "incumbent.routingLabel" . | nindent 8 }}
        {{- if not $writesRoute }}
        {{- include "incumbent.routedLabel" . | nindent 8 }}
        {{- end }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # Restarts the pods when the chart's Secret changes. An existing Secret needs `kubectl rollout restart`.
        checksum/values: {{ include "incumbent.ownSecretData" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "incumbent.fullname" . | quote }}
      {{- include "incumbent.podBasics" (list . (not (empty $writesRoute))) | nindent 6 }}
        {{- with include "incumbent.socketGroup" . }}
        {{ . }}
        {{- end }}
      terminationGracePeriodSeconds: {{ include "incumbent.grace" . }}
      {{- include "incumbent.sidecars" (concat (default list .Values.extraContainers)
          (include "incumbent.applicationContainers" . | fromJsonArray)) | trim | nindent 6 }}
      containers:
        - name: incumbent
          {{- include "incumbent.container" (list . (list)) | nindent 10 }}
          env:
            {{- include "incumbent.env" . | trim | nindent 12 }}
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 9000
          # Uses the liveness endpoint, because /q/health/started requires the database. That endpoint would restart an
          # instance during a long migration, and all instances while the database is unavailable.
          startupProbe:
            httpGet:
              path: /q/health/live
              port: management
            {{- toYaml .Values.probes.startup | nindent 12 }}
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: management
            {{- toYaml .Values.probes.liveness | nindent 12 }}
          readinessProbe:
            httpGet:
              # With readiness routing, this check passes only on the verified leader. Otherwise, it passes on every
              # healthy instance. It keeps its result on a terminating pod, so the old leader serves until the new one does.
              path: /q/health/group/serving
              port: management
            {{- toYaml .Values.probes.readiness | nindent 12 }}
          {{- include "incumbent.mounts"
              (list . (include "incumbent.instanceTlsFiles" . | fromJson) "runtime-directory") | trim | nindent 10 }}
      {{- include "incumbent.volumes" (list . (include "incumbent.instanceTlsFiles" . | fromJson) "runtime-directory")
          | trim | nindent 6 }}
      topologySpreadConstraints:
        {{- range .Values.topologySpread.keys }}
        - maxSkew: 1
          topologyKey: {{ . | quote }}
          whenUnsatisfiable: {{ $.Values.topologySpread.whenUnsatisfiable }}
          # Ignore nodes that are unreachable or being drained.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              {{- include "incumbent.selector" (list $ "instance") | nindent 14 }}
          # Spread each rollout separately, so that old pods do not affect the placement of new ones.
          matchLabelKeys: [pod-template-hash]
        {{- end }}
      {{- /* Kubernetes would otherwise add these two tolerations with a default of 300 seconds. */}}
      {{- $tolerations := list }}
      {{- range list "node.kubernetes.io/unreachable" "node.kubernetes.io/not-ready" }}
      {{- $tolerations = append $tolerations (dict "key" . "operator" "Exists" "effect" "NoExecute"
          "tolerationSeconds" (int $.Values.unreachableTolerationSeconds)) }}
      {{- end }}
      {{- include "incumbent.placement"
          (list . .Values.affinity (concat $tolerations (default list .Values.tolerations))) | trim | nindent 6 }}
