# Each alert fires on the fault, and stays inactive when the system is healthy.
rule_files: [../databases.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchViewsDiffer
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_unseen{system="cassandra",member="n1",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_members_unseen{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchViewsDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", fault: "cassandra broken: warnings"}
            exp_annotations:
              description: "cassandra broken: a member cannot reach 2 running nodes, so the network may be partitioned. n1 reports an unreachable node."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer"
              first_step: "Check the network and the firewall between the named nodes, in both directions."
              summary: "Running nodes report each other as down (possible network partition)."
  - name: QuorumwatchMemberDown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_down{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_members_down{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchMemberDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", fault: "cassandra broken: warnings"}
            exp_annotations:
              description: "cassandra broken: the cluster has reported 1 of its nodes as down for 10 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberDown"
              first_step: "Check whether the node is running and reachable from its peers, and read its log. Do not stop another node in the meantime."
              summary: "A cluster node is down."
  - name: QuorumwatchFlowControl
    interval: 1m
    input_series:
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",member="n1",target="broken"}', values: "0+30x20"}
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",member="n1",target="fine"}', values: "0+1x20"}
    alert_rule_test:
      - alertname: QuorumwatchFlowControl
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "mysql", fault: "mysql broken: warnings"}
            exp_annotations:
              description: "mysql broken: a slow node pauses the writes of the whole cluster 50% of the time."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchFlowControl"
              first_step: "Check the disk, the CPU and any running backup on the node with the longest receive queue."
              summary: "Galera flow control is throttling writes."
  - name: QuorumwatchErrantTransactions
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain_diverged_transactions{system="mysql",member="n1",target="broken"}', values: "3x20"}
      - {series: 'quorumwatch_split_brain_diverged_transactions{system="mysql",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchErrantTransactions
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "mysql", member: "n1", fault: "mysql broken: warnings"}
            exp_annotations:
              description: "mysql broken: the replica n1 has 3 transactions that its primary does not have. A failover to this replica would spread the difference or break replication."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions"
              first_step: "Find out what wrote to the replica, and do not fail over to it. Save its data before you rebuild it."
              summary: "MySQL replica has errant transactions."
  - name: QuorumwatchSchemaDisagreement
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_schema_odd{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_cassandra_schema_odd{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchSchemaDisagreement
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", member: "n1", fault: "cassandra broken: warnings"}
            exp_annotations:
              description: "cassandra broken: the schema version of n1 differs from that of most other nodes. Queries that use a recent schema change may fail there."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement"
              first_step: "Pause schema changes, and compare the versions with `nodetool describecluster`."
              summary: "Cassandra nodes disagree on the schema version."
  - name: QuorumwatchReplacementFailed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_failed_replacements{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_cassandra_failed_replacements{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchReplacementFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", fault: "cassandra broken: warnings"}
            exp_annotations:
              description: "cassandra broken: a node started to replace another node and then stopped responding. One replica of its data is missing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed"
              first_step: "Read the log of the replacement node. Do not stop another node in the meantime."
              summary: "Cassandra node replacement has failed."
  - name: QuorumwatchStaleReads
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="n1",target="broken"}', values: "30x20"}
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchStaleReads
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", member: "n1", fault: "cassandra broken: warnings"}
            exp_annotations:
              description: "cassandra broken: reads at consistency level ONE through n1 return stale data. They lack a write that was made 30 seconds ago."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleReads"
              first_step: "Check the node for dropped mutations with `nodetool tpstats`, and check its connections to the other nodes."
              summary: "Cassandra reads at consistency level ONE return stale data."
  - name: QuorumwatchCircuitBreakerTripped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cockroachdb_tripped_replicas{system="cockroachdb",member="n1",target="leftover"}', values: "1x20"}
      - {series: 'quorumwatch_cockroachdb_unavailable_ranges{system="cockroachdb",member="n1",target="leftover"}', values: "0x20"}
      - {series: 'quorumwatch_cockroachdb_tripped_replicas{system="cockroachdb",member="n1",target="outage"}', values: "1x20"}
      - {series: 'quorumwatch_cockroachdb_unavailable_ranges{system="cockroachdb",member="n2",target="outage"}', values: "4x20"}
      - {series: 'quorumwatch_cockroachdb_tripped_replicas{system="cockroachdb",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchCircuitBreakerTripped
        eval_time: 4m
      - alertname: QuorumwatchCircuitBreakerTripped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "leftover", system: "cockroachdb", member: "n1", fault: "cockroachdb leftover: warnings"}
            exp_annotations:
              description: "cockroachdb leftover: 1 replica on n1 has a tripped circuit breaker, so requests to it fail. All nodes are live, and no range is reported as unavailable."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCircuitBreakerTripped"
              first_step: "Search the node's log for the affected ranges, and check its disk and its connections to the other nodes."
              summary: "CockroachDB replica circuit breaker is tripped."
  - name: QuorumwatchClockNearMaxOffset
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cockroachdb_clock_offset_ratio{system="cockroachdb",member="n1",target="broken"}', values: "0.5x20"}
      - {series: 'quorumwatch_cockroachdb_clock_offset_ratio{system="cockroachdb",member="n1",target="fine"}', values: "0.01x20"}
    alert_rule_test:
      - alertname: QuorumwatchClockNearMaxOffset
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cockroachdb", member: "n1", fault: "clock fault (warning)"}
            exp_annotations:
              description: "cockroachdb broken: the clock offset of n1 has reached 50% of the cluster's `max-offset`. The node shuts down at 80%."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset"
              first_step: "Check the time service on the node, for example with `chronyc tracking`. Do not step the clock under a running node."
              summary: "CockroachDB node's clock offset is approaching max-offset."
  - name: A fault that a general alert covers raises no second alert
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_unseen{system="pacemaker",target="split",member="n1"}', values: "1x20"}
      - {series: 'quorumwatch_split_brain{system="pacemaker",target="split",kind="unfenced",scope="vip"}', values: "1x20"}
      - {series: 'quorumwatch_members_unseen{system="pacemaker",target="minority",member="n1"}', values: "1x20"}
      - {series: 'quorumwatch_pacemaker_quorate{system="pacemaker",target="minority",member="n1"}', values: "0x20"}
    alert_rule_test:
      - {alertname: QuorumwatchViewsDiffer, eval_time: 15m, exp_alerts: []}
  - name: QuorumwatchStaleReads with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="c1",target="strict",team="a"}', values: "5x40"}
      - {series: 'quorumwatch_threshold_stale_reads_seconds{system="cassandra",member="c1",target="strict",team="a"}', values: "2x40"}
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="c1",target="lenient",team="a"}', values: "20x40"}
      - {series: 'quorumwatch_threshold_stale_reads_seconds{system="cassandra",member="c1",target="lenient",team="a"}', values: "60x40"}
    alert_rule_test:
      - alertname: QuorumwatchStaleReads
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "c1", severity: "warning", system: "cassandra", target: "strict", team: "a", fault: "cassandra strict: warnings"}
            exp_annotations:
              description: "cassandra strict: reads at consistency level ONE through c1 return stale data. They lack a write that was made 5 seconds ago."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleReads"
              first_step: "Check the node for dropped mutations with `nodetool tpstats`, and check its connections to the other nodes."
              summary: "Cassandra reads at consistency level ONE return stale data."
