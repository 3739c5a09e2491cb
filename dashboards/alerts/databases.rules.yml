# Clusters in which no leader speaks for all, and what only MySQL, Cassandra and CockroachDB have.
groups:
  - name: quorumwatch-databases
    rules:
      # A node that starts is in step within seconds; a split of Mnesia never heals by itself.
      - alert: QuorumwatchMetadataSplit
        expr: max without (instance, node, pod, member) (quorumwatch_rabbitmq_metadata_split) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Nodes of RabbitMQ run apart.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            nodes run apart, each side with classic queues and bindings of its own.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMetadataSplit

      # One alert for a cut, which both sides see.
      - alert: QuorumwatchViewsDiffer
        expr: >-
          max without (instance, node, pod, member) (quorumwatch_members_unseen) > 0
          unless on (system, target) quorumwatch_rabbitmq_metadata_split == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Nodes that live take each other for dead.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            a member is cut off from {{ $value }} nodes that live.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer

      # In the eyes of all, and for longer than a restart takes. One that we ask in vain is QuorumwatchMemberUnanswered.
      - alert: QuorumwatchMemberDown
        expr: >-
          min without (instance, node, pod, member) (quorumwatch_members_down) > 0
          unless on (system, target) increase(quorumwatch_probe_members_unanswered_total[2m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The cluster misses a node.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $value }} nodes belong to the cluster and are dead.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDown

      # Draining and joining take less. A donor of Galera serves.
      - alert: QuorumwatchMemberNotServing
        expr: min without (instance, node, pod) (quorumwatch_member_serving) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member answers and does not serve.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} is not serving; the target's page says why.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing

      # Galera takes 5 s to notice a cut, and some more to form a new view.
      - alert: QuorumwatchNoMajority
        expr: max without (instance, node, pod) (quorumwatch_mysql_primary_components) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No part of the cluster has a majority.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            no part of the cluster has a majority, and nothing can be written.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoMajority

      # Members tell different views for a moment at each change.
      - alert: QuorumwatchGroupSplit
        expr: max without (instance, node, pod) (quorumwatch_mysql_primary_components) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Two parts of a cluster take writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $value }} parts of the cluster say that they have a majority. What one of them accepts will be lost.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit

      # A quarter of the time, for longer than a large transaction explains.
      - alert: QuorumwatchFlowControl
        expr: max without (instance, node, pod, member) (rate(quorumwatch_galera_flow_control_paused_seconds_total[2m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A slow node holds Galera back.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            writes wait for a slow node {{ $value | humanizePercentage }} of the time.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFlowControl

      # Between two leaders QuorumwatchSplitBrain tells it.
      - alert: QuorumwatchErrantTransactions
        expr: >-
          max without (instance, node, pod) (quorumwatch_split_brain_diverged_transactions) > 0
          unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A replica has transactions that its leader has not.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} has {{ $value }} transactions of its own. A fail-over to it spreads them, or stops replication.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions

      # A change spreads within seconds, and drivers wait ten.
      - alert: QuorumwatchSchemaDisagreement
        expr: max without (instance, node, pod) (quorumwatch_cassandra_schema_odd) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A node of Cassandra has another schema.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            the schema of {{ $labels.member }} is not that of most others.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement

      # One that still streams has a heartbeat.
      - alert: QuorumwatchReplacementFailed
        expr: max without (instance, node, pod, member) (quorumwatch_cassandra_failed_replacements) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The replacement of a node has failed.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            a node began to replace another and fell silent; one copy of its data is missing.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed

      # Each round writes, so a healthy node is never behind for two.
      - alert: QuorumwatchStaleReads
        expr: max without (instance, node, pod) (quorumwatch_cassandra_stale_seconds) > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Reads at ONE give old data.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            reads at ONE through {{ $labels.member }} miss what was written {{ $value | humanizeDuration }} ago.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleReads

      # A lease moves within ten seconds.
      - alert: QuorumwatchRangesUnavailable
        expr: max without (instance, node, pod, member) (quorumwatch_cockroachdb_unavailable_ranges) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Ranges of CockroachDB are not served.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            at least {{ $value }} ranges have no quorum or no leaseholder.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable

      # The warning limit of its clock profile, by the node's own finer measurement. A live migration passes sooner.
      - alert: QuorumwatchClockNearMaxOffset
        expr: max without (instance, node, pod) (quorumwatch_cockroachdb_clock_offset_ratio) > 0.4
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A node of CockroachDB is close to stopping itself.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            the clock of {{ $labels.member }} is off by {{ $value | humanizePercentage }} of the maximum; at 80% it stops itself.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset
