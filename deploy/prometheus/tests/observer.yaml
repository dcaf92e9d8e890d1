# Alerts that are based on the series of "incumbent observe". A missed scrape is written as "stale".
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: Job alerts fire once with two observers, survive a missed scrape, and end with a success or retirement
    interval: 30s
    input_series:
      - series: incumbent_job_failed{group="failed",instance="a"}
        values: 0 0 1x5 stale 1x2 0x12
      - series: incumbent_job_failed{group="failed",instance="b"}
        values: 0 0 1x5 stale 1x2 0x12
      - series: incumbent_job_overdue{group="overdue",instance="a"}
        values: 0 0 1x5 stale 1x2 stale
      - series: incumbent_job_overdue{group="late",instance="a"}
        values: 0 0 1 1 0x20
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - labels: '{alertname="IncumbentJobFailed",group="failed"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="IncumbentJobFailed",group="failed"}'
            value: 1
          - labels: '{alertname="IncumbentJobOverdue",group="overdue"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="IncumbentJobFailed",group="failed"}'
            value: 1
          - labels: '{alertname="IncumbentJobOverdue",group="overdue"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="IncumbentJobOverdue",group="overdue"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []

  - name: An observed group has no leader for over an hour, and is then retired
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="g",state="healthy",instance="a"}
        values: 1x2 stale
      - series: incumbent_group_state{group="g",state="no_leader",instance="a"}
        values: _x3 1x16 stale 1x119 stale
      - series: incumbent_group_state{group="g",state="no_leader",instance="b"}
        values: _x3 1x9 stale
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="IncumbentNoLeader",group="g"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentNoLeader",group="g"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - labels: '{alertname="IncumbentNoLeader",group="g"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 73m
        exp_samples: []

  - name: Failovers and idle jobs do not fire, even if the observer stops during a failover
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="g",state="healthy"}
        values: 1x4 stale 1 stale _ 1x12
      - series: incumbent_group_state{group="g",state="no_leader"}
        values: _x5 1 stale 1 1 stale
      - series: incumbent_group_state{group="unseen",state="healthy"}
        values: 1x4 stale
      - series: incumbent_group_state{group="unseen",state="no_leader"}
        values: _x5 1 stale
      - series: incumbent_group_state{group="backup",state="idle"}
        values: 1x20
    promql_expr_test:
      - expr: count by (alertname, group, job) (max_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples: []

  - name: The observer keeps the alert firing after the series of the instances have expired
    interval: 30s
    input_series:
      - series: incumbent_leader{group="g",instance="a"}
        values: 1x2 stale
      - series: incumbent_ttl_seconds{group="g",instance="a"}
        values: 9x2 stale
      - series: incumbent_group_state{group="g",state="no_leader",instance="o"}
        values: _x3 1x140
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 61m30s
        exp_samples:
          - labels: '{alertname="IncumbentNoLeader",group="g"}'
            value: 1
    alert_rule_test:
      - alertname: IncumbentNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {group: g, severity: critical}
            exp_annotations:
              summary: Group g has no leader.
              description: >-
                There has been no verified leader for 3m 35s, which is more than twice the TTL.
                Signals are not being processed.
              runbook_url: docs/runbooks.md#incumbentnoleader
      - alertname: IncumbentNoLeader
        eval_time: 70m
        exp_alerts:
          - exp_labels: {group: g, severity: critical}
            exp_annotations:
              summary: Group g has no leader.
              description: >-
                PostgreSQL shows no leader, and no instance has taken over. Run "incumbent status --group g" to see why.
              runbook_url: docs/runbooks.md#incumbentnoleader

  - name: An observer in another namespace does not duplicate the alerts of scraped instances
    interval: 30s
    input_series:
      - series: incumbent_leader{namespace="shop",group="g"}
        values: 1 0x20
      - series: incumbent_ttl_seconds{namespace="shop",group="g"}
        values: 9x20
      - series: incumbent_group_state{namespace="ops",group="g",state="no_leader"}
        values: _ 1x20
      - series: incumbent_instances_may_take_over{namespace="shop",group="h"}
        values: 1 0x20
      - series: incumbent_group_state{namespace="ops",group="h",state="no_standby"}
        values: _ 1x20
      - series: incumbent_group_standbys{namespace="ops",group="h"}
        values: 1 0x20
    promql_expr_test:
      - expr: count by (alertname, group, job) (max_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentNoLeader",group="g"}'
            value: 1
          - labels: '{alertname="IncumbentNoTakeover",group="h"}'
            value: 1

  - name: A lost standby fires until the group is retired, but a restart, a single instance and a job do not
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="lost",state="no_standby"}
        values: _ 1x10 stale 1x3 stale
      - series: incumbent_group_standbys{group="lost"}
        values: 1 0x10 stale 0x3 stale
      - series: incumbent_group_state{group="restart",state="healthy"}
        values: 1 stale _ 1x20
      - series: incumbent_group_state{group="restart",state="no_standby"}
        values: _ 1 1 stale
      - series: incumbent_group_standbys{group="restart"}
        values: 1 0 0 1x20
      - series: incumbent_group_state{group="single",state="no_standby"}
        values: 1x24
      - series: incumbent_group_standbys{group="single"}
        values: 0x24
      - series: incumbent_group_state{group="backup",state="no_standby"}
        values: _ 1x24
      - series: incumbent_group_standbys{group="backup"}
        values: 1 0x24
      - series: incumbent_job_failed{group="backup"}
        values: 0x24
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="IncumbentNoTakeover",group="lost"}'
            value: 1
      - expr: count by (alertname, group, job) (max_over_time(ALERTS{alertstate="firing"}[11m]))
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="IncumbentNoTakeover",group="lost"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []

  - name: Two observers report failing work until the group is retired
    interval: 30s
    input_series:
      - series: incumbent_work_consecutive_failures{group="g",job="observer",instance="a"}
        values: 0 5x3 stale 9x4 stale
      - series: incumbent_work_consecutive_failures{group="g",job="observer",instance="b"}
        values: 0 5x3 stale 9x4 stale
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="IncumbentWorkFailing",group="g"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []

  - name: Only a scrape job without any working observer fires
    interval: 30s
    input_series:
      - series: incumbent_observer_database_up{job="no-database",instance="a"}
        values: 1 0x10 1x10
      - series: incumbent_observer_database_up{job="gone",instance="a"}
        values: 1 stale
      - series: incumbent_observer_database_up{job="missed",instance="a"}
        values: 1 stale 1 0 1x20
      - series: incumbent_observer_database_up{job="pair",instance="a"}
        values: 1 0x5 stale
      - series: incumbent_observer_database_up{job="pair",instance="b"}
        values: 1x20
    promql_expr_test:
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, group, job) (max_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentObserverDown",job="no-database"}'
            value: 1
          - labels: '{alertname="IncumbentObserverDown",job="gone"}'
            value: 1
      - expr: count by (alertname, group, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="IncumbentObserverDown",job="gone"}'
            value: 1
