# Alerts about the stores, the queue and deliveries.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: 10% of Redis calls and 2% of PostgreSQL calls fail, and a restart resets the counters
    interval: 30s
    input_series:
      - series: incumbent_syncs_total{group="g",store="redis",operation="renewal",outcome="success",instance="a"}
        values: 0+9x10 0+9x10
      - series: incumbent_syncs_total{group="g",store="redis",operation="renewal",outcome="failure",instance="a"}
        values: 0+1x10 0+1x10
      - series: incumbent_syncs_total{group="g",store="postgres",operation="renewal",outcome="success",instance="a"}
        values: 0+49x20
      - series: incumbent_syncs_total{group="g",store="postgres",operation="renewal",outcome="failure",instance="a"}
        values: 0+1x20
      - series: incumbent_syncs_total{group="idle",store="postgres",operation="claim",outcome="success",instance="b"}
        values: 0x20
      - series: incumbent_syncs_total{group="idle",store="postgres",operation="claim",outcome="failure",instance="b"}
        values: 0x20
      - series: incumbent_syncs_total{group="reset",store="redis",operation="renewal",outcome="success",instance="c"}
        values: 100+9x10 0+9x10
      - series: incumbent_syncs_total{group="reset",store="redis",operation="renewal",outcome="failure",instance="c"}
        values: 100x10 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum by (alertname, group, store) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="IncumbentSyncsFailing",group="g",store="redis"}'
            value: 1
    alert_rule_test:
      - alertname: IncumbentSyncsFailing
        eval_time: 8m
        exp_alerts:
          - exp_labels:
              severity: warning
              group: g
              store: redis
            exp_annotations:
              summary: Calls from group g to redis are failing.
              description: 10% of the election's calls to this store failed in the last 5 minutes.
              runbook_url: docs/runbooks.md#incumbentsyncsfailing

  - name: Database setup takes four minutes on one instance and never completes on another
    interval: 30s
    input_series:
      - series: incumbent_database_state{group="g",state="ready",instance="a"}
        values: 0x8 1x20
      - series: incumbent_database_state{group="g",state="waiting",instance="a"}
        values: 1x8 0x20
      - series: incumbent_database_state{group="g",state="ready",instance="b"}
        values: 0x28
      - series: incumbent_database_state{group="g",state="waiting",instance="b"}
        values: 1x28
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentDatabaseNotReady",instance="b"}'
            value: 1

  - name: The pool is exhausted in one group, and a restart resets the counter in another
    interval: 30s
    input_series:
      - series: incumbent_pool_exhausted_total{group="g",instance="a"}
        values: 5x10 8x20
      - series: incumbent_pool_exhausted_total{group="h",instance="b"}
        values: 5x10 0x20
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="IncumbentPoolExhausted",group="g"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS)
        eval_time: 12m
        exp_samples: []

  - name: An unhealthy queue and a healthy queue, as reported by the leader
    interval: 30s
    input_series:
      - series: incumbent_queue_oldest_due_age_seconds{group="bad",target="default",instance="a"}
        values: 0x4 61+30x20
      - series: incumbent_queue_signals{group="bad",target="default",state="dead",instance="a"}
        values: 2x30
      - series: incumbent_queue_oldest_due_age_seconds{group="good",target="default",instance="c"}
        values: 59x4 70 20x20
      - series: incumbent_queue_signals{group="good",target="default",state="dead",instance="c"}
        values: 0x30
      - series: incumbent_queue_signals{group="good",target="default",state="failed",instance="c"}
        values: 7x30
    promql_expr_test:
      - expr: count by (alertname, group, target) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="IncumbentSignalsLate",group="bad",target="default"}'
            value: 1
          - labels: '{alertname="IncumbentSignalsDead",group="bad",target="default"}'
            value: 1
      - expr: count(max_over_time(ALERTS{group="good",alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples: []

  - name: A target that keeps failing and one that fails occasionally
    interval: 30s
    input_series:
      - series: incumbent_deliveries_total{group="bad",target="default",outcome="completed",instance="a"}
        values: 0+8x40
      - series: incumbent_deliveries_total{group="bad",target="default",outcome="failed",instance="a"}
        values: 0+1x40
      - series: incumbent_deliveries_total{group="bad",target="default",outcome="dead",instance="a"}
        values: 0+1x40
      - series: incumbent_deliveries_total{group="bad",target="default",outcome="given_back",instance="a"}
        values: 0+20x40
      - series: incumbent_delivery_breaker_open{group="bad",target="default",instance="a"}
        values: 0x10 1x30
      - series: incumbent_deliveries_total{group="good",target="default",outcome="completed",instance="b"}
        values: 0+95x20 0+95x20
      - series: incumbent_deliveries_total{group="good",target="default",outcome="failed",instance="b"}
        values: 0+5x20 0+5x20
      - series: incumbent_deliveries_total{group="good",target="default",outcome="given_back",instance="b"}
        values: 0+90x40
      - series: incumbent_delivery_breaker_open{group="good",target="default",instance="b"}
        values: 0x10 1 0 1 0x30
    promql_expr_test:
      - expr: count by (alertname, group, target) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, group, target) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="IncumbentDeliveriesFailing",group="bad",target="default"}'
            value: 1
          - labels: '{alertname="IncumbentBreakerOpen",group="bad",target="default"}'
            value: 1
      - expr: count(max_over_time(ALERTS{group="good",alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: []

  - name: One sender responds to a basic authentication challenge at another instance, and one never does
    interval: 30s
    input_series:
      - series: incumbent_signals_basic_auth_total{group="g",source="sns",credentials="missing",instance="a"}
        values: 0x10 1x40
      - series: incumbent_signals_basic_auth_total{group="g",source="sns",credentials="present",instance="b"}
        values: 0x11 1x39
      - series: incumbent_signals_basic_auth_total{group="g",source="shop",credentials="missing",instance="a"}
        values: 0x10 1x40
      - series: incumbent_signals_basic_auth_total{group="g",source="shop",credentials="present",instance="a"}
        values: 0x50
    promql_expr_test:
      - expr: count by (alertname, source) (max_over_time(ALERTS{alertstate="firing"}[25m]))
        eval_time: 25m
        exp_samples:
          - labels: '{alertname="IncumbentSignalsWithoutCredentials",source="shop"}'
            value: 1

  - name: One webhook is rejected, one is treated as a duplicate, and a standby rejects what the leader accepts
    interval: 30s
    input_series:
      - series: incumbent_signals_refused_total{group="g",reason="malformed",instance="a"}
        values: 0x10 1x40
      - series: incumbent_signals_refused_total{group="g",reason="equal_body",instance="b"}
        values: 3x30 4x20
      - series: incumbent_signals_refused_total{group="g",reason="unauthenticated",instance="a"}
        values: 7x50
      - series: incumbent_signals_refused_total{group="g",reason="rejected",instance="b"}
        values: 0+1x50
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS)
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="IncumbentSignalsRefused",reason="malformed"}'
            value: 1
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - labels: '{alertname="IncumbentSignalsRefused",reason="equal_body"}'
            value: 1

  - name: The proxy is briefly full, while invalid requests and aborted long polls raise no alert
    interval: 30s
    input_series:
      - series: incumbent_proxy_requests_rejected_total{group="g",reason="overloaded",instance="a"}
        values: 0x10 5x40
      - series: incumbent_proxy_requests_rejected_total{group="g",reason="malformed",instance="a"}
        values: 0+1x50
      - series: incumbent_proxy_requests_rejected_total{group="g",reason="no_response",instance="a"}
        values: 0+1x50
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="IncumbentProxyRejecting",reason="overloaded"}'
            value: 1
      - expr: count by (alertname, reason) (ALERTS)
        eval_time: 17m
        exp_samples: []
