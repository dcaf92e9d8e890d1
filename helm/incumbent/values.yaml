# Default values for the Incumbent chart. `make generate` copies these comments into values.schema.json.

# Lets a parent chart disable this chart. The dependency must have `condition: incumbent.enabled`.
enabled: true

deployment:
  # Creates a Deployment for the instances. Disable it if your application's chart adds Incumbent to its own workload
  # with the `incumbent.workload` template. By default, it is enabled unless `run.container` is in that workload. See
  # docs/reference/kubernetes-applications.md.
  enabled: null

run:
  # Name of a container, in your workload or in `applicationContainers`, whose command runs only on the leader.
  # Incumbent then runs inside that container and performs its probes. Requires the native image.
  container: ""
  # The command, which is usually the image's entrypoint. Defaults to the container's `command`. The container's `args`
  # are appended, but the image's default arguments are not.
  command: []
  # Ends the container when the program fails or is unhealthy, after a standby has taken over. Kubernetes then reports
  # the failure and starts a fresh container. If this is false, the program is restarted in the same container.
  # Defaults to true with `run.container`.
  exitOnFailure: null
  # What it means when the program exits with code 0 without being told to stop. `failure` counts it like any other
  # failure. Use `expected` for a worker that exits on purpose in order to be restarted.
  exitZero: failure

# Names of your application's containers that start first, in this order. The others follow in their original order, and
# `run.container` is last. Each container starts once the previous one has passed its startup probe.
containerOrder: []

# Names of your application's writable volumes whose data the next leader does not need. Any other volume that belongs
# to one pod or node, such as one from `volumeClaimTemplates`, fails the rendering.
perPodVolumes: []

adoptionCheck:
  # Makes the group's first election wait until your workload has no running pod without Incumbent, so that adding
  # Incumbent does not run two copies. The pods need permission to list pods. Applies only to `incumbent.workload`.
  enabled: true

# Number of instances. One is the leader and the others are standbys. With one replica there is no failover. Set it to
# `null` to leave the number to an autoscaler.
replicas: 3

image:
  # Image name, including the registry if there is one. No image is published yet, so build and load your own.
  repository: incumbent
  # Image tag. If both the tag and the digest are empty, a published chart uses the digest of its release's image for
  # `runtime`, and a chart from the source tree uses its appVersion as the tag.
  tag: ""
  # Image digest (`sha256:...`). Use it instead of a tag to run exactly the image that you tested.
  digest: ""
  # Image pull policy.
  pullPolicy: IfNotPresent
  # Names of image pull Secrets for a private registry.
  pullSecrets: []
  # Type of the image: `jvm` or `native`. This determines the default memory and how the heap size is passed to the
  # process. Defaults to `native` with `run.container`, and otherwise to `jvm`.
  runtime: ""

# Overrides the chart name in the names of all resources.
nameOverride: ""
# Overrides the full name of all resources.
fullnameOverride: ""

