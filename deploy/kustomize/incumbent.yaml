# Runs one container's command only on the leader. Adjust the marked lines; see
# docs/reference/kubernetes-applications.md.
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders} # Your Deployment
spec:
  replicas: 2
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}}
  template:
    metadata: {labels: {incumbent.io/routing: label}}
    spec:
      terminationGracePeriodSeconds: 150
      automountServiceAccountToken: true
      volumes: [{name: incumbent, emptyDir: {}}]
      initContainers:
        - name: copy-incumbent
          image: registry.example.com/incumbent:v1 # Your build of Incumbent's native image
          args: [copy-to, /.incumbent]
          volumeMounts: [{name: incumbent, mountPath: /.incumbent}]
          securityContext: {runAsNonRoot: true, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false,
            capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: orders # Your container
          command: [/.incumbent/incumbent, -Xmx64m, run, --http, --restart, --exit-on-failure, --exit-zero=failure,
            --kill-mode=mixed, --]
          args: [node, server.js] # Your complete command, including the image's entrypoint
          volumeMounts: [{name: incumbent, mountPath: /.incumbent, readOnly: true}]
          startupProbe: null
          livenessProbe: {$patch: replace, httpGet: {path: /q/health/live, port: 9000}, timeoutSeconds: 5}
          readinessProbe: {$patch: replace, httpGet: {path: /q/health/group/serving, port: 9000}, periodSeconds: 1,
            timeoutSeconds: 3, failureThreshold: 1}
          env:
            - {name: INCUMBENT_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: INCUMBENT_ELECTION_GROUP, value: orders} # Your group, unique among those that share a store
            - {name: INCUMBENT_APPLICATION_HEALTH_URL, value: "http://localhost:3000/health"} # Your health check
            - {name: INCUMBENT_PROXY_TARGET, value: "http://[$(INCUMBENT_POD_IP)]:3000"} # Your program's port
            - {name: INCUMBENT_PROXY_PORT, value: "8081"}
            - {name: INCUMBENT_ROUTING, value: label}
            - name: INCUMBENT_KUBERNETES_POD_SELECTOR
              value: app.kubernetes.io/name=orders # Your Deployment's selector
            - {name: INCUMBENT_KUBERNETES_WORKLOAD_SELECTOR, value: "$(INCUMBENT_KUBERNETES_POD_SELECTOR)"}
            - {name: INCUMBENT_KUBERNETES_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: INCUMBENT_KUBERNETES_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: INCUMBENT_KUBERNETES_POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            - {name: INCUMBENT_ELECTION_DATABASE_OUTAGE, value: ride-through}
            - {name: INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR, value: 60s}
            - {name: INCUMBENT_SHUTDOWN_STEP_DOWN_DELAY, value: 1500ms}
            - {name: INCUMBENT_SHUTDOWN_DRAIN_DELAY, value: 3s}
            - {name: INCUMBENT_DATABASE_URL, valueFrom: {secretKeyRef: {name: stores, key: database-url}}}
            - {name: INCUMBENT_DATABASE_USERNAME, valueFrom: {secretKeyRef: {name: stores, key: database-username}}}
            - {name: INCUMBENT_DATABASE_PASSWORD, valueFrom: {secretKeyRef: {name: stores, key: database-password}}}
            - {name: INCUMBENT_REDIS_HOSTS, valueFrom: {secretKeyRef: {name: stores, key: redis-hosts}}}
            - name: INCUMBENT_QUARKUS_REDIS_PASSWORD
              valueFrom: {secretKeyRef: {name: stores, key: redis-password, optional: true}}
