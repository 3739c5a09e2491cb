# With the write check, QuorumwatchWritesFailing and a slower alert for the same outage page once: the first to fire hides the other.
rule_files: [../daemon.rules.yml, ../databases.rules.yml, ../leadership.rules.yml, ../replication.rules.yml, ../service.rules.yml]
evaluation_interval: 5s
tests:
  - name: QuorumwatchQuorumLost
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="early",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="early",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="early"}', values: "-1x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="etcd",target="early",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="late",operation="write"}', values: "_x16 3+5x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="late",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="late"}', values: "-1x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="etcd",target="late",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="unchecked",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="unchecked",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="unchecked"}', values: "-1x36"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="early"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",severity="critical",target="late"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",severity="critical",target="unchecked"}', value: 1}
  - name: QuorumwatchNoMajority
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="mysql",target="early",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="mysql",target="early",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="mysql",target="early"}', values: "0x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="mysql",target="early",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="mysql",target="late",operation="write"}', values: "_x16 3+5x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="mysql",target="late",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="mysql",target="late"}', values: "0x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="mysql",target="late",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="mysql",target="unchecked",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="mysql",target="unchecked",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="mysql",target="unchecked"}', values: "0x36"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="early"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoMajority",severity="critical",target="late"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoMajority",severity="critical",target="unchecked"}', value: 1}
  - name: QuorumwatchSlotsUnserved
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="redis",target="early",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="redis",target="early",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="redis",target="early"}', values: "9x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="redis",target="early",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="redis",target="late",operation="write"}', values: "_x16 3+5x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="redis",target="late",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="redis",target="late"}', values: "9x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="redis",target="late",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="redis",target="unchecked",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="redis",target="unchecked",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="redis",target="unchecked"}', values: "9x36"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="early"}', value: 1}
          - {labels: '{alertname="QuorumwatchSlotsUnserved",severity="critical",target="late"}', value: 1}
          - {labels: '{alertname="QuorumwatchSlotsUnserved",severity="critical",target="unchecked"}', value: 1}
  - name: QuorumwatchCommitsHang
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="postgres",target="early",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="postgres",target="early",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_postgres_commits_hanging{instance="a",system="postgres",target="early"}', values: "1x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="postgres",target="early",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="postgres",target="late",operation="write"}', values: "_x16 3+5x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="postgres",target="late",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_postgres_commits_hanging{instance="a",system="postgres",target="late"}', values: "1x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="postgres",target="late",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="postgres",target="unchecked",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="postgres",target="unchecked",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_postgres_commits_hanging{instance="a",system="postgres",target="unchecked"}', values: "1x36"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="early"}', value: 1}
          - {labels: '{alertname="QuorumwatchCommitsHang",severity="critical",target="late"}', value: 1}
          - {labels: '{alertname="QuorumwatchCommitsHang",severity="critical",target="unchecked"}', value: 1}
  - name: QuorumwatchTargetDown
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="checked",operation="write"}', values: "3+5x36"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="checked",operation="write"}', values: "8x36"}
      - {series: 'quorumwatch_service_checked{instance="a",system="etcd",target="checked",operation="write"}', values: "1x36"}
      - {series: 'quorumwatch_probe_success{instance="a",system="etcd",target="checked"}', values: "0x36"}
      - {series: 'quorumwatch_probe_success{instance="a",system="etcd",target="unchecked"}', values: "0x36"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",target="checked"}', value: 1}
          - {labels: '{alertname="QuorumwatchTargetDown",target="unchecked"}', value: 1}
  - name: The page stays while the check pauses for a lost leader, until QuorumwatchNoLeader fires
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "3+5x5 stale"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "8x5 stale"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="t"}', values: "0x5 5+5x30"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{instance="a",system="etcd",target="t"}', values: "80x36"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100s
        exp_samples: [{labels: '{alertname="QuorumwatchWritesFailing"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="QuorumwatchNoLeader"}', value: 1}]
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 100s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, operation: write}
            exp_annotations:
              cause: ""
              description: "etcd t: writes have been failing for at least 28s."
              first_step: "Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and stop the old primary before any failover."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
  - name: A quorum that returns for moments pages, unless QuorumwatchQuorumLost already has
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_checked{instance="a",system="nats",target="flapping",operation="write"}', values: "1x24"}
      - {series: 'quorumwatch_service_up{instance="a",system="nats",target="flapping",operation="write"}', values: "1 0x23"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="nats",target="flapping"}', values: "1 -1x3 0 -1x3 0 -1x3 0 -1x8"}
      - {series: 'quorumwatch_service_checked{instance="a",system="nats",target="lost",operation="write"}', values: "1x24"}
      - {series: 'quorumwatch_service_up{instance="a",system="nats",target="lost",operation="write"}', values: "1 0x23"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="nats",target="lost"}', values: "1 -1 0 -1x21"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 110s
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",target="flapping"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",target="lost"}', value: 1}
