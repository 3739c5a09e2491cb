# Each alert fires on the fault, and stays inactive when the system is healthy or another alert covers the fault.
rule_files: [../service.rules.yml]
evaluation_interval: 5s
tests:
  - name: An outage of writes that another page covers is not raised again
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="leader_absent_seconds"}', values: "5x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="quorum_failures_tolerated"}', values: "-1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="slots_unserved",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="slots_unserved",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="etcd",target="slots_unserved"}', values: "9x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="shards_leaderless",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="shards_leaderless",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_shards_leaderless{instance="a",system="etcd",target="shards_leaderless"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="kafka_partitions_leaderless",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="kafka_partitions_leaderless",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_kafka_partitions_leaderless{instance="a",system="etcd",target="kafka_partitions_leaderless"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="alarm_active",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="alarm_active",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="alarm_active",alarm="CORRUPT",member="n1"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="kafka_partitions_under_min_isr",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="kafka_partitions_under_min_isr",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_kafka_partitions_under_min_isr{instance="a",system="etcd",target="kafka_partitions_under_min_isr"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="commits_hanging",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="commits_hanging",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_commits_hanging{instance="a",system="etcd",target="commits_hanging"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="postgres_commits_hanging",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="postgres_commits_hanging",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_postgres_commits_hanging{instance="a",system="etcd",target="postgres_commits_hanging"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="mysql_commits_hanging",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="mysql_commits_hanging",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_mysql_commits_hanging{instance="a",system="etcd",target="mysql_commits_hanging"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="nospace",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="nospace",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="nospace",alarm="NOSPACE",member="n1"}', values: "1x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
  - name: Slow checks are one warning for the target, unless they are rare, the daemon is far away or a cause explains them
    interval: 15s
    input_series:
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="slow",member="n1",operation="write"}', values: "0.5x23 0.01x20"}
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="slow",member="n2",operation="read"}', values: "0.8x23 0.01x20"}
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="slow",member="n3",operation="read"}', values: "0.01x44"}
      - {series: 'quorumwatch_leader_claim{instance="a",system="etcd",target="slow",member="n1"}', values: "1x44"}
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="rare",member="n1",operation="write"}', values: "0.01x4 2 0.01x4 2 0.01x4 2 0.01x4 2 0.01x4"}
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="far",member="n1",operation="write"}', values: "0.5x44"}
      - {series: 'quorumwatch_rtt_seconds{instance="a",system="etcd",target="far",member="n1",method="http"}', values: "0.25x44"}
      - {series: 'quorumwatch_service_duration_seconds{instance="a",system="etcd",target="explained",member="n1",operation="write"}', values: "0.5x44"}
      - {series: 'quorumwatch:folded:warning{instance="a",system="etcd",target="explained",member="n1",kind="latency",cause="link_fault",host="h"}', values: "0+15x44"}
    alert_rule_test:
      - {alertname: QuorumwatchServiceSlow, eval_time: 3m, exp_alerts: []}
      - alertname: QuorumwatchServiceSlow
        eval_time: 5m30s
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: slow, fault: "etcd slow: warnings"}
            exp_annotations:
              cause: ""
              description: "etcd slow: the cluster is slow. For 4 minutes, at least a third of quorumwatch's test requests have taken longer than 400ms. A write through n1 takes 500ms. The leader is n1. A read through n2 takes 800ms."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchServiceSlow"
              first_step: "Check the members' disk latency and CPU, and the network between them."
              summary: "The cluster serves reads or writes slowly."
      - {alertname: QuorumwatchServiceSlow, eval_time: 7m30s, exp_alerts: []}
  - name: Three restarts within 20 minutes are one warning, and two are none
    interval: 15s
    input_series:
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="loop",member="n1"}', values: "0x99 1x19 2x19 3x200"}
      - {series: 'quorumwatch_member_restarts_total{instance="b",system="etcd",target="loop",member="n1"}', values: "0x99 1x19 2x19 3x200"}
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="rollback",member="n1"}', values: "0x99 1x19 2x220"}
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="rare",member="n1"}', values: "0x99 1x43 2x43 3x43 4x110"}
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="daemon_restarted",member="n1"}', values: "7x99 0x240"}
    alert_rule_test:
      - alertname: QuorumwatchMemberRestarting
        eval_time: 34m
        exp_alerts: []
      - alertname: QuorumwatchMemberRestarting
        eval_time: 36m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: loop, member: n1, fault: "etcd loop: warnings"}
            exp_annotations:
              description: "etcd loop: n1 restarted 3 times within 20 minutes. The latest restart was within the last 2 minutes."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberRestarting"
              first_step: "Read the member's log before its latest start, and check the kernel log for out-of-memory kills."
              summary: "A member restarted repeatedly."
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 59m
        exp_samples:
          - {labels: '{alertname="QuorumwatchMemberRestarting",severity="warning",target="loop"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 61m
        exp_samples: []
  - name: A rapid crash loop resolves soon after it has ended, but not while its backoff grows
    interval: 10s
    input_series:
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="ended",member="n1"}', values: "0x5 1x3 2x3 3x3 4x3 5x100"}
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="backoff",member="n1"}', values: "0x5 1 2x1 3x3 4x7 5x15 6x29 7x29 8x29"}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="QuorumwatchMemberRestarting"})
        eval_time: 5m
        exp_samples:
          - {labels: '{target="ended"}', value: 1}
          - {labels: '{target="backoff"}', value: 1}
      - expr: count by (target) (ALERTS{alertname="QuorumwatchMemberRestarting"})
        eval_time: 5m30s
        exp_samples:
          - {labels: '{target="backoff"}', value: 1}
      - expr: changes(ALERTS_FOR_STATE{alertname="QuorumwatchMemberRestarting", target="backoff"}[20m])
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorumwatchMemberRestarting",fault="etcd backoff: warnings",severity="warning",system="etcd",target="backoff",member="n1"}', value: 0}
  - name: Two restarts soon after the daemon starts are no warning
    interval: 15s
    input_series:
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="t",member="n1"}', values: "0 1 2x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS)
        eval_time: 4m
        exp_samples: []
  - name: a page does not end the warning about headroom
    interval: 1m
    input_series:
      - {series: 'quorumwatch_headroom_ratio{system="etcd",target="t",member="a",resource="quota"}', values: "0.08x6 0x4 0.9x3"}
      - {series: 'quorumwatch_problem{system="etcd",target="t",code="alarm_active"}', values: "_x7 2x8"}
    promql_expr_test:
      - expr: count(ALERTS{alertname="QuorumwatchHeadroomLow", alertstate="firing"})
        eval_time: 11m
        exp_samples: [{labels: "{}", value: 1}]
      - expr: count(ALERTS{alertname="QuorumwatchHeadroomLow"})
        eval_time: 13m
        exp_samples: []
  - name: QuorumwatchHeadroomLow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_headroom_ratio{system="postgres",target="low",member="a",resource="transaction_ids",instance="1"}', values: "0.08x6 0.9"}
      - {series: 'quorumwatch_headroom_ratio{system="postgres",target="low",member="a",resource="transaction_ids",instance="2"}', values: "0.09x6 0.9"}
      - {series: 'quorumwatch_headroom_ratio{system="host",target="local",member="db-1",resource="disk",name="/data"}', values: "0.05x6 0.5"}
      - {series: 'quorumwatch_headroom_ratio{system="redis",target="fine",member="a",resource="connections"}', values: "0.1x7"}
      - {series: 'quorumwatch_headroom_ratio{system="redis",target="peak",member="a",resource="connections"}', values: "0.5 0.5 0.01x3 0.5 0.5"}
      - {series: 'quorumwatch_headroom_ratio{system="etcd",target="full",member="a",resource="quota"}', values: "0x7"}
      - {series: 'quorumwatch_problem{system="etcd",target="full",code="alarm_active"}', values: "2x7"}
      - {series: 'quorumwatch_headroom_ratio{system="mysql",target="full",member="a",resource="connections"}', values: "0x7"}
      - {series: 'quorumwatch_problem{system="mysql",target="full",member="a",code="member_reads_failing"}', values: "2x7"}
      - {series: 'quorumwatch_headroom_ratio{system="host",target="local",member="db-2",resource="disk",name="/"}', values: "0x7"}
      - {series: 'quorumwatch_problem{host="db-2",code="disk_fault"}', values: "2x7"}
    alert_rule_test:
      - {alertname: QuorumwatchHeadroomLow, eval_time: 4m, exp_alerts: []}
      - alertname: QuorumwatchHeadroomLow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: postgres, target: low, member: a, resource: transaction_ids, fault: "postgres low: warnings"}
            exp_annotations:
              description: "postgres low: a has only 8% of its transaction IDs left. Requests fail when the limit is reached."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHeadroomLow"
              first_step: "Find the old transaction or replication slot that holds back VACUUM, and then vacuum the oldest tables."
              summary: "A member is close to a hard limit."
          - exp_labels: {severity: warning, system: host, target: local, member: db-1, resource: disk, name: /data, fault: "host local: warnings"}
            exp_annotations:
              description: "host local: db-1 has only 5% of its disk space in \"/data\" left. Requests fail when the limit is reached."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHeadroomLow"
              first_step: "Find out what fills the disk, and extend the file system. Never delete a server's data or log files manually."
              summary: "A member is close to a hard limit."
      - {alertname: QuorumwatchHeadroomLow, eval_time: 7m, exp_alerts: []}
