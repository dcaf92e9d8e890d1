# Apply this CronJob in several namespaces or clusters, and each scheduled run starts in only one of them. Adjust the
# marked lines, and keep the schedule, the time zone, the command and the group the same everywhere; see
# docs/reference/jobs.md.
apiVersion: batch/v1
kind: CronJob
metadata: {name: report} # Your CronJob
spec:
  schedule: "0 2 * * *" # Your schedule
  timeZone: Etc/UTC # Your time zone
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2 # A retried pod starts the command only if no other pod has.
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: incumbent, emptyDir: {}}]
          initContainers:
            - name: copy-incumbent
              image: registry.example.com/incumbent:v1 # Your build of Incumbent's native image
              args: [copy-to, /.incumbent]
              volumeMounts: [{name: incumbent, mountPath: /.incumbent}]
              securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false,
                capabilities: {drop: [ALL]}}
          containers:
            - name: job
              image: registry.example.com/report:v1 # Your image
              command: [/.incumbent/incumbent, -Xmx64m, run, --once,
                --kubernetes-job=$(KUBERNETES_JOB_NAME)/$(KUBERNETES_JOB_UID),
                --start-deadline=10m, --kill-mode=mixed, --]
              args: [python3, report.py] # Your complete command, including the image's entrypoint
              volumeMounts: [{name: incumbent, mountPath: /.incumbent, readOnly: true}]
              securityContext:
                runAsUser: 1000 # Your image's user
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              env:
                - {name: INCUMBENT_ELECTION_GROUP, value: report} # Your group, unique among those that share a store
                - name: KUBERNETES_JOB_NAME
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}}
                - name: KUBERNETES_JOB_UID
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}
                - {name: INCUMBENT_DATABASE_URL, valueFrom: {secretKeyRef: {name: stores, key: database-url}}}
                - {name: INCUMBENT_DATABASE_USERNAME, valueFrom: {secretKeyRef: {name: stores, key: database-username}}}
                - {name: INCUMBENT_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {name: stores, key: database-password}}}
                - {name: INCUMBENT_REDIS_HOSTS, valueFrom: {secretKeyRef: {name: stores, key: redis-hosts}}}
                - name: INCUMBENT_QUARKUS_REDIS_PASSWORD
                  valueFrom: {secretKeyRef: {name: stores, key: redis-password, optional: true}}
