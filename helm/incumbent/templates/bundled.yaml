{{- if .Values.bundled.enabled }}
{{- $stores := list (dict "name" "postgresql" "port" 5432 "mount" "/var/lib/postgresql"
    "scratch" (list "/tmp" "/var/run/postgresql")) }}
{{- if include "incumbent.providesRedis" . }}
{{- $stores = append $stores (dict "name" "redis" "port" 6379 "mount" "/data" "scratch" (list)) }}
{{- end }}
{{- range $store := $stores }}
{{- $values := get $.Values.bundled $store.name }}
{{- $name := printf "%s-%s" (include "incumbent.fullname" $) $store.name }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ $store.name) | nindent 4 }}
spec:
  ports:
    - name: {{ $store.name }}
      port: {{ $store.port }}
      targetPort: {{ $store.name }}
      protocol: TCP
  selector:
    {{- include "incumbent.selector" (list $ $store.name) | nindent 4 }}
---
# For evaluation only: a single pod without replication or backups.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "incumbent.labels" (list $ $store.name) | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  selector:
    matchLabels:
      {{- include "incumbent.selector" (list $ $store.name) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "incumbent.selector" (list $ $store.name) | nindent 8 }}
        {{- with $.Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $.Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "incumbent.otherPlacement" $ | trim | nindent 6 }}
      securityContext:
        {{- include "incumbent.podSecurity" $values.runAsUser | nindent 8 }}
        {{- with $values.runAsUser }}
        fsGroup: {{ int64 . }}
        # Otherwise each start would make the data directory group-writable, which PostgreSQL rejects.
        fsGroupChangePolicy: OnRootMismatch
        {{- end }}
      containers:
        - name: {{ $store.name }}
          image: {{ $values.image | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- if eq $store.name "redis" }}
          # Disable eviction, because the lease has a TTL and would be evicted first.
          command: [redis-server]
          args: [--requirepass, $(PASSWORD), --appendonly, "yes", --dir, /data, --maxmemory-policy, noeviction]
          {{- end }}
          env:
            - name: {{ ternary "POSTGRES_PASSWORD" "PASSWORD" (eq $store.name "postgresql") }}
              valueFrom:
                secretKeyRef:
                  name: {{ include "incumbent.ownSecret" $ }}
                  key: databasePassword
            {{- if eq $store.name "postgresql" }}
            - name: POSTGRES_USER
              value: incumbent
            - name: POSTGRES_DB
              value: incumbent
            # A subdirectory of the volume. It cannot be named "data", where older images mount their own volume.
            - name: PGDATA
              value: /var/lib/postgresql/incumbent
            {{- end }}
          ports:
            - name: {{ $store.name }}
              containerPort: {{ $store.port }}
          readinessProbe:
            tcpSocket:
              port: {{ $store.name }}
            periodSeconds: 2
          securityContext:
            {{- include "incumbent.containerSecurity" $ | nindent 12 }}
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 256Mi
          volumeMounts:
            - name: data
              mountPath: {{ $store.mount }}
            {{- range $index, $path := $store.scratch }}
            - name: scratch
              mountPath: {{ $path }}
              subPath: {{ $index | quote }}
            {{- end }}
      {{- if or $store.scratch (not $.Values.bundled.persistence.enabled) }}
      volumes:
        {{- if $store.scratch }}
        - name: scratch
          emptyDir: {}
        {{- end }}
        {{- if not $.Values.bundled.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
      {{- end }}
  {{- with $.Values.bundled.persistence }}
  {{- if .enabled }}
  # The volumes are deleted with the release, because their password is too.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .size }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
