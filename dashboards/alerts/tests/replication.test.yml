# An alert that reads quorumwatch_problem fires while that gauge is 2, with the labels and the texts of its own subject. The daemon's tests
# cover its threshold and its wait. Each other alert fires on the fault, and stays inactive when the system is healthy or its state is
# unknown (a stale series).
rule_files: [../replication.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchReplicationLag
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="replication_lag",system="redis",target="broken",scope="0-5460",member="b:6379",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="replication_lag",system="redis",target="broken",scope="0-5460",member="b:6379",team="a",instance="a:10979",node="n",pod="p",precision="about",text="b:6379 is more than 30 s behind its leader.",first_step="Check whether the lag is falling."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="replication_lag",system="redis",target="broken",scope="5461-10922",member="b:6379",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="replication_lag",system="redis",target="broken",scope="5461-10922",member="b:6379",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
      - {series: 'quorumwatch_member_up{system="redis",target="broken",member="b:6379",host="h"}', values: "1x2"}
      - {series: 'quorumwatch_cause_info{system="redis",target="broken",cause="disk_fault",host="h",reason="A disk of host h is full."}', values: "1x2"}
      - {series: 'quorumwatch_cause_info{system="redis",target="broken",cause="disk_fault",host="g",reason="A disk of host g is full."}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchReplicationLag, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchReplicationLag
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "b:6379", scope: "0-5460", severity: "warning", system: "redis", target: "broken", team: "a", fault: "redis broken: warnings"}
            exp_annotations:
              cause: "A disk of host h is full. "
              description: "redis broken 0-5460: b:6379 is more than 30 s behind its leader."
              first_step: "Check whether the lag is falling."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              summary: "Replication lag exceeds the warning threshold."
      - {alertname: QuorumwatchReplicationLag, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchReplicationLagLong
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="replication_lag_long",system="postgres",target="broken",member="db2:5432",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="replication_lag_long",system="postgres",target="broken",member="db2:5432",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="db2:5432 is more than 10 min behind its leader.",first_step="Check whether the lag is falling."}', values: "3600x1 stale"}
      - {series: 'quorumwatch_problem{code="replication_lag_long",system="postgres",target="broken",member="db3:5432",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="replication_lag_long",system="postgres",target="broken",member="db3:5432",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "7200x2"}
    alert_rule_test:
      - {alertname: QuorumwatchReplicationLagLong, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "critical", system: "postgres", target: "broken", team: "a", fault: "postgres broken: replication lag"}
            exp_annotations:
              description: "postgres broken: db2:5432 is more than 10 min behind its leader."
              first_step: "Check whether the lag is falling."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
      - {alertname: QuorumwatchReplicationLagLong, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchSlotLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="slot_lost",system="postgres",target="broken",member="db1:5432",slot="s",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="slot_lost",system="postgres",target="broken",member="db1:5432",slot="s",team="a",instance="a:10979",node="n",pod="p",text="slot s on db1:5432 has been invalidated.",first_step="Find the standby or subscriber that uses slot s."}', values: "30x1 stale"}
      - {series: 'quorumwatch_problem{code="slot_lost",system="postgres",target="broken",member="db1:5432",slot="t",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="slot_lost",system="postgres",target="broken",member="db1:5432",slot="t",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "60x2"}
      - {series: 'quorumwatch_member_up{system="postgres",target="broken",member="db1:5432",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchSlotLost, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchSlotLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "critical", slot: "s", system: "postgres", target: "broken", team: "a", fault: "postgres broken: slot lost"}
            exp_annotations:
              description: "postgres broken: slot s on db1:5432 has been invalidated."
              first_step: "Find the standby or subscriber that uses slot s."
              host: "node-7"
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotLost"
              summary: "PostgreSQL has invalidated a replication slot."
      - {alertname: QuorumwatchSlotLost, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchSlotHoldsLog
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="slot_holds_log",system="postgres",target="broken",member="db1:5432",slot="s",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="slot_holds_log",system="postgres",target="broken",member="db1:5432",slot="s",team="a",instance="a:10979",node="n",pod="p",text="slot s on db1:5432 is not advancing.",first_step="Check the free disk space."}', values: "21474836480x1 stale"}
      - {series: 'quorumwatch_problem{code="slot_holds_log",system="postgres",target="broken",member="db1:5432",slot="t",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="slot_holds_log",system="postgres",target="broken",member="db1:5432",slot="t",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "42949672960x2"}
      - {series: 'quorumwatch_member_up{system="postgres",target="broken",member="db1:5432",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchSlotHoldsLog, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchSlotHoldsLog
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "warning", slot: "s", system: "postgres", target: "broken", team: "a", fault: "postgres broken: warnings"}
            exp_annotations:
              description: "postgres broken: slot s on db1:5432 is not advancing."
              first_step: "Check the free disk space."
              host: "node-7"
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog"
              summary: "PostgreSQL replication slot is not advancing, or retains too much WAL."
      - {alertname: QuorumwatchSlotHoldsLog, eval_time: 2m, exp_alerts: []}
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
          - exp_labels: {member: "db1:3306", severity: "warning", system: "mysql", target: "broken", fault: "mysql broken: warnings"}
            exp_annotations:
              description: "mysql broken: the primary db1:3306 no longer waits for a replica to acknowledge its commits. If it fails now, its latest commits may be lost."
              host: "node-7"
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback"
              first_step: "Check why the semi-synchronous replicas do not acknowledge, and let them catch up before any failover."
              summary: "MySQL semi-synchronous replication has fallen back to asynchronous."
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
          - exp_labels: {severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: the cluster would not survive the loss of a or b. Without a, no quorum; add a voter."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSinglePointOfFailure"
              first_step: "Check that quorumwatch's Hosts page matches the real machines. If it does, add a member on another host, and let it catch up before you remove one."
              summary: "Cluster would not survive the loss of one host."
