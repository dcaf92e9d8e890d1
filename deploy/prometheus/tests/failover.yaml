# Alerts about a failover or a ride-through that would not work.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: A store error fires with its cause, unless it is brief or another standby is available
    interval: 30s
    input_series:
      # The leader cannot query PostgreSQL either.
      - series: incumbent_leader{group="rotated",instance="a"}
        values: 1x20
      - series: incumbent_standby_store_error{group="rotated",instance="b",store="postgres",code="password-refused"}
        values: 1x20
      # The observer has never seen a working standby.
      - series: incumbent_group_state{group="observed",state="no_standby"}
        values: 1x20
      - series: incumbent_group_standbys{group="observed"}
        values: 0x20
      - series: incumbent_standby_store_error{group="observed",store="redis",code="unreachable"}
        values: 1x20
      - series: incumbent_leader{group="restart",instance="a"}
        values: 1x20
      - series: incumbent_standby_store_error{group="restart",instance="b",store="postgres",code="unreachable"}
        values: _ 1 1 1 stale
      - series: incumbent_leader{group="spare",instance="a"}
        values: 1x20
      - series: incumbent_instances_may_take_over{group="spare",instance="a"}
        values: 1x20
      - series: incumbent_standby_store_error{group="spare",instance="b",store="redis",code="timeout"}
        values: 1x20
    alert_rule_test:
      - alertname: IncumbentNoTakeover
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, group: rotated}
            exp_annotations:
              summary: Group rotated has no standby.
              description: >-
                0 standbys can take over. If the leader fails, the group will have no leader.
                A standby cannot use postgres (password-refused).
              runbook_url: docs/runbooks.md#incumbentnotakeover
          - exp_labels: {severity: warning, group: observed}
            exp_annotations:
              summary: Group observed has no standby.
              description: >-
                0 standbys can take over. If the leader fails, the group will have no leader.
                A standby cannot use redis (unreachable).
              runbook_url: docs/runbooks.md#incumbentnotakeover
    promql_expr_test:
      - expr: max_over_time(count(ALERTS{alertstate="firing",group=~"restart|spare"})[10m:30s])
        eval_time: 10m
        exp_samples: []

  - name: An observer reports a store error after two minutes, also while failover is paused
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="expired",state="healthy"}
        values: 1 1 stale
      - series: incumbent_group_state{group="expired",state="no_standby"}
        values: _ _ 1x10
      - series: incumbent_standby_store_error{group="expired",store="redis",code="tls-failed"}
        values: _ _ 1x10
      - series: incumbent_group_state{group="paused",state="paused"}
        values: 1x12
      - series: incumbent_standby_store_error{group="paused",store="redis",code="tls-failed"}
        values: _ _ 1x10
      - series: incumbent_group_state{group="spare",state="paused"}
        values: 1x12
      - series: incumbent_group_standbys{group="spare"}
        values: 1x12
      - series: incumbent_standby_store_error{group="spare",store="redis",code="tls-failed"}
        values: 1x12
      - series: incumbent_group_state{group="job",state="degraded"}
        values: 1x12
      - series: incumbent_job_failed{group="job"}
        values: 0x12
      - series: incumbent_standby_store_error{group="job",store="redis",code="tls-failed"}
        values: 1x12
    promql_expr_test:
      - expr: count by (group) (ALERTS{alertname="IncumbentNoTakeover",alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{group="expired"}', value: 1}
          - {labels: '{group="paused"}', value: 1}

  - name: A ride-through that stays unavailable or unsafe fires across a change of leader, but maintenance does not
    interval: 30s
    input_series:
      - series: incumbent_ride_through_state{group="missing",instance="a",state="unavailable"}
        values: 1x10 stale
      - series: incumbent_ride_through_state{group="missing",instance="b",state="unavailable"}
        values: _x13 1x20
      - series: incumbent_ride_through_state{group="low",state="unsafe"}
        values: 1x30
      - series: incumbent_ride_through_state{group="maintenance",state="unavailable"}
        values: 1x10 0 1x10 0x10
      - series: incumbent_ride_through_state{group="good",state="available"}
        values: 1x30
    alert_rule_test:
      - alertname: IncumbentRideThroughUnavailable
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, group: missing, state: unavailable}
            exp_annotations:
              summary: Ride-through is unavailable in group missing.
              description: >-
                A PostgreSQL outage would stop the work (unavailable = 1).
                Run "incumbent status --group missing" to see why.
              runbook_url: docs/runbooks.md#incumbentridethroughunavailable
          - exp_labels: {severity: warning, group: low, state: unsafe}
            exp_annotations:
              summary: Ride-through is unsafe in group low.
              description: >-
                The lease store has more replicas than are configured, so a partition can cause two leaders
                (unsafe = 1). Run "incumbent status --group low" to see why.
              runbook_url: docs/runbooks.md#incumbentridethroughunavailable
