# Each alert fires on the fault, and stays inactive when the system is healthy or another alert covers the fault.
rule_files: [../service.rules.yml]
evaluation_interval: 5s
tests:
  - name: An outage of writes pages after its limit, and for 30 s after it ends
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="refused",operation="write"}', values: "3+5x8 stale"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="refused",operation="write"}', values: "8x8 stale"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="refused",member="n1",operation="write",reason="no space left on device"}', values: "1x8 stale"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="failover",operation="write"}', values: "3+5x6 stale"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="failover",operation="write"}', values: "38x6 stale"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="fine",member="n1",operation="write"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 5s
        exp_alerts: []
      - alertname: QuorumwatchWritesFailing
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: refused, operation: write}
            exp_annotations:
              cause: ""
              description: "etcd refused: writes have been failing for at least 13s. n1: no space left on device."
              first_step: "Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and stop the old primary before any failover."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="refused"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="refused"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m5s
        exp_samples: []
  - name: Several daemons raise one page for writes, with each reason and cause once
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write",node="x",pod="p"}', values: "20x5"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write",node="x",pod="p"}', values: "8x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="b",system="etcd",target="t",operation="write"}', values: "90x5"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="b",system="etcd",target="t",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_service_up{instance="c",system="etcd",target="t",member="n1",operation="write"}', values: "1x5"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n2",operation="write",reason="timed out"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n1",operation="write",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="b",system="etcd",target="t",member="n1",operation="write",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n3",operation="read",reason="another operation"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="other",member="n4",operation="write",reason="another target"}', values: "1x20"}
      - {series: 'quorumwatch_cause_of_damage_info{instance="a",system="etcd",target="t",cause="bad_path",reason="The path to h1 loses packets."}', values: "1x5"}
      - {series: 'quorumwatch_cause_of_damage_info{instance="b",system="etcd",target="t",cause="bad_path",reason="The path to h1 loses packets."}', values: "1x5"}
      - {series: 'quorumwatch_cause_info{instance="a",system="etcd",target="t",cause="clock_skewed",reason="The clock of h2 is skewed."}', values: "1x5"}
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, operation: write}
            exp_annotations:
              cause: "The path to h1 loses packets. "
              description: "etcd t: writes have been failing for at least 1m 30s. n1: disk full. n2: timed out."
              first_step: "Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and stop the old primary before any failover."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
  - name: The page for writes continues while a restarted daemon counts up to the limit again
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "60x2 stale _ 1+5x14"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "48x2 stale _ 48x14"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 55s
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="t"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m10s
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="t"}', value: 1}
  - name: An outage of writes that another page covers is not raised again
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="leader_absent_seconds"}', values: "5x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="quorum_failures_tolerated"}', values: "-1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="mysql_primary_components",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="mysql_primary_components",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="etcd",target="mysql_primary_components"}', values: "0x20"}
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
  - name: Healthy values, a single scope and another daemon's view do not hide an outage of writes
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="t"}', values: "0x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="t"}', values: "0x20"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="etcd",target="t"}', values: "1x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="t",alarm="CORRUPT",member="n1"}', values: "0x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="t",scope="lock"}', values: "60x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="t",scope="shard"}', values: "-1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="b",system="etcd",target="t"}', values: "60x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="t"}', value: 1}
  - name: A spare member that fails writes is one warning after 5 minutes
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="t",member="n1",operation="write"}', values: "0x7 1x3"}
      - {series: 'quorumwatch_service_up{instance="b",system="etcd",target="t",member="n1",operation="write"}', values: "0x7 1x3"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n1",operation="write",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="t",member="n2",operation="write"}', values: "1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="brief",member="n1",operation="write"}', values: "0x3 1x7"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="skewed",member="n1",operation="write"}', values: "0x7 1x3"}
      - {series: 'quorumwatch:folded:warning{instance="a",system="etcd",target="skewed",member="n1",cause="clock_skewed",kind="clock"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 4m55s
        exp_alerts: []
      - alertname: QuorumwatchWritesFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: t, member: n1, operation: write}
            exp_annotations:
              summary: "A member cannot write, but other members serve the clients."
              description: "etcd t: n1 has been unable to write, constantly or repeatedly, for more than 5 minutes: disk full."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
          - exp_labels: {severity: warning, system: etcd, target: skewed, member: n1, operation: write}
            exp_annotations:
              summary: "A member cannot write, but other members serve the clients."
              description: "etcd skewed: n1 has been unable to write, constantly or repeatedly, for more than 5 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
      - alertname: QuorumwatchWritesFailing
        eval_time: 8m
        exp_alerts: []
  - name: A member that fails writes is no warning if another alert covers it
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="leader_absent_seconds",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="leader_absent_seconds"}', values: "5x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="quorum_failures_tolerated",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="quorum_failures_tolerated"}', values: "-1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="member_serving",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_member_serving{instance="a",system="etcd",target="member_serving",member="n1"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="explained",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch:folded:warning{instance="a",system="etcd",target="explained",member="n1",cause="host_partitioned",kind="redundancy"}', values: "1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="alarm_active",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="alarm_active",alarm="NOSPACE",member="n2"}', values: "1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="outage",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="outage",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="outage",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="peer",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_member_serving{instance="a",system="etcd",target="peer",member="n2"}', values: "0x10"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="outage"}', value: 1}
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="warning",target="peer"}', value: 1}
  - name: An outage of reads pages after its limit, and for 30 s after it ends
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="refused",operation="read"}', values: "3+5x8 stale"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="refused",operation="read"}', values: "8x8 stale"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="refused",member="n1",operation="read",reason="no space left on device"}', values: "1x8 stale"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="failover",operation="read"}', values: "3+5x6 stale"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="failover",operation="read"}', values: "38x6 stale"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="fine",member="n1",operation="read"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchReadsFailing
        eval_time: 5s
        exp_alerts: []
      - alertname: QuorumwatchReadsFailing
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: refused, operation: read}
            exp_annotations:
              cause: ""
              description: "etcd refused: reads have been failing for at least 13s. n1: no space left on device."
              first_step: "Check the log of the failing member and its connections to the others. Do not restart a server that is loading its data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
              summary: "The cluster responds, but reads fail."
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="refused"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="refused"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m5s
        exp_samples: []
  - name: Several daemons raise one page for reads, with each reason and cause once
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="read",node="x",pod="p"}', values: "20x5"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="read",node="x",pod="p"}', values: "8x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="b",system="etcd",target="t",operation="read"}', values: "90x5"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="b",system="etcd",target="t",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_service_up{instance="c",system="etcd",target="t",member="n1",operation="read"}', values: "1x5"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n2",operation="read",reason="timed out"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n1",operation="read",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="b",system="etcd",target="t",member="n1",operation="read",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n3",operation="write",reason="another operation"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="other",member="n4",operation="read",reason="another target"}', values: "1x20"}
      - {series: 'quorumwatch_cause_info{instance="a",system="etcd",target="t",cause="bad_path",reason="The path to h1 loses packets."}', values: "1x5"}
      - {series: 'quorumwatch_cause_info{instance="b",system="etcd",target="t",cause="bad_path",reason="The path to h1 loses packets."}', values: "1x5"}
      - {series: 'quorumwatch_cause_info{instance="a",system="etcd",target="t",cause="clock_skewed",reason="The clock of h2 is skewed."}', values: "1x5"}
    alert_rule_test:
      - alertname: QuorumwatchReadsFailing
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, operation: read}
            exp_annotations:
              cause: "The path to h1 loses packets. "
              description: "etcd t: reads have been failing for at least 1m 30s. n1: disk full. n2: timed out."
              first_step: "Check the log of the failing member and its connections to the others. Do not restart a server that is loading its data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
              summary: "The cluster responds, but reads fail."
  - name: The page for reads continues while a restarted daemon counts up to the limit again
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="read"}', values: "60x2 stale _ 1+5x14"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="read"}', values: "48x2 stale _ 48x14"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 55s
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="t"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m10s
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="t"}', value: 1}
  - name: An outage of reads that another page covers is not raised again
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="leader_absent_seconds",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="leader_absent_seconds"}', values: "5x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="quorum_failures_tolerated",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="quorum_failures_tolerated"}', values: "-1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="mysql_primary_components",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="mysql_primary_components",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="etcd",target="mysql_primary_components"}', values: "0x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="slots_unserved",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="slots_unserved",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="etcd",target="slots_unserved"}', values: "9x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="shards_leaderless",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="shards_leaderless",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_shards_leaderless{instance="a",system="etcd",target="shards_leaderless"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="kafka_partitions_leaderless",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="kafka_partitions_leaderless",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_kafka_partitions_leaderless{instance="a",system="etcd",target="kafka_partitions_leaderless"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="alarm_active",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="alarm_active",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="alarm_active",alarm="CORRUPT",member="n1"}', values: "1x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="nospace",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="nospace",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="nospace",alarm="NOSPACE",member="n1"}', values: "1x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="nospace"}', value: 1}
  - name: Healthy values, a single scope and another daemon's view do not hide an outage of reads
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="t"}', values: "0x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="t"}', values: "0x20"}
      - {series: 'quorumwatch_mysql_primary_components{instance="a",system="etcd",target="t"}', values: "1x20"}
      - {series: 'quorumwatch_alarm_active{instance="a",system="etcd",target="t",alarm="CORRUPT",member="n1"}', values: "0x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="t",scope="lock"}', values: "60x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="t",scope="shard"}', values: "-1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="b",system="etcd",target="t"}', values: "60x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="t"}', value: 1}
  - name: A spare member that fails reads is one warning after 5 minutes
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="t",member="n1",operation="read"}', values: "0x7 1x3"}
      - {series: 'quorumwatch_service_up{instance="b",system="etcd",target="t",member="n1",operation="read"}', values: "0x7 1x3"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n1",operation="read",reason="disk full"}', values: "1x20"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="t",member="n2",operation="read"}', values: "1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="brief",member="n1",operation="read"}', values: "0x3 1x7"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="skewed",member="n1",operation="read"}', values: "0x7 1x3"}
      - {series: 'quorumwatch:folded:warning{instance="a",system="etcd",target="skewed",member="n1",cause="clock_skewed",kind="clock"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchReadsFailing
        eval_time: 4m55s
        exp_alerts: []
      - alertname: QuorumwatchReadsFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: t, member: n1, operation: read}
            exp_annotations:
              summary: "A member cannot serve reads, but other members can."
              description: "etcd t: reads through n1 have been failing, constantly or repeatedly, for more than 5 minutes: disk full."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
          - exp_labels: {severity: warning, system: etcd, target: skewed, member: n1, operation: read}
            exp_annotations:
              summary: "A member cannot serve reads, but other members can."
              description: "etcd skewed: reads through n1 have been failing, constantly or repeatedly, for more than 5 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
      - alertname: QuorumwatchReadsFailing
        eval_time: 8m
        exp_alerts: []
  - name: A member that fails reads is no warning if another alert covers it
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="leader_absent_seconds",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_leader_absent_seconds{instance="a",system="etcd",target="leader_absent_seconds"}', values: "5x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="quorum_failures_tolerated",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="etcd",target="quorum_failures_tolerated"}', values: "-1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="member_serving",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_member_serving{instance="a",system="etcd",target="member_serving",member="n1"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="explained",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch:folded:warning{instance="a",system="etcd",target="explained",member="n1",cause="host_partitioned",kind="redundancy"}', values: "1x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="slots_unserved",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_slots_unserved{instance="a",system="etcd",target="slots_unserved"}', values: "9x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="replication_link_up",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_replication_link_up{instance="a",system="etcd",target="replication_link_up",member="n1"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="outage",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="outage",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="outage",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="peer",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_member_serving{instance="a",system="etcd",target="peer",member="n2"}', values: "0x10"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="critical",target="outage"}', value: 1}
          - {labels: '{alertname="QuorumwatchReadsFailing",severity="warning",target="peer"}', value: 1}
  - name: With the write check, hanging commits do not delay the page, and the page names them
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_service_checked{instance="a",system="etcd",target="t",operation="write"}', values: "1x20"}
      - {series: 'quorumwatch_commits_hanging{instance="a",system="etcd",target="t"}', values: "1x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",member="n1",operation="write",reason="timed out"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 5s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, operation: write}
            exp_annotations:
              cause: ""
              description: "etcd t: writes have been failing for at least 1m 0s. n1: timed out. Commits are waiting for replicas."
              first_step: "Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and stop the old primary before any failover."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
  - name: A reason that belongs to no member is shown alone
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_service_failure_info{instance="a",system="etcd",target="t",operation="write",reason="timed out"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchWritesFailing
        eval_time: 5s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, operation: write}
            exp_annotations:
              cause: ""
              description: "etcd t: writes have been failing for at least 1m 0s. timed out."
              first_step: "Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and stop the old primary before any failover."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
  - name: A lost Sentinel quorum does not hide an outage of writes
    interval: 5s
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="redis",target="t",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="redis",target="t",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{instance="a",system="redis",target="t"}', values: "-1x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="t"}', value: 1}
  - name: A failure of both operations is one alert
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="all",operation="write"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="all",operation="write"}', values: "8x20"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="all",operation="read"}', values: "60x20"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="all",operation="read"}', values: "8x20"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="all",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="all",member="n1",operation="read"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="spare",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="spare",member="n1",operation="read"}', values: "0x10"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="critical",target="all"}', value: 1}
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="warning",target="spare"}', value: 1}
  - name: A member's warning does not shorten the limit of a later outage
    interval: 1m
    input_series:
      - {series: 'quorumwatch_service_up{instance="a",system="etcd",target="t",member="n1",operation="write"}', values: "0x10"}
      - {series: 'quorumwatch_service_outage_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "_x7 3x3"}
      - {series: 'quorumwatch_service_outage_limit_seconds{instance="a",system="etcd",target="t",operation="write"}', values: "_x7 38x3"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorumwatchWritesFailing",severity="warning",target="t"}', value: 1}
      - expr: count by (alertname, severity, target) (ALERTS{alertstate="firing"})
        eval_time: 8m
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
          - exp_labels: {severity: warning, system: etcd, target: slow}
            exp_annotations:
              cause: ""
              description: "etcd slow: for 4 minutes, at least a third of the checks have taken longer than 400 ms. A write through n1 takes 500ms. A read through n2 takes 800ms. The leader is n1. Check the members' disk latency and CPU, and the network between them."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchServiceSlow"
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
          - exp_labels: {severity: warning, system: etcd, target: loop, member: n1}
            exp_annotations:
              description: "etcd loop: n1 restarted 3 times within 20 minutes. The latest restart was within the last 2 min. Its log shows why it stopped."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberRestarting"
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
          - {labels: '{alertname="QuorumwatchMemberRestarting",severity="warning",system="etcd",target="backoff",member="n1"}', value: 0}
  - name: Two restarts soon after the daemon starts are no warning
    interval: 15s
    input_series:
      - {series: 'quorumwatch_member_restarts_total{instance="a",system="etcd",target="t",member="n1"}', values: "0 1 2x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, target) (ALERTS)
        eval_time: 4m
        exp_samples: []
  - name: A reset is one page that names the reason and the scope
    interval: 5s
    input_series:
      - {series: 'quorumwatch_cluster_reset{instance="a",system="etcd",target="new",reason="identity"}', values: "1x5 stale"}
      - {series: 'quorumwatch_cluster_reset{instance="b",system="etcd",target="new",reason="identity"}', values: "1x5 stale"}
      - {series: 'quorumwatch_cluster_reset{instance="a",system="etcd",target="short",reason="log",scope="shard1"}', values: "1x5 stale"}
    alert_rule_test:
      - alertname: QuorumwatchClusterReset
        eval_time: 5s
        exp_alerts: []
      - alertname: QuorumwatchClusterReset
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: new, reason: identity}
            exp_annotations:
              description: "etcd new: the members report a different cluster identity than before. Unless the cluster was rebuilt or restored on purpose, its data is missing."
              first_step: "Unless the reset was intended, stop the applications that write to the cluster, and pause the jobs that overwrite or expire backups. Copy the old data directories before you start a server on them."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterReset"
              summary: "The cluster has a new identity or has lost its log."
          - exp_labels: {severity: critical, system: etcd, target: short, reason: log, scope: shard1}
            exp_annotations:
              description: "etcd short shard1: the cluster's log is less than half as long as before. Unless the cluster was rebuilt or restored on purpose, its data is missing."
              first_step: "Unless the reset was intended, stop the applications that write to the cluster, and pause the jobs that overwrite or expire backups. Copy the old data directories before you start a server on them."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterReset"
              summary: "The cluster has a new identity or has lost its log."
      - alertname: QuorumwatchClusterReset
        eval_time: 30s
        exp_alerts: []
  - name: A diverged member is one page after a minute
    interval: 5s
    input_series:
      - {series: 'quorumwatch_member_diverged{instance="a",system="etcd",target="t",member="n1"}', values: "1x14 0x5"}
      - {series: 'quorumwatch_member_diverged{instance="b",system="etcd",target="t",member="n1"}', values: "1x14 0x5"}
      - {series: 'quorumwatch_member_diverged{instance="c",system="etcd",target="t",member="n1"}', values: "0x20"}
      - {series: 'quorumwatch_member_diverged{instance="a",system="etcd",target="t",member="n2"}', values: "0x20"}
      - {series: 'quorumwatch_member_diverged{instance="a",system="etcd",target="brief",member="n1"}', values: "1x5 0x15"}
    alert_rule_test:
      - alertname: QuorumwatchMemberDiverged
        eval_time: 55s
        exp_alerts: []
      - alertname: QuorumwatchMemberDiverged
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: t, member: n1}
            exp_annotations:
              description: "etcd t: n1 has applied the same log as its peers, but its revision differs from theirs. Clients get different results depending on the member that they use."
              first_step: "Check that the other members agree with each other and form a quorum without n1. Save a snapshot from one of them before you remove any member."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberDiverged"
              summary: "A member holds different data than its peers."
      - alertname: QuorumwatchMemberDiverged
        eval_time: 1m15s
        exp_alerts: []