# Incumbent's settings. Each value has the same name as its configuration key, for example `incumbent.election.ttl`. You
# can set any key in docs/reference/configuration.md here, except secrets, the keys that identify an instance, and the
# lease store (see `leaseStore`).
incumbent:
  # How the Service routes to the leader. With `readiness`, only the verified leader is Ready; this needs no RBAC
  # permissions, but the Deployment rollout never completes. With `label`, the leader labels its pod and the Service
  # selects that label; this needs permission to patch pods in the namespace. With `endpointslice`, the leader writes
  # the endpoints of the Service; this needs permission to create EndpointSlices and Events.
  routing: readiness
  election:
    # Name of the election group. Defaults to `<namespace>.<release>`, so that two releases that use the same stores
    # hold separate elections. It is required in the namespace `default`, unless the stores are bundled. Never change it
    # for a running release. To prefer one zone, install one release per zone in the same group, and set
    # `incumbent.instance.priority` and optionally `incumbent.election.failback-delay`.
    group: ""
    # Maximum time to wait for fenced transactions when the leader steps down. Counts toward the termination grace
    # period.
    drain-timeout: 2s
  dispatch:
    # URL to which signals are delivered with POST. If empty, signals stay queued until a pull worker claims them.
    url: ""
    # Authentication for clients that read, claim or retry signals: `bearer` or `none`. If empty, these clients are
    # rejected. With `none`, every client can also see names, history and metrics.
    authentication: ""
    # Maximum time to wait for in-flight deliveries during shutdown. Counts toward the termination grace period.
    drain-timeout: 5s
  shutdown:
    # How long a terminating leader keeps leadership while no standby is available. Allow more time than a new pod needs
    # to pull its image and start. Counts toward the termination grace period. With the `Recreate` strategy, no new pod
    # can start, so the leader waits only a few seconds. Any remaining time is used to retry a failed release.
    await-successor: 60s
    # How long a terminating leader waits before it starts the handover. Defaults to `1500ms` with `label` routing and
    # to `0s` otherwise. kube-proxy applies changes at most once per second, and this delay lets it process the pod
    # deletion first, so that it can route to the next leader immediately. Do not increase it: a force-deleted pod is
    # killed after 2 s, and failover then takes a full lease TTL.
    step-down-delay: ""
    # Used with `readiness` routing. This is the maximum time that a terminating leader waits for its successor to
    # become Ready, and also how long it keeps serving requests after stepping down, while the change reaches every
    # node. With `run.exitOnFailure`, a pod also fails its readiness probe for this long before it stops serving.
    # Defaults to `3s`.
    drain-delay: ""
  schema:
    # Who applies database migrations. Defaults to `external` if `migrate.enabled` is set, and otherwise to `self`,
    # which means that each instance migrates at startup.
    mode: ""
  signals:
    # Authentication for webhook senders: `standard-webhooks`, `bearer` or `none`. If empty, all senders are rejected,
    # except those of a source that has its own scheme.
    authentication: ""
    # How a standby handles a webhook: `retry` (respond with 503), `store`, or `reject` (discard it and respond with
    # 200, which a sender treats as success). Defaults to `retry`.
    standby-policy: ""

# Where the leader's lease is stored: `redis` or `postgresql`. With `postgresql`, Incumbent needs no Redis, and the
# chart ignores all Redis values. Read docs/operations/redis.md before you change this value for a running release.
leaseStore: redis
# Keeps the bundled Redis, its network rules and the Redis entries in the chart's Secret although `leaseStore` is
# `postgresql`. Set it while you switch the lease store, because pods that have not been replaced yet still use them.
keepRedis: false

stores:
  # Name of an existing Secret with the addresses and credentials for PostgreSQL and Redis.
  existingSecret: ""
  secretKeys:
    # Secret key that holds the PostgreSQL URL.
    databaseUrl: database-url
    # Secret key that holds the PostgreSQL username.
    databaseUsername: database-username
    # Secret key that holds the PostgreSQL password.
    databasePassword: database-password
    # Secret key that holds the Redis addresses.
    redisHosts: redis-hosts
    # Secret key that holds the Redis password. The Secret does not have to contain this key.
    redisPassword: redis-password
  # PostgreSQL URL, if it is not in the Secret.
  databaseUrl: ""
  # PostgreSQL username, if it is not in the Secret.
  databaseUsername: ""
  # PostgreSQL password. For evaluation only: anyone who can read the Helm release can read it.
  databasePassword: ""
  # Redis addresses, if they are not in the Secret.
  redisHosts: ""
  # Redis password. For evaluation only.
  redisPassword: ""
  tls:
    database:
      # Name of a Secret with the certificates for PostgreSQL, which are mounted as files. If empty, the JDBC URL
      # controls TLS.
      secret: ""
      # Secret key that holds the CA certificate in PEM format. If empty, the system CAs are used.
      caKey: ca.crt
      # Secret key that holds the PEM client certificate and its chain. If empty, no client certificate is sent.
      certificateKey: ""
      # Secret key that holds the private key of the client certificate in PEM format.
      keyKey: ""
      # The JDBC driver's `sslmode`. `verify-full` also verifies the hostname; `verify-ca` does not.
      mode: verify-full
    redis:
      # Name of a Secret with the certificates for Redis, which are mounted as files. If set, the Redis addresses must
      # start with `rediss://`.
      secret: ""
      # Secret key that holds the CA certificate in PEM format. If empty, the system CAs are used.
      caKey: ca.crt
      # Secret key that holds the PEM client certificate and its chain. If empty, no client certificate is sent.
      certificateKey: ""
      # Secret key that holds the private key of the client certificate in PEM format.
      keyKey: ""

