# Prometheus alerting rules for Incumbent. Requires Prometheus 2.42 or later.
# See docs/runbooks.md for how to respond to each alert.
#
# - Scrape /q/metrics at an interval of 30 seconds or less. The shortest range is one minute and must contain two samples.
# - Alerts fire per election group, and per namespace and cluster if the series have those labels. Other labels are ignored,
#   except that the job alerts fire for each job of a crontab. Only the series of such a job have the label job_name.
# - Jobs, and programs that run without --http, are visible only through "incumbent observe". The rules look back at
#   least 2 minutes for its series, so that a missed scrape does not resolve an alert.
# - The rules contain no election timings. They use the values that the instances report.
# - Each runbook_url is relative to this repository. Prefix it with the URL of your copy, for example:
#   sed 's|docs/runbooks.md|https://wiki.example/&|' deploy/prometheus/incumbent-rules.yaml
groups:
  - name: incumbent-leadership
    rules:
      # Measures the time since an instance was last the leader or, if none was, since the group was first seen. Both
      # lookups cover one hour, which supports a TTL of up to 29 minutes. A subquery step can be 5 seconds old, so the
      # "unless" clause excludes groups that have a leader right now. The 30-second wait allows for a new leader being
      # seen one scrape late. The alert also fires if all instances have disappeared.
      #
      # The last clause, whose value is 0, covers a group that observers have seen in no other state for 2 minutes. It
      # yields to the first one regardless of the namespace, because an observer can run in a namespace of its own.
      - alert: IncumbentNoLeader
        expr: |
          (
            time() - (
              max by (cluster, namespace, group) (max_over_time(timestamp(incumbent_leader == 1)[1h:5s]))
              or
              min by (cluster, namespace, group) (min_over_time(timestamp(incumbent_leader)[1h:5s]))
            )
            > 2 * max by (cluster, namespace, group) (max_over_time(incumbent_ttl_seconds[1h]))
          )
          unless max by (cluster, namespace, group) (incumbent_leader) == 1
          or on (cluster, group)
          0 * (
            max by (cluster, namespace, group) (count_over_time(incumbent_group_state{state="no_leader"}[2m])) >= 2
            unless on (cluster, namespace, group) last_over_time(incumbent_group_state{state!="no_leader"}[2m])
            unless on (cluster, namespace, group) incumbent_leader == 1
          )
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} has no leader.
          description: >-
            {{ if $value -}}
            There has been no verified leader for {{ $value | humanizeDuration }}, which is more than twice the TTL.
            Signals are not being processed.
            {{- else -}}
            PostgreSQL shows no leader, and no instance has taken over.
            Run "incumbent status --group {{ $labels.group }}" to see why.
            {{- end }}
            {{- if query (printf "incumbent_paused{cluster=%q,namespace=%q,group=%q} == 1" $labels.cluster $labels.namespace $labels.group) }}
            Automatic failover is paused (maintenance mode). Run "incumbent resume" to elect a leader.{{ end }}
          runbook_url: docs/runbooks.md#incumbentnoleader

      # Instances are scraped seconds apart, so just after a failover the latest samples of two instances can both be 1.
      # To count as a second leader, an instance must report 1 now and in every scrape of the last minute, with at least
      # two scrapes. Each term is issued only once, so two instances with the same term fire immediately.
      - alert: IncumbentSeveralLeaders
        expr: |
          count by (cluster, namespace, group) (
            incumbent_leader == 1
            and min_over_time(incumbent_leader[1m]) == 1
            and count_over_time(incumbent_leader[1m]) >= 2
          ) > 1
          or
          max by (cluster, namespace, group) (count_values by (cluster, namespace, group) ("term", incumbent_term > 0)) > 1
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} has more than one leader.
          description: >-
            {{ $value }} instances report being the verified leader, either with the same term or for a full minute.
          runbook_url: docs/runbooks.md#incumbentseveralleaders

      # The second clause covers instances that started less than 10 minutes ago. Their counter can already be 1 at the
      # first scrape, which increase() does not count.
      - alert: IncumbentSplitBrain
        expr: |
          sum by (cluster, namespace, group, kind) (
            increase(incumbent_split_brains_total[10m]) > 0
            or
            (incumbent_split_brains_total > 0 unless incumbent_split_brains_total offset 10m)
          )
        labels:
          severity: critical
        annotations:
          summary: The lease and the term disagreed about the leader of group {{ $labels.group }}.
          description: >-
            Split brain was detected about {{ $value | humanize }} times in the last 10 minutes
            (kind: {{ $labels.kind }}).
          runbook_url: docs/runbooks.md#incumbentsplitbrain

      # Uses both the counters and the term, because the term also reflects changes on instances that no longer exist.
      # Terms are not consecutive, so the second clause counts the distinct ones.
      # The 5-minute wait is needed because increase() is imprecise on a series that has just started.
      - alert: IncumbentLeadershipUnstable
        expr: |
          round(sum by (cluster, namespace, group) (increase(incumbent_leadership_changes_total{direction="gained"}[1h]))) > 3
          or
          count by (cluster, namespace, group) (
            count_over_time(count_values by (cluster, namespace, group) ("term", incumbent_term > 0)[1h:15s])
          ) - 1 > 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Leadership of group {{ $labels.group }} is flapping.
          description: "Leadership changed {{ $value }} times in the last hour."
          runbook_url: docs/runbooks.md#incumbentleadershipunstable

      # Renewals are more frequent than scrapes, so three low samples mean three different late renewals. The samples
      # need not be consecutive, because the value stays low for only a few seconds, until it is renewed or expires.
      - alert: IncumbentTrustLow
        expr: |
          sum by (cluster, namespace, group) (
            count_over_time((incumbent_leader == 1 and incumbent_trust_seconds < incumbent_trust_limit_seconds / 3)[5m:30s])
          ) >= 3
        labels:
          severity: warning
        annotations:
          summary: The leader of group {{ $labels.group }} is close to losing leadership.
          description: >-
            Lease renewals are late. Less than one third of the leadership validity period remained in {{ $value }}
            scrapes in the last 5 minutes.
          runbook_url: docs/runbooks.md#incumbenttrustlow

      - alert: IncumbentTermsUnverified
        expr: round(sum by (cluster, namespace, group, cause) (increase(incumbent_leadership_unverified_total[10m]))) > 2
        labels:
          severity: warning
        annotations:
          summary: Instances in group {{ $labels.group }} cannot verify the terms that they claim.
          description: "{{ $value }} terms could not be verified in the last 10 minutes (cause: {{ $labels.cause }})."
          runbook_url: docs/runbooks.md#incumbenttermsunverified

      # Only the leader reports this metric. The standbys report NaN, which max ignores.
      - alert: IncumbentInstancesStale
        expr: max by (cluster, namespace, group) (incumbent_instances_stale) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Instances in group {{ $labels.group }} have stopped sending heartbeats.
          description: "{{ $value }} instances are hung, cannot reach PostgreSQL, or were killed."
          runbook_url: docs/runbooks.md#incumbentinstancesstale

      # The second clause, whose value is 0, covers observed groups. It ignores "run --once" jobs, and groups that have
      # had no standby for a day, which presumably run a single instance on purpose. The third one reports a store error
      # without the delay of the second, and also if failover is paused or the leader cannot open a connection to count
      # standbys.
      - alert: IncumbentNoTakeover
        expr: |
          max by (cluster, namespace, group) (incumbent_instances_may_take_over) < 1
          or on (cluster, group)
          0 * (
            max by (cluster, namespace, group) (
              last_over_time(incumbent_group_state{state=~"no_standby|degraded"}[2m])
            )
            and on (cluster, namespace, group) (
              max_over_time(incumbent_group_standbys[1d]) > 0 or last_over_time(incumbent_standby_store_error[2m])
            )
            unless on (cluster, namespace, group) (
              last_over_time(incumbent_group_state{state!~"no_standby|degraded"}[2m])
            )
            unless on (cluster, namespace, group) last_over_time(incumbent_group_standbys[2m]) > 0
            unless on (cluster, namespace, group) last_over_time(incumbent_job_failed{job_name=""}[2m])
          )
          or on (cluster, group)
          0 * (
            max by (cluster, namespace, group) (incumbent_standby_store_error)
            and on (cluster, namespace, group) (
              incumbent_leader == 1 or incumbent_group_state{state=~"no_standby|paused|degraded"}
            )
            unless on (cluster, namespace, group) (
              incumbent_instances_may_take_over >= 1 or incumbent_group_standbys >= 1 or incumbent_job_failed{job_name=""}
            )
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} has no standby.
          description: >-
            {{ $value }} standbys can take over. If the leader fails, the group will have no leader.
            {{- range query (printf "max by (store, code) (incumbent_standby_store_error{cluster=%q,namespace=%q,group=%q})" $labels.cluster $labels.namespace $labels.group) }}
            A standby cannot use {{ .Labels.store }} ({{ .Labels.code }}).{{ end }}
          runbook_url: docs/runbooks.md#incumbentnotakeover

      # The leader and the observers report the state only if ride-through is configured. The subquery keeps the latest
      # value during a change of leader, and ">= 0" drops NaN. The wait allows for rollouts and Redis maintenance.
      - alert: IncumbentRideThroughUnavailable
        expr: |
          last_over_time((max by (cluster, namespace, group, state) (incumbent_ride_through_state{state!="available"} >= 0))[2m:15s]) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Ride-through is {{ $labels.state }} in group {{ $labels.group }}.
          description: >-
            {{ if eq $labels.state "unsafe" -}}
            The lease store has more replicas than are configured, so a partition can cause two leaders
            {{- else -}}
            A PostgreSQL outage would stop the work
            {{- end }} ({{ $labels.state }} = {{ $value }}). Run "incumbent status --group {{ $labels.group }}" to see why.
          runbook_url: docs/runbooks.md#incumbentridethroughunavailable

      # Every instance and observer reports the group's value. The subquery keeps the latest one while all of them are
      # restarting, and ">= 0" drops NaN. The wait lets the work move to another instance and recover, which
      # resets the value.
      - alert: IncumbentWorkFailing
        expr: |
          last_over_time((max by (cluster, namespace, group) (incumbent_work_consecutive_failures >= 0))[5m:15s]) >= 3
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: The work of group {{ $labels.group }} keeps failing.
          description: >-
            The program or application has failed at least {{ $value }} times in a row.
          runbook_url: docs/runbooks.md#incumbentworkfailing

      # An unhealthy leader hands over if it can, so one that remains has no healthy standby. The subquery keeps the
      # latest value while the group is between leaders or the program is restarting.
      - alert: IncumbentApplicationUnhealthy
        expr: |
          last_over_time((max by (cluster, namespace, group) (incumbent_application_healthy >= 0 and incumbent_leader == 1))[1m:15s]) == 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: The application on the leader of group {{ $labels.group }} is unhealthy.
          description: "It fails its health check (healthy = {{ $value }}), and no healthy standby has taken over."
          runbook_url: docs/runbooks.md#incumbentapplicationunhealthy

      # Covers the groups that only an observer reports, unless a more specific alert applies.
      - alert: IncumbentGroupDegraded
        expr: |
          max by (cluster, namespace, group) (last_over_time(incumbent_group_state{state="degraded"}[2m]))
          unless on (cluster, namespace, group) incumbent_group_state{state!~"degraded|no_leader"}
          unless on (cluster, namespace, group) last_over_time(incumbent_job_failed{job_name=""}[2m])
          unless on (cluster, namespace, group) (
            (last_over_time(incumbent_job_failed[2m]) > 0 or last_over_time(incumbent_job_overdue[2m]) > 0)
            unless on (cluster, namespace, group) last_over_time(incumbent_group_degraded[2m]) > 0
          )
          unless on (cluster, namespace, group) last_over_time(incumbent_work_consecutive_failures[2m]) >= 3
          unless on (cluster, group) incumbent_leader
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} is degraded.
          description: >-
            It has a leader, but its work may not be running (degraded = {{ $value }}).
            Run "incumbent status --group {{ $labels.group }}" to see why.
          runbook_url: docs/runbooks.md#incumbentgroupdegraded

  - name: incumbent-jobs
    rules:
      - alert: IncumbentJobFailed
        expr: max by (cluster, namespace, group, job_name) (last_over_time(incumbent_job_failed[3m])) > 0
        labels:
          severity: warning
        annotations:
          summary: The job {{ with $labels.job_name }}{{ . }} {{ end }}of group {{ $labels.group }} has failed.
          description: >-
            {{ with $labels.job_name -}}
            A recent run did not succeed or was missed (failed = {{ $value }}).
            Run "incumbent runs {{ . }} --group {{ $labels.group }}" to see the host and the result,
            and "incumbent logs {{ . }} --group {{ $labels.group }}" to see the output.
            {{- else -}}
            Its last run did not succeed (failed = {{ $value }}).
            Run "incumbent runs --group {{ $labels.group }}" to see the host and the result.
            {{- end }}
          runbook_url: docs/runbooks.md#incumbentjobfailed

      - alert: IncumbentJobOverdue
        expr: max by (cluster, namespace, group, job_name) (last_over_time(incumbent_job_overdue[3m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The job {{ with $labels.job_name }}{{ . }} {{ end }}of group {{ $labels.group }} is overdue.
          description: >-
            {{ with $labels.job_name -}}
            It hangs, or has not succeeded as often as its schedule requires (overdue = {{ $value }}).
            Run "incumbent runs {{ . }} --group {{ $labels.group }}" to see its last runs,
            and "incumbent logs {{ . }} --group {{ $labels.group }}" to see the output.
            {{- else -}}
            It hangs, or has not succeeded as often as --expect-every requires (overdue = {{ $value }}).
            Run "incumbent runs --group {{ $labels.group }}" to see its last runs.
            {{- end }}
          runbook_url: docs/runbooks.md#incumbentjoboverdue

  - name: incumbent-stores
    rules:
      # Uses the counters of all instances. incumbent_sync_recent_failure_ratio is unsuitable, because it covers only
      # one instance and stops changing when no calls are made.
      - alert: IncumbentSyncsFailing
        expr: |
          sum by (cluster, namespace, group, store) (rate(incumbent_syncs_total{outcome="failure"}[5m]))
            / sum by (cluster, namespace, group, store) (rate(incumbent_syncs_total[5m])) > 0.05
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Calls from group {{ $labels.group }} to {{ $labels.store }} are failing.
          description: >-
            {{ $value | humanizePercentage }} of the election's calls to this store failed in the last 5 minutes.
          runbook_url: docs/runbooks.md#incumbentsyncsfailing

      - alert: IncumbentDatabaseNotReady
        expr: max without (state) (incumbent_database_state{state="ready"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An instance in group {{ $labels.group }} is waiting for its database.
          description: >-
            Database setup is not complete on {{ $labels.instance }} (ready = {{ $value }}), so the instance cannot take
            part in elections.
          runbook_url: docs/runbooks.md#incumbentdatabasenotready

      - alert: IncumbentPoolExhausted
        expr: sum by (cluster, namespace, group) (increase(incumbent_pool_exhausted_total[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: The PostgreSQL connection pool is exhausted in group {{ $labels.group }}.
          description: >-
            About {{ $value | humanize }} requests timed out waiting for a connection in the last 5 minutes.
          runbook_url: docs/runbooks.md#incumbentpoolexhausted

  - name: incumbent-signals
    rules:
      # Unlike IncumbentSignalsRefused, this cannot be triggered by a bad request from an unknown client. The second
      # clause covers a loss before an instance's first scrape. The third one covers the outage buffer for sources
      # without authentication.
      - alert: IncumbentSignalsLost
        expr: |
          sum by (cluster, namespace, group, reason) (
            increase(incumbent_signals_lost_total[10m]) > 0
            or (incumbent_signals_lost_total > 0 unless last_over_time(incumbent_signals_lost_total[1d] offset 10m))
            or increase(incumbent_signals_refused_total{reason=~"buffer_.+"}[10m]) > 0
          )
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} is losing webhooks.
          description: >-
            About {{ $value | humanize }} webhooks from accepted senders were not stored in the last 10 minutes
            (reason: {{ $labels.reason }}).
          runbook_url: docs/runbooks.md#incumbentsignalslost

      # The reason "rejected" is excluded, because it is normal on every standby when the standby policy is "reject".
      - alert: IncumbentSignalsRefused
        expr: sum by (cluster, namespace, group, reason) (increase(incumbent_signals_refused_total{reason!="rejected"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} is rejecting incoming webhooks.
          description: >-
            About {{ $value | humanize }} webhooks were not stored in the last 10 minutes
            (reason: {{ $labels.reason }}). The senders are unlikely to retry.
          runbook_url: docs/runbooks.md#incumbentsignalsrefused

      # Some senders, such as Amazon SNS, send their credentials only after a 401 response, possibly to another instance.
      - alert: IncumbentSignalsWithoutCredentials
        expr: >-
          sum by (cluster, namespace, group, source) (increase(incumbent_signals_basic_auth_total{credentials="missing"}[10m])) > 0
          unless
          sum by (cluster, namespace, group, source) (increase(incumbent_signals_basic_auth_total{credentials="present"}[15m])) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Source {{ $labels.source }} of group {{ $labels.group }} receives webhooks without credentials.
          description: >-
            About {{ $value | humanize }} requests in the last 10 minutes had no credentials,
            and the sender did not repeat them with credentials.
          runbook_url: docs/runbooks.md#incumbentsignalswithoutcredentials

      - alert: IncumbentSignalsLate
        expr: max by (cluster, namespace, group, target) (incumbent_queue_oldest_due_age_seconds) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} has a delivery backlog.
          description: >-
            The oldest signal that is ready for delivery has been waiting for {{ $value | humanizeDuration }}.
          runbook_url: docs/runbooks.md#incumbentsignalslate

      # Uses the state in the database instead of a counter, so that a restart does not clear the alert.
      - alert: IncumbentSignalsDead
        expr: max by (cluster, namespace, group, target) (incumbent_queue_signals{state="dead"}) > 0
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} has dead-lettered signals.
          description: "{{ $value }} signals are DEAD (count capped at 10,000) and will not be retried automatically."
          runbook_url: docs/runbooks.md#incumbentsignalsdead

      - alert: IncumbentDeliveriesFailing
        expr: |
          sum by (cluster, namespace, group, target) (rate(incumbent_deliveries_total{outcome=~"failed|dead"}[5m]))
            / sum by (cluster, namespace, group, target) (rate(incumbent_deliveries_total{outcome!="given_back"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Deliveries are failing in group {{ $labels.group }}.
          description: "{{ $value | humanizePercentage }} of delivery attempts failed in the last 5 minutes."
          runbook_url: docs/runbooks.md#incumbentdeliveriesfailing

      - alert: IncumbentBreakerOpen
        expr: max by (cluster, namespace, group, target) (incumbent_delivery_breaker_open) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Deliveries are paused in group {{ $labels.group }} because the target is failing.
          description: >-
            The circuit breaker for target {{ $labels.target }} has been open for at least a minute
            (open = {{ $value }}).
          runbook_url: docs/runbooks.md#incumbentbreakeropen

  - name: incumbent-proxy
    rules:
      # These reasons lead to HTTP 503. Any client can cause most of the others, and so can a long poll in a handover.
      - alert: IncumbentProxyRejecting
        expr: |
          sum by (cluster, namespace, group, reason) (
            increase(incumbent_proxy_requests_rejected_total{reason=~"overloaded|no_leader|not_active|.+_unreachable"}[10m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: The proxy of group {{ $labels.group }} is rejecting requests.
          description: >-
            About {{ $value | humanize }} requests were rejected in the last 10 minutes (reason: {{ $labels.reason }}).
          runbook_url: docs/runbooks.md#incumbentproxyrejecting

  - name: incumbent-scrapes
    rules:
      # Applies only to jobs in which some target has exposed Incumbent metrics within the last day.
      - alert: IncumbentScrapeGone
        expr: up == 0 and on (cluster, namespace, job) group by (cluster, namespace, job) (last_over_time(incumbent_build_info[1d]))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: An Incumbent instance cannot be scraped.
          description: "Instance {{ $labels.instance }} of job {{ $labels.job }} is down or hung (up = {{ $value }})."
          runbook_url: docs/runbooks.md#incumbentscrapegone

      # Also fires if the targets have disappeared from service discovery, in which case there is no "up" series.
      # Resolves automatically after an hour.
      - alert: IncumbentAllScrapesGone
        expr: |
          count by (cluster, namespace, group) (last_over_time(incumbent_build_info[1h]))
          unless count by (cluster, namespace, group) (incumbent_build_info)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No instance in group {{ $labels.group }} can be scraped.
          description: "{{ $value }} instances were scraped within the last hour, but none is reachable now."
          runbook_url: docs/runbooks.md#incumbentallscrapesgone

      # One working observer per scrape job is enough, so use a separate scrape job for each database. Applies only to
      # scrape jobs that had an observer within the last day.
      - alert: IncumbentObserverDown
        expr: |
          count by (cluster, namespace, job) (last_over_time(incumbent_observer_database_up[1d]))
          unless on (cluster, namespace, job) incumbent_observer_database_up == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No Incumbent observer in scrape job {{ $labels.job }} is working.
          description: >-
            Every observer ({{ $value }} seen within the last day) is unreachable or cannot read PostgreSQL.
            Jobs, and programs that run without --http, are not being monitored.
          runbook_url: docs/runbooks.md#incumbentobserverdown
