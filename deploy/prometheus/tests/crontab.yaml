# Alerts for the groups of "incumbent cron", whose jobs have the label job_name.
rule_files:
  - ../incumbent-rules.yaml
evaluation_interval: 30s
tests:
  - name: Job alerts fire once for each job and name it, and a "run --once" job is named by its group
    interval: 30s
    input_series:
      - series: incumbent_job_failed{group="cron",job_name="backup",instance="a"}
        values: 1x10
      - series: incumbent_job_failed{group="cron",job_name="backup",instance="b"}
        values: 1x10
      - series: incumbent_job_failed{group="cron",job_name="report"}
        values: 1x4 0x5
      - series: incumbent_job_failed{group="cron",job_name="cleanup"}
        values: 0x10
      - series: incumbent_job_overdue{group="cron",job_name="cleanup"}
        values: 1x10
      - series: incumbent_job_failed{group="billing"}
        values: 1x10
      - series: incumbent_job_overdue{group="billing"}
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname, job_name) (ALERTS{alertstate="firing",group="cron"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="IncumbentJobFailed",job_name="backup"}'
            value: 1
          - labels: '{alertname="IncumbentJobFailed",job_name="report"}'
            value: 1
          - labels: '{alertname="IncumbentJobOverdue",job_name="cleanup"}'
            value: 1
    alert_rule_test:
      - alertname: IncumbentJobFailed
        eval_time: 3m
        exp_alerts:
          - exp_labels: {group: cron, job_name: backup, severity: warning}
            exp_annotations:
              summary: The job backup of group cron has failed.
              description: >-
                A recent run did not succeed or was missed (failed = 1). Run "incumbent runs backup --group cron" to see
                the host and the result, and "incumbent logs backup --group cron" to see the output.
              runbook_url: docs/runbooks.md#incumbentjobfailed
          - exp_labels: {group: billing, severity: warning}
            exp_annotations:
              summary: The job of group billing has failed.
              description: >-
                Its last run did not succeed (failed = 1). Run "incumbent runs --group billing" to see the host and the
                result.
              runbook_url: docs/runbooks.md#incumbentjobfailed
      - alertname: IncumbentJobOverdue
        eval_time: 3m
        exp_alerts:
          - exp_labels: {group: cron, job_name: cleanup, severity: warning}
            exp_annotations:
              summary: The job cleanup of group cron is overdue.
              description: >-
                It hangs, or has not succeeded as often as its schedule requires (overdue = 1). Run "incumbent runs
                cleanup --group cron" to see its last runs, and "incumbent logs cleanup --group cron" to see the output.
              runbook_url: docs/runbooks.md#incumbentjoboverdue
          - exp_labels: {group: billing, severity: warning}
            exp_annotations:
              summary: The job of group billing is overdue.
              description: >-
                It hangs, or has not succeeded as often as --expect-every requires (overdue = 1). Run "incumbent runs
                --group billing" to see its last runs.
              runbook_url: docs/runbooks.md#incumbentjoboverdue

  - name: Unlike a "run --once" job, a crontab needs a standby
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="lost",state="no_standby"}
        values: _ 1x10
      - series: incumbent_group_standbys{group="lost"}
        values: 1 0x10
      - series: incumbent_job_failed{group="lost",job_name="backup"}
        values: 0x11
      - series: incumbent_group_state{group="lost-and-failed",state="degraded"}
        values: 1x11
      - series: incumbent_group_standbys{group="lost-and-failed"}
        values: 1 0x10
      - series: incumbent_job_failed{group="lost-and-failed",job_name="backup"}
        values: 1x11
      - series: incumbent_group_state{group="locked-out",state="paused"}
        values: 1x11
      - series: incumbent_standby_store_error{group="locked-out",store="redis",code="authentication"}
        values: 1x11
      - series: incumbent_job_failed{group="locked-out",job_name="backup"}
        values: 0x11
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="IncumbentNoTakeover",group="lost"}'
            value: 1
          - labels: '{alertname="IncumbentNoTakeover",group="lost-and-failed"}'
            value: 1
          - labels: '{alertname="IncumbentJobFailed",group="lost-and-failed"}'
            value: 1
          - labels: '{alertname="IncumbentNoTakeover",group="locked-out"}'
            value: 1

  - name: A degraded group fires unless its jobs are the only reason
    interval: 30s
    input_series:
      - series: incumbent_group_state{group="invalid-file",state="degraded"}
        values: 1x10
      - series: incumbent_job_failed{group="invalid-file",job_name="backup"}
        values: 0x10
      - series: incumbent_job_overdue{group="invalid-file",job_name="backup"}
        values: 0x10
      - series: incumbent_group_state{group="failed",state="degraded"}
        values: 1x10
      - series: incumbent_job_failed{group="failed",job_name="backup"}
        values: 1x10
      - series: incumbent_job_failed{group="failed",job_name="report"}
        values: 0x10
      - series: incumbent_group_standbys{group="failed"}
        values: 1x10
      - series: incumbent_group_degraded{group="failed"}
        values: 0x10
      - series: incumbent_group_state{group="invalid-and-failed",state="degraded"}
        values: 1x10
      - series: incumbent_group_degraded{group="invalid-and-failed"}
        values: 1x10
      - series: incumbent_job_failed{group="invalid-and-failed",job_name="backup"}
        values: 1x10
      - series: incumbent_group_state{group="overdue",state="degraded"}
        values: 1x10
      - series: incumbent_job_overdue{group="overdue",job_name="backup"}
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="IncumbentGroupDegraded",group="invalid-file"}'
            value: 1
          - labels: '{alertname="IncumbentJobFailed",group="failed"}'
            value: 1
          - labels: '{alertname="IncumbentGroupDegraded",group="invalid-and-failed"}'
            value: 1
          - labels: '{alertname="IncumbentJobFailed",group="invalid-and-failed"}'
            value: 1
          - labels: '{alertname="IncumbentJobOverdue",group="overdue"}'
            value: 1
