# Each alert: it fires for what is broken, and not for what is fine.
rule_files: [../databases.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchMetadataSplit
    interval: 1m
    input_series:
      - {series: 'quorumwatch_rabbitmq_metadata_split{system="rabbitmq",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_rabbitmq_metadata_split{system="rabbitmq",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchMetadataSplit
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "rabbitmq"}
            exp_annotations:
              description: "rabbitmq broken: nodes run apart, each side with classic queues and bindings of its own."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMetadataSplit"
              summary: "Nodes of RabbitMQ run apart."
  - name: QuorumwatchViewsDiffer
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_unseen{system="cassandra",member="n1",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_members_unseen{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchViewsDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra"}
            exp_annotations:
              description: "cassandra broken: a member is cut off from 2 nodes that live."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer"
              summary: "Nodes that live take each other for dead."
  - name: QuorumwatchMemberDown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_down{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_members_down{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchMemberDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra"}
            exp_annotations:
              description: "cassandra broken: 1 nodes belong to the cluster and are dead."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberDown"
              summary: "The cluster misses a node."
  - name: QuorumwatchMemberNotServing
    interval: 1m
    input_series:
      - {series: 'quorumwatch_member_serving{system="mysql",member="n1",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_member_serving{system="mysql",member="n1",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchMemberNotServing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "mysql", member: "n1"}
            exp_annotations:
              description: "mysql broken: n1 is not serving; the target's page says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing"
              summary: "A member answers and does not serve."
  - name: QuorumwatchNoMajority
    interval: 1m
    input_series:
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchNoMajority
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "mysql"}
            exp_annotations:
              description: "mysql broken: no part of the cluster has a majority, and nothing can be written."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoMajority"
              summary: "No part of the cluster has a majority."
  - name: QuorumwatchGroupSplit
    interval: 1m
    input_series:
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchGroupSplit
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "mysql"}
            exp_annotations:
              description: "mysql broken: 2 parts of the cluster say that they have a majority. What one of them accepts will be lost."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit"
              summary: "Two parts of a cluster take writes."
  - name: QuorumwatchFlowControl
    interval: 1m
    input_series:
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",member="n1",target="broken"}', values: "0+30x20"}
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",member="n1",target="fine"}', values: "0+1x20"}
    alert_rule_test:
      - alertname: QuorumwatchFlowControl
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "mysql"}
            exp_annotations:
              description: "mysql broken: writes wait for a slow node 50% of the time."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchFlowControl"
              summary: "A slow node holds Galera back."
  - name: QuorumwatchErrantTransactions
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain_diverged_transactions{system="mysql",member="n1",target="broken"}', values: "3x20"}
      - {series: 'quorumwatch_split_brain_diverged_transactions{system="mysql",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchErrantTransactions
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "mysql", member: "n1"}
            exp_annotations:
              description: "mysql broken: n1 has 3 transactions of its own. A fail-over to it spreads them, or stops replication."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions"
              summary: "A replica has transactions that its leader has not."
  - name: QuorumwatchSchemaDisagreement
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_schema_odd{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_cassandra_schema_odd{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchSchemaDisagreement
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", member: "n1"}
            exp_annotations:
              description: "cassandra broken: the schema of n1 is not that of most others."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement"
              summary: "A node of Cassandra has another schema."
  - name: QuorumwatchReplacementFailed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_failed_replacements{system="cassandra",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_cassandra_failed_replacements{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchReplacementFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra"}
            exp_annotations:
              description: "cassandra broken: a node began to replace another and fell silent; one copy of its data is missing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed"
              summary: "The replacement of a node has failed."
  - name: QuorumwatchStaleReads
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="n1",target="broken"}', values: "30x20"}
      - {series: 'quorumwatch_cassandra_stale_seconds{system="cassandra",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchStaleReads
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cassandra", member: "n1"}
            exp_annotations:
              description: "cassandra broken: reads at ONE through n1 miss what was written 30s ago."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleReads"
              summary: "Reads at ONE give old data."
  - name: QuorumwatchRangesUnavailable
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cockroachdb_unavailable_ranges{system="cockroachdb",member="n1",target="broken"}', values: "4x20"}
      - {series: 'quorumwatch_cockroachdb_unavailable_ranges{system="cockroachdb",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchRangesUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "cockroachdb"}
            exp_annotations:
              description: "cockroachdb broken: at least 4 ranges have no quorum or no leaseholder."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable"
              summary: "Ranges of CockroachDB are not served."
  - name: QuorumwatchClockNearMaxOffset
    interval: 1m
    input_series:
      - {series: 'quorumwatch_cockroachdb_clock_offset_ratio{system="cockroachdb",member="n1",target="broken"}', values: "0.5x20"}
      - {series: 'quorumwatch_cockroachdb_clock_offset_ratio{system="cockroachdb",member="n1",target="fine"}', values: "0.01x20"}
    alert_rule_test:
      - alertname: QuorumwatchClockNearMaxOffset
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "cockroachdb", member: "n1"}
            exp_annotations:
              description: "cockroachdb broken: the clock of n1 is off by 50% of the maximum; at 80% it stops itself."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset"
              summary: "A node of CockroachDB is close to stopping itself."
