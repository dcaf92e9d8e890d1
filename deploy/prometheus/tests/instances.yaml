# Alerts about instances and scrapes. Tests with real instances verify that the NaN values of standbys do not fire alerts,
# because that case cannot be expressed here.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: The leader reports a stale instance and no available standby
    interval: 30s
    input_series:
      - series: incumbent_instances_stale{group="g",instance="a"}
        values: 0x10 1x40
      - series: incumbent_instances_may_take_over{group="g",instance="a"}
        values: 1x10 0x40
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="IncumbentNoTakeover",group="g"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="IncumbentNoTakeover",group="g"}'
            value: 1
          - labels: '{alertname="IncumbentInstancesStale",group="g"}'
            value: 1

  - name: A one-minute restart, and a rolling upgrade with no standby for one minute
    interval: 30s
    input_series:
      - series: up{job="web",instance="a"}
        values: 1x10 0 0 1x20
      - series: incumbent_build_info{group="g",job="web",instance="a"}
        values: 1x10 stale _ 1x20
      - series: incumbent_instances_stale{group="g",instance="a"}
        values: 0x10 1x8 0x20
      - series: incumbent_instances_may_take_over{group="g",instance="a"}
        values: 1x10 0 0 1x20
    promql_expr_test:
      - expr: max_over_time(count(ALERTS{alertstate="firing"})[20m:30s])
        eval_time: 17m
        exp_samples: []

  - name: One instance of a job is down, and unrelated jobs are ignored
    interval: 30s
    input_series:
      - series: up{namespace="n",job="web",instance="a"}
        values: 1x10 0x400
      - series: up{namespace="n",job="web",instance="b"}
        values: 1x410
      - series: up{namespace="n",job="node",instance="c"}
        values: 0x410
      - series: incumbent_build_info{namespace="n",group="g",job="web",instance="a"}
        values: 1x10 stale
      - series: incumbent_build_info{namespace="n",group="g",job="web",instance="b"}
        values: 1x410
    promql_expr_test:
      - expr: count by (alertname, namespace, instance) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - labels: '{alertname="IncumbentScrapeGone",namespace="n",instance="a"}'
            value: 1
    alert_rule_test:
      - alertname: IncumbentScrapeGone
        eval_time: 8m
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: n
              job: web
              instance: a
            exp_annotations:
              summary: An Incumbent instance cannot be scraped.
              description: Instance a of job web is down or hung (up = 0).
              runbook_url: docs/runbooks.md#incumbentscrapegone

  - name: All instances of a job are down for hours
    interval: 30s
    input_series:
      - series: up{job="web",instance="a"}
        values: 1x10 0x400
      - series: incumbent_build_info{group="g",job="web",instance="a"}
        values: 1x10 stale
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - labels: '{alertname="IncumbentScrapeGone",instance="a"}'
            value: 1

  - name: All instances have disappeared from service discovery
    interval: 30s
    input_series:
      - series: incumbent_build_info{group="g",job="web",instance="a"}
        values: 1x20 stale
      - series: incumbent_build_info{group="g",job="web",instance="b"}
        values: 1x10 stale
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: sum by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="IncumbentAllScrapesGone",group="g"}'
            value: 1
      - expr: count by (alertname, group) (ALERTS)
        eval_time: 1h12m
        exp_samples: []

  - name: Work that keeps failing fires despite restarts, but work that has moved or has failed only twice does not
    interval: 30s
    input_series:
      - series: incumbent_work_consecutive_failures{group="failing",instance="a"}
        values: 0 3 stale _ _ 9 stale _ _ 20 stale _ 0x8
      - series: incumbent_work_consecutive_failures{group="moved",instance="a"}
        values: 0 3 stale
      - series: incumbent_work_consecutive_failures{group="moved",instance="b"}
        values: 0 3 6 6 6 6 0x14
      - series: incumbent_work_consecutive_failures{group="twice",instance="a"}
        values: 2x20
    promql_expr_test:
      - expr: count by (alertname, group) (max_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentWorkFailing",group="failing"}'
            value: 1
      - expr: ALERTS
        eval_time: 7m
        exp_samples: []