# Credentials for webhook senders, API clients and delivery targets. Sender and client credentials are needed only if
# `incumbent.signals.authentication` or `incumbent.dispatch.authentication` requires them.
credentials:
  # Name of an existing Secret with these credentials. It can be the same Secret as `stores.existingSecret`.
  existingSecret: ""
  secretKeys:
    # Secret key that holds the signing secrets for `standard-webhooks` senders (`whsec_...`, comma-separated).
    signalsSecrets: signals-secrets
    # Secret key that holds the tokens for `bearer` senders.
    signalsBearerTokens: signals-bearer-tokens
    # Secret key that holds the `bearer` tokens for clients that read and claim signals.
    dispatchBearerTokens: dispatch-bearer-tokens
    # Secret key that holds the secrets used to sign deliveries. If empty, none are read from the Secret.
    deliverySecrets: ""
  # Signing secrets for senders. For evaluation only.
  signalsSecrets: ""
  # Bearer tokens for senders. For evaluation only.
  signalsBearerTokens: ""
  # Bearer tokens for API clients. For evaluation only.
  dispatchBearerTokens: ""
  # Secrets used to sign deliveries. For evaluation only.
  deliverySecrets: ""

deliveryTls:
  # Name of a Secret with certificates for HTTPS deliveries. They are mounted as files and reloaded when they change. If
  # empty, Incumbent uses the system CAs and no client certificate.
  secret: ""
  # Secret key that holds the PEM CA certificates used to verify the target. If empty, the system CAs are used.
  caKey: ca.crt
  # Secret key that holds the PEM client certificate and its chain, for a target that requires mTLS. If empty, no client
  # certificate is sent.
  certificateKey: ""
  # Secret key that holds the private key of the client certificate in PEM format.
  keyKey: ""

migrate:
  # Runs `incumbent migrate` as a Job before each install and upgrade, as a database user with more privileges than the
  # instances have.
  enabled: false
  # Name of an existing Secret with that user's credentials. Create it before you install the chart.
  existingSecret: ""
  secretKeys:
    # Secret key that holds the PostgreSQL URL. If empty, the URL from `stores` is used.
    databaseUrl: ""
    # Secret key that holds the username. Set it to an empty string if the Job's own URL contains the login.
    databaseUsername: owner-username
    # Secret key that holds the password. Set it to an empty string if the Job's own URL contains the login, or if the
    # user needs no password.
    databasePassword: owner-password
  # PostgreSQL URL for the Job, for example to bypass a connection pooler. Defaults to the URL from `stores`.
  databaseUrl: ""
  # Username for the Job. For evaluation only.
  databaseUsername: ""
  # Password for the Job. For evaluation only.
  databasePassword: ""
  tls:
    # Name of a Secret with the Job's own client certificate for PostgreSQL. If empty, the Job uses the certificate from
    # `stores.tls.database`, if there is one.
    secret: ""
    # Secret key that holds the PEM client certificate and its chain.
    certificateKey: tls.crt
    # Secret key that holds the private key of the client certificate in PEM format.
    keyKey: tls.key
  # How long the Job waits for an unavailable database before it logs the cause and fails.
  giveUpAfter: 5m
  # Kubernetes terminates the Job after this many seconds. It must be longer than `giveUpAfter`, or the cause of a
  # failure is never logged.
  activeDeadlineSeconds: 600

bundled:
  # Installs PostgreSQL and, if `leaseStore` is `redis`, Redis, with one pod each. For evaluation only: there is no
  # replication, backup or TLS.
  enabled: false
  # Password for both stores. If empty, a random password is generated and kept across upgrades. Set it if the chart is
  # rendered without cluster access, as in Argo CD.
  password: ""
  postgresql:
    # PostgreSQL image. It must support the environment variables of the official image.
    image: postgres:18
    # User and group ID for the PostgreSQL container.
    runAsUser: 999
  redis:
    # Redis image. It must contain `redis-server`.
    image: redis:8
    # User and group ID for the Redis container.
    runAsUser: 999
  persistence:
    # Gives each store a persistent volume. Without one, deleting a pod loses its data, and terms are no longer
    # guaranteed to increase.
    enabled: true
    # Size of each volume.
    size: 1Gi
    # Storage class. Defaults to the cluster's default class.
    storageClass: ""

memory:
  # Maximum heap size in MiB (-Xmx). Defaults to 128, or to 64 with `image.runtime=native`.
  heapMi: ""
  # Non-heap memory in MiB. The sum of this value and the heap size is the memory request and limit. Defaults to 256, or
  # to 64 with `image.runtime=native`. For a JVM under load, 128 leaves no headroom. With the proxy, the default grows
  # by 1.5 times the heap size, up to 1536, for socket buffers.
  otherMi: ""

cpu:
  # CPU request of each instance. Standbys need it too, so that they can take over in time.
  request: 250m
  # CPU limit, at least 500m. The default of no limit is recommended, because throttling can delay startup by minutes.
  limit: ""

# Strategy of the Deployment, such as `{type: Recreate}` or `{rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}`. By
# default, `maxSurge` is 100% and `maxUnavailable` is 0. With `readiness` routing, `maxUnavailable` is always 100%.
strategy: {}
# Seconds for which a new pod must be Ready before a rollout counts it as available. If this is 0 and `upgradeCheck` is
# enabled, a Deployment uses 10, so that Helm starts the check before the new version becomes active.
minReadySeconds: 0

podDisruptionBudget:
  # Creates a PodDisruptionBudget that allows evicting one pod at a time, except with `readiness` routing. Disable it if
  # you have your own, because Kubernetes does not evict a pod that two budgets select.
  enabled: true

imageCheck:
  # Adds a pre-upgrade hook that starts each image and validates Incumbent's settings, so that a broken upgrade fails
  # before any old pod stops. It contacts no store, and never runs your commands.
  enabled: true
  # Seconds after which the hook fails, including the time to pull the images. Keep it a minute below Helm's
  # `--timeout`, which defaults to five minutes.
  timeoutSeconds: 240

upgradeCheck:
  # Adds a post-upgrade hook that fails unless the new version becomes the leader and its work keeps running.
  # `helm upgrade --atomic` then rolls back a bad release. Defaults to true with `run.container`, unless the workload
  # does not replace all of its pods, as with the `OnDelete` update strategy.
  enabled: null
  # Seconds for which the new version's work must run without failing.
  stableSeconds: 30
  # Seconds after which the hook fails. Keep it below Helm's `--timeout`, which defaults to five minutes.
  timeoutSeconds: 240

rollout:
  # Termination grace period of the pods. By default it is computed from the `incumbent.shutdown` settings, the drain
  # timeouts and the time that the application and the proxy may take to stop. A shorter value is rejected.
  terminationGracePeriodSeconds: null

probes:
  startup:
    # Seconds between startup probes.
    periodSeconds: 2
    # Consecutive failures before the container is restarted. The default allows 5 minutes, because startup can take
    # minutes on a slow node.
    failureThreshold: 150
  liveness:
    # Seconds between liveness probes.
    periodSeconds: 10
    # Consecutive failures before the container is restarted.
    failureThreshold: 3
    # Probe timeout in seconds.
    timeoutSeconds: 5
  readiness:
    # Seconds between readiness probes. With `readiness` routing, a longer period delays the switch to a new leader.
    periodSeconds: 1
    # Consecutive failures before a pod is marked not Ready. A value above 1 keeps traffic on a former leader for
    # longer.
    failureThreshold: 1
    # Probe timeout in seconds. On a busy node, a timeout of 1 s can repeatedly remove a healthy leader from the
    # Service. Keep it below the lease TTL, so that a hung leader is removed before the next one is elected.
    timeoutSeconds: 3

