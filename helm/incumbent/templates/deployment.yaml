{{- include "incumbent.checks" . -}}
{{- if not (include "incumbent.embedded" .) }}
{{ include "incumbent.workloadWithHooks" (list . (include "incumbent.baseDeployment" . | fromYaml)) }}
{{- end }}

{{- /* The parts that an application's chart would provide. _workload.tpl adds the rest. */ -}}
{{- define "incumbent.baseDeployment" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "incumbent.fullname" . | quote }}
  labels:
    {{- include "incumbent.labels" (list . "instance") | nindent 4 }}
spec:
  {{- with include "incumbent.replicas" . }}
  replicas: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "incumbent.selector" (list . "instance") | nindent 6 }}
  revisionHistoryLimit: 3
  template:
    metadata:
      labels:
        app.kubernetes.io/version: {{ dig "app.kubernetes.io/version" .Chart.AppVersion
            (default dict .Values.podLabels) | quote }}
    spec:
      serviceAccountName: {{ include "incumbent.fullname" . | quote }}
      {{- include "incumbent.podBasics" (list . (not (empty (include "incumbent.writesRoute" .)))) | nindent 6 }}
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
{{- end -}}
