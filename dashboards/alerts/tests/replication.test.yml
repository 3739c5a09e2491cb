# Each alert fires on the fault, and stays inactive when the system is healthy or its state is unknown (a stale series).
rule_files: [../replication.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchReplicationLag
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="broken",member="db2:5432"}', values: "90x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="fine",member="db2:5432"}', values: "30x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="unknown",member="db2:5432"}', values: "90 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "warning", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: db2:5432 is 1m 30s behind its leader."
              cause: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              first_step: "Check whether the replica is running and its lag is falling. If its replay is paused or blocked, find out why before you resume it. Do not fail over to this replica."
              summary: "Replication lag exceeds the warning threshold."
  - name: QuorumwatchReplicationLagLong
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="broken",member="db2:5432"}', values: "3600x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="fine",member="db2:5432"}', values: "599x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="unknown",member="db2:5432"}', values: "3600 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "critical", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: db2:5432 is 1h 0m 0s behind its leader."
              first_step: "Check whether db2:5432 is running and its lag is falling. Make sure that the leader keeps the log that it needs, and do not fail over to it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
  - name: QuorumwatchReplicationHidden
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="broken",member="db1:5432",part="senders"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="broken",member="db2:5432",part="receiver"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="fine",member="db1:5432",part="history"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="unknown",member="db1:5432",part="senders"}', values: "1x9 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationHidden
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: the monitoring role lacks pg_monitor, so broken replication links and blocked commits may go undetected. Affected members: db1:5432, db2:5432."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden"
              first_step: "On the primary, grant pg_monitor to the monitoring role."
              summary: "PostgreSQL monitoring role lacks permission to see replication status."
  - name: QuorumwatchSlotLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "1x10"}
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSlotLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "critical", slot: "s", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: slot s on db1:5432 has lost WAL that it requires. The standby or subscriber that uses the slot must be rebuilt."
              first_step: "Find the standby or subscriber that uses slot s. Rebuild it, unless it can fetch the missing WAL from an archive."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotLost"
              summary: "WAL required by a PostgreSQL replication slot has been removed."
  - name: QuorumwatchSlotHoldsLog
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "21474836480x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "1024x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "21474836480 stale"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "0 stale"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="used",member="db1:5432",slot="s"}', values: "21474836480x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="used",member="db1:5432",slot="s"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchSlotHoldsLog
        eval_time: 6m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "warning", slot: "s", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: slot s on db1:5432 is not advancing and retains 21.47GB of WAL."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog"
              first_step: "Check the server's free disk space, and start or repair the slot's consumer. A consumer whose slot is dropped must be rebuilt."
              summary: "PostgreSQL replication slot is not advancing and retains WAL."
  - name: QuorumwatchSemiSyncFallback
    interval: 1m
    input_series:
      - {series: 'quorumwatch_mysql_semi_sync_active{system="mysql",target="broken",member="db1:3306"}', values: "0x10"}
      - {series: 'quorumwatch_leader_claim{system="mysql",target="broken",member="db1:3306"}', values: "1x10"}
      - {series: 'quorumwatch_member_up{system="mysql",target="broken",member="db1:3306",host="node-7"}', values: "1x10"}
      - {series: 'quorumwatch_mysql_semi_sync_active{system="mysql",target="fine",member="db1:3306"}', values: "1x10"}
      - {series: 'quorumwatch_mysql_semi_sync_active{system="mysql",target="fine",member="db2:3306"}', values: "0x10"}
      - {series: 'quorumwatch_leader_claim{system="mysql",target="fine",member="db2:3306"}', values: "0x10"}
      - {series: 'quorumwatch_mysql_semi_sync_active{system="mysql",target="unknown",member="db1:3306"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSemiSyncFallback
        eval_time: 6m
        exp_alerts:
          - exp_labels: {member: "db1:3306", severity: "warning", system: "mysql", target: "broken"}
            exp_annotations:
              description: "mysql broken: db1:3306 no longer waits for a replica to acknowledge its commits. If it fails now, its latest commits may be lost."
              host: node-7
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback"
              first_step: "Start or reconnect a semi-synchronous replica, and let it catch up before any failover."
              summary: "MySQL semi-synchronous replication has fallen back to asynchronous."
  - name: QuorumwatchReplicationLag with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",member="db2",target="strict",team="a"}', values: "10x40"}
      - {series: 'quorumwatch_threshold_replication_lag_seconds{system="postgres",member="db2",target="strict",team="a"}', values: "5x40"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",member="db2",target="lenient",team="a"}', values: "90x40"}
      - {series: 'quorumwatch_threshold_replication_lag_seconds{system="postgres",member="db2",target="lenient",team="a"}', values: "120x40"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2", severity: "warning", system: "postgres", target: "strict", team: "a"}
            exp_annotations:
              description: "postgres strict: db2 is 10s behind its leader."
              cause: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              first_step: "Check whether the replica is running and its lag is falling. If its replay is paused or blocked, find out why before you resume it. Do not fail over to this replica."
              summary: "Replication lag exceeds the warning threshold."
  - name: QuorumwatchReplicationLagLong with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",member="db2",target="strict",team="a"}', values: "90x40"}
      - {series: 'quorumwatch_threshold_replication_lag_critical_seconds{system="postgres",member="db2",target="strict",team="a"}', values: "60x40"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",member="db2",target="lenient",team="a"}', values: "900x40"}
      - {series: 'quorumwatch_threshold_replication_lag_critical_seconds{system="postgres",member="db2",target="lenient",team="a"}', values: "Inf Inf Inf"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db2", severity: "critical", system: "postgres", target: "strict", team: "a"}
            exp_annotations:
              description: "postgres strict: db2 is 1m 30s behind its leader."
              first_step: "Check whether db2 is running and its lag is falling. Make sure that the leader keeps the log that it needs, and do not fail over to it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
  - name: QuorumwatchSlotHoldsLog with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",member="db2",slot="s",target="strict",team="a"}', values: "2048x40"}
      - {series: 'quorumwatch_threshold_slot_retained_bytes{system="postgres",member="db2",slot="s",target="strict",team="a"}', values: "1024x40"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",member="db2",slot="s",target="lenient",team="a"}', values: "20000000000x40"}
      - {series: 'quorumwatch_threshold_slot_retained_bytes{system="postgres",member="db2",slot="s",target="lenient",team="a"}', values: "50000000000x40"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",member="db2",slot="s",target="strict",team="a"}', values: "0x40"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",member="db2",slot="s",target="lenient",team="a"}', values: "0x40"}
    alert_rule_test:
      - alertname: QuorumwatchSlotHoldsLog
        eval_time: 6m
        exp_alerts:
          - exp_labels: {member: "db2", severity: "warning", slot: "s", system: "postgres", target: "strict", team: "a"}
            exp_annotations:
              description: "postgres strict: slot s on db2 is not advancing and retains 2.048kB of WAL."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog"
              first_step: "Check the server's free disk space, and start or repair the slot's consumer. A consumer whose slot is dropped must be rebuilt."
              summary: "PostgreSQL replication slot is not advancing and retains WAL."
  - name: replication lag names an unreachable member and a lower bound
    interval: 15s
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="kafka",target="a",member="k2:9093"}', values: "700x10"}
      - {series: 'quorumwatch_replication_lag_is_lower_bound{system="kafka",target="a",member="k2:9093"}', values: "1x10"}
      - {series: 'quorumwatch_member_up{system="kafka",target="a",member="k2:9093"}', values: "0x10"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, system: kafka, target: a, member: "k2:9093"}
            exp_annotations:
              description: "kafka a: k2:9093 is unreachable, and is at least 11m 40s behind its leader."
              cause: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              first_step: "Check whether the replica is running and its lag is falling. If its replay is paused or blocked, find out why before you resume it. Do not fail over to this replica."
              summary: "Replication lag exceeds the warning threshold."
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, system: kafka, target: a, member: "k2:9093"}
            exp_annotations:
              description: "kafka a: k2:9093 is unreachable, and is at least 11m 40s behind its leader."
              first_step: "Check whether k2:9093 is running and its lag is falling. Make sure that the leader keeps the log that it needs, and do not fail over to it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
  - name: a slot that stops advancing is reported, unless a size is configured
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="stuck",member="a",slot="s"}', values: "1000x10"}
      - {series: 'quorumwatch_postgres_slot_stalled_seconds{system="postgres",target="stuck",member="a",slot="s"}', values: "0+60x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="stuck",member="a",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="advancing",member="a",slot="s"}', values: "1000x10"}
      - {series: 'quorumwatch_postgres_slot_stalled_seconds{system="postgres",target="advancing",member="a",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="advancing",member="a",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="sized",member="a",slot="s"}', values: "1000x10"}
      - {series: 'quorumwatch_postgres_slot_stalled_seconds{system="postgres",target="sized",member="a",slot="s"}', values: "0+60x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="sized",member="a",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_threshold_slot_retained_bytes{system="postgres",target="sized",member="a",slot="s"}', values: "5000x10"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{alertname="QuorumwatchSlotHoldsLog",target="stuck"}', value: 1}]
  - name: QuorumwatchSinglePointOfFailure
    interval: 1m
    input_series:
      - {series: 'quorumwatch_single_point_of_failure{system="etcd",target="broken",host="c",reason="earlier"}', values: "1x4 stale"}
      - {series: 'quorumwatch_single_point_of_failure{system="etcd",target="broken",host="b",reason="no quorum; add a voter"}', values: "_x5 1x15"}
      - {series: 'quorumwatch_single_point_of_failure{system="etcd",target="broken",host="a",reason="no quorum; add a voter"}', values: "_x5 1x15"}
      - {series: 'quorumwatch_single_point_of_failure{system="etcd",target="fine",host="a",reason="brief"}', values: "1x10 stale"}
      - {series: 'quorumwatch_single_point_of_failure{system="etcd",target="unknown",host="a",reason="brief"}', values: "1 stale"}
      - {series: 'quorumwatch_single_point_of_failure{system="redis",target="reported",host="a",reason="no failover"}', values: "1x20"}
      - {series: 'quorumwatch_problem{code="quorum_at_risk",system="redis",target="reported"}', values: "1x4 2x15"}
      - {series: 'quorumwatch_single_point_of_failure{system="redis",target="sharded",host="a",reason="no replica"}', values: "1x20"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",target="sharded",scope="0-5460"}', values: "0x20"}
    alert_rule_test:
      - {alertname: QuorumwatchSinglePointOfFailure, eval_time: 14m, exp_alerts: []}
      - alertname: QuorumwatchSinglePointOfFailure
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken would not survive the loss of a or b. Without a: no quorum; add a voter."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSinglePointOfFailure"
              first_step: "Check that the Hosts page matches the real machines. Add a member and let it catch up before you remove another."
              summary: "Cluster would not survive the loss of one host."
  - name: the page for a standby with paused replay names the pause
    interval: 30s
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="dump",member="db2"}', values: "700x2"}
      - {series: 'quorumwatch_postgres_replay_paused{system="postgres",target="dump",member="db2"}', values: "1x2"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: postgres, target: dump, member: db2}
            exp_annotations:
              description: "postgres dump: db2 is 11m 40s behind its leader, and its WAL replay is paused."
              first_step: "Check whether db2 is running and its lag is falling. Make sure that the leader keeps the log that it needs, and do not fail over to it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
  - name: a connected consumer that confirms nothing is reported only with a large backlog
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="quiet",member="a",slot="s"}', values: "70000000x10"}
      - {series: 'quorumwatch_postgres_slot_stalled_seconds{system="postgres",target="quiet",member="a",slot="s"}', values: "0+60x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="quiet",member="a",slot="s"}', values: "1x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="large",member="a",slot="s"}', values: "2000000000x10"}
      - {series: 'quorumwatch_postgres_slot_stalled_seconds{system="postgres",target="large",member="a",slot="s"}', values: "0+60x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="large",member="a",slot="s"}', values: "1x10"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{alertname="QuorumwatchSlotHoldsLog",target="large"}', value: 1}]
  - name: a lagging replica is named with its host
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="mongodb",target="t",member="10.0.0.2:27017"}', values: "90x10"}
      - {series: 'quorumwatch_member_up{system="mongodb",target="t",member="10.0.0.2:27017",host="db-2"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "10.0.0.2:27017", severity: "warning", system: "mongodb", target: "t"}
            exp_annotations:
              description: "mongodb t: 10.0.0.2:27017 on db-2 is 1m 30s behind its leader."
              cause: ""
              first_step: "Check whether the replica is running and its lag is falling. If its replay is paused or blocked, find out why before you resume it. Do not fail over to this replica."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              summary: "Replication lag exceeds the warning threshold."
