# Alerts that are based on leadership counters, including counter resets after a restart.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: Three changes in an hour and a counter reset do not fire
    interval: 30s
    input_series:
      - series: incumbent_leadership_changes_total{group="g",direction="gained",reason="elected",instance="a"}
        values: 5x20 6x20 0x20 1x20 1x40
      - series: incumbent_leadership_changes_total{group="g",direction="gained",reason="elected",instance="b"}
        values: 9x70 10x50
      - series: incumbent_leadership_changes_total{group="g",direction="lost",reason="stepped_down",instance="a"}
        values: 5+1x120
    promql_expr_test:
      - expr: max_over_time(count(ALERTS)[1h:30s])
        eval_time: 1h
        exp_samples: []

  - name: Four changes in an hour fire, even with a counter reset between them
    interval: 30s
    input_series:
      - series: incumbent_leadership_changes_total{group="g",direction="gained",reason="elected",instance="a"}
        values: 5x20 6x20 0x20 1x60
      - series: incumbent_leadership_changes_total{group="g",direction="gained",reason="elected",instance="b"}
        values: 9x70 10x20 11x30
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 48m
        exp_samples: []
    alert_rule_test:
      - alertname: IncumbentLeadershipUnstable
        eval_time: 1h
        exp_alerts:
          - exp_labels:
              severity: warning
              group: g
            exp_annotations:
              summary: Leadership of group g is flapping.
              description: Leadership changed 4 times in the last hour.
              runbook_url: docs/runbooks.md#incumbentleadershipunstable

  - name: Four changes, each to a new instance whose counter starts at 1
    interval: 30s
    input_series:
      - series: incumbent_leadership_changes_total{group="g",direction="gained",reason="elected",instance="a"}
        values: 1x20 stale
      - series: incumbent_term{group="g",instance="a"}
        values: 7x20 stale
      - series: incumbent_term{group="g",instance="b"}
        values: _x20 8x20 stale
      - series: incumbent_term{group="g",instance="c"}
        values: _x40 9x10 stale
      - series: incumbent_term{group="g",instance="d"}
        values: _x50 10x10 stale
      - series: incumbent_term{group="g",instance="e"}
        values: _x60 11x60
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 28m
        exp_samples: []
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="IncumbentLeadershipUnstable",group="g"}'
            value: 1

  - name: A term that skips numbers is one change, and four such changes fire
    interval: 30s
    input_series:
      - series: incumbent_term{group="once",instance="a"}
        values: 7x20 0x100
      - series: incumbent_term{group="once",instance="b"}
        values: 0x20 1000008x100
      - series: incumbent_term{group="often",instance="a"}
        values: 7x10 1000008x10 3000009x10 1000000000005x10 1000000000006x80
    alert_rule_test:
      - alertname: IncumbentLeadershipUnstable
        eval_time: 20m
        exp_alerts: []
      - alertname: IncumbentLeadershipUnstable
        eval_time: 40m
        exp_alerts:
          - exp_labels:
              severity: warning
              group: often
            exp_annotations:
              summary: Leadership of group often is flapping.
              description: Leadership changed 4 times in the last hour.
              runbook_url: docs/runbooks.md#incumbentleadershipunstable

  - name: Split brain counted by an existing instance and by a new instance
    interval: 30s
    input_series:
      - series: incumbent_split_brains_total{group="old",kind="different",instance="a"}
        values: 3x40 4x60
      - series: incumbent_split_brains_total{group="old",kind="only_redis",instance="a"}
        values: 3x100
      - series: incumbent_split_brains_total{group="new",kind="contradicted",instance="b"}
        values: _x40 1x60
      - series: incumbent_split_brains_total{group="restarted",kind="different",instance="c"}
        values: 3x40 0x60
    promql_expr_test:
      - expr: count by (alertname, group, kind) (ALERTS)
        eval_time: 19m
        exp_samples: []
      - expr: count by (alertname, group, kind) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - labels: '{alertname="IncumbentSplitBrain",group="old",kind="different"}'
            value: 1
          - labels: '{alertname="IncumbentSplitBrain",group="new",kind="contradicted"}'
            value: 1
      - expr: count by (alertname, group, kind) (ALERTS)
        eval_time: 40m
        exp_samples: []

  - name: Terms that cannot be verified
    interval: 30s
    input_series:
      - series: incumbent_leadership_unverified_total{group="g",cause="other",instance="a"}
        values: 0x20 1 2 3 4x60
      - series: incumbent_leadership_unverified_total{group="once",cause="no_answer",instance="b"}
        values: 0x20 1x60
    promql_expr_test:
      - expr: count by (alertname, group, cause) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="IncumbentTermsUnverified",group="g",cause="other"}'
            value: 1

  - name: Repeated late renewals fire, but two late renewals or a standby do not
    interval: 30s
    input_series:
      - series: incumbent_leader{group="low",instance="a"}
        values: 1x40
      - series: incumbent_trust_seconds{group="low",instance="a"}
        values: 7x10 2 6 1 7 2 7x20
      - series: incumbent_trust_limit_seconds{group="low",instance="a"}
        values: 8x40
      - series: incumbent_leader{group="low",instance="b"}
        values: 0x40
      - series: incumbent_trust_seconds{group="low",instance="b"}
        values: 0x40
      - series: incumbent_trust_limit_seconds{group="low",instance="b"}
        values: 8x40
      - series: incumbent_leader{group="twice",instance="c"}
        values: 1x40
      - series: incumbent_trust_seconds{group="twice",instance="c"}
        values: 7x10 2 6 1 7 7x20
      - series: incumbent_trust_limit_seconds{group="twice",instance="c"}
        values: 8x40
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS)
        eval_time: 6m30s
        exp_samples: []
      - expr: count by (alertname, group) (ALERTS{alertname!="IncumbentNoLeader"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="IncumbentTrustLow",group="low"}'
            value: 1
