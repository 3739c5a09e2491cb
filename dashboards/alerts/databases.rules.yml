# Clusters without a single leader, and alerts specific to MySQL, Cassandra and CockroachDB.
groups:
  - name: quorumwatch-databases
    rules:
      # A starting node syncs within seconds. A Mnesia partition never heals by itself.
      - alert: QuorumwatchMetadataSplit
        expr: >-
          max without (instance, node, pod, member) (quorumwatch_rabbitmq_metadata_split
          unless on (instance, system, target) (ALERTS{alertname="QuorumwatchSplitBrain", alertstate="firing", severity="critical"}
          and on (instance) quorumwatch_causes_explain)) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: RabbitMQ cluster is partitioned (split brain).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the nodes are running as separate partitions, each with its own classic queues and
            bindings.
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='members_unseen'})"
            $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} cannot reach {{ .Labels.reason }}.{{ end }}{{ end }}
          first_step: >-
            Check which partition has the clients, and choose the one to keep. Drain the classic queues of the other partition
            before you repair the network or restart its nodes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMetadataSplit

      # One alert per network partition, although both sides see it.
      - alert: QuorumwatchViewsDiffer
        expr: >-
          max without (instance, node, pod, member) (quorumwatch_members_unseen
          unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}) > 0
          unless on (system, target) quorumwatch_rabbitmq_metadata_split == 1
          unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
          unless on (system, target) quorumwatch_pacemaker_quorate == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Running nodes report each other as down (possible network partition).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a member cannot reach {{ $value }} running node(s).
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='members_unseen'})"
            $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} cannot reach {{ .Labels.reason }}.{{ end }}
            {{- else }}
            {{- with printf "count by (member) (quorumwatch_members_unseen{system=%q,target=%q} > 0)"
            $labels.system $labels.target | query | sortByLabel "member" }} Reported by
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer

      # All members must report the node as down, for longer than a restart takes. QuorumwatchMemberUnanswered covers a member whose probes
      # fail.
      - alert: QuorumwatchMemberDown
        expr: >-
          min without (instance, node, pod, member) (quorumwatch_members_down) > 0
          unless on (system, target) increase(quorumwatch_probe_members_unanswered_total[2m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A cluster node is down.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the cluster reports {{ $value }} of its nodes as down.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='members_down'}"
            $labels.system $labels.target | query | sortByLabel "reason" }} Down: {{ . | first | label "reason" }}.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDown

      # Draining and joining take less than 5 minutes. A Galera donor counts as serving.
      - alert: QuorumwatchMemberNotServing
        expr: >-
          min without (instance, node, pod) (quorumwatch_member_serving
          unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}
          unless on (instance, system, target) quorumwatch:folded:warning{kind="visibility"}
          unless on (instance, system, target) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", scope=""}
          and on (instance) quorumwatch_causes_explain)) == 0
          unless on (system, target, member) quorumwatch_replication_link_up{system="zookeeper"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member is reachable but not serving clients.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} is not serving clients.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_serving',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Reason: {{ . | first | label "reason" }}.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing

      # Galera takes 5 s to detect a network partition, and a few more to form a new view.
      - alert: QuorumwatchNoMajority
        expr: >-
          max without (instance, node, pod) (quorumwatch_mysql_primary_components
          unless on (instance, system, target) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", scope=""}
          and on (instance) quorumwatch_causes_explain)
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}) == 0
          unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
          and on (system, target) quorumwatch_service_checked{operation="write"})
        # Longer than that of QuorumwatchQuorumLost, which must fire first.
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: MySQL cluster has lost quorum (no primary component).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no reachable node is in a partition with a majority, so writes to these
            nodes fail. Unreachable nodes may still be serving.
            {{- with printf "count by (member) (quorumwatch_member_serving{system=%q,target=%q} == 0)"
            $labels.system $labels.target | query | sortByLabel "member" }} Not serving clients:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Start the nodes that are down, or repair the network between the nodes. Do not bootstrap a new primary component unless the
            other nodes are definitely down.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoMajority

      # Members briefly report different views at every membership change.
      - alert: QuorumwatchGroupSplit
        expr: >-
          max without (instance, node, pod) (quorumwatch_mysql_primary_components
          unless on (instance, system, target) (ALERTS{alertname="QuorumwatchSplitBrain", alertstate="firing", severity="critical"}
          and on (instance) quorumwatch_causes_explain)) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: MySQL cluster has several primary components (split brain).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} partitions of the cluster each claim a majority. Writes accepted by one
            of them will be lost.
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='members_unseen'})"
            $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} cannot reach {{ .Labels.reason }}.{{ end }}{{ end }}
            {{- with printf "max by (member) (quorumwatch_mysql_group_size{system=%q,target=%q})" $labels.system $labels.target | query | sortByLabel
            "member" }}
            Nodes in each member's partition: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ .Labels.member }} ({{ .Value }}){{ end }}.{{ end }}
          first_step: >-
            Check which partition has the clients, and choose the one to keep. Move all clients there, and dump the data of the
            other partition before its nodes rejoin.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit

      # Paused 25% of the time, for longer than a large transaction can explain. If the pauses were continuous, 20 s without one end
      # the alert. Intermittent pauses must leave the window.
      - alert: QuorumwatchFlowControl
        expr: >-
          max without (instance, node, pod, member) (rate(quorumwatch_galera_flow_control_paused_seconds_total[2m])
          unless (rate(quorumwatch_galera_flow_control_paused_seconds_total[20s]) == 0
          and min_over_time(rate(quorumwatch_galera_flow_control_paused_seconds_total[20s])[2m:10s] offset 2m) > 0)) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Galera flow control is throttling writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: writes are paused for a slow node {{ $value | humanizePercentage }} of the time.
            {{- with printf "topk(1, quorumwatch_galera_receive_queue_length{system=%q,target=%q} > 0)" $labels.system $labels.target | query }}
            {{ . | first | label "member" }} has the longest receive queue.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFlowControl

      # QuorumwatchSplitBrain covers divergence between two primaries.
      - alert: QuorumwatchErrantTransactions
        expr: >-
          max without (instance, node, pod) (quorumwatch_split_brain_diverged_transactions) > 0
          unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: MySQL replica has errant transactions.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has {{ $value }} transaction(s) that its primary does not have.
            A failover to this replica would spread them or break replication.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions

      # A schema change propagates within seconds, and drivers wait 10 s for it.
      - alert: QuorumwatchSchemaDisagreement
        expr: max without (instance, node, pod) (quorumwatch_cassandra_schema_odd) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Cassandra nodes disagree on the schema version.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the schema version of {{ $labels.member }} differs from that of most other nodes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement

      # A replacement node that is still streaming has a heartbeat and is not counted.
      - alert: QuorumwatchReplacementFailed
        expr: max without (instance, node, pod, member) (quorumwatch_cassandra_failed_replacements) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Cassandra node replacement has failed.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a node started to replace another node and then stopped responding. One replica of
            its data is missing.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='cassandra_failed_replacements'}"
            $labels.system $labels.target | query | sortByLabel "reason" }} The failed node is {{ . | first | label "reason" }}.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed

      # Every probe round writes, so a healthy node is never two rounds behind.
      - alert: QuorumwatchStaleReads
        expr: >-
          max without (instance, node, pod) (quorumwatch_cassandra_stale_seconds > quorumwatch_threshold_stale_reads_seconds
          or (quorumwatch_cassandra_stale_seconds > 10 unless quorumwatch_threshold_stale_reads_seconds))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Cassandra reads at consistency level ONE return stale data.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: reads at ONE through {{ $labels.member }} do not return data written
            {{ $value | humanizeDuration }} ago.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleReads

      # A lease moves within 10 s.
      - alert: QuorumwatchRangesUnavailable
        expr: >-
          max without (instance, node, pod, member) (quorumwatch_cockroachdb_unavailable_ranges
          unless on (instance, system, target) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", scope=""}
          and on (instance) quorumwatch_causes_explain)
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: CockroachDB ranges are unavailable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: at least {{ $value }} range(s) have no quorum or no leaseholder.
            {{- with printf "count by (member) (quorumwatch_cockroachdb_unavailable_ranges{system=%q,target=%q} > 0)"
            $labels.system $labels.target | query | sortByLabel "member" }} Reported by
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Bring back the nodes that are down, with their disks. Do not decommission any node in the meantime.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable

      # A leftover replica of a merged range trips its breaker in a healthy cluster.
      - alert: QuorumwatchCircuitBreakerTripped
        expr: >-
          max without (instance, node, pod) (quorumwatch_cockroachdb_tripped_replicas) > 0
          unless on (system, target) quorumwatch_cockroachdb_unavailable_ranges > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: CockroachDB replica circuit breaker is tripped.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} replica(s) on {{ $labels.member }} have a tripped circuit breaker,
            although all nodes are live and no range is reported as unavailable.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCircuitBreakerTripped

      # The warning threshold of the clock profile, applied to the node's own, more precise measurement. A live migration takes less than 2
      # minutes.
      - alert: QuorumwatchClockNearMaxOffset
        expr: max without (instance, node, pod) (quorumwatch_cockroachdb_clock_offset_ratio) > 0.4
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: CockroachDB node's clock offset is approaching max-offset.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the clock offset of {{ $labels.member }} is {{ $value | humanizePercentage }} of the
            maximum. The node shuts down at 80%.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset
