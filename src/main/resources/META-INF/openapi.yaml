# Describes the HTTP API on the main port. Every instance serves this document at /q/openapi.
openapi: 3.1.0
info:
  title: Incumbent
  version: "1"
  license: {url: https://www.apache.org/licenses/LICENSE-2.0.txt, name: Apache-2.0}
  description: >-
    Incumbent provides leader election and failover. At most one instance of a group is the leader at any time, and you
    can query any instance to find out which one. The API also receives webhooks, manages the queue of stored webhooks
    (called signals), and accepts operator commands. A remote caller without a viewer token receives only what a load
    balancer or a leadership check needs. A request that a proxy has forwarded is remote.
tags:
  - {name: Database, description: Database health and initialization.}
  - {name: For balancers, description: Health checks that let a load balancer route to the leader or to standbys.}
  - {name: Instances, description: The instances in the election group.}
  - {name: Jobs, description: "The jobs of a crontab, and the runs of all jobs and schedules."}
  - {name: Leadership, description: "Leadership status, history, events and fencing tokens."}
  - {name: Observer, description: "All groups in the database. Only `incumbent observe` serves these paths."}
  - {name: Operators, description: Operator commands and permissions.}
  - {name: Queue, description: "Querying, claiming and retrying signals."}
  - {name: Signals, description: Receiving webhooks.}
paths:
  /:
    get:
      tags: [For balancers]
      summary: Open the web UI or check for leadership
      description: >-
        Returns the web UI, which shows the election, the instances and the signals, if the client accepts `text/html`.
        All other clients receive the same response as from `GET /leader`. An observer returns its web UI to all clients.
      operationId: page
      security: [{}, {token: []}]
      responses:
        "200":
          description: This instance is the verified leader, or the client requested the web UI.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leadership"}
              examples: {leader: {$ref: "#/components/examples/leader"}}
            text/html: {schema: {type: string}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NotTheLeader"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [For balancers]
      summary: Open the web UI or check for leadership
      description: Returns the same status and headers as GET, without a body.
      operationId: pageHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /leader:
    get:
      tags: [For balancers]
      summary: Check whether this instance is the leader
      description: >-
        Returns 200 only on the verified leader. The response is served from memory. `HEAD` returns the same status
        without a body.
      operationId: leader
      security: [{}, {token: []}]
      responses:
        "200":
          description: This instance is the verified leader.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leadership"}
              examples: {leader: {$ref: "#/components/examples/leader"}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NotTheLeader"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [For balancers]
      summary: Check whether this instance is the leader
      description: Returns the same status and headers as GET, without a body.
      operationId: leaderHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /follower:
    get:
      tags: [For balancers]
      summary: Check whether this instance is a standby
      description: >-
        Returns 200 if this instance is not the leader but could become the leader. The response is served from memory.
        `HEAD` returns the same status without a body. A leader whose leadership validity period has expired returns 503
        both here and at `/leader`.
      operationId: follower
      security: [{}, {token: []}]
      responses:
        "200":
          description: This instance is a standby.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leadership"}
              examples: {follower: {$ref: "#/components/examples/follower"}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: >-
            This instance is not a standby. This is not an error, so the body has the same format as for status 200.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leadership"}
              examples: {leader: {$ref: "#/components/examples/leader"}}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [For balancers]
      summary: Check whether this instance is a standby
      description: Returns the same status and headers as GET, without a body.
      operationId: followerHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /leadership:
    get:
      tags: [Leadership]
      summary: Get the leadership status
      description: >-
        Every instance serves this from memory. The response never names a leader that may be out of date. If the leader
        is unknown, `leader` is null.
      operationId: leadership
      security: [{}, {token: []}]
      responses:
        "200":
          description: The leadership status as seen by this instance.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leadership"}
              examples: {leader: {$ref: "#/components/examples/leader"}, follower: {$ref: "#/components/examples/follower"}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Leadership]
      summary: Get the leadership status
      description: Returns the same status and headers as GET, without a body.
      operationId: leadershipHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         default: {description: Same as GET.}}
  /leadership/history:
    get:
      tags: [Leadership]
      summary: List the leadership history
      description: >-
        Returns past and current leaders, the reason for each change, and the gaps during which there was no leader,
        including an ongoing gap. Entries are read from the database and paginated, newest first. They are deleted after
        `incumbent.history.retention`.
      operationId: history
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/Instance"}
        - {$ref: "#/components/parameters/Reason"}
        - {$ref: "#/components/parameters/From"}
        - {$ref: "#/components/parameters/To"}
        - {$ref: "#/components/parameters/HistoryCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: One page of the history.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/HistoryPage"}
              examples:
                history:
                  summary: The current leader and its predecessor, which crashed
                  value:
                    history:
                      - {kind: leadership, term: 8, instance: web-1-77aa01fe, hostname: web-1, from: "2026-01-02T03:05:04.2Z", to: null,
                         seconds: 12.5, whyGained: elected, whyLost: null, cause: null, causeDetail: null, seenBy: null, lastRenewed: null}
                      - {kind: leadership, term: 7, instance: web-0-1c9e04ab, hostname: web-0, from: "2026-01-02T03:04:05.678901Z",
                         to: "2026-01-02T03:04:55Z", seconds: 49.321, whyGained: elected, whyLost: expired, cause: null, causeDetail: null,
                         seenBy: null, lastRenewed: null}
                    next: null
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Leadership]
      summary: List the leadership history
      description: Returns the same status and headers as GET, without a body.
      operationId: historyHead
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/Instance"}
        - {$ref: "#/components/parameters/Reason"}
        - {$ref: "#/components/parameters/From"}
        - {$ref: "#/components/parameters/To"}
        - {$ref: "#/components/parameters/HistoryCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  "/leadership/terms/{term}":
    get:
      tags: [Leadership]
      summary: Validate a term (fencing token)
      description: >-
        Lets a service that has no access to the database reject requests from a former leader. Any instance can serve
        this request, and it never uses information that may be out of date. Validate the term before every side effect,
        because the leader can release it at any time.
      operationId: term
      security: [{}, {token: []}]
      parameters: [{$ref: "#/components/parameters/Term"}]
      responses:
        "200":
          description: The term is current.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PresentTerm"}
              examples:
                present:
                  summary: A current term
                  value: {group: default, term: 7, instance: web-0-1c9e04ab, trustedForMillis: 6412, trustedUntil: "2026-01-02T03:05:16.535Z"}
        "400":
          description: The term is malformed, or a query parameter is unknown. The response explains what is expected.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "404":
          description: This term was never issued.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "410":
          description: This term has ended. It was released, or a newer term has been issued.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: >-
            The status of the term is unknown. Either the term has expired but its leader may still renew it
            (`term-expired`), the database is not responding, or no database connection was available.
          headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Leadership]
      summary: Validate a term (fencing token)
      description: Returns the same status and headers as GET, without a body.
      operationId: termHead
      security: [{}, {token: []}]
      parameters: [{$ref: "#/components/parameters/Term"}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "404": {description: Same as GET.},
         "405": {description: Same as GET.}, "406": {description: Same as GET.}, "410": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /leadership/events:
    get:
      tags: [Leadership]
      summary: Stream leadership changes
      description: >-
        Streams each change of role, term or leader as a server-sent event, as soon as this instance detects it. The
        first event contains the current state. A keep-alive comment is sent every 15 s. On every lease renewal, the
        leader also repeats its state in an event named `trust`, which has no `id`. To resume after a disconnect, send
        the ID of the last event in the `Last-Event-ID` header. The instance replays the missed events if they are among
        the last 256 changes that this process has seen. Otherwise, and to a remote caller without a token, it sends the
        current state. The stream ends when the instance shuts down. Clients that stop reading are disconnected.
      operationId: leadershipEvents
      security: [{}, {token: []}]
      parameters:
        - {name: Last-Event-ID, in: header,
            description: The ID of the last event that the client received., schema: {type: string}}
      responses:
        "200":
          description: A stream of events. Each change event has an `id` and one JSON object in `data`.
          content: {text/event-stream: {schema: {$ref: "#/components/schemas/LeadershipEvent"}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/TooManyStreams"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Leadership]
      summary: Check the leadership event stream
      description: Returns the same status and headers as GET, without sending any events.
      operationId: leadershipEventsHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /status:
    get:
      tags: [Instances]
      summary: Get the status of the group
      description: >-
        Returns the overall state of the group with its reason and a suggested action, the role of each instance, and
        the latest outage. The CLI and the web UI display this response. The status code is 200 even if PostgreSQL is
        unavailable. Do not use this endpoint to decide whether an instance may act; use `GET /leadership` for that.
      operationId: groupStatus
      security: [{token: []}]
      responses:
        "200":
          description: The status of the group.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupStatus"}
              examples:
                afterFailover:
                  summary: The only standby has taken over from a crashed leader
                  value:
                    group: default
                    asOf: "2026-01-02T03:05:11.250Z"
                    reportedBy: web-1-77aa01fe
                    state: no_standby
                    title: "Leader: web-1 (no standby available)"
                    reason: web-1 holds term 8. No other instance is running.
                    action: Start another instance.
                    runbook: IncumbentNoTakeover
                    runbookUrl: "docs/runbooks.md#incumbentnotakeover"
                    leader: {instance: web-1-77aa01fe, name: web-1, hostname: web-1, term: 8, since: "2026-01-02T03:05:00Z"}
                    standbys: 0
                    worstCaseFailoverMillis: 9500
                    rideThrough: {available: true, reason: null, warning: null}
                    pause: null
                    outage: {from: "2026-01-02T03:04:50.988Z", to: "2026-01-02T03:05:00Z", millis: 9012, ongoing: false,
                             planned: false, description: web-0 crashed}
                    instances:
                      - {instance: web-1-77aa01fe, hostname: web-1, version: 0.2.0, startedAt: "2026-01-02T03:00:00Z",
                         lastHeartbeat: "2026-01-02T03:05:10Z", leader: true, stale: false, secondsSinceHeartbeat: 1.25,
                         name: web-1, candidacy: standing, priority: 0, mayTakeOver: false, ttlMillis: 9000, marginMillis: 1000,
                         heartbeatMillis: 3000, address: null, role: leader, roleLabel: Leader, storeError: null,
                         actions: [cordon]}
                    runs: []
                    work:
                      state: running
                      failing: false
                      failures:
                        - {term: 7, instance: web-0-1c9e04ab, hostname: web-0, failedAt: "2026-01-02T03:04:30Z",
                           cause: exited, exitCode: 3, quick: true}
                    job: null
                    jobs: null
                    problems: []
                    deliveries: {dead: 0, oldestWaitingSeconds: 0.4, failing: false, pauses: [], rejected: [],
                                 unauthenticated: []}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: The token could not be verified, because the signing keys are unavailable.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Instances]
      summary: Get the status of the group
      description: Returns the same status and headers as GET, without a body.
      operationId: groupStatusHead
      security: [{token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /instances:
    get:
      tags: [Instances]
      summary: List instances
      description: Returns every known instance from the database, including stale ones.
      operationId: instances
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/StaleAfter"}]
      responses:
        "200":
          description: All known instances.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Instance"}}
              examples:
                standby:
                  summary: A standby that can take over
                  value:
                    - {instance: web-1-77aa01fe, hostname: web-1, version: 0.2.0, startedAt: "2026-01-02T03:00:00Z",
                       lastHeartbeat: "2026-01-02T03:05:10Z", leader: false, stale: false, secondsSinceHeartbeat: 1.25, name: web-1,
                       candidacy: standing, priority: 0, mayTakeOver: true, ttlMillis: 9000, marginMillis: 1000, heartbeatMillis: 3000, address: null,
                       role: standby, roleLabel: Standby, storeError: null, actions: [transfer, cordon]}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Instances]
      summary: List instances
      description: Returns the same status and headers as GET, without a body.
      operationId: instancesHead
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/StaleAfter"}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /coordinator/metrics:
    get:
      tags: [Leadership]
      summary: Get this instance's state and counters
      description: >-
        The response is served from memory and does not query Redis or PostgreSQL. `currentLeaderRedis` and
        `currentLeaderDb` come from the last consistency check, which ran at `leadersComparedAt`.
      operationId: coordinatorMetrics
      security: [{}, {token: []}]
      responses:
        "200":
          description: A snapshot of the state and counters.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/CoordinatorMetrics"}
              examples:
                leader:
                  summary: Response from the leader
                  value: {asOf: "2026-01-02T03:05:10.123Z", group: default, thisInstance: web-0-1c9e04ab, isLeader: true, role: leader,
                          term: 7, trustedForMillis: 6412, heartbeatRunning: true, lastHeartbeat: "2026-01-02T03:05:08.535Z",
                          leadershipChanges: 1, splitBrains: 0, currentLeaderRedis: web-0-1c9e04ab, currentLeaderDb: web-0-1c9e04ab,
                          leadersComparedAt: "2026-01-02T03:05:02.310Z", dbSyncSuccess: 48, dbSyncFailure: 0, dbSyncFailureRate: 0.0,
                          dbSyncRecentFailureRate: 0.0, dbSyncAvgLatencyMs: 4.2, redisSyncSuccess: 25, redisSyncFailure: 0,
                          redisSyncFailureRate: 0.0, redisSyncRecentFailureRate: 0.0, redisSyncAvgLatencyMs: 1.1, databaseState: READY,
                          signOfLifeEveryMillis: 10000, followerPolicy: retry,
                          signalsGivenUp: 0,
                          queue: {asOf: "2026-01-02T03:05:09.000Z", queued: 3, failed: 1, processing: 2, expiredClaims: 0, held: 0, dead: 0,
                                  oldestDueSeconds: 0.4}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Leadership]
      summary: Get this instance's state and counters
      description: Returns the same status and headers as GET, without a body.
      operationId: coordinatorMetricsHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, default: {description: Same as GET.}}
  /health/db:
    get:
      tags: [Database]
      summary: Get database health
      description: >-
        Reports whether the database is initialized and responding and, if not, what this instance is waiting for. The
        response is served from memory and is available as soon as the process is listening. `state` is the
        initialization state, which no longer changes once it is `READY`. Whether PostgreSQL is responding is determined
        from the election's own queries, which run in every renew interval.
      operationId: databaseHealth
      security: [{}, {token: []}]
      responses:
        "200":
          description: The database is initialized, and PostgreSQL is responding.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DatabaseStatus"}
              examples:
                ready:
                  summary: Initialized and responding
                  value:
                    status: UP
                    state: READY
                    progress: null
                    message: schema version 9
                    since: "2026-01-02T03:04:03Z"
                    attempts: 1
                    lastError: null
                    silentForMillis: null
                    postgresql: null
                    pools: [{name: traffic, size: 20, inUse: 0, waiting: 0, exhaustedSince: null}]
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: >-
            The database is not initialized, or PostgreSQL has not responded for longer than the call timeout. This is
            not a request error, so the body has the same format as for status 200.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DatabaseStatus"}
              examples:
                waits:
                  summary: Another instance is migrating the schema
                  value:
                    status: DOWN
                    state: ACQUIRING_LOCK
                    progress: null
                    message: >-
                      waiting for the schema lock held by pid=4711
                      application="incumbent web-0-1c9e04ab since 2026-01-02T03:04:01Z"
                    since: "2026-01-02T03:04:02Z"
                    attempts: 1
                    lastError: null
                    silentForMillis: null
                    postgresql: null
                    pools: [{name: traffic, size: 20, inUse: 0, waiting: 0, exhaustedSince: null}]
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Database]
      summary: Get database health
      description: Returns the same status and headers as GET, without a body.
      operationId: databaseHealthHead
      security: [{}, {token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /queue:
    get:
      tags: [Queue]
      summary: Get queue statistics
      description: >-
        Returns how many signals are waiting and for how long. The numbers come from the database, so any instance can
        serve this request.
      operationId: queue
      security: [{token: []}]
      responses:
        "200":
          description: The queue statistics.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/QueueMetrics"}
              examples:
                works:
                  summary: Three new signals are queued
                  value: {asOf: "2026-01-02T03:05:09Z", queued: 3, failed: 1, processing: 2, expiredClaims: 0, held: 0, dead: 0,
                          oldestDueSeconds: 0.4, sources: [default, shop]}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: Get queue statistics
      description: Returns the same status and headers as GET, without a body.
      operationId: queueHead
      security: [{token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /queue/count:
    get:
      tags: [Queue]
      summary: Count signals
      description: >-
        Counts the signals that match every filter. A long search returns a partial count, so repeat the request with
        `cursor` set to `next` until that is null, and add up the results.
      operationId: countSignals
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/IdFilter"}
        - {$ref: "#/components/parameters/Status"}
        - {$ref: "#/components/parameters/Source"}
        - {$ref: "#/components/parameters/Key"}
        - {$ref: "#/components/parameters/Error"}
        - {$ref: "#/components/parameters/ExactError"}
        - {$ref: "#/components/parameters/ReceivedAfter"}
        - {$ref: "#/components/parameters/ReceivedBefore"}
        - {$ref: "#/components/parameters/CompletedAfter"}
        - {$ref: "#/components/parameters/CompletedBefore"}
        - {$ref: "#/components/parameters/ChangedBefore"}
        - {$ref: "#/components/parameters/AttemptedBefore"}
        - {$ref: "#/components/parameters/Header"}
        - {$ref: "#/components/parameters/Where"}
        - {$ref: "#/components/parameters/SignalCursor"}
      responses:
        "200":
          description: The number of matching signals.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalCount"}
              examples: {one: {value: {count: 3, statuses: {DEAD: 3}, next: null}}}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: Count signals
      description: Returns the same status and headers as GET, without a body.
      operationId: countSignalsHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/IdFilter"}
        - {$ref: "#/components/parameters/Status"}
        - {$ref: "#/components/parameters/Source"}
        - {$ref: "#/components/parameters/Key"}
        - {$ref: "#/components/parameters/Error"}
        - {$ref: "#/components/parameters/ExactError"}
        - {$ref: "#/components/parameters/ReceivedAfter"}
        - {$ref: "#/components/parameters/ReceivedBefore"}
        - {$ref: "#/components/parameters/CompletedAfter"}
        - {$ref: "#/components/parameters/CompletedBefore"}
        - {$ref: "#/components/parameters/ChangedBefore"}
        - {$ref: "#/components/parameters/AttemptedBefore"}
        - {$ref: "#/components/parameters/Header"}
        - {$ref: "#/components/parameters/Where"}
        - {$ref: "#/components/parameters/SignalCursor"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /queue/traffic:
    get:
      tags: [Queue]
      summary: Get signal traffic for the last hour
      description: >-
        Returns signal counts by source and minute, based on the newest 50,000 signals. In each entry, `completedAt` is
        the time of the latest completion, and `failedAt` is the time of the latest failed attempt.
      operationId: traffic
      security: [{token: []}]
      responses:
        "200":
          description: The signal counts by source and minute.
          content:
            application/json:
              schema:
                type: array
                items:
                  required: [source, minute, received, completed, open, completedAt, failedAt]
                  properties: {source: {type: string}, minute: {type: string, format: date-time}, received: {type: integer}, completed: {type: integer},
                               open: {type: integer}, completedAt: {type: [string, "null"]}, failedAt: {type: [string, "null"]}}
              examples: {one: {value: [{source: shop, minute: "2026-01-02T03:05:00+00:00", received: 3, completed: 0, open: 3, completedAt: null, failedAt: null}]}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: Get signal traffic for the last hour
      description: Returns the same status and headers as GET, without a body.
      operationId: trafficHead
      security: [{token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /runbooks:
    get:
      tags: [Operators]
      summary: Read the runbooks
      description: Returns the runbooks for this version as an HTML page. The anchor of a runbook is its lowercase name.
      operationId: runbooks
      responses:
        "200":
          description: The runbooks.
          content:
            text/html: {schema: {type: string}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Operators]
      summary: Read the runbooks
      description: Returns the same status and headers as GET, without a body.
      operationId: runbooksHead
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, default: {description: Same as GET.}}
  /access:
    get:
      tags: [Operators]
      summary: Get the caller's role and permissions
      description: >-
        Returns the role of the caller's token, or `none`. The flags indicate whether the caller can list instances
        (`maySee`), read signals (`mayRead`), retry signals (`mayRetry`) and run operator commands (`maySteer`).
      operationId: access
      responses:
        "200":
          description: The caller's role and permissions.
          content:
            application/json:
              schema:
                required: [role, maySee, mayRead, mayRetry, maySteer]
                properties: {role: {type: string}, maySee: {type: boolean}, mayRead: {type: boolean}, mayRetry: {type: boolean}, maySteer: {type: boolean}}
              examples: {one: {value: {role: viewer, maySee: true, mayRead: true, mayRetry: false, maySteer: false}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Operators]
      summary: Get the caller's role and permissions
      description: Returns the same status and headers as GET, without a body.
      operationId: accessHead
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         default: {description: Same as GET.}}
  /signals:
    get:
      tags: [Queue]
      summary: List signals
      description: >-
        Returns signals from the database, paginated and newest first. Even if new signals arrive while you are paging,
        no signal is returned twice, and no signal that existed when you requested the first page is skipped. A
        signal must match every filter. A long search returns a short or empty page, so follow `next` until it is null.
      operationId: signals
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/IdFilter"}
        - {$ref: "#/components/parameters/Status"}
        - {$ref: "#/components/parameters/Source"}
        - {$ref: "#/components/parameters/Key"}
        - {$ref: "#/components/parameters/Error"}
        - {$ref: "#/components/parameters/ExactError"}
        - {$ref: "#/components/parameters/ReceivedAfter"}
        - {$ref: "#/components/parameters/ReceivedBefore"}
        - {$ref: "#/components/parameters/CompletedAfter"}
        - {$ref: "#/components/parameters/CompletedBefore"}
        - {$ref: "#/components/parameters/ChangedBefore"}
        - {$ref: "#/components/parameters/AttemptedBefore"}
        - {$ref: "#/components/parameters/Header"}
        - {$ref: "#/components/parameters/Where"}
        - {$ref: "#/components/parameters/SignalCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: One page of signals.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalPage"}
              examples:
                page:
                  summary: A result that fits on one page
                  value:
                    signals:
                      - {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, source: shop, key: order-17, eventType: order.created,
                         orderingKey: customer-17, status: FAILED,
                         receivedAt: "2026-01-02T03:04:05Z", receivedBy: web-0-1c9e04ab, receivedTerm: 7, dueAt: "2026-01-02T03:04:20Z",
                         attempt: 2, finishedAt: null, detail: "503: try again later"}
                    next: null
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    post:
      tags: [Signals]
      summary: Receive a webhook
      description: >-
        Stores the webhook as a signal, unless it is a duplicate. An accepted signal is durable and is processed by the
        leader. The deduplication key is taken from the first of these that is present: the `webhook-id` header, the
        `Idempotency-Key` header, or the body field at the configured JSON pointer. Each key is stored only once per
        source. Without a key, a request is a duplicate only if it repeats one that did not receive a success response,
        or an identical body within a positive `incumbent.signals.body-window`. The query string is stored without
        secrets. Retry the request if you receive HTTP 503 or no response.
      operationId: takeSignal
      security: [{signature: []}, {token: []}]
      parameters:
        - name: source
          in: query
          description: The name of the source that sent the webhook. Deduplication keys are unique per source.
          schema: {type: string, pattern: "^[A-Za-z0-9._-]{1,100}$", default: default}
        - {name: webhook-id, in: header,
            description: "The deduplication key, in printable ASCII.", schema: {type: string, pattern: "^[ -~]{1,255}$"}}
        - name: webhook-timestamp
          in: header
          description: >-
            The Unix time in seconds, as defined by Standard Webhooks. Required with a signature and ignored otherwise.
          schema: {type: string}
        - name: Idempotency-Key
          in: header
          description: The deduplication key. Used if there is no `webhook-id` header.
          schema: {type: string, pattern: "^[ -~]{1,255}$"}
        - name: Incumbent-Request-Id
          in: header
          description: >-
            A value that the load balancer generates for each incoming request. If a webhook has no key and no body
            window applies, requests with the same value and content are duplicates. Never use a constant. An
            unexpanded placeholder, such as `$request_id`, is ignored.
          schema: {type: string}
        - name: traceparent
          in: header
          description: >-
            The trace that the signal belongs to (W3C Trace Context). It is forwarded with every delivery. A malformed
            value is ignored.
          schema: {type: string}
        - name: tracestate
          in: header
          description: Vendor-specific trace data. It is forwarded with every delivery. A malformed value is ignored.
          schema: {type: string}
      requestBody:
        description: Any JSON value.
        content: {application/json: {schema: {}, examples: {order: {value: {side: buy, amount: 1.5}}}}}
        required: true
      responses:
        "200":
          description: >-
            The webhook was accepted, was a duplicate, or was rejected because the standby policy is `reject`. Do not
            retry the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalTaken"}
              examples: {accepted: {summary: A newly stored signal, value: {status: accepted, id: 019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4, term: 7}}}
          links:
            signal:
              description: The stored signal and its attempts.
              operationId: signal
              parameters: {id: $response.body#/id}
        "400":
          description: >-
            The body is not valid JSON, or the deduplication key is invalid. The response identifies where the error is.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401":
          description: The signature or token is missing or invalid.
          headers: {WWW-Authenticate: {description: The required authentication scheme., schema: {type: string}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "403": {$ref: "#/components/responses/NoSenders"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/KeyTaken"}
        "413": {$ref: "#/components/responses/SignalTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: >-
            The webhook was not stored, or it is unknown whether it was stored. Either too many signals are waiting, the
            database is not responding, or this instance is not the leader (see `reason`). If the standby policy is
            `reject`, a standby returns 200 instead.
          headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: List signals
      description: Returns the same status and headers as GET, without a body.
      operationId: signalsHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/IdFilter"}
        - {$ref: "#/components/parameters/Status"}
        - {$ref: "#/components/parameters/Source"}
        - {$ref: "#/components/parameters/Key"}
        - {$ref: "#/components/parameters/Error"}
        - {$ref: "#/components/parameters/ExactError"}
        - {$ref: "#/components/parameters/ReceivedAfter"}
        - {$ref: "#/components/parameters/ReceivedBefore"}
        - {$ref: "#/components/parameters/CompletedAfter"}
        - {$ref: "#/components/parameters/CompletedBefore"}
        - {$ref: "#/components/parameters/ChangedBefore"}
        - {$ref: "#/components/parameters/AttemptedBefore"}
        - {$ref: "#/components/parameters/Header"}
        - {$ref: "#/components/parameters/Where"}
        - {$ref: "#/components/parameters/SignalCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  "/signals/{id}":
    get:
      tags: [Queue]
      summary: Get a signal
      description: Returns the signal from the database, including its status, its body and its most recent attempts.
      operationId: signal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      responses:
        "200":
          description: The signal.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Signal"}
              examples:
                signal:
                  summary: A signal that is waiting for its third attempt
                  value:
                    id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70
                    source: shop
                    key: order-17
                    eventType: order.created
                    orderingKey: customer-17
                    status: FAILED
                    receivedAt: "2026-01-02T03:04:05Z"
                    receivedBy: web-0-1c9e04ab
                    receivedTerm: 7
                    dueAt: "2026-01-02T03:04:20Z"
                    attempt: 2
                    finishedAt: null
                    detail: "503: try again later"
                    contentType: application/json
                    traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
                    tracestate: congo=t61rcWkgMzE
                    retriedAt: "2026-01-02T03:04:10Z"
                    retriedBy: 10.0.0.7 token=3fa1b2c4
                    attempts:
                      - {attempt: 1, by: web-0-1c9e04ab, term: 7, from: "2026-01-02T03:04:06Z", to: "2026-01-02T03:04:06.007Z",
                         outcome: failed, detail: "503: try again later"}
                    body: {side: buy, amount: 1.5}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    post:
      tags: [Signals]
      summary: Receive a webhook from a named source
      description: >-
        Works like `POST /signals`, except that `id` is the name of the source. The source's configuration in
        `incumbent.sources` determines how the sender is authenticated, where the deduplication key comes from, and
        which body formats are accepted.
      operationId: takeSignalOf
      security: [{signature: []}, {token: []}]
      parameters:
        - name: id
          in: path
          required: true
          description: The name of the source. It cannot be `claims` or `retry`.
          schema: {type: string, pattern: "^[A-Za-z0-9._-]{1,100}$"}
      requestBody:
        description: Any JSON value, or another format that the source accepts.
        content: {application/json: {schema: {}, examples: {order: {value: {side: buy, amount: 1.5}}}}}
        required: true
      responses:
        "200":
          description: >-
            Same as for `POST /signals`. The response to Slack's initial verification request contains its `challenge`.
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/SignalTaken"}, {$ref: "#/components/schemas/Challenge"}]}
              examples: {accepted: {summary: A newly stored signal, value: {status: accepted, id: 019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4, term: 7}}}
        "400":
          description: The request is not valid for this source, or the source does not exist. The response says which.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401":
          description: The signature, token or secret is missing or invalid.
          headers: {WWW-Authenticate: {description: The required authentication scheme., schema: {type: string}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "403": {$ref: "#/components/responses/NoSenders"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/KeyTaken"}
        "413": {$ref: "#/components/responses/SignalTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: The webhook was not stored, or it is unknown whether it was stored. See `POST /signals`.
          headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: Get a signal
      description: Returns the same status and headers as GET, without a body.
      operationId: signalHead
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /signals/claims:
    post:
      tags: [Queue]
      summary: Claim signals for processing
      description: >-
        Claims the oldest due signals for `leaseSeconds`. The response contains at most `max` signals. It contains fewer
        if their bodies are large, but at least one if any signal is due. Report the result of each signal with its
        claim token. If you neither report a result nor extend the claim, another worker can claim the signal when the
        claim expires.
      operationId: claimSignals
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Claim"}, examples: {ten: {value: {max: 10, leaseSeconds: 30}}}}}
        required: true
      responses:
        "200":
          description: The claimed signals. The list is empty if no signal is due.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ClaimedSignals"}
              examples:
                one:
                  summary: One signal was due
                  value:
                    signals:
                      - {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, token: Zm9vYmFyYmF6cXV4cXV1.1, attempt: 1, replay: 0, term: 7, source: shop,
                         key: order-17, orderingKey: null, contentType: application/json, traceparent: null, tracestate: null,
                         receivedAt: "2026-11-30T12:00:00.123456Z", ageSeconds: 0.012, body: {side: buy, amount: 1.5}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: Signals cannot be claimed because they are delivered to `incumbent.dispatch.url`.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503":
          description: >-
            No signals were claimed. Either this instance is a standby and only the leader processes signals
            (`reason` is `not_leader`), the database is not responding, or responses to other workers are using all the
            memory reserved for bodies.
          headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        default: {$ref: "#/components/responses/Other"}
  "/signals/{id}/complete":
    post:
      tags: [Queue]
      summary: Report a signal as completed
      description: This request is safe to retry if the response was lost.
      operationId: completeSignal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Completed"}, examples: {done: {value: {token: Zm9vYmFyYmF6cXV4cXV1.1}}}}
        required: true
      responses:
        "200":
          description: The update was recorded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalStatus"}
              examples: {done: {value: {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, status: COMPLETED}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/ClaimLost"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NotRecorded"}
        default: {$ref: "#/components/responses/Other"}
  "/signals/{id}/fail":
    post:
      tags: [Queue]
      summary: Report a failed attempt
      description: >-
        The signal is retried after `retryAfterSeconds`, or with exponential backoff if that field is omitted. It is
        dead-lettered instead if `dead` is true or if it has reached `incumbent.delivery.max-age`. This request is safe
        to retry if the response was lost.
      operationId: failSignal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Failed"}
            examples: {later: {value: {token: Zm9vYmFyYmF6cXV4cXV1.1, retryAfterSeconds: 60, detail: out of stock}}}
        required: true
      responses:
        "200":
          description: The update was recorded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalStatus"}
              examples: {later: {value: {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, status: FAILED}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/ClaimLost"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NotRecorded"}
        default: {$ref: "#/components/responses/Other"}
  "/signals/{id}/extend":
    post:
      tags: [Queue]
      summary: Extend a claim
      description: >-
        Sets the claim to expire `leaseSeconds` from now. If processing takes longer, extend the claim again well before
        it expires.
      operationId: extendSignal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Extended"}
            examples: {longer: {value: {token: Zm9vYmFyYmF6cXV4cXV1.1, leaseSeconds: 60}}}
        required: true
      responses:
        "200":
          description: The update was recorded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalStatus"}
              examples: {longer: {value: {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, status: PROCESSING}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/ClaimLost"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NotRecorded"}
        default: {$ref: "#/components/responses/Other"}
  "/signals/{id}/body":
    get:
      tags: [Queue]
      summary: Download the body of a signal
      description: Returns the body exactly as it was received, as an attachment.
      operationId: signalBody
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/SignalId"}
      responses:
        "200":
          description: The body.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Queue]
      summary: Download the body of a signal
      description: Returns the same status and headers as GET, without a body.
      operationId: signalBodyHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/SignalId"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  "/signals/{id}/retry":
    post:
      tags: [Queue]
      summary: Retry a signal
      description: >-
        Changes a `DEAD`, `FAILED` or `COMPLETED` signal to `QUEUED` and makes it due immediately. The attempt count is
        not reset. The age that counts toward dead-lettering (`incumbent.delivery.max-age`) restarts from zero.
      operationId: retrySignal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SignalCommand"}
            examples: {one: {value: {reason: the target is fixed}}}
        required: false
      responses:
        "200":
          description: The signal is queued for immediate retry.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalStatus"}
              examples: {due: {value: {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, status: QUEUED}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: The signal is queued, claimed or deleted, or has another `status` or `attempt` than expected.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /signals/retry:
    post:
      tags: [Queue]
      summary: Retry failed or dead-lettered signals in bulk
      description: >-
        Performs one step of a bulk retry, in the same way as `POST /queue/replay`. Repeat the request with `cursor` set
        to `next` until `next` is null. A client that sends no cursor repeats it while `more` is true, and sets
        `attemptedBefore` to the time of the first request, so that signals that fail again are not selected again.
      operationId: retrySignals
      parameters: [{$ref: "#/components/parameters/BulkOperationKey"}]
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Retry"}, examples: {shop: {value: {status: DEAD, source: shop}}}}}
        required: true
      responses:
        "200":
          description: The number of signals that were queued for immediate retry.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Retried"}
              examples:
                some:
                  value: {retried: 17, more: false,
                          count: 17, total: 17, pending: {}, next: null, continuedFrom: null,
                          left: [{status: PROCESSING, count: 1, reason: being delivered}]}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Closed"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: More signals match than `maxCount` allows, so nothing was changed.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /queue/pause:
    post:
      tags: [Operators]
      summary: Pause delivery
      description: >-
        Stops dispatchers and pull workers from claiming the signals of one source, or of all sources. Webhooks are
        still accepted, and deliveries in progress finish.
      operationId: pauseDelivery
      security: [{token: []}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PauseDelivery"}
            examples: {one: {value: {source: shop, reason: bad release}}}
        required: false
      responses:
        "200":
          description: The pauses after the command.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeliveryPauses"}
              examples: {one: {value: {pauses: [{source: shop, since: "2026-01-02T03:05:09Z", reason: bad release}]}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /queue/resume:
    post:
      tags: [Operators]
      summary: Resume delivery
      description: >-
        Ends the pause of one source. Without a source, it ends the pause of all sources, and leaves the pauses of
        single sources in place.
      operationId: resumeDelivery
      security: [{token: []}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PauseDelivery"}
            examples: {one: {value: {source: shop}}}
        required: false
      responses:
        "200":
          description: The pauses after the command.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeliveryPauses"}
              examples: {one: {value: {pauses: []}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: A source was specified, but all sources are paused.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /queue/replay:
    post:
      tags: [Operators]
      summary: Replay signals in bulk
      description: >-
        Records the matching signals, and then queues them for another delivery in their order of arrival. A signal
        whose status or attempt has changed in between is left unchanged. Each request performs one step, so repeat it
        with `cursor` set to `next` until `next` is null. A request without a cursor continues an unfinished replay of
        the last 24 hours that had the same `name` and filter, and handles only the rest of its selection. With a
        `name`, the times in the filter may differ. A replay is unfinished until `next` has been null, even if it has
        queued all of its signals.
      operationId: replaySignals
      parameters: [{$ref: "#/components/parameters/BulkOperationKey"}]
      security: [{token: []}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Replay"}
            examples: {one: {value: {source: shop, receivedAfter: "2026-01-02T03:00:00Z", receivedBefore: "2026-01-02T04:00:00Z"}}}
        required: true
      responses:
        "200":
          description: The result of this batch.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Batch"}
              examples:
                one:
                  value: {count: 17, total: 17, pending: {}, next: null, continuedFrom: null,
                          left: [{status: PROCESSING, count: 1, reason: being delivered}]}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: >-
            Nothing was changed, because more signals match than `maxCount` allows, or because an unfinished replay
            has the same filter with the status `ANY` instead of `COMPLETED`, or the reverse.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /queue/delete:
    post:
      tags: [Operators]
      summary: Delete signals in bulk
      description: >-
        Records the matching signals, and then erases those that have not changed since, keeping their keys. Each
        request performs one step, so repeat it with `cursor` set to `next` until `next` is null.
      operationId: deleteSignals
      parameters: [{$ref: "#/components/parameters/BulkOperationKey"}]
      security: [{token: []}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Delete"}
            examples: {one: {value: {status: DEAD, source: shop}}}
        required: true
      responses:
        "200":
          description: The result of this batch.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Batch"}
              examples:
                one:
                  value: {count: 17, total: 17, pending: {}, next: null, continuedFrom: null,
                          left: [{status: PROCESSING, count: 1, reason: being delivered}]}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: More signals match than `maxCount` allows, so nothing was changed.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  "/signals/{id}/delete":
    post:
      tags: [Operators]
      summary: Delete a signal
      description: >-
        Erases the body, the headers and the attempts of a signal. Its key is kept until its retention period ends, so
        the same webhook is still recognized as a duplicate.
      operationId: deleteSignal
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/SignalId"}]
      requestBody:
        content:
          application/json:
            schema: {anyOf: [{$ref: "#/components/schemas/SignalCommand"}, {$ref: "#/components/schemas/Reason"}]}
            examples: {one: {value: {reason: crashes the target}}}
        required: false
      responses:
        "200":
          description: The signal is deleted.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignalStatus"}
              examples: {one: {value: {id: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70, status: DELETED}}}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchSignal"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409":
          description: The signal is being delivered, or has another `status` or `attempt` than expected.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /leadership/step-down:
    post:
      tags: [Operators]
      summary: Make the leader step down
      description: >-
        Hands over leadership to any standby (switchover). The response is sent once another instance is the leader. If
        no standby is eligible or none responds, the leader is unchanged.
      operationId: stepDown
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/StepDown"}, examples: {one: {value: {reason: kernel upgrade, forSeconds: 600}}}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "202": {$ref: "#/components/responses/OrderUnderWay"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchTerm"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /leadership/transfer:
    post:
      tags: [Operators]
      summary: Transfer leadership to a specific instance
      description: >-
        The response is sent once the specified instance is the leader. That instance must be running, healthy and not
        cordoned. Otherwise the leader is unchanged. The request has no effect if the instance is already the leader.
      operationId: transfer
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Transfer"}, examples: {one: {value: {to: web-1-77aa01fe, reason: kernel upgrade}}}}}
        required: true
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "202": {$ref: "#/components/responses/OrderUnderWay"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchTerm"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /leadership/pause:
    post:
      tags: [Operators]
      summary: Pause automatic failover
      description: >-
        Starts maintenance mode, in which no standby takes over automatically. If the leader crashes, there is no leader
        until you resume failover. A leader that shuts down gracefully still hands over to a standby.
      operationId: pause
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}, examples: {one: {value: {reason: network maintenance}}}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /leadership/resume:
    post:
      tags: [Operators]
      summary: Resume automatic failover
      description: Ends maintenance mode. If there is no leader, a standby takes over immediately.
      operationId: resume
      security: [{token: []}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}, examples: {one: {value: {reason: maintenance complete}}}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /instances/{id}/cordon:
    post:
      tags: [Operators]
      summary: Cordon an instance
      description: >-
        Marks the instance as ineligible for election. If it is the current leader, it remains the leader. A restarted
        process has a new instance ID and is eligible again.
      operationId: cordon
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/InstanceId"}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}, examples: {one: {value: {reason: slow disk}}}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchInstance"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /instances/{id}/uncordon:
    post:
      tags: [Operators]
      summary: Uncordon an instance
      description: >-
        Makes the instance eligible for election again. The request has no effect if the instance is already eligible.
      operationId: uncordon
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/InstanceId"}]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}, examples: {one: {value: {reason: disk replaced}}}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/OrderDone"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchInstance"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/OrderRefused"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /jobs:
    get:
      tags: [Jobs]
      summary: List the jobs of the crontab
      description: Returns the jobs that the group runs with `incumbent cron`, other than retired ones.
      operationId: jobs
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/JobList"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Jobs]
      summary: List the jobs of the crontab
      description: Returns the same status and headers as GET, without a body.
      operationId: jobsHead
      security: [{token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /jobs/{name}/run:
    post:
      tags: [Jobs]
      summary: Run a job now
      description: >-
        Requests one run in addition to the schedule, also of a suspended job. The run is `pending` until the leader
        starts it.
      operationId: runJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Reason"}
            examples: {one: {value: {reason: disk space freed}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/RunRequested"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/JobRunning"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /jobs/{name}/suspend:
    post:
      tags: [Jobs]
      summary: Suspend a job
      description: >-
        Skips the job's scheduled runs, and stops it from counting as failed or overdue. A run in progress continues.
        The request replaces an earlier suspension.
      operationId: suspendJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Suspend"}
            examples: {one: {value: {reason: database migration, forSeconds: 3600}}}
        required: true
      responses:
        "200": {$ref: "#/components/responses/JobChanged"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /jobs/{name}/resume:
    post:
      tags: [Jobs]
      summary: Resume a job
      description: >-
        Ends a suspension. Skipped runs are not made up. The request has no effect if the job is not suspended.
      operationId: resumeJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Reason"}
            examples: {one: {value: {reason: migration finished}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/JobChanged"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /runs:
    get:
      tags: [Jobs]
      summary: List runs
      description: >-
        Returns the runs of crontab jobs, schedules and `incumbent run --once` jobs, including missed and skipped runs.
        An instance returns the runs of its own group. An observer returns the runs of all groups.
      operationId: runs
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/JobFilter"}
        - {$ref: "#/components/parameters/Result"}
        - {$ref: "#/components/parameters/DueFrom"}
        - {$ref: "#/components/parameters/DueTo"}
        - {$ref: "#/components/parameters/RunCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/RunPage"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Jobs]
      summary: List runs
      description: Returns the same status and headers as GET, without a body.
      operationId: runsHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/JobFilter"}
        - {$ref: "#/components/parameters/Result"}
        - {$ref: "#/components/parameters/DueFrom"}
        - {$ref: "#/components/parameters/DueTo"}
        - {$ref: "#/components/parameters/RunCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /runs/{id}/output:
    get:
      tags: [Jobs]
      summary: Get the output of a run
      description: >-
        Returns the end of what a crontab job printed. Output can contain secrets, so even a local caller needs a viewer
        token.
      operationId: runOutput
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/RunId"}
      responses:
        "200": {$ref: "#/components/responses/RunOutput"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOutput"}
        "404": {$ref: "#/components/responses/NoSuchRun"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Jobs]
      summary: Get the output of a run
      description: Returns the same status and headers as GET, without a body.
      operationId: runOutputHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/RunId"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /groups:
    get:
      tags: [Observer]
      summary: List all groups
      description: Returns every group in the database. Requests share a reading for up to one second.
      operationId: groups
      security: [{token: []}]
      responses:
        "200":
          description: The groups.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupList"}
              examples:
                job:
                  summary: A database with one daily job
                  value:
                    asOf: "2026-01-02T03:05:11.250Z"
                    groups:
                      - group: backup
                        state: idle
                        title: Idle
                        reason: The job is not running. Its last run, on cron-0, exited with code 0.
                        problems: []
                        leader: null
                        standbys: 0
                        lastRun: {term: 7, instance: cron-0-1c9e04ab, hostname: cron-0, outcome: exited, exitCode: 0,
                                  leftoversKilled: false,
                                  startedAt: "2026-01-02T02:00:00Z", endedAt: "2026-01-02T02:10:00Z", millis: 600000}
                        job: {expectEveryMillis: 86400000, lastSuccessAt: "2026-01-02T02:10:00Z",
                              expectCron: null, overdueAt: "2026-01-03T04:34:00Z", failed: false, overdue: false}
                        jobs: null
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: List all groups
      description: Returns the same status and headers as GET, without a body.
      operationId: groupsHead
      security: [{token: []}]
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "405": {description: Same as GET.}, "406": {description: Same as GET.},
         "431": {description: Same as GET.}, "500": {description: Same as GET.}, "503": {description: Same as GET.},
         default: {description: Same as GET.}}
  /groups/{group}/status:
    get:
      tags: [Observer]
      summary: Get the status of any group
      description: Returns the same document as `GET /status`, computed from PostgreSQL alone.
      operationId: observedStatus
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/Group"}
      responses:
        "200":
          description: The status of the group.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupStatus"}
              examples:
                job:
                  summary: A daily job between two runs
                  value:
                    group: backup
                    asOf: "2026-01-02T03:05:11.250Z"
                    reportedBy: null
                    state: idle
                    title: Idle
                    reason: The job is not running. Its last run, on cron-0, exited with code 0.
                    action: null
                    runbook: null
                    runbookUrl: null
                    leader: null
                    standbys: 0
                    worstCaseFailoverMillis: 9500
                    rideThrough: null
                    pause: null
                    outage: null
                    instances:
                      - {instance: cron-0-1c9e04ab, hostname: cron-0, version: 0.2.0, startedAt: "2026-01-02T02:00:00Z",
                         lastHeartbeat: "2026-01-02T02:10:00Z", leader: false, stale: true, name: cron-0, priority: 0,
                         secondsSinceHeartbeat: 3311.25, candidacy: draining, mayTakeOver: false, ttlMillis: 9000,
                         marginMillis: 1000, heartbeatMillis: 3000, address: null, role: stopped, roleLabel: Stopped,
                         storeError: null, actions: []}
                    runs:
                      - {term: 7, instance: cron-0-1c9e04ab, hostname: cron-0, outcome: exited, exitCode: 0,
                         leftoversKilled: false,
                         startedAt: "2026-01-02T02:00:00Z", endedAt: "2026-01-02T02:10:00Z", millis: 600000}
                    work: null
                    job: {expectEveryMillis: 86400000, lastSuccessAt: "2026-01-02T02:10:00Z",
                          expectCron: null, overdueAt: "2026-01-03T04:34:00Z", failed: false, overdue: false}
                    jobs: null
                    problems: []
                    deliveries: {dead: 0, oldestWaitingSeconds: 0.0, failing: false, pauses: [], rejected: [],
                                 unauthenticated: []}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "404": {$ref: "#/components/responses/NoSuchGroup"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: Get the status of any group
      description: Returns the same status and headers as GET, without a body.
      operationId: observedStatusHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/Group"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /groups/{group}/leadership/history:
    get:
      tags: [Observer]
      summary: List the leadership history of any group
      description: Returns the same document as `GET /leadership/history`.
      operationId: observedHistory
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/Group"}
        - {$ref: "#/components/parameters/Instance"}
        - {$ref: "#/components/parameters/Reason"}
        - {$ref: "#/components/parameters/From"}
        - {$ref: "#/components/parameters/To"}
        - {$ref: "#/components/parameters/HistoryCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: One page of the history.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/HistoryPage"}
              examples:
                job:
                  summary: A successful run of a job, and the idle time since then
                  value:
                    history:
                      - {kind: gap, term: 7, instance: cron-0-1c9e04ab, hostname: cron-0, from: "2026-01-02T02:10:00Z",
                         to: null, seconds: 3311.25, whyGained: null, whyLost: null, cause: exited, causeDetail: null,
                         seenBy: null, lastRenewed: "2026-01-02T02:09:57Z", releaseReason: exited, idle: true}
                      - {kind: leadership, term: 7, instance: cron-0-1c9e04ab, hostname: cron-0, seconds: 600.0,
                         from: "2026-01-02T02:00:00Z", to: "2026-01-02T02:10:00Z", whyGained: elected, whyLost: exited,
                         cause: null, causeDetail: null, seenBy: null, lastRenewed: null, lostDetail: exit status 0,
                         run: {term: 7, instance: cron-0-1c9e04ab, hostname: cron-0, outcome: exited, exitCode: 0,
                               leftoversKilled: false,
                               startedAt: "2026-01-02T02:00:00Z", endedAt: "2026-01-02T02:10:00Z", millis: 600000}}
                    next: null
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "404": {$ref: "#/components/responses/NoSuchGroup"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: List the leadership history of any group
      description: Returns the same status and headers as GET, without a body.
      operationId: observedHistoryHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/Group"}
        - {$ref: "#/components/parameters/Instance"}
        - {$ref: "#/components/parameters/Reason"}
        - {$ref: "#/components/parameters/From"}
        - {$ref: "#/components/parameters/To"}
        - {$ref: "#/components/parameters/HistoryCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /groups/{group}/jobs:
    get:
      tags: [Observer]
      summary: List the jobs of any group
      description: Returns the same document as `GET /jobs`.
      operationId: observedJobs
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
      responses:
        "200": {$ref: "#/components/responses/JobList"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "404": {$ref: "#/components/responses/NoSuchGroup"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: List the jobs of any group
      description: Returns the same status and headers as GET, without a body.
      operationId: observedJobsHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /groups/{group}/jobs/{name}/run:
    post:
      tags: [Observer]
      summary: Run a job of any group now
      description: Has the same effect as `POST /jobs/{name}/run`.
      operationId: runObservedJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Reason"}
            examples: {one: {value: {reason: disk space freed}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/RunRequested"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoJobOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "409": {$ref: "#/components/responses/JobRunning"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /groups/{group}/jobs/{name}/suspend:
    post:
      tags: [Observer]
      summary: Suspend a job of any group
      description: Has the same effect as `POST /jobs/{name}/suspend`.
      operationId: suspendObservedJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Suspend"}
            examples: {one: {value: {reason: database migration, forSeconds: 3600}}}
        required: true
      responses:
        "200": {$ref: "#/components/responses/JobChanged"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoJobOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /groups/{group}/jobs/{name}/resume:
    post:
      tags: [Observer]
      summary: Resume a job of any group
      description: Has the same effect as `POST /jobs/{name}/resume`.
      operationId: resumeObservedJob
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/JobName"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Reason"}
            examples: {one: {value: {reason: migration finished}}}
        required: false
      responses:
        "200": {$ref: "#/components/responses/JobChanged"}
        "400": {$ref: "#/components/responses/InvalidBody"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoJobOperator"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "408": {$ref: "#/components/responses/BodyTooSlow"}
        "413": {$ref: "#/components/responses/BodyTooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedBody"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
  /groups/{group}/runs:
    get:
      tags: [Observer]
      summary: List the runs of any group
      description: Returns the same document as `GET /runs`.
      operationId: observedRuns
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/JobFilter"}
        - {$ref: "#/components/parameters/Result"}
        - {$ref: "#/components/parameters/DueFrom"}
        - {$ref: "#/components/parameters/DueTo"}
        - {$ref: "#/components/parameters/RunCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {$ref: "#/components/responses/RunPage"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoViewer"}
        "404": {$ref: "#/components/responses/NoSuchJob"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: List the runs of any group
      description: Returns the same status and headers as GET, without a body.
      operationId: observedRunsHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/JobFilter"}
        - {$ref: "#/components/parameters/Result"}
        - {$ref: "#/components/parameters/DueFrom"}
        - {$ref: "#/components/parameters/DueTo"}
        - {$ref: "#/components/parameters/RunCursor"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
  /groups/{group}/runs/{id}/output:
    get:
      tags: [Observer]
      summary: Get the output of a run of any group
      description: Returns the same document as `GET /runs/{id}/output`.
      operationId: observedRunOutput
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/RunId"}
      responses:
        "200": {$ref: "#/components/responses/RunOutput"}
        "400": {$ref: "#/components/responses/InvalidQuery"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/NoOutput"}
        "404": {$ref: "#/components/responses/NoSuchRun"}
        "405": {$ref: "#/components/responses/MethodNotAllowed"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "431": {$ref: "#/components/responses/HeadersTooLong"}
        "500": {$ref: "#/components/responses/Unexpected"}
        "503": {$ref: "#/components/responses/NoDatabase"}
        default: {$ref: "#/components/responses/Other"}
    head:
      tags: [Observer]
      summary: Get the output of a run of any group
      description: Returns the same status and headers as GET, without a body.
      operationId: observedRunOutputHead
      security: [{token: []}]
      parameters:
        - {$ref: "#/components/parameters/CronGroup"}
        - {$ref: "#/components/parameters/RunId"}
      responses:
        {"200": {description: Same as GET.}, "400": {description: Same as GET.}, "401": {description: Same as GET.},
         "403": {description: Same as GET.}, "404": {description: Same as GET.}, "405": {description: Same as GET.},
         "406": {description: Same as GET.}, "431": {description: Same as GET.}, "500": {description: Same as GET.},
         "503": {description: Same as GET.}, default: {description: Same as GET.}}
components:
  securitySchemes:
    token:
      description: >-
        A token from `incumbent.dispatch.bearer-tokens` or from one of the token files configured under
        `incumbent.access`. To send webhooks, use a token from `incumbent.signals.bearer-tokens`.
      type: http
      scheme: bearer
    signature:
      name: webhook-signature
      in: header
      description: A Standard Webhooks signature. It requires the `webhook-id` and `webhook-timestamp` headers.
      type: apiKey
  schemas:
    Attempt:
      description: One attempt to process a signal. Timestamps use the database clock.
      type: object
      required: [attempt, by, term, from, to, outcome, detail]
      properties:
        attempt: {type: integer, format: int32, examples: [1], description: "The attempt number, starting at 1."}
        by: {type: string, examples: [web-0-1c9e04ab],
          description: "The owner of the claim, which is either an instance or a single claim made over HTTP."}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: The term of the claim. Null if all instances process signals.}
        from: {type: string, $ref: "#/components/schemas/Instant", description: When the attempt started.}
        to: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the attempt ended. Null while it is in progress.}
        outcome: {type: string, examples: [failed],
          description: "One of `processing` (in progress), `completed`, `failed` (will be retried), `lost` (no result
            was reported in time) or `dead` (dead-lettered). More values may be added."}
        detail: {type: [string, "null"], examples: ["503: try again later"], description: A one-line description of the result.}
    Claim:
      description: A worker's request to claim signals.
      type: object
      additionalProperties: false
      properties:
        max: {type: [integer, "null"], format: int32, minimum: 1, maximum: 100, default: 1,
          description: The maximum number of signals to claim.}
        leaseSeconds: {type: [integer, "null"], format: int32, minimum: 1, maximum: 43200, default: 30,
          description: "The duration of the claim in seconds. After that, another worker can claim the signals unless a
            result was reported or the claim was extended."}
        sources: {type: [array, "null"], minItems: 1, items: {type: string, pattern: "^[A-Za-z0-9._-]{1,100}$"},
          description: Claim only signals from these sources.}
    Challenge:
      description: The response to a webhook provider that verifies the endpoint before it sends the first event.
      type: object
      required: [challenge]
      properties:
        challenge: {type: string, examples: [3eZbrw1aBm2rZgRNFdxV2595E9CY3gmdALWMmHkvFXO7tYXAYM8P],
          description: "The challenge that the provider sent, unchanged."}
    ClaimedSignal:
      description: A signal that a worker holds until its claim expires.
      type: object
      required: [id, token, attempt, replay, term, source, key, orderingKey, contentType, traceparent, tracestate, receivedAt, ageSeconds, body]
      properties:
        id: {type: string, examples: [019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70],
          description: The signal ID. Use it as the idempotency key for every side effect.}
        token: {type: string, examples: [Zm9vYmFyYmF6cXV4cXV1.1],
          description: The claim token. Include it in every request that reports a result or extends the claim.}
        attempt: {type: integer, format: int32, examples: [1], description: "The attempt number, starting at 1."}
        replay: {type: integer, format: int32, examples: [0],
          description: How many times an operator has requeued the signal after it was completed.}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: "The term of the claim, which is the fencing token. Null if all instances process signals."}
        source: {type: string, examples: [default], description: The source name given in the webhook request.}
        key: {type: string, examples: [msg_2Lh9KRb0pzN4],
          description: The deduplication key. A later webhook with the same key and body is a duplicate.}
        orderingKey: {type: [string, "null"], examples: [customer-17],
          description: "The ordering key, or null if there is none. No other signal with the same source and ordering
            key is claimed at the same time."}
        contentType: {type: [string, "null"], examples: [application/json],
          description: The content type of the webhook. Null if none was sent.}
        traceparent: {type: [string, "null"], examples: [00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01],
          description: The webhook's `traceparent` header (W3C Trace Context). Null if none was sent.}
        tracestate: {type: [string, "null"], examples: [congo=t61rcWkgMzE],
          description: The webhook's `tracestate` header. Null if none was sent.}
        receivedAt: {type: string, $ref: "#/components/schemas/Instant",
          description: When the signal was received (database clock).}
        ageSeconds: {type: number, format: double, examples: [0.012],
          description: The number of seconds since the signal was received.}
        headers: {type: object, additionalProperties: {type: string}, examples: [{X-GitHub-Event: push}],
          description: "The webhook headers that were retained, and its query string as `Incumbent-Query`. Present only
            for a configured source or a query string."}
        bodyBase64: {type: string, examples: [YT1iJmM9ZA==],
          description: "The Base64-encoded body, present if the body is not JSON or is JSON that many parsers cannot
            read, such as very deeply nested JSON. In that case, `body` is null."}
        body: {examples: [{order: 4711}], description: The JSON body as it was received. Null if `bodyBase64` is present.}
    ClaimedSignals:
      description: The result of a claim request.
      type: object
      required: [signals]
      properties:
        signals: {type: array, items: {$ref: "#/components/schemas/ClaimedSignal"},
          description: "The claimed signals, oldest due first. Empty if no signal is due."}
    Completed:
      description: A report that a signal was processed successfully.
      type: object
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string, pattern: "^([A-Za-z0-9_-]{20})\\.([1-9][0-9]{0,8})$",
          description: The token that was returned with the claim.}
        detail: {type: [string, "null"],
          description: "A human-readable result. It is stored as a single line of at most 500 characters. Longer text
            is truncated in the middle."}
    CoordinatorMetrics:
      description: The in-memory state and counters of this instance.
      type: object
      required: [asOf, group, thisInstance, isLeader, role, term, trustedForMillis, heartbeatRunning, lastHeartbeat, leadershipChanges,
                splitBrains, currentLeaderRedis, currentLeaderDb, leadersComparedAt, dbSyncSuccess, dbSyncFailure, dbSyncFailureRate,
                dbSyncRecentFailureRate, dbSyncAvgLatencyMs, redisSyncSuccess, redisSyncFailure, redisSyncFailureRate,
                redisSyncRecentFailureRate, redisSyncAvgLatencyMs, databaseState, signalsGivenUp, queue]
      properties:
        asOf: {type: string, $ref: "#/components/schemas/Instant",
          description: When this snapshot was taken (clock of the responding instance).}
        group: {type: string, examples: [default], description: The name of the election group.}
        thisInstance: {type: string, examples: [web-0-1c9e04ab], description: The ID of the responding instance.}
        isLeader: {type: boolean, description: Whether this instance is the verified leader.}
        role: {type: string, examples: [leader],
          description: "One of `leader`, `follower` (a standby), `candidate`, `unverified` or `stopped`, as in `GET
            /leadership`."}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: This instance's term. Null unless it is the leader.}
        trustedForMillis: {type: integer, format: int64, examples: [6412],
          description: The remaining leadership validity period. 0 unless this instance is the leader.}
        heartbeatRunning: {type: boolean, examples: [true],
          description: Whether the election loop has run recently and the database is ready for it.}
        lastHeartbeat: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "When PostgreSQL last acknowledged a lease renewal or heartbeat from this instance. Null if it
            never has."}
        leadershipChanges: {type: integer, format: int64, examples: [1],
          description: The number of times that this instance has gained or lost leadership.}
        splitBrains: {type: integer, format: int64, examples: [0],
          description: The number of times that Redis and PostgreSQL were found to report different leaders.}
        currentLeaderRedis: {type: [string, "null"],
          description: "The ID of the instance that held the lease, in either store, at the last consistency check. Null if no
            instance held it or no check has run yet."}
        currentLeaderDb: {type: [string, "null"],
          description: "The ID of the instance that held the term in PostgreSQL at the last consistency check. Null if
            no instance held it or no check has run yet."}
        leadersComparedAt: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the last consistency check ran. Null if none has run yet.}
        dbSyncSuccess: {type: integer, format: int64, examples: [1204],
          description: "The number of successful PostgreSQL syncs since startup. A sync is a request that the election
            makes to a store, such as a lease renewal."}
        dbSyncFailure: {type: integer, format: int64, examples: [3],
          description: The number of failed PostgreSQL syncs since startup.}
        dbSyncFailureRate: {type: number, format: double, examples: [0.0025],
          description: "The fraction of PostgreSQL syncs since startup that failed, from 0 to 1."}
        dbSyncRecentFailureRate: {type: [number, "null"], format: double, examples: [0.0],
          description: "The fraction of the last 100 PostgreSQL syncs that failed, from 0 to 1. Null before the first
            sync."}
        dbSyncAvgLatencyMs: {type: [number, "null"], format: double, examples: [1.8],
          description: The mean duration of the last 100 PostgreSQL syncs. Null before the first sync.}
        redisSyncSuccess: {type: integer, format: int64, examples: [1204],
          description: The number of successful Redis syncs since startup.}
        redisSyncFailure: {type: integer, format: int64, examples: [0],
          description: The number of failed Redis syncs since startup.}
        redisSyncFailureRate: {type: number, format: double, examples: [0.0],
          description: "The fraction of Redis syncs since startup that failed, from 0 to 1."}
        redisSyncRecentFailureRate: {type: [number, "null"], format: double, examples: [0.0],
          description: "The fraction of the last 100 Redis syncs that failed, from 0 to 1. Null before the first sync."}
        redisSyncAvgLatencyMs: {type: [number, "null"], format: double, examples: [0.4],
          description: The mean duration of the last 100 Redis syncs. Null before the first sync.}
        signOfLifeEveryMillis: {type: integer,
          description: The interval at which this instance writes its heartbeat to PostgreSQL.}
        followerPolicy: {type: string,
          description: "The standby policy, which determines how this instance handles webhooks while it is not the
            leader. One of `retry`, `store` or `reject`."}
        databaseState: {type: string, examples: [READY],
          description: "The database initialization state, as in `GET /health/db`."}
        signalsGivenUp: {type: integer, format: int64, examples: [0],
          description: The number of signals that this instance has dead-lettered since startup.}
        queue: {anyOf: [{$ref: "#/components/schemas/QueueMetrics"}, {type: "null"}],
          description: "The queue statistics. Null if this instance is not the leader or the statistics are not
            available."}
    DatabaseStatus:
      description: The status of the database and its initialization, as seen by this instance.
        Only local callers and viewers receive the optional fields.
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [UP, DOWN], examples: [DOWN],
          description: "`UP` if the database is initialized and responding."}
        state: {type: string, enum: [UNINITIALIZED, CONNECTING, ACQUIRING_LOCK, CHECKING_SCHEMA, MIGRATING, VALIDATING, READY, ERROR],
          examples: [MIGRATING],
          description: The current initialization step.}
        progress: {anyOf: [{$ref: "#/components/schemas/MigrationProgress"}, {type: "null"}],
          description: The progress of schema migrations. Null if this instance is not running any.}
        message: {type: string, examples: ["migration 2 of 2: 2 signals"],
          description: A one-sentence description of what the instance is doing or waiting for.}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When this state began (clock of the responding instance).}
        attempts: {type: integer, format: int32, examples: [1],
          description: The number of connection attempts that this instance has made.}
        lastError: {type: [string, "null"], description: The last error. Null once the database is ready.}
        silentForMillis: {type: [integer, "null"], format: int64, examples: [12400],
          description: How long PostgreSQL has been unresponsive. Null unless this exceeds the call timeout.}
        postgresql: {anyOf: [{$ref: "#/components/schemas/Store"}, {type: "null"}],
          description: The result of the latest request to PostgreSQL. Null before the first request.}
        pools: {type: array, items: {$ref: "#/components/schemas/Pool"}, description: This instance's connection pools.}
    Extended:
      description: A worker's request to extend a claim.
      type: object
      additionalProperties: false
      required: [token, leaseSeconds]
      properties:
        token: {type: string, pattern: "^([A-Za-z0-9_-]{20})\\.([1-9][0-9]{0,8})$",
          description: The token that was returned with the claim.}
        leaseSeconds: {type: integer, format: int32, minimum: 1, maximum: 43200,
          description: The number of seconds from now after which another worker can claim the signal.}
    Failed:
      description: A report that an attempt failed. The signal is then retried or dead-lettered.
      type: object
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string, pattern: "^([A-Za-z0-9_-]{20})\\.([1-9][0-9]{0,8})$",
          description: The token that was returned with the claim.}
        retryAfterSeconds: {type: [integer, "null"], format: int32, minimum: 0, maximum: 604800,
          description: "The number of seconds to wait before retrying. If omitted, the same backoff applies as after a
            failed delivery."}
        dead: {type: [boolean, "null"], default: false,
          description: Whether to dead-letter the signal. Cannot be true if `retryAfterSeconds` is set.}
        detail: {type: [string, "null"],
          description: "A human-readable result. It is stored as a single line of at most 500 characters. Longer text
            is truncated in the middle."}
      not: {required: [dead, retryAfterSeconds], properties: {dead: {const: true}, retryAfterSeconds: {type: integer}}}
    GroupStatus:
      description: The status of the election group. The text fields are meant for people and may be reworded.
      type: object
      required: [group, asOf, reportedBy, state, title, reason, action, runbook, runbookUrl, leader, standbys,
                worstCaseFailoverMillis, rideThrough, pause, outage, instances, runs, work, job, jobs, problems,
                deliveries]
      properties:
        deliveries: {anyOf: [{$ref: "#/components/schemas/DeliveryHealth"}, {type: "null"}],
          description: The state of the deliveries. Null if PostgreSQL could not be queried.}
        group: {type: string, examples: [default], description: The name of the election group.}
        asOf: {type: string, $ref: "#/components/schemas/Instant",
          description: When the status was computed (clock of the responding instance).}
        reportedBy: {type: [string, "null"], examples: [web-0-1c9e04ab],
          description: The ID of the responding instance. Null if the CLI or an observer read the status from PostgreSQL.}
        state: {type: string, enum: [healthy, no_standby, degraded, paused, idle, no_leader, unknown],
          examples: [healthy],
          description: "The overall state. There is a leader in the first four states. `degraded` means that the
            leader's renewal is overdue, that the responding instance cannot reach a store, that the work keeps failing
            or is slow to stop, that a job has failed or is overdue, that a crontab is invalid, that the leader lacks a
            schedule, or that every recent delivery has failed.
            `idle` means that the group is between the runs of a job, and needs no leader. `unknown` means that the
            responding instance is not the leader and cannot query PostgreSQL."}
        title: {type: string, examples: ["Leader: web-0"], description: A short headline.}
        reason: {type: string, examples: [1 standby is available.], description: Why the group is in this state.}
        action: {type: [string, "null"], examples: [Start another instance.],
          description: What an operator should do. Null if nothing needs to be done.}
        runbook: {type: [string, "null"], examples: [IncumbentNoTakeover],
          description: The name of the alert whose runbook applies. Null if there is none.}
        runbookUrl: {type: [string, "null"], examples: ["docs/runbooks.md#incumbentnotakeover"],
          description: "The location of that runbook, relative to the root of the source repository. Null if there is
            none."}
        leader: {anyOf: [{$ref: "#/components/schemas/GroupLeader"}, {type: "null"}],
          description: The current leader. Null if there is none or it is unknown.}
        standbys: {type: [integer, "null"], format: int32, examples: [1],
          description: The number of instances that can take over. Null if PostgreSQL could not be queried.}
        worstCaseFailoverMillis: {type: [integer, "null"], format: int64, examples: [9500],
          description: "The maximum length of an outage after a crash, provided that both stores and a standby are
            available. Null only if the CLI read the status of a group that has never had a leader."}
        rideThrough:
          type: [object, "null"]
          description: Whether the leader could ride through a PostgreSQL outage that began now. It does not affect
            `state`. Null if there is no leader, or if PostgreSQL could not be queried.
          required: [available, reason]
          properties:
            available: {type: boolean, examples: [false], description: True if the leader knows of no obstacle.}
            reason: {type: [string, "null"], examples: [The leader cannot renew its lease in Redis.],
              description: "The obstacle, as text for people. Null if ride-through is available."}
            warning: {type: [string, "null"], examples: ["incumbent.redis.replicas is 0, but Redis has more replicas (2)."],
              description: "Why a ride-through would be unsafe, as text for people. Null if no such reason is known."}
        pause: {anyOf: [{$ref: "#/components/schemas/Pause"}, {type: "null"}],
          description: When and why failover was paused. Null if it is not paused.}
        outage: {anyOf: [{$ref: "#/components/schemas/Outage"}, {type: "null"}],
          description: "The ongoing outage, or else the most recent one. Null if there is none or PostgreSQL could not
            be queried."}
        instances: {type: [array, "null"], items: {$ref: "#/components/schemas/Instance"},
          description: "All known instances. If the group runs a job, stopped instances other than the most recent
            leader are omitted. Null if PostgreSQL could not be queried."}
        runs: {type: [array, "null"], items: {$ref: "#/components/schemas/JobRun"},
          description: "The five most recent runs of the group's job, newest first. Null if PostgreSQL could not be
            queried."}
        work: {anyOf: [{$ref: "#/components/schemas/Work"}, {type: "null"}],
          description: "The group's work. Null if there is neither a state nor a recent failure to report, or if
            PostgreSQL could not be queried."}
        job: {anyOf: [{$ref: "#/components/schemas/Job"}, {type: "null"}],
          description: "The group's `incumbent run --once` job. Null if it runs none, or if PostgreSQL could not be
            queried."}
        jobs: {anyOf: [{$ref: "#/components/schemas/JobCounts"}, {type: "null"}],
          description: "The jobs of the group's crontab. Null if it has none, or if PostgreSQL could not be queried."}
        problems: {type: array, items: {$ref: "#/components/schemas/GroupProblem"},
          description: Why the group needs attention. Empty if it does not.}
    GroupProblem:
      description: "`dead_letters` means that dead-lettered signals have yet to be retried or deleted, and does not
        affect the state. `degraded` stands for a degraded or unknown state with any other cause. More values may be
        added."
      type: string
      enum: [no_leader, work_failing, job_failed, job_overdue, deliveries_failing, dead_letters, standby_store_error,
             leader_without_work,
        degraded]
    GroupList:
      description: All groups in the database.
      type: object
      required: [asOf, groups]
      properties:
        asOf: {type: string, $ref: "#/components/schemas/Instant", description: When the groups were read.}
        groups: {type: array, items: {$ref: "#/components/schemas/GroupEntry"},
          description: "The groups that need attention and then all others, each sorted by name."}
    GroupEntry:
      description: An excerpt of the status of a group.
      type: object
      required: [group, state, title, reason, leader, standbys, lastRun, job, jobs, problems]
      properties:
        group: {type: string, examples: [backup], description: The name of the election group.}
        state: {type: string, enum: [healthy, no_standby, degraded, paused, idle, no_leader], examples: [idle],
          description: "The overall state, as in `GET /status`."}
        title: {type: string, examples: [Idle], description: A short headline.}
        reason: {type: string, examples: [1 standby is available.], description: Why the group is in this state.}
        leader: {anyOf: [{$ref: "#/components/schemas/GroupLeader"}, {type: "null"}],
          description: The current leader. Null if there is none.}
        standbys: {type: integer, format: int32, examples: [1],
          description: The number of instances that can take over.}
        lastRun: {anyOf: [{$ref: "#/components/schemas/JobRun"}, {type: "null"}],
          description: "The job's most recent run, which may still be running. Null if there is none."}
        job: {anyOf: [{$ref: "#/components/schemas/Job"}, {type: "null"}],
          description: "The group's `incumbent run --once` job. Null if it runs none, or if PostgreSQL could not be
            queried."}
        jobs: {anyOf: [{$ref: "#/components/schemas/JobCounts"}, {type: "null"}],
          description: "The jobs of the group's crontab. Null if it has none, or if PostgreSQL could not be queried."}
        problems: {type: array, items: {$ref: "#/components/schemas/GroupProblem"},
          description: Why the group needs attention. Empty if it does not.}
    Job:
      description: Whether a job is succeeding as often as it should.
      type: object
      required: [expectEveryMillis, lastSuccessAt, overdueAt, failed, overdue]
      properties:
        expectEveryMillis: {type: [integer, "null"], format: int64, examples: [86400000],
          description: The interval that `--expect-every` recorded. Null if there is none.}
        expectCron: {type: [string, "null"], examples: ["CRON_TZ=Europe/Berlin 0 2 * * MON-FRI"],
          description: The time zone and cron expression that `--expect-every` recorded. Null if there is none.}
        lastSuccessAt: {type: [string, "null"], format: date-time, examples: ["2026-01-02T02:10:00Z"],
          description: When a run last ended with exit code 0. Null if none has.}
        overdueAt: {type: [string, "null"], format: date-time, examples: ["2026-01-03T04:34:00Z"],
          description: When the job is overdue unless it succeeds first. Null if it has no deadline.}
        failed: {type: boolean, examples: [false], description: Whether the last run failed or could not start.}
        overdue: {type: boolean, examples: [false], description: Whether `overdueAt` has passed.}
    Work:
      description: The long-running program of `incumbent run`, or an application with a session or a health check.
      type: object
      required: [state, failing, failures]
      properties:
        state: {type: [string, "null"], examples: [running],
          description: "The state of the leader's work. One of `starting`, `running`, `failed` (it fails its health
            checks), `stopping`, `overdue` (a session is still working
            after the stop timeout) or `stopped`. More values may be added. Null if there is no leader, or if the
            leader has no such work."}
        failing: {type: boolean,
          description: "Whether the work has failed three times in a row, or has failed its health
            checks, and has not recovered."}
        failures: {type: array, items: {$ref: "#/components/schemas/WorkFailure"},
          description: "The group's five most recent failures in the last 24 hours, newest first."}
    WorkFailure:
      description: A failure of the work.
      type: object
      required: [term, instance, hostname, failedAt, cause, exitCode, quick]
      properties:
        term: {type: integer, format: int64, examples: [7], description: The term in which the work failed.}
        instance: {type: string, examples: [web-0-1c9e04ab], description: The ID of the instance on which it failed.}
        hostname: {type: string, examples: [web-0], description: The name of that instance's host or pod.}
        failedAt: {type: string, $ref: "#/components/schemas/Instant",
          description: When the work failed (database clock).}
        cause: {type: string, examples: [exited],
          description: "One of `exited` (the program exited with an error), `reported` (the session reported a failure),
            `crashed` (the instance died while the work was running), `not_ready` (the program exceeded its start
            timeout), `exited_early` (exit code 0 right after the start, as recorded by release 0.1.0),
            `disconnected` (the session ended), `unresponsive` (the session missed its deadline) or `unhealthy` (the
            application failed its health checks). More values may be added."}
        exitCode: {type: [integer, "null"], format: int32, examples: [3],
          description: The program's exit code. Null for any other cause.}
        quick: {type: boolean, description: Whether the work failed within a minute of starting.}
    GroupLeader:
      description: The leader of the group.
      type: object
      required: [instance, name, hostname, term, since]
      properties:
        instance: {type: string, examples: [web-0-1c9e04ab], description: The leader's instance ID.}
        name: {type: string, examples: [web-0], description: The instance ID without its random suffix.}
        hostname: {type: string, examples: [web-0], description: The name of the leader's host or pod.}
        term: {type: integer, format: int64, examples: [7], description: The leader's term.}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When the instance became the leader (database clock).}
    HistoryPage:
      description: One page of the leadership history, newest first.
      type: object
      required: [history, next]
      properties:
        history: {type: array, items: {$ref: "#/components/schemas/PastLeadership"},
          description: "Leadership periods and gaps, newest first."}
        next: {type: [string, "null"], examples: ["7"],
          description: The `cursor` parameter for the next page. Null on the last page.}
    Instance:
      description: An instance as recorded in the database. Timestamps use the database clock.
      type: object
      required: [instance, hostname, version, startedAt, lastHeartbeat, leader, stale, secondsSinceHeartbeat, name, candidacy, priority,
                mayTakeOver, ttlMillis, marginMillis, heartbeatMillis, address, role, roleLabel, actions]
      properties:
        instance: {type: string, examples: [web-0-1c9e04ab],
          description: "The instance ID, which changes on every start."}
        hostname: {type: string, examples: [web-0], description: The name of the instance's host or pod.}
        version: {type: string, examples: [0.2.0], description: The Incumbent version that the instance is running.}
        startedAt: {type: string, $ref: "#/components/schemas/Instant", description: When the instance started.}
        lastHeartbeat: {type: string, $ref: "#/components/schemas/Instant",
          description: The time of the instance's last heartbeat.}
        leader: {type: boolean, description: Whether the instance is the leader. Always false for a stale instance.}
        stale: {type: boolean,
          description: Whether the instance's last heartbeat is older than the staleness threshold.}
        secondsSinceHeartbeat: {type: number, format: double, examples: [1.204],
          description: The number of seconds since the instance's last heartbeat.}
        name: {type: [string, "null"], examples: [web-0],
          description: The instance ID without its random suffix. Several instances can have the same name.}
        candidacy: {type: string, examples: [standing],
          description: "Whether the instance is eligible for election. One of `standing` (eligible), `draining`
            (shutting down), `adopting` (its workload may have pods without Incumbent), `detached` (no application
            session is ready), `program_missing` (its program cannot be started), `unhealthy` (its application is failing),
            `backoff` (its application failed recently while it was the leader), `cordoned` or `ineligible`. More values
            may be added."}
        priority: {type: integer, format: int32, examples: [0],
          description: The value of `incumbent.instance.priority`. The standby with the highest priority is preferred.}
        mayTakeOver: {type: boolean,
          description: "Whether the instance could be the next leader. True exactly if `role` is `standby`."}
        ttlMillis: {type: [integer, "null"], format: int64, examples: [9000], description: The instance's lease TTL.}
        marginMillis: {type: [integer, "null"], format: int64, examples: [1000],
          description: "The safety margin, which is the part of the TTL during which the instance does not act as the
            leader."}
        heartbeatMillis: {type: [integer, "null"], format: int64, examples: [3000],
          description: The interval at which the instance renews its lease while it is the leader.}
        address: {type: [string, "null"],
          description: The URL of the instance's proxy. Null if the proxy is disabled.}
        role: {type: string, examples: [standby],
          description: "One of `leader`, `standby`, `store_error` (it still bids, but keeps failing the check of a
            store), `suspended` (it holds the latest term but could not renew it),
            `cordoned`, `cooldown`, `ineligible`, `adopting`, `detached`, `program_missing`, `no_work`,
            `unhealthy`, `backoff`, `stopped` or `no_heartbeat`. More
            values may be added."}
        roleLabel: {type: string, examples: [Standby], description: The role as text for display.}
        storeError:
          type: [object, "null"]
          description: "Why the instance may be unable to take over. Null unless `role` is `store_error`, or it is
            `no_heartbeat` and the instance reported an error in its last heartbeat. That error is kept until
            another instance starts, for at most a day."
          required: [store, code]
          properties:
            store: {type: string, examples: [postgres], description: "`redis` or `postgres`."}
            code: {type: string, examples: [password-refused],
              description: "The error code, as in the `stores` field of `/leadership`. More values may be added."}
        actions: {type: array, items: {type: string}, examples: [[transfer, cordon]],
          description: "The operator commands that would have an effect on this instance: `transfer` (make it the
            leader), `cordon` or `uncordon`. More values may be added."}
    Instant: {type: string, format: date-time, examples: ["2022-03-10T16:15:50Z"]}
    JobRun:
      description: One run of an `incumbent run --once` job. Timestamps use the database clock.
      type: object
      required: [term, instance, hostname, startedAt, endedAt, millis, outcome, exitCode]
      properties:
        term: {type: integer, format: int64, examples: [7], description: The term in which the job ran.}
        instance: {type: string, examples: [web-0-1c9e04ab], description: The ID of the instance that ran the job.}
        hostname: {type: string, examples: [web-0], description: The name of that instance's host or pod.}
        startedAt: {type: string, $ref: "#/components/schemas/Instant", description: When the job started.}
        endedAt: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the job ended. Null if it is running or its outcome is unknown.}
        millis: {type: [integer, "null"], format: int64, examples: [1500],
          description: "The duration of the run, or its duration so far. Null if its outcome is unknown."}
        outcome: {type: string, examples: [exited],
          description: "One of `running`, `exited`, `timed_out`, `interrupted` or `unknown` (the term ended or expired
            before a result was recorded). More values may be added."}
        exitCode: {type: [integer, "null"], format: int32, examples: [0],
          description: "The job's exit code, or 124 if it timed out. Otherwise null, unless `--restart` has retried
            the job and no result has been recorded yet. It is then the exit code of the last failed attempt."}
        leftoversKilled: {type: boolean, examples: [false],
          description: "Whether Incumbent stopped processes that outlived the job's first process, other than idle
            helpers such as `gpg-agent`. This does not make the run a failure."}
    JobCounts:
      description: The number of jobs in a crontab, by state.
      type: object
      required: [total, failed, overdue, suspended]
      properties:
        total: {type: integer, format: int32, examples: [30], description: All jobs that are not retired.}
        failed: {type: integer, format: int32, examples: [1], description: The jobs that have failed.}
        overdue: {type: integer, format: int32, examples: [0], description: The jobs that are overdue.}
        suspended: {type: integer, format: int32, examples: [0], description: The jobs that are suspended.}
    JobList:
      description: The jobs of a crontab.
      type: object
      required: [jobs]
      properties:
        jobs: {type: array, items: {$ref: "#/components/schemas/CronJob"},
          description: "The jobs that have failed or are overdue and then all others, each sorted by name."}
    CronJob:
      description: A job of `incumbent cron`. While it is suspended, it is neither failed nor overdue.
      type: object
      required: [group, name, schedule, nextRunAt, timeoutMillis, suspension, lastSuccessAt, overdueAt, failed, overdue,
                 lastRun]
      properties:
        group: {type: string, examples: [cron], description: The name of the election group.}
        name: {type: string, examples: [backup], description: The name of the job.}
        schedule: {type: string, examples: [0 2 * * * UTC], description: The cron expression and its time zone.}
        nextRunAt: {type: [string, "null"], format: date-time, examples: ["2026-01-03T02:00:00Z"],
          description: The next scheduled time that no suspension covers. Null if there is none.}
        timeoutMillis: {type: [integer, "null"], format: int64, examples: [3600000],
          description: How long a run may take. Null if there is no limit.}
        suspension:
          type: [object, "null"]
          description: The current suspension. Null if the job is not suspended.
          required: [until, reason]
          properties:
            until: {type: [string, "null"], format: date-time, examples: ["2026-01-02T03:30:00Z"],
              description: When the suspension ends. Null if it lasts until the job is resumed.}
            reason: {type: [string, "null"], examples: [database migration],
              description: The reason that the operator gave.}
        lastSuccessAt: {type: [string, "null"], format: date-time, examples: ["2026-01-01T02:10:00Z"],
          description: When a run last ended with exit code 0. Null if none has.}
        overdueAt: {type: [string, "null"], format: date-time, examples: ["2026-01-02T03:00:00Z"],
          description: When the job is overdue unless it succeeds first. Null if it has no deadline.}
        failed: {type: boolean, examples: [false],
          description: "Whether a run has failed, timed out, been interrupted or been missed since the last success.
            After a missed or interrupted run, it stays true for at least five minutes."}
        overdue: {type: boolean, examples: [false], description: Whether `overdueAt` has passed.}
        lastRun: {anyOf: [{$ref: "#/components/schemas/Run"}, {type: "null"}],
          description: "The run that is running or pending, or else the one that was due last. Null if there is none."}
    Suspend:
      description: A request to suspend a job.
      type: object
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, maxLength: 500, examples: [database migration],
          description: "A one-line reason, which is shown with the job and recorded with the command."}
        forSeconds: {type: integer, minimum: 1, maximum: 31536000, examples: [3600],
          description: "How long the suspension lasts. By default, it lasts until the job is resumed."}
    ChangedJob:
      description: The result of suspending or resuming a job.
      type: object
      required: [job]
      properties:
        job: {$ref: "#/components/schemas/CronJob", description: The job after the command.}
    RequestedRun:
      description: The result of requesting a run.
      type: object
      required: [job, run]
      properties:
        job: {$ref: "#/components/schemas/CronJob", description: The job after the command.}
        run: {$ref: "#/components/schemas/Run", description: The requested run.}
    Run:
      description: >-
        One run of a crontab job, a schedule or an `incumbent run --once` job, whether or not it started. Timestamps use
        the database clock.
      type: object
      required: [id, group, job, dueAt, manual, result, detail, hostname, term, startedAt, endedAt, millis, exitCode,
                 hasOutput]
      properties:
        id: {type: [integer, "null"], format: int64, examples: [4711],
          description: The ID of the run. Null for a run that `incumbent run --once` has started.}
        group: {type: string, examples: [cron], description: The name of the election group.}
        job: {type: string, examples: [backup],
          description: The name of the job or schedule. A job of `incumbent run --once` has the name of its group.}
        dueAt: {type: string, $ref: "#/components/schemas/Instant",
          description: "The scheduled time, when an operator requested the run, or when the term of an
            `incumbent run --once` job began."}
        manual: {type: boolean, examples: [false], description: Whether an operator requested the run.}
        result: {type: string, examples: [succeeded],
          description: "One of `pending` (waiting for the leader), `running`, `succeeded`, `failed`, `timed_out`,
            `interrupted`, `unknown` (the term ended before a result was recorded), `missed`, `skipped` or `queued` (a
            schedule has stored its signal). More values may be added."}
        detail: {type: [string, "null"], examples: [its remaining processes were killed],
          description: "The cause of the result, as text for people. Null if there is nothing to add."}
        hostname: {type: [string, "null"], examples: [cron-0],
          description: The host or pod that started the run. Null if none has.}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: The term in which the run started. Null if it has not started.}
        startedAt: {type: [string, "null"], format: date-time, examples: ["2026-01-02T02:00:00.010Z"],
          description: When the run started. Null if it has not.}
        endedAt: {type: [string, "null"], format: date-time, examples: ["2026-01-02T02:00:01.510Z"],
          description: When the run ended. Null if no end was recorded.}
        millis: {type: [integer, "null"], format: int64, examples: [1500],
          description: "The duration of the run, or its duration so far. Null if it has not started or is unknown."}
        exitCode: {type: [integer, "null"], format: int32, examples: [0],
          description: "The job's exit code, or 124 if it timed out. Null if there is none."}
        hasOutput: {type: boolean, examples: [true],
          description: Whether output was stored for the run. It may have been deleted since.}
    RunPage:
      description: One page of runs.
      type: object
      required: [runs, next]
      properties:
        runs: {type: array, items: {$ref: "#/components/schemas/Run"}, description: "The runs, latest due time first."}
        next: {type: [string, "null"], examples: [1767319200000000-4711],
          description: The `cursor` parameter for the next page. Null on the last page.}
    RunOutput:
      description: The standard output and standard error of a run.
      type: object
      required: [run, output, omittedBytes]
      properties:
        run: {$ref: "#/components/schemas/Run", description: The run.}
        output: {type: [string, "null"], examples: ["done\n"],
          description: "The last 64 kB that the job printed, as text that is safe to display. Null if it is not stored."}
        omittedBytes: {type: integer, format: int64, examples: [0],
          description: How many bytes the job printed before that.}
    LastError:
      description: The most recent failure of a store.
      type: object
      required: [code, at]
      properties:
        code: {type: string, examples: [timeout],
          description: A store error code from the fixed list in docs/runbooks.md.}
        at: {type: string, $ref: "#/components/schemas/Instant",
          description: When the failure occurred (clock of the responding instance).}
    Leader:
      description: The current leader. Only local callers and viewers receive the optional fields.
      type: object
      required: [term]
      properties:
        instance: {type: string, examples: [web-0-1c9e04ab], description: The leader's instance ID.}
        hostname: {type: string, examples: [web-0], description: The name of the leader's host or pod.}
        address: {type: [string, "null"],
          description: Always null. GET /instances lists the address of each proxy.}
        term: {type: integer, format: int64, examples: [7],
          description: "The leader's term, which is the fencing token."}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When the instance became the leader (database clock).}
    Application:
      description: The health of the application that this instance is a sidecar for.
      type: object
      required: [healthy, detail, since]
      properties:
        healthy: {type: boolean,
          description: "Whether the application is healthy. This is false after three consecutive failed health
            checks, by default."}
        detail: {type: string, examples: ["HTTP 503"],
          description: "The result of the last health check, which is either `healthy` or a description of the
            failure."}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When the application became healthy or started failing (clock of the responding instance).}
    InstanceWork:
      description: The work of the responding instance.
      type: object
      required: [state, failureCount, failing]
      properties:
        state: {type: string, examples: [running],
          description: "The state of the work, with the same values as in `GET /status`."}
        failureCount: {type: integer, format: int64, examples: [0],
          description: How often the work has failed since this instance started.}
        failing: {type: boolean, examples: [false],
          description: "Whether the group's work is failing, as in `GET /status`. It is updated every 5 seconds."}
    Leadership:
      description: The leadership status as seen by this instance at the time of the request.
        Only local callers and viewers receive the optional fields.
      type: object
      required: [group, role, term, trustedForMillis, asOf, leader, work]
      properties:
        group: {type: string, examples: [default], description: The name of the election group.}
        instance: {type: string, examples: [web-0-1c9e04ab],
          description: "The ID of the responding instance, which changes on every start."}
        role: {type: string, enum: [leader, follower, candidate, unverified, stopped], examples: [leader],
          description: "The role of the responding instance. `follower` means standby. `unverified` means that the
            instance was the leader but its leadership validity period has expired, so it no longer acts as the
            leader."}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: The fencing token that this instance can act under. Null unless it is the verified leader.}
        trustedForMillis: {type: integer, format: int64, examples: [6412],
          description: "The remaining leadership validity period: how long after `asOf` this instance can act as the
            leader without renewing its lease. 0 unless it is the verified leader."}
        leader: {anyOf: [{$ref: "#/components/schemas/Leader"}, {type: "null"}],
          description: The current leader. Null if the leader is unknown.}
        revision: {type: integer, format: int64, examples: [42],
          description: "A counter that increases with each change that this instance has observed when queried. It is
            reset when the process restarts."}
        waitingFor: {anyOf: [{$ref: "#/components/schemas/WaitingFor"}, {type: "null"}],
          description: "What prevents this instance from taking part in the election or from acting as the leader. Null
            if nothing does, or if another instance is the leader."}
        stores: {type: object, $ref: "#/components/schemas/Stores",
          description: The results of this instance's latest requests to Redis and PostgreSQL.}
        application: {anyOf: [{$ref: "#/components/schemas/Application"}, {type: "null"}],
          description: "The health of the application at `incumbent.application.health-url`. Null if no health check is
            configured, or if the program of `incumbent run` is starting or not running."}
        work: {anyOf: [{$ref: "#/components/schemas/InstanceWork"}, {type: "null"}],
          description: "The work of this instance. Null if it has no program, session or health check."}
        paused: {type: boolean, examples: [false],
          description: Whether automatic failover is paused (maintenance mode).}
        pause: {anyOf: [{$ref: "#/components/schemas/Pause"}, {type: "null"}],
          description: When and why failover was paused. Null if it is not paused.}
        asOf: {type: string, $ref: "#/components/schemas/Instant",
          description: When this snapshot was taken (clock of the responding instance).}
        worstCaseFailoverMillis: {type: integer, format: int64, examples: [9500],
          description: The maximum time without a leader after a crash.}
        signalsGivenUp: {anyOf: [{$ref: "#/components/schemas/SignalsGivenUp"}, {type: "null"}],
          description: The signals that this instance has dead-lettered since startup. Null if there are none.}
        databaseFingerprint: {type: string, examples: [5d41402a-7c211433-0b9c2625],
          description: An opaque digest with which the CLI checks that it has the database settings of this instance.}
    LeadershipEvent:
      description: The leadership status as seen by an instance, as of this event.
        Only local callers and viewers receive the optional fields.
      type: object
      required: [group, role, term, trustedForMillis, asOf, leader]
      properties:
        group: {type: string, examples: [default], description: The name of the election group.}
        instance: {type: string, examples: [web-0-1c9e04ab], description: The ID of the instance that sent the event.}
        role: {type: string, enum: [leader, follower, candidate, unverified, stopped], examples: [leader],
          description: The role of the instance. `follower` means standby.}
        term: {type: [integer, "null"], format: int64, examples: [7],
          description: The fencing token that the instance can act under. Null unless it is the verified leader.}
        leader: {anyOf: [{$ref: "#/components/schemas/Leader"}, {type: "null"}],
          description: The current leader. Null if the leader is unknown.}
        at: {type: string, format: date-time, description: When the change was detected (instance clock).}
        asOf: {type: string, format: date-time, description: When the event was sent (instance clock).}
        trustedForMillis: {type: integer, format: int64, examples: [7990],
          description: "The remaining leadership validity period: how long after `asOf` the instance can act under the
            term without renewing its lease. 0 unless it is the verified leader."}
    MigrationProgress:
      description: The progress of schema migrations.
      type: object
      required: [done, total, migration]
      properties:
        done: {type: integer, format: int32, examples: [1],
          description: The number of migrations that have been applied.}
        total: {type: integer, format: int32, examples: [2],
          description: "The total number of migrations to apply, including those already applied."}
        migration: {type: string, examples: [2 signals],
          description: "The migration in progress, or the last one that was applied."}
    Outage:
      description: A period without a leader. Timestamps use the database clock.
      type: object
      required: [from, to, millis, ongoing, planned, description]
      properties:
        from: {type: string, $ref: "#/components/schemas/Instant",
          description: "When the leader released its term gracefully. After a failure, this is the leader's last
            renewal, which is the last time that it was known to be working."}
        to: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When there was a leader again. Null while the outage is ongoing.}
        millis: {type: integer, format: int64, examples: [9012],
          description: "The length of the outage, or its length so far."}
        ongoing: {type: boolean, description: Whether there is still no leader.}
        planned: {type: boolean, description: Whether the leader stepped down on request or shut down gracefully.}
        description: {type: string, examples: [web-0 crashed or lost connectivity],
          description: "What happened, without a final period."}
    PastLeadership:
      description: A leadership period, or a gap during which there was no leader. Timestamps use the database clock.
      type: object
      required: [kind, term, instance, hostname, from, to, seconds, whyGained, whyLost, cause, causeDetail, seenBy, lastRenewed]
      properties:
        kind: {type: string, examples: [leadership],
          description: Either `leadership` or `gap` (no instance held the term). More values may be added.}
        term: {type: integer, format: int64, examples: [7],
          description: "The term, which is the fencing token. For a gap, this is the term that ended before the gap or
            was expired during it."}
        instance: {type: string, examples: [web-0-1c9e04ab],
          description: "The leader's instance ID. For a gap, this is the previous leader."}
        hostname: {type: string, examples: [web-0], description: The name of that instance's host or pod.}
        from: {type: string, $ref: "#/components/schemas/Instant", description: When the period began.}
        to: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "When the period ended. Null while it is ongoing. After a leader crashes, this stays null until
            its successor records the end of the period."}
        seconds: {type: number, format: double, examples: [93.481],
          description: "The duration of the period, or its duration so far."}
        whyGained: {type: [string, "null"], examples: [elected],
          description: "Why the instance became the leader. Currently always `elected`, but more values may be added.
            Null for a gap."}
        whyLost: {type: [string, "null"], examples: [expired],
          description: "Why the leadership ended. One of `stepped_down`, `shutdown`, `unhealthy`, `failback`, `crashed`,
            `no_work`,
            `exited`, `failed`, `detached`, `expired`, `superseded`, `split_brain` or `unverified`. More values may be
            added. Null while the period is ongoing, and for a gap."}
        cause: {type: [string, "null"], examples: [redis_unreachable],
          description: "Why there was no leader. If an instance reported a cause, this is one of `redis_unreachable`,
            `database_unreachable`, `database_locked`, `read_back_unreachable`, `candidacy`, `impossible_record`,
            `other_database` or `promotion`.
            Otherwise it is `not_running` if no instance was running, the reason why the previous leadership ended, or
            `expired`. More values may be added. Null for a leadership period."}
        causeDetail: {type: [string, "null"], examples: [timeout],
          description: The store error code that the reporting instance observed. Null if there was none.}
        seenBy: {type: [string, "null"], examples: [web-1-77aa01fe],
          description: The ID of the instance that reported the cause. Null if no instance reported one.}
        lastRenewed: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "When the previous leader last acquired or renewed its term before the gap. If that leader
            crashed, it did so after this time. Null for a leadership period."}
        lostDetail: {type: string, examples: [exit status 3],
          description: "Additional information about why the leadership ended, such as a program's exit code. Omitted
            if there is none."}
        releaseReason: {type: string, examples: [shutdown],
          description: "For a gap that began when the leader released its term, the reason for the release. Omitted if
            the term expired first, and for a leadership period."}
        outage: {type: object, $ref: "#/components/schemas/Outage",
          description: "For a gap, the whole outage, which includes the wait for the lease to expire. Omitted for an
            idle gap and for a leadership period."}
        run: {type: object, $ref: "#/components/schemas/JobRun",
          description: The run of a job that started in this term. Omitted if there is none.}
        idle: {type: boolean,
          description: "True for a gap between the runs of a job, which is not an outage. Omitted otherwise."}
        workOverran: {type: boolean,
          description: "True if the work did not stop within its time limit at the end of this term.
            Omitted otherwise."}
    Pool:
      description: The utilization of a connection pool.
      type: object
      required: [name, size, inUse, waiting, exhaustedSince]
      properties:
        name: {type: string, examples: [traffic],
          description: "Either `traffic` (signals and queries) or `coordination` (leader election). More values may be
            added."}
        size: {type: integer, format: int32, examples: [20], description: The maximum number of connections.}
        inUse: {type: integer, format: int32, examples: [3], description: The number of connections in use.}
        waiting: {type: integer, format: int32, examples: [0],
          description: The number of callers that are waiting for a connection.}
        exhaustedSince: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "When a caller first timed out waiting for a connection (clock of the responding instance). Null
            unless all connections have been in use since then."}
    PresentTerm:
      description: The current term at the time of the request. Only local callers and viewers receive `instance`.
      type: object
      required: [group, term, trustedForMillis, trustedUntil]
      properties:
        group: {type: string, examples: [default], description: The name of the election group.}
        term: {type: integer, format: int64, examples: [7], description: "The term, which is the fencing token."}
        instance: {type: string, examples: [web-0-1c9e04ab], description: The leader's instance ID.}
        trustedForMillis: {type: integer, format: int64, examples: [6412],
          description: "The maximum time for which the leader can act without renewing its lease. Instances other than
            the leader return 0. Validate the term before every side effect."}
        trustedUntil: {type: string, $ref: "#/components/schemas/Instant",
          description: When `trustedForMillis` runs out (clock of the responding instance).}
    Problem:
      description: An error response in the problem details format (RFC 9457).
      type: object
      required: [type, title, status, detail]
      properties:
        type: {type: string, examples: ["tag:incumbent.io,2026:problem/bad-parameter"],
          description: "A URI that identifies the problem type, or `about:blank` if the HTTP status is sufficient."}
        title: {type: string, examples: [Bad Request], description: The reason phrase of the HTTP status.}
        status: {type: integer, format: int32, examples: [400], description: The HTTP status code.}
        detail: {type: string, examples: ["The query parameter 'limit' must be an integer from 1 to 1000, but it is 'abc'."],
          description: A description of what is wrong and what is expected.}
        parameter: {type: [string, "null"], description: "For an invalid parameter, its name."}
        value: {type: [string, "null"], description: "For an invalid parameter, the value that was sent."}
        expected: {type: [string, "null"],
          description: "For an invalid parameter, a description of the expected value."}
        reason: {type: [string, "null"], examples: [not_leader],
          description: "`not_leader` if this instance is not the leader, `lost_leadership` if it lost leadership while
            it was handling the request, or `outcome_unknown` if the database may have committed the change."}
        id: {type: [string, "null"], description: "For an unexpected error, the ID under which the cause is logged."}
    QueueMetrics:
      description: Signal counts by state. Each count is capped at 10,000.
      type: object
      required: [asOf, queued, failed, processing, expiredClaims, held, dead, oldestDueSeconds]
      properties:
        asOf: {type: string, $ref: "#/components/schemas/Instant",
          description: When the database was queried (clock of the querying instance).}
        queued: {type: integer, format: int32, examples: [12],
          description: The number of signals that are waiting for their first attempt.}
        failed: {type: integer, format: int32, examples: [0],
          description: The number of signals that are waiting for a retry.}
        processing: {type: integer, format: int32, examples: [3],
          description: The number of signals that are being processed.}
        expiredClaims: {type: integer, format: int32, examples: [0],
          description: The number of signals whose claim expired before a result was reported.}
        held: {type: integer, format: int32, examples: [0],
          description: The number of signals that are blocked by an earlier signal with the same ordering key.}
        dead: {type: integer, format: int32, examples: [0],
          description: The number of dead-lettered signals that are still stored.}
        oldestDueSeconds: {type: number, format: double, examples: [0.04],
          description: How long the oldest claimable signal has been due.}
        sources: {type: [array, "null"], items: {type: string}, examples: [[default, shop]],
          description: "Only in `GET /queue`: the sources that are configured or have stored signals. Null if there are
            more than 1,000."}
    Ordered:
      description: The leader after an operator command.
      type: object
      required: [leader, term]
      properties:
        leader: {type: [string, "null"], examples: [web-1-77aa01fe],
          description: The leader's instance ID. Null if there is no leader.}
        term: {type: [integer, "null"], format: int64, examples: [8],
          description: The leader's term. Null if there is no leader.}
        work: {type: string, examples: [overran],
          description: "After a step-down or a transfer, `stopping` if the leader's work is still stopping, or `overran`
            if it did not stop within the time limit. More values may be added. Omitted otherwise."}
        warning: {type: string, examples: [The leader's work is still stopping.],
          description: Explains `work` to an operator. Omitted if `work` is.}
        notice: {type: string, examples: [A cordon does not affect this job's next run.],
          description: "After a pause or a cordon, explains that the command does not affect the next run of the
            group's job. Omitted otherwise."}
    Reason:
      description: The reason for an operator command.
      type: object
      properties:
        reason: {type: string, minLength: 1, maxLength: 500, examples: [kernel upgrade],
          description: "A one-line reason, which is recorded with the command."}
    StepDown:
      description: Options for a step-down.
      type: object
      properties:
        reason: {type: string, minLength: 1, maxLength: 500, examples: [kernel upgrade],
          description: "A one-line reason, which is recorded with the command."}
        term: {type: integer, format: int64, minimum: 1, maximum: 999999999999999999, examples: [7],
          description: "The term to end. Include it to make the request safe to retry, because the request has no
            effect once that term has ended."}
        forSeconds: {type: integer, format: int32, minimum: 0, maximum: 86400, examples: [600],
          description: "A cooldown period, in seconds, during which the former leader is ineligible for election."}
        force: {type: boolean, default: false, examples: [true],
          description: "Whether to enforce the stop timeout of an application session that is still working. Its work
            can then overlap with that of the next leader."}
    Transfer:
      description: A request to transfer leadership to a specific instance.
      type: object
      required: [to]
      properties:
        to: {type: string, minLength: 1, maxLength: 300, examples: [web-1-77aa01fe],
          description: The ID of the instance that should become the leader.}
        reason: {type: string, minLength: 1, maxLength: 500, examples: [kernel upgrade],
          description: "A one-line reason, which is recorded with the command."}
        term: {type: integer, format: int64, minimum: 1, maximum: 999999999999999999, examples: [7],
          description: "The term to end. Include it to make the request safe to retry."}
        force: {type: boolean, default: false, examples: [true],
          description: "Whether to enforce the stop timeout of an application session that is still working. Its work
            can then overlap with that of the next leader."}
    Pause:
      description: Details of an operator's pause of automatic failover (maintenance mode).
      type: object
      required: [since, reason]
      properties:
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When failover was paused (database clock).}
        reason: {type: [string, "null"], examples: [network maintenance],
          description: The reason that the operator gave. Null if none was given.}
    Retried:
      description: The result of a bulk retry.
      type: object
      required: [retried, more, count, total, pending, left, next, continuedFrom]
      properties:
        retried: {type: integer, format: int32, examples: [1000],
          description: The number of signals that were queued for immediate retry.}
        more: {type: boolean, examples: [true],
          description: Whether a client that sends no cursor should repeat its request.}
        count: {type: integer, format: int32, examples: [1000],
          description: "The number of signals that this step changed or, in a dry run, selected. It can be 0 even if
            later steps are not empty."}
        total: {type: integer, format: int64, examples: [3000],
          description: "The number of signals that all steps so far have changed, even if a response was lost."}
        pending: {$ref: "#/components/schemas/StatusCounts",
          description: "The selected signals that have not been handled yet, by their status when they were selected."}
        left: {type: array, items: {$ref: "#/components/schemas/UnchangedSignals"},
          description: The matching signals that all steps so far have left unchanged.}
        next: {type: [string, "null"], examples: [6f1c2a9e-3b7d-4c58-9a10-5e2f8d4b7c63],
          description: The `cursor` for the next request. Null if the operation or the dry run has finished.}
        continuedFrom: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the unfinished operation began that this first request continues. Null otherwise.}
        changedBefore: {type: string, $ref: "#/components/schemas/Instant",
          description: "In a dry run, the time from which new and changed signals are no longer selected."}
        confirmation: {$ref: "#/components/schemas/BulkCursor",
          description: "In the last step of a dry run. To change exactly the pending signals, send it as the `cursor`
            within an hour, with the same filter and without `dryRun`."}
        sample: {type: array, items: {$ref: "#/components/schemas/Signal"},
          description: "In the last step of a dry run, the 10 newest pending signals."}
    Retry:
      description: A filter that selects the signals to retry.
      type: object
      additionalProperties: false
      required: [status]
      properties:
        status: {type: string, enum: [DEAD, FAILED],
          description: "Selects either dead-lettered signals (`DEAD`) or signals that are waiting for a retry
            (`FAILED`)."}
        source: {type: [string, "null"], minLength: 1, maxLength: 200, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Select only signals from this source. By default, all sources are included."}
        error: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals whose last attempt has a `detail` that contains this text.}
        exactError: {type: [string, "null"], maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this `detail`. An empty string selects those without one.}
        receivedAfter: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored at or after this time.}
        receivedBefore: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored before this time.}
        attemptedBefore: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals whose last attempt started before this time.}
        id: {type: [string, "null"], format: uuid, description: Select only the signal with this ID.}
        key: {type: [string, "null"], minLength: 1, maxLength: 255, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this deduplication key.}
        completedAfter: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were completed at or after this time.}
        completedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were completed before this time.}
        changedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that got their status before this time.}
        header: {$ref: "#/components/schemas/HeaderFilters"}
        where: {$ref: "#/components/schemas/BodyFilters"}
        maxCount: {type: [integer, "null"], format: int32, minimum: 0, maximum: 2147483647,
          description: "If more signals are selected, the operation is rejected and changes nothing."}
        dryRun: {type: [boolean, "null"], description: Select the signals without changing them.}
        reason: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A one-line reason, which is recorded with the command."}
        name: {type: [string, "null"], minLength: 1, maxLength: 1000, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Lets a request with the same name and filter continue the operation even if its times differ.
            Without a name, a deletion is not continued."}
        cursor: {anyOf: [{$ref: "#/components/schemas/BulkCursor"}, {type: "null"}]}
    PauseDelivery:
      description: The source to pause or resume.
      type: object
      additionalProperties: false
      properties:
        source: {type: [string, "null"], minLength: 1, maxLength: 200, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "The source. By default, the command applies to all sources."}
        reason: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A one-line reason, which is recorded with the command."}
    DeliveryPause:
      description: A pause of delivery.
      type: object
      required: [source, since, reason]
      properties:
        source: {type: [string, "null"], examples: [shop], description: The paused source. Null if all sources are paused.}
        since: {type: string, $ref: "#/components/schemas/Instant", description: When the pause began (database clock).}
        reason: {type: [string, "null"], examples: [bad release],
          description: The reason that the operator gave. Null if none was given.}
    DeliveryPauses:
      description: The pauses of delivery in the group.
      type: object
      required: [pauses]
      properties:
        pauses: {type: array, items: {$ref: "#/components/schemas/DeliveryPause"}, description: "The pauses, oldest first."}
    DeliveryHealth:
      description: The state of the group's deliveries.
      type: object
      required: [dead, oldestWaitingSeconds, failing, pauses, rejected, unauthenticated]
      properties:
        dead: {type: integer, format: int32, examples: [0], description: "The number of dead letters, capped at 10,000."}
        oldestWaitingSeconds: {type: number, format: double, examples: [0.04],
          description: How long the oldest signal has been waiting since it was stored or retried manually.}
        failing: {type: boolean, examples: [false],
          description: "Whether every attempt has failed for a minute, or five times in a row."}
        pauses: {type: array, items: {$ref: "#/components/schemas/DeliveryPause"}, description: "The pauses, oldest first."}
        rejected: {type: array, items: {$ref: "#/components/schemas/RejectedWebhooks"},
          description: "Up to 20 entries whose last rejection was within 24 hours, newest first."}
        unauthenticated: {type: array, items: {$ref: "#/components/schemas/RejectedWebhooks"},
          description: "The requests that failed authentication, with the same limits. They affect no state."}
    RejectedWebhooks:
      description: The requests to one source that were not stored, for one reason.
      type: object
      required: [source, reason, description, count, firstAt, lastAt]
      properties:
        source: {type: string, examples: [shop], description: "The source, or `(invalid)` if its name was invalid."}
        reason: {type: string, examples: [malformed], description: A code for the reason.}
        description: {type: string, examples: [Too many webhooks were in progress.],
          description: An explanation of the reason for people.}
        count: {type: integer, format: int64, examples: [3], description: The number of webhooks on all instances.}
        firstAt: {type: string, $ref: "#/components/schemas/Instant", description: When the first one was rejected.}
        lastAt: {type: string, $ref: "#/components/schemas/Instant", description: When the last one was rejected.}
    Replay:
      description: >-
        A filter that selects the signals to replay. If it includes completed signals, it needs `receivedAfter`,
        `completedAfter`, `id`, `key`, `header` or `where`, except in a dry run and in its confirmation.
      type: object
      additionalProperties: false
      properties:
        status: {type: [string, "null"], enum: [COMPLETED, DEAD, FAILED, ANY, null], default: COMPLETED,
          description: Select only signals with this status. `ANY` matches every status.}
        name: {type: [string, "null"], minLength: 1, maxLength: 1000, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Lets a request with the same name and filter continue the replay even if its times differ."}
        source: {type: [string, "null"], minLength: 1, maxLength: 200, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Select only signals from this source. By default, all sources are included."}
        error: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals whose last attempt has a `detail` that contains this text.}
        exactError: {type: [string, "null"], maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this `detail`. An empty string selects those without one.}
        receivedAfter: {type: string, $ref: "#/components/schemas/Instant",
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored at or after this time.}
        receivedBefore: {type: string, $ref: "#/components/schemas/Instant",
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored before this time.}
        completedAfter: {type: string, $ref: "#/components/schemas/Instant",
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: "Select only signals that were completed at or after this time, and before the replay began."}
        completedBefore: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: "Select only signals that were completed before this time."}
        cursor:
          anyOf:
            - {$ref: "#/components/schemas/BulkCursor"}
            - {type: "null"}
        reason: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A one-line reason, which is recorded with the command."}
        id: {type: [string, "null"], format: uuid, description: Select only the signal with this ID.}
        key: {type: [string, "null"], minLength: 1, maxLength: 255, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this deduplication key.}
        changedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that got their status before this time.}
        attemptedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were last attempted before this time.}
        header: {$ref: "#/components/schemas/HeaderFilters"}
        where: {$ref: "#/components/schemas/BodyFilters"}
        maxCount: {type: [integer, "null"], format: int32, minimum: 0, maximum: 2147483647,
          description: "If more signals are selected, the operation is rejected and changes nothing."}
        dryRun: {type: [boolean, "null"], description: Select the signals without changing them.}
    Delete:
      description: A filter that selects the signals to delete.
      type: object
      additionalProperties: false
      required: [status]
      properties:
        status: {type: string, enum: [QUEUED, FAILED, DEAD, COMPLETED, ANY],
          description: Select only signals with this status. `ANY` matches every status.}
        source: {type: [string, "null"], minLength: 1, maxLength: 200, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Select only signals from this source. By default, all sources are included."}
        error: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals whose last attempt has a `detail` that contains this text.}
        exactError: {type: [string, "null"], maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this `detail`. An empty string selects those without one.}
        receivedAfter: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored at or after this time.}
        receivedBefore: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that were stored before this time.}
        changedBefore: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$",
          description: Select only signals that got their status before this time.}
        maxCount: {type: [integer, "null"], format: int32, minimum: 0, maximum: 2147483647,
          description: "If more signals are selected, the operation is rejected and changes nothing."}
        dryRun: {type: [boolean, "null"], description: Select the signals without changing them.}
        cursor:
          anyOf:
            - {$ref: "#/components/schemas/BulkCursor"}
            - {type: "null"}
        reason: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A one-line reason, which is recorded with the command."}
        id: {type: [string, "null"], format: uuid, description: Select only the signal with this ID.}
        key: {type: [string, "null"], minLength: 1, maxLength: 255, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: Select only signals with exactly this deduplication key.}
        completedAfter: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were completed at or after this time.}
        completedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were completed before this time.}
        attemptedBefore: {$ref: "#/components/schemas/TimeFilter",
          description: Select only signals that were last attempted before this time.}
        header: {$ref: "#/components/schemas/HeaderFilters"}
        where: {$ref: "#/components/schemas/BodyFilters"}
        name: {type: [string, "null"], minLength: 1, maxLength: 1000, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "Lets a request with the same name and filter continue the operation even if its times differ.
            Without a name, a deletion is not continued."}
    Batch:
      description: The result of one step of a bulk operation.
      type: object
      required: [count, total, pending, left, next, continuedFrom]
      properties:
        count: {type: integer, format: int32, examples: [1000],
          description: "The number of signals that this step changed or, in a dry run, selected. It can be 0 even if
            later steps are not empty."}
        total: {type: integer, format: int64, examples: [3000],
          description: "The number of signals that all steps so far have changed, even if a response was lost."}
        pending: {$ref: "#/components/schemas/StatusCounts",
          description: "The selected signals that have not been handled yet, by their status when they were selected."}
        left: {type: array, items: {$ref: "#/components/schemas/UnchangedSignals"},
          description: The matching signals that all steps so far have left unchanged.}
        next: {type: [string, "null"], examples: [6f1c2a9e-3b7d-4c58-9a10-5e2f8d4b7c63],
          description: The `cursor` for the next request. Null if the operation or the dry run has finished.}
        continuedFrom: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the unfinished operation began that this first request continues. Null otherwise.}
        changedBefore: {type: string, $ref: "#/components/schemas/Instant",
          description: "In a dry run, the time from which new and changed signals are no longer selected."}
        confirmation: {$ref: "#/components/schemas/BulkCursor",
          description: "In the last step of a dry run. To change exactly the pending signals, send it as the `cursor`
            within an hour, with the same filter and without `dryRun`."}
        sample: {type: array, items: {$ref: "#/components/schemas/Signal"},
          description: "In the last step of a dry run, the 10 newest pending signals."}
    BulkCursor:
      description: The value of `next` or `confirmation` in a response. Any instance accepts it.
      type: string
      pattern: "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}([.]last)?$"
    UnchangedSignals:
      description: The signals that a bulk operation left unchanged because of one status.
      type: object
      required: [status, count, reason]
      properties:
        status: {type: string, examples: [PROCESSING], description: The status that prevented the change.}
        count: {type: integer, format: int64, examples: [1], description: The number of signals.}
        reason: {type: string, examples: [being delivered], description: An explanation for people.}
    StatusCounts:
      description: Numbers of signals by status. A status without signals is omitted.
      type: object
      additionalProperties: {type: integer, format: int64}
    SignalCount:
      description: The number of matching signals between two cursors.
      type: object
      required: [count, statuses, next]
      properties:
        count: {type: integer, format: int64, examples: [3], description: The number of signals in all statuses.}
        statuses: {$ref: "#/components/schemas/StatusCounts"}
        next: {type: [string, "null"], description: The `cursor` for the next request. Null if the count is complete.}
    SignalCommand:
      description: The state in which a signal must be for a command to change it, and the reason for the command.
      type: object
      additionalProperties: false
      properties:
        status: {type: [string, "null"], enum: [QUEUED, PROCESSING, COMPLETED, FAILED, DEAD, DELETED, null],
          description: Change the signal only if it has this status.}
        attempt: {type: [integer, "null"], format: int32, minimum: 0, maximum: 2147483647,
          description: Change the signal only if it has this attempt number.}
        reason: {type: [string, "null"], minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A one-line reason, which is recorded with the command."}
    TimeFilter:
      description: A time with an offset. It is compared with the database clock.
      type: [string, "null"]
      format: date-time
      pattern: "(Z|[+-](0[0-9]|1[0-7]):[0-5][0-9]|[+-]18:00)$"
    HeaderFilters:
      description: >-
        Stored headers that a signal must have, each as `name=value`. Names are case-insensitive, and values must match
        exactly.
      type: array
      items: {type: string, maxLength: 1000, examples: [X-GitHub-Event=push]}
    BodyFilters:
      description: >-
        Values that a JSON body must contain, each as `pointer=value`. In the JSON Pointer, `*` stands for any element
        of an array. The value matches a string with exactly this text. If it is a JSON number, `true`, `false` or
        `null`, it also matches that value, and numbers are compared numerically.
      type: array
      items: {type: string, maxLength: 1000, examples: [/data/object/customer=cus_007]}
    Signal:
      description: A signal (a stored webhook) and its processing status. Timestamps use the database clock.
      type: object
      required: [id, source, key, orderingKey, status, receivedAt, receivedBy, receivedTerm, dueAt, attempt, finishedAt, detail]
      properties:
        id: {type: string, examples: [019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70],
          description: "The signal ID, which is the idempotency key of its deliveries."}
        source: {type: string, examples: [default], description: The source name given in the webhook request.}
        key: {type: string, examples: [msg_2Lh9KRb0pzN4],
          description: The deduplication key. A later webhook with the same key and body is a duplicate.}
        eventType: {type: [string, "null"], examples: [order.created],
          description: "The provider's name for the type of event. Null or omitted if there is none."}
        orderingKey: {type: [string, "null"], examples: [customer-17],
          description: "The ordering key. Signals with the same source and ordering key are processed in order of
            arrival. Null if the signal can be processed concurrently with any other."}
        status: {type: string, examples: [COMPLETED],
          description: "One of `QUEUED` (waiting), `PROCESSING` (claimed), `COMPLETED`, `FAILED` (will be retried),
            `DEAD` (dead-lettered) or `DELETED`. More values may be added."}
        receivedAt: {type: string, $ref: "#/components/schemas/Instant", description: When the signal was received.}
        receivedBy: {type: string, examples: [web-0-1c9e04ab],
          description: The ID of the instance that stored the signal.}
        receivedTerm: {type: [integer, "null"], format: int64, examples: [7],
          description: "The term under which the signal was stored. Null if the instance that stored it was not the
            leader."}
        dueAt: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "The earliest time at which the signal can be claimed. For a claimed signal, this is when the
            claim expires. Null once the signal is completed or dead-lettered."}
        attempt: {type: integer, format: int32, examples: [1],
          description: The number of the current or last attempt. 0 before the first attempt.}
        finishedAt: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: When the signal was completed or dead-lettered. Null until then.}
        detail: {type: [string, "null"], examples: ["503: try again later"],
          description: The result of the last attempt. Null before the first attempt.}
        contentType: {type: string, examples: [application/json],
          description: "The content type of the webhook. Omitted in lists, and if none was sent."}
        traceparent: {type: string, examples: [00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01],
          description: "The webhook's `traceparent` header (W3C Trace Context). Omitted in lists, and if none was
            sent."}
        tracestate: {type: string, examples: [congo=t61rcWkgMzE],
          description: "The webhook's `tracestate` header. Omitted in lists, and if none was sent."}
        retriedAt: {type: string, $ref: "#/components/schemas/Instant",
          description: "When the signal was last retried manually. Omitted in lists, and if it was never retried
            manually."}
        retriedBy: {type: string, examples: [10.0.0.7 token=3fa1b2c4],
          description: "Who requested the last manual retry: the remote address, the client address reported by a
            proxy, and the first 8 hex digits of the token's SHA-256 hash. Omitted in lists, and if the signal was
            never retried manually."}
        attempts: {type: array, items: {$ref: "#/components/schemas/Attempt"},
          description: "The most recent attempts, oldest first. Omitted in lists."}
        headers: {type: object, additionalProperties: {type: string}, examples: [{X-GitHub-Event: push}],
          description: "The webhook headers that were retained, and its query string as `Incumbent-Query`. Present only
            for a configured source or a query string."}
        bodyBase64: {type: string, examples: [YT1iJmM9ZA==],
          description: "The Base64-encoded body, present if the body is not JSON or is JSON that many parsers cannot
            read, such as very deeply nested JSON. In that case, `body` is null."}
        body: {examples: [{order: 4711}], description: The JSON body as it was received. Omitted in lists.}
    SignalPage:
      description: One page of signals, newest first.
      type: object
      required: [signals, next]
      properties:
        signals: {type: array, items: {$ref: "#/components/schemas/Signal"},
          description: "The signals, newest first, without their bodies and attempts."}
        next: {type: [string, "null"], examples: [AZql0HwefTqfADscDV5vcA],
          description: The `cursor` parameter for the next page. Null on the last page.}
    SignalStatus:
      description: The status of a signal after the request.
      type: object
      required: [id, status]
      properties:
        id: {type: string, examples: [019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70], description: The signal ID.}
        status: {type: string, examples: [QUEUED], description: See `status` in the `Signal` schema.}
    SignalTaken:
      description: The result of a webhook request that does not need to be retried.
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [accepted, duplicate, rejected], examples: [accepted],
          description: "`accepted` means that this request stored the signal. `duplicate` means that it was already
            stored. `rejected` means that this instance was not allowed to accept it and stored nothing."}
        id: {type: string, format: uuid, examples: [019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4],
          description: "The signal ID. For a duplicate, this is the ID of the existing signal. Omitted if the webhook
            was rejected."}
        term: {type: integer, format: int64, examples: [7],
          description: "The term under which the signal was stored. Omitted if the instance that stored it was not the
            leader."}
        matchedBy: {type: string, enum: [key, body],
          description: "How a duplicate was detected: by the `key` that the sender provided, or by its `body` if no key
            was provided."}
        reason: {type: string, enum: [not_leader, lost_leadership],
          description: "Why the webhook was rejected. Either this instance was not the leader, or it lost leadership
            during the request."}
    SignalsGivenUp:
      description: >-
        A summary of dead-lettered (`DEAD`) signals. They remain stored and can be retried with `POST /signals/retry`.
      type: object
      required: [count, causes, lastAt]
      properties:
        count: {type: integer, format: int64, examples: [157], description: The number of dead-lettered signals.}
        causes: {type: object, additionalProperties: {type: integer, format: int64}, examples: [{"404": 157}],
          description: "Counts by cause. The cause is an HTTP status returned by the delivery target, `max-age` or
            `worker`."}
        lastAt: {type: string, $ref: "#/components/schemas/Instant",
          description: When the most recent signal was dead-lettered (clock of the responding instance).}
    Store:
      description: The result of the latest request to a store (Redis or PostgreSQL).
      type: object
      required: [reachable, since, code, lastError]
      properties:
        reachable: {type: boolean, description: Whether the latest request succeeded.}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When the store entered this state (clock of the responding instance).}
        code: {type: [string, "null"], examples: [timeout],
          description: A store error code from the fixed list in docs/runbooks.md. Null if there is no error.}
        lastError: {anyOf: [{$ref: "#/components/schemas/LastError"}, {type: "null"}],
          description: "The most recent failure, even if the store has since recovered. Null if there has been no
            failure since startup."}
    Stores:
      description: The results of this instance's latest requests to Redis and PostgreSQL.
      type: object
      required: [redis, postgresql]
      properties:
        redis: {anyOf: [{$ref: "#/components/schemas/Store"}, {type: "null"}],
          description: "The status of Redis, which holds the lease. Null before the first request, and always null if
            `incumbent.election.lease-store` is `postgresql`."}
        postgresql: {anyOf: [{$ref: "#/components/schemas/Store"}, {type: "null"}],
          description: "The status of PostgreSQL, which holds the term. Null before the first request."}
    WaitingFor:
      description: The condition that this instance is waiting for.
      type: object
      required: [code, detail, since, until]
      properties:
        code: {type: string, examples: [lease],
          description: A machine-readable code from the list in docs/runbooks.md. More values may be added.}
        detail: {type: string, description: A human-readable explanation.}
        since: {type: string, $ref: "#/components/schemas/Instant",
          description: When the instance started waiting (clock of the responding instance).}
        until: {anyOf: [{$ref: "#/components/schemas/Instant"}, {type: "null"}],
          description: "When the instance will automatically continue or retry. Null if that depends on an external
            event."}
  parameters:
    BulkOperationKey:
      name: Idempotency-Key
      in: header
      description: >-
        A value that is unique to this operation. It makes the first request safe to repeat after a lost response. A
        request with a `cursor` is always safe to repeat. The key is rejected if it is reused with other filters.
      schema: {type: string}
    Instance:
      name: instance
      in: query
      description: Return only this instance's leadership periods, and the gaps during or immediately after them.
      schema: {type: string, minLength: 1, maxLength: 300, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"}
    Reason:
      name: reason
      in: query
      description: Return only entries with this `whyLost` or `cause`.
      schema: {type: string, pattern: "^[a-z0-9_-]{1,60}$"}
      example: expired
    From: {name: from, in: query,
      description: Return only entries that had not ended by this time., schema: {type: string, format: date-time}}
    To: {name: to, in: query,
      description: "Return only entries that began before this time. Must be later than `from`.", schema: {type: string, format: date-time}}
    HistoryCursor:
      name: cursor
      in: query
      description: The pagination cursor. Use the value of `next` from the previous page.
      schema: {type: string, pattern: "^(0|[1-9][0-9]{0,17})(-(0|[1-9][0-9]{0,16}))?$"}
    Limit: {name: limit, in: query,
      description: "The maximum number of entries per page.", schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
    StaleAfter:
      name: stale-after
      in: query
      description: >-
        How long an instance can go without a heartbeat before it is considered stale, as a number with a unit (ms, s,
        m, h or d). By default, each instance's own threshold applies.
      schema: {type: string, pattern: "^([1-9][0-9]{0,11})(ms|s|m|h|d)$"}
      example: 30s
    Status:
      name: status
      in: query
      description: Return only signals with this status. `ANY` matches every status.
      schema: {type: string, enum: [QUEUED, PROCESSING, COMPLETED, FAILED, DEAD, DELETED, ANY]}
    Source:
      name: source
      in: query
      description: Return only signals from this source.
      schema: {type: string, minLength: 1, maxLength: 200, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"}
    Key:
      name: key
      in: query
      description: Return only signals with exactly this deduplication key.
      schema: {type: string, minLength: 1, maxLength: 255, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"}
    IdFilter:
      name: id
      in: query
      description: Return only the signal with this ID.
      schema: {type: string, format: uuid}
    Error:
      name: error
      in: query
      description: Return only signals whose last attempt has a `detail` that contains this text.
      schema: {type: string, minLength: 1, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"}
    ExactError:
      name: exactError
      in: query
      description: Return only signals with exactly this `detail`. An empty string selects those without one.
      schema: {type: string, maxLength: 500, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"}
    ReceivedAfter:
      name: receivedAfter
      in: query
      description: Return only signals that were stored at or after this time.
      schema: {type: string, format: date-time}
    ReceivedBefore:
      name: receivedBefore
      in: query
      description: Return only signals that were stored before this time.
      schema: {type: string, format: date-time}
    CompletedAfter:
      name: completedAfter
      in: query
      description: Return only signals that were completed at or after this time.
      schema: {type: string, format: date-time}
    CompletedBefore:
      name: completedBefore
      in: query
      description: Return only signals that were completed before this time.
      schema: {type: string, format: date-time}
    ChangedBefore:
      name: changedBefore
      in: query
      description: Return only signals that got their status before this time.
      schema: {type: string, format: date-time}
    AttemptedBefore:
      name: attemptedBefore
      in: query
      description: Return only signals that were last attempted before this time.
      schema: {type: string, format: date-time}
    Header:
      name: header
      in: query
      description: Return only signals with this stored header. Can be repeated.
      schema: {$ref: "#/components/schemas/HeaderFilters"}
    Where:
      name: where
      in: query
      description: Return only signals with this value in their body. Can be repeated.
      schema: {$ref: "#/components/schemas/BodyFilters"}
    SignalCursor:
      name: cursor
      in: query
      description: The pagination cursor. Use the value of `next` from the previous page.
      schema: {type: string, format: uuid}
    Term:
      name: term
      in: path
      description: The term, which is the fencing token.
      schema: {type: string, pattern: "^[1-9][0-9]{0,17}$"}
      example: "7"
      required: true
    Group: {name: group, in: path, required: true, description: The name of a group., schema: {type: string},
      example: backup}
    CronGroup: {name: group, in: path, required: true, description: The name of a group., schema: {type: string},
      example: cron}
    JobName: {name: name, in: path, required: true, description: The name of a crontab job., schema: {type: string},
      example: backup}
    RunId:
      name: id
      in: path
      required: true
      description: The ID of a run, as returned by `GET /runs`.
      schema: {type: string, pattern: "^[0-9]{1,18}$"}
      example: "4711"
    JobFilter:
      name: job
      in: query
      description: Return only the runs of the job or schedule with this name.
      schema: {type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]{1,200}$"}
      example: backup
    Result:
      name: result
      in: query
      description: >-
        Return only runs with this result. `unsuccessful` stands for `failed`, `timed_out`, `interrupted`, `unknown` and
        `missed`.
      schema:
        type: string
        enum: [unsuccessful, pending, running, succeeded, failed, timed_out, interrupted, unknown, missed, skipped,
               queued]
    DueFrom: {name: from, in: query,
      description: Return only runs that were due at or after this time., schema: {type: string, format: date-time}}
    DueTo: {name: to, in: query, schema: {type: string, format: date-time},
      description: Return only runs that were due before this time. Must be later than `from`.}
    RunCursor:
      name: cursor
      in: query
      description: The pagination cursor. Use the value of `next` from the previous page.
      schema: {type: string, pattern: "^[0-9]{1,17}-([0-9]{1,18}|t[0-9]{1,18}-[!-~]{1,200})$"}
    InstanceId:
      name: id
      in: path
      required: true
      description: An instance ID, as returned by `GET /instances`.
      schema: {type: string}
      example: web-1-77aa01fe
    SignalId:
      name: id
      in: path
      description: The signal ID.
      schema: {type: string, format: uuid}
      example: 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70
      required: true
  responses:
    Invalid:
      description: A header or query parameter is invalid or unknown. The response identifies it.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    InvalidQuery:
      description: A query parameter is invalid or unknown. The response identifies it and explains what is expected.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    InvalidBody:
      description: The request body is invalid. The response explains what is wrong and what is expected.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unauthenticated:
      description: The token is missing or unknown. See `incumbent.access.*` and `incumbent.dispatch.bearer-tokens`.
      headers: {WWW-Authenticate: {description: The required authentication scheme., schema: {type: string}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Closed:
      description: >-
        The queue API is disabled because neither `incumbent.dispatch.authentication` nor any tokens are configured, or
        the token does not have the required role.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoViewer:
      description: The caller is remote, and no tokens are configured. Set `incumbent.access.viewers-file`.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoOperator:
      description: >-
        Operator commands are disabled because `incumbent.access.operators-file` is not set, or the token does not have
        the operator role.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchGroup:
      description: The database has no such group.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchInstance:
      description: No instance in the group has this ID.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OrderRefused:
      description: >-
        The command was not carried out as requested. The response explains why. The leader is unchanged unless the
        problem type is `another-leads` or `not-carried-out`.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchTerm:
      description: This term was never issued.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchSignal:
      description: No signal has this ID, or its retention period has ended.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    MethodNotAllowed:
      description: The path does not support this method. The `Allow` header lists the supported methods.
      headers: {Allow: {description: The methods that the path supports., schema: {type: string}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotAcceptable:
      description: The `Accept` header does not allow JSON.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    BodyTooSlow:
      description: The request body was not received in time.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    ClaimLost:
      description: The claim is no longer valid. Another worker can claim the signal, or the signal is already finished.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    BodyTooLarge:
      description: The request body is too large.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    UnsupportedBody:
      description: The request body is compressed or is not JSON.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    HeadersTooLong:
      description: The request headers are too large.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unexpected:
      description: An unexpected error occurred. The details are logged under the `id` in the response.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoDatabase:
      description: The database is not responding, or no database connection was available.
      headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotRecorded:
      description: >-
        The update was not recorded. Either the database is not responding, or a failed attempt was reported to an
        instance that is not the leader while only the leader processes signals (`reason` is `not_leader`).
      headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooManyStreams:
      description: This instance has reached its limit of open event streams.
      headers: {Retry-After: {description: The number of seconds to wait before retrying., schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotTheLeader:
      description: >-
        This instance is not the verified leader. This is not an error, so the body has the same format as for status
        200.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Leadership"}
          examples: {follower: {$ref: "#/components/examples/follower"}}
    NoSenders:
      description: Webhooks are disabled because webhook authentication has not been configured.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    KeyTaken:
      description: A signal with the same key but a different body is already stored. The response includes its `id`.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    SignalTooLarge:
      description: The request body is larger than `incumbent.signals.max-body`.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OrderDone:
      description: The command has completed. The response identifies the current leader.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Ordered"}
          examples: {done: {value: {leader: web-1-77aa01fe, term: 8}}}
    OrderUnderWay:
      description: The command is stored and may still be carried out, but no successor was seen within 30 seconds.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Ordered"}
          examples:
            underWay:
              value: {leader: web-0-5b1c7d10, term: 7, work: stopping, warning: The leader's work is still stopping.}
    JobList:
      description: The jobs.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/JobList"}
          examples:
            one:
              value:
                jobs:
                  - group: cron
                    name: backup
                    schedule: 0 2 * * * UTC
                    nextRunAt: "2026-01-03T02:00:00Z"
                    timeoutMillis: null
                    suspension: null
                    lastSuccessAt: "2026-01-01T02:10:00Z"
                    overdueAt: "2026-01-02T03:00:00Z"
                    failed: true
                    overdue: false
                    lastRun:
                      {id: 4711, group: cron, job: backup, dueAt: "2026-01-02T02:00:00Z", manual: false,
                       result: failed, detail: null, hostname: cron-0, term: 7, exitCode: 3, hasOutput: true,
                       startedAt: "2026-01-02T02:00:00.010Z", endedAt: "2026-01-02T02:00:01.510Z", millis: 1500}
    RunRequested:
      description: The run is stored, and waits for the leader.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/RequestedRun"}
          examples:
            one:
              value:
                job:
                  group: cron
                  name: backup
                  schedule: 0 2 * * * UTC
                  nextRunAt: "2026-01-03T02:00:00Z"
                  timeoutMillis: null
                  suspension: null
                  lastSuccessAt: "2026-01-01T02:10:00Z"
                  overdueAt: "2026-01-02T03:00:00Z"
                  failed: true
                  overdue: false
                  lastRun:
                    {id: 4712, group: cron, job: backup, dueAt: "2026-01-02T02:30:00Z", manual: true,
                     result: pending, detail: null, hostname: null, term: null, exitCode: null, hasOutput: false,
                     startedAt: null, endedAt: null, millis: null}
                run:
                  {id: 4712, group: cron, job: backup, dueAt: "2026-01-02T02:30:00Z", manual: true,
                   result: pending, detail: null, hostname: null, term: null, exitCode: null, hasOutput: false,
                   startedAt: null, endedAt: null, millis: null}
    JobChanged:
      description: The command is stored.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/ChangedJob"}
          examples:
            one:
              value:
                job:
                  group: cron
                  name: backup
                  schedule: 0 2 * * * UTC
                  nextRunAt: "2026-01-03T02:00:00Z"
                  timeoutMillis: null
                  suspension: {until: "2026-01-02T03:30:00Z", reason: database migration}
                  lastSuccessAt: "2026-01-01T02:10:00Z"
                  overdueAt: null
                  failed: false
                  overdue: false
                  lastRun:
                    {id: 4711, group: cron, job: backup, dueAt: "2026-01-02T02:00:00Z", manual: false,
                     result: failed, detail: null, hostname: cron-0, term: 7, exitCode: 3, hasOutput: true,
                     startedAt: "2026-01-02T02:00:00.010Z", endedAt: "2026-01-02T02:00:01.510Z", millis: 1500}
    RunPage:
      description: One page of runs.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/RunPage"}
          examples:
            one:
              value:
                runs:
                  - {id: 4711, group: cron, job: backup, dueAt: "2026-01-02T02:00:00Z", manual: false,
                     result: failed, detail: null, hostname: cron-0, term: 7, exitCode: 3, hasOutput: true,
                     startedAt: "2026-01-02T02:00:00.010Z", endedAt: "2026-01-02T02:00:01.510Z", millis: 1500}
                next: null
    RunOutput:
      description: The run and its output.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/RunOutput"}
          examples:
            one:
              value:
                run:
                  {id: 4711, group: cron, job: backup, dueAt: "2026-01-02T02:00:00Z", manual: false,
                   result: failed, detail: null, hostname: cron-0, term: 7, exitCode: 3, hasOutput: true,
                   startedAt: "2026-01-02T02:00:00.010Z", endedAt: "2026-01-02T02:00:01.510Z", millis: 1500}
                output: "pg_dump: error: No space left on device\n"
                omittedBytes: 0
    JobRunning:
      description: The job already has a run that is pending or running.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchJob:
      description: No job has this name. For a command, the job must be in a crontab and must not be retired.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoSuchRun:
      description: The group has no run with this ID, or its retention period has ended.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoOutput:
      description: No tokens are configured, or the observer's PostgreSQL role may not read the table `job_outputs`.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoJobOperator:
      description: >-
        `incumbent.access.operators-file` is not set, the token does not have the operator role, or the observer has
        read-only access to PostgreSQL.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Other:
      description: Any other error, such as HTTP 404, 414 or 417.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  examples:
    leader:
      summary: Response from the leader
      value: {group: default, instance: web-0-1c9e04ab, role: leader, term: 7, trustedForMillis: 6412,
              leader: {instance: web-0-1c9e04ab, hostname: web-0, address: null, term: 7, since: "2026-01-02T03:04:05.678901Z"},
              revision: 4, waitingFor: null,
              stores: {redis: {reachable: true, since: "2026-01-02T03:04:05.123Z", code: null, lastError: null},
                       postgresql: {reachable: true, since: "2026-01-02T03:04:05.101Z", code: null, lastError: null}},
              application: null, work: null, paused: false, pause: null, asOf: "2026-01-02T03:05:10.123Z", worstCaseFailoverMillis: 9500, signalsGivenUp: null,
              databaseFingerprint: 5d41402a-7c211433-0b9c2625}
    follower:
      summary: Response from a standby
      value: {group: default, instance: web-1-77aa01fe, role: follower, term: null, trustedForMillis: 0,
              leader: {instance: web-0-1c9e04ab, hostname: web-0, address: null, term: 7, since: "2026-01-02T03:04:05.678901Z"},
              revision: 2, waitingFor: null,
              stores: {redis: {reachable: true, since: "2026-01-02T03:04:05.123Z", code: null, lastError: null},
                       postgresql: {reachable: true, since: "2026-01-02T03:04:05.101Z", code: null, lastError: null}},
              application: null, work: null, paused: false, pause: null, asOf: "2026-01-02T03:05:10.123Z", worstCaseFailoverMillis: 9500, signalsGivenUp: null,
              databaseFingerprint: 5d41402a-7c211433-0b9c2625}
