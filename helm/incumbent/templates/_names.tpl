{{- /* Names, labels and the image. */ -}}

{{- define "incumbent.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{- /* Truncated to leave room for every suffix in this chart, because a Service name is limited to 63
     characters. */ -}}
{{- define "incumbent.fullname" -}}
{{- $name := include "incumbent.name" . -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- /* Keeps the names of volumes and annotations apart from those in an application's pod. */ -}}
{{- define "incumbent.prefix" -}}
{{- if include "incumbent.embedded" . }}incumbent-{{ end -}}
{{- end -}}

{{- /* The selector labels, which must never change. Takes a list: the root context and the component. In an
     application's pods, the standard labels belong to the application. */ -}}
{{- define "incumbent.selector" -}}
{{- if and (eq (index . 1) "instance") (include "incumbent.embedded" (index . 0)) -}}
incumbent.io/name: {{ include "incumbent.fullname" (index . 0) | quote }}
{{- else -}}
{{- include "incumbent.componentLabels" . -}}
{{- end -}}
{{- end -}}

{{- define "incumbent.componentLabels" -}}
app.kubernetes.io/name: {{ include "incumbent.name" (index . 0) | quote }}
app.kubernetes.io/instance: {{ (index . 0).Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end -}}

{{- define "incumbent.labels" -}}
{{ include "incumbent.componentLabels" . }}
app.kubernetes.io/version: {{ (index . 0).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (index . 0).Release.Service }}
helm.sh/chart: {{ printf "%s-%s" (index . 0).Chart.Name (index . 0).Chart.Version | replace "+" "_" }}
{{- end -}}

{{- /* The type of the image. Only the native binary can run in another container. */ -}}
{{- define "incumbent.runtime" -}}
{{- .Values.image.runtime | default (ternary "jvm" "native" (empty (include "incumbent.runContainer" .))) -}}
{{- end -}}

{{- /* Returns the digest of the image, or nothing if a tag identifies it. The release workflow records the digest of
     each runtime's image in the annotations of the published chart. */ -}}
{{- define "incumbent.imageDigest" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.digest }}
{{- else if not .Values.image.tag -}}
{{ index .Chart.Annotations (printf "incumbent.io/%s-digest" (include "incumbent.runtime" .)) }}
{{- end -}}
{{- end -}}

{{- define "incumbent.image" -}}
{{- with include "incumbent.imageDigest" . -}}
{{ $.Values.image.repository }}@{{ . }}
{{- else -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}
{{- end -}}

{{- /* Appends a hash to the name of a Job or a Pod, which Kubernetes cannot update. A changed hook then has a new name,
     so kubectl can apply it too. Takes a list: the name and the spec. */ -}}
{{- define "incumbent.versionedName" -}}
{{ index . 0 }}-{{ index . 1 | sha256sum | trunc 8 }}
{{- end -}}

{{- /* The election group. It defaults to a name derived from the release, so that two releases that share the same
     stores do not compete for leadership. */ -}}
{{- define "incumbent.group" -}}
{{- default (printf "%s.%s" .Release.Namespace .Release.Name) .Values.incumbent.election.group -}}
{{- end -}}

{{- define "incumbent.schemaMode" -}}
{{- default (ternary "external" "self" .Values.migrate.enabled) .Values.incumbent.schema.mode -}}
{{- end -}}