ports:
  # Port on which the instances serve the HTTP API. Change it if your application uses the same port.
  http: 8080
  # Port on which the instances serve health checks and metrics.
  management: 9000
  # Name of the proxy's port. Set it to the name of your application's port, such as `http`, to move that name to the
  # proxy, so that your own Service reaches the proxy. That is the default with `run.container`. Otherwise, the default
  # is `incumbent-proxy`.
  proxyName: ""

service:
  # Type of the Service that routes to the leader.
  type: ClusterIP
  # Port of the Service. The instances listen on `ports.http`.
  port: 80
  # Annotations for the Service.
  annotations: {}
  # `SingleStack`, `PreferDualStack` or `RequireDualStack`. If empty, the cluster's default applies.
  ipFamilyPolicy: ""

applicationService:
  # Creates a Service that routes these ports to your application in the leader's pod. Each entry has a `name`, a `port`
  # and a numeric `targetPort`, and optionally a `protocol` and an `appProtocol`. Traffic for the port of
  # `incumbent.proxy.target` goes through the proxy.
  ports: []
  # Name of the Service. Defaults to `<fullname>-application`.
  name: ""
  # Type of the Service.
  type: ClusterIP
  # Annotations for the Service.
  annotations: {}

ingress:
  # Creates an Ingress that routes the prefix `/signals` to the leader. Webhooks that a standby can store, such as those
  # from providers that never retry, are routed to all instances through the `-intake` Service, so they are accepted
  # during a failover.
  enabled: false
  # Ingress class. Defaults to the cluster's default class.
  className: ""
  # Annotations for the Ingress.
  annotations: {}
  # Hostnames that the Ingress serves.
  hosts: []
  # TLS configuration of the Ingress: a list of entries with `secretName` and `hosts`.
  tls: []

httpRoute:
  # Creates a Gateway API HTTPRoute that routes the prefix `/signals` to the leader. Webhooks that a standby can store
  # are routed to all instances, as they are with `ingress.enabled`.
  enabled: false
  # Annotations for the HTTPRoute.
  annotations: {}
  # The Gateways that the route attaches to.
  parentRefs: []
  # Hostnames that the route serves. Defaults to the Gateway's hostnames.
  hostnames: []

networkPolicy:
  # Restricts traffic to and from the instances to the peers listed here. Requires a network plugin that enforces
  # NetworkPolicies.
  enabled: false
  # Peers that can connect to `ports.http`, the proxy and the ports of `applicationService`. If empty, any source inside
  # or outside the cluster can connect.
  clients: []
  # Peers that can scrape metrics on `ports.management`. Kubelet probes come from the node, which most network plugins
  # always allow. If yours does not, add the node addresses here.
  monitoring: []
  # Egress rules for your stores and delivery targets. DNS and the bundled stores are always allowed.
  egress: []
  # Ports of the Kubernetes API server. With `label` or `endpointslice` routing, or with `adoptionCheck`, egress to
  # these ports is allowed for any address.
  kubernetesApiPorts: [443, 6443]

podMonitor:
  # Creates a PodMonitor for the Prometheus Operator. It scrapes the leader and all standbys.
  enabled: false
  # Scrape interval.
  interval: 30s
  # Labels that your Prometheus uses to select the PodMonitor.
  labels: {}

prometheusRule:
  # Creates a PrometheusRule with the alerts in docs/runbooks.md. The rules cover all releases, so enable this in only
  # one release per Prometheus server.
  enabled: false
  # Labels that your Prometheus uses to select the PrometheusRule.
  labels: {}
  # Base URL for the runbook links in the alerts: the address of a copy of this repository, with a trailing slash. The
  # path `docs/runbooks.md` is appended to it.
  runbooks: ""

