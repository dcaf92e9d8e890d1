# Lost webhooks and unhealthy work are critical, and their harmless counterparts are not.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: Lost webhooks are critical, but bad requests from unknown clients are not
    interval: 30s
    input_series:
      - series: incumbent_signals_lost_total{group="lost",reason="malformed"}
        values: 0x4 1x30
      - series: incumbent_signals_lost_total{group="new",reason="malformed"}
        values: _x4 1x30
      - series: incumbent_signals_refused_total{group="buffer",reason="buffer_expired"}
        values: 0x4 1x30
      - series: incumbent_signals_refused_total{group="probed",reason="malformed"}
        values: 0+5x34
      - series: incumbent_signals_lost_total{group="probed",reason="malformed"}
        values: 0x34
      - series: incumbent_queue_signals{group="dead",state="dead"}
        values: 0x4 1x10 0x20
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="IncumbentSignalsLost",group="lost"}'
            value: 1
          - labels: '{alertname="IncumbentSignalsLost",group="new"}'
            value: 1
          - labels: '{alertname="IncumbentSignalsLost",group="buffer"}'
            value: 1
          - labels: '{alertname="IncumbentSignalsDead",group="dead"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 15m
        exp_samples: []

  - name: A leader stays unhealthy, another hands over, and a third has no health check
    interval: 30s
    input_series:
      - series: incumbent_leader{group="stuck"}
        values: 1x20
      - series: incumbent_application_healthy{group="stuck"}
        values: 0x12 1x8
      - series: incumbent_leader{group="moved",instance="a"}
        values: 1 1 0x18
      - series: incumbent_application_healthy{group="moved",instance="a"}
        values: 0x20
      - series: incumbent_leader{group="moved",instance="b"}
        values: 0 0 1x18
      - series: incumbent_application_healthy{group="moved",instance="b"}
        values: 1x20
      - series: incumbent_leader{group="unchecked"}
        values: 1x20
      - series: incumbent_application_healthy{group="unchecked"}
        values: NaN NaN NaN
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="IncumbentApplicationUnhealthy",group="stuck"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 8m
        exp_samples: []

  - name: An observed group is degraded until it is retired, unless it recovers or another alert applies
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="stuck",state="degraded"}
        values: 1x10 stale
      - series: incumbent_group_state{group="job",state="degraded"}
        values: 1x10 stale
      - series: incumbent_group_state{group="scraped",state="degraded"}
        values: 1x10 stale
      - series: incumbent_group_state{group="failing",state="degraded"}
        values: 1x10 stale
      - series: incumbent_job_failed{group="job"}
        values: 1x10 stale
      - series: incumbent_leader{group="scraped"}
        values: 1x30
      - series: incumbent_work_consecutive_failures{group="failing"}
        values: 3x10 stale
      - series: incumbent_work_consecutive_failures{group="stuck"}
        values: 1x10 stale
      - series: incumbent_group_state{group="brief",state="degraded"}
        values: 1x5 stale
      - series: incumbent_group_state{group="brief",state="healthy"}
        values: _x6 1x20
      # The group still needs attention after it has recovered, for example because of a dead letter.
      - series: incumbent_group_needs_attention{group="brief"}
        values: 1x26
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="IncumbentGroupDegraded",group="stuck"}'
            value: 1
          - labels: '{alertname="IncumbentWorkFailing",group="failing"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 12m
        exp_samples: []