dashboard:
  # Creates a ConfigMap with the dashboard described in docs/operations/monitoring.md, for the Grafana dashboard
  # sidecar. One dashboard covers all releases.
  enabled: false
  # Labels that the Grafana sidecar uses to find the ConfigMap.
  labels: {grafana_dashboard: "1"}
  # Annotations for the ConfigMap, for example to choose the Grafana folder.
  annotations: {}

serviceAccount:
  # Annotations for the ServiceAccounts of the instances and the migration Job, for example for a cloud workload
  # identity. With `readiness` routing, the chart's own Deployment has no permissions and no token is mounted.
  annotations: {}

# All pods comply with the restricted Pod Security Standard.
podSecurity:
  # Numeric user ID of the processes. Set it to `null` to let the cluster assign one, as OpenShift does.
  runAsUser: 1001

# Seconds before Kubernetes replaces the pods of an unreachable node (its own default is five minutes). Until then, the
# group has one standby fewer. With a lower value, even a brief node outage evicts pods.
unreachableTolerationSeconds: 30

topologySpread:
  # Node labels across which the pods of each rollout are spread. Add `topology.kubernetes.io/zone` only if all nodes
  # have that label. The scheduler ignores nodes that lack any of these labels, which can disable spreading entirely.
  keys: [kubernetes.io/hostname]
  # What to do if the pods cannot be spread: `ScheduleAnyway` or `DoNotSchedule`.
  whenUnsatisfiable: ScheduleAnyway

# Priority class for all pods: instances, the migration Job, tests and bundled stores.
priorityClassName: ""
# Node selector for all pods.
nodeSelector: {}
# Affinity for the instances. The other pods use only its `nodeAffinity`.
affinity: {}
# Additional tolerations for all pods.
tolerations: []
# Additional annotations for all pods except hook pods and test pods.
podAnnotations: {}
# Additional labels for all pods.
podLabels: {}
# Annotations for the pods that run to completion: the hooks and the tests. If your service mesh does not inject
# native sidecars, exclude these pods from it, for example with `linkerd.io/inject: disabled`.
jobPodAnnotations: {}
# Labels for the pods of the hooks and the tests. They take precedence over `podLabels`. To exclude these pods
# from Istio, set `sidecar.istio.io/inject: "false"`.
jobPodLabels: {}
# Additional containers for the instance pods and the migration Job, such as a database proxy. They run as native
# sidecars, so they start before Incumbent, stop after it, and do not keep the Job from completing.
extraContainers: []
# Containers of your application, for the instance pods only. They run on every replica as native sidecars, except for
# `run.container`. Set `incumbent.application.socket` to `/run/incumbent/session.sock` to let them attach sessions.
applicationContainers: []
# Additional volumes for the instance pods and the migration Job.
extraVolumes: []
# Additional volume mounts for the Incumbent container, in the instance pods and the migration Job.
extraVolumeMounts: []
# JVM options other than the heap size. They are ignored for the native image. The default disables the C2 JIT compiler,
# which saves memory and halves the CPU time of startup, so that a rollout takes less CPU from the leader. Set it to an
# empty string if you handle thousands of signals per second.
jvmOptions: -XX:TieredStopAtLevel=1
# Additional environment variables for the instances and the migration Job, such as Quarkus settings or Incumbent
# settings from a Secret. Setting an instance ID is not allowed.
extraEnv: []

tests:
  # Adds a read-only `helm test` that checks that the Service routes to exactly one leader, whose work is running.
  enabled: true
  # Adds two tests that send signals. These signals are delivered to your target like any others.
  signals: false
  # Adds a test that deletes the leader's pod and waits for a new leader. The Role that it needs exists only while the
  # test runs.
  failover: false
  # Timeout for each test, in seconds.
  timeoutSeconds: 120
