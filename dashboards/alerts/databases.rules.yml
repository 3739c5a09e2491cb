# Clusters without a single leader, and alerts specific to MySQL, Cassandra and CockroachDB.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-databases
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:databases_problem
        expr: >-
          quorumwatch_problem{code=~"ranges_unavailable"} == 2
          or quorumwatch:scraped:databases_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:databases_text
        expr: >-
          quorumwatch_problem_info{code=~"ranges_unavailable"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:databases_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      # One alert per network partition, although both sides see it.
      - alert: QuorumwatchViewsDiffer
        expr: >-
          max without (instance, node, pod, member) (quorumwatch_members_unseen
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) ALERTS{alertname="QuorumwatchViewsDiffer", alertstate="firing"})) > 0
          unless on (system, target) ((quorumwatch_rabbitmq_metadata_split == 1
          or quorumwatch_split_brain{kind="unfenced"} == 1 or quorumwatch_pacemaker_quorate == 0)
          unless on (system, target) ALERTS{alertname="QuorumwatchViewsDiffer", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}views differ{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Running nodes report each other as down (possible network partition).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a member cannot reach {{ $value }} running node{{ if ne $value 1.0 }}s{{ end }}, so the network
            may be partitioned.
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{%s,what='members_unseen'} or on ()
            quorumwatch_members_unseen{%[1]s} > 0)"
            (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}{{ if lt $i 3 }}
            {{ .Labels.member }} {{ with .Labels.reason }}cannot reach {{ . }}{{ else }}reports an unreachable node{{ end }}.{{ end }}{{ end }}
          first_step: >-
            Check the network and the firewall between the named nodes, in both directions.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer

      # All members must report the node as down, for longer than a restart takes. QuorumwatchMemberUnanswered covers a member whose probes
      # fail.
      - alert: QuorumwatchMemberDown
        expr: >-
          min without (instance, node, pod, member) (quorumwatch_members_down) > 0
          unless on (system, target) increase(quorumwatch_probe_members_unanswered_total[2m]) > 0
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}member down{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: A cluster node is down.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the cluster has reported {{ $value }} of its nodes as down for 10 minutes
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='members_down'}"
            $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}.
          first_step: >-
            Check whether the node is running and reachable from its peers, and read its log. Do not stop another node in the meantime.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDown

      - alert: QuorumwatchMemberNotServing
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="member_not_serving"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: A member is reachable but not serving clients.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing

      # Paused 25% of the time, for longer than a large transaction can explain. If the pauses were continuous, 20 s without one end
      # the alert. Intermittent pauses must leave the window.
      - alert: QuorumwatchFlowControl
        expr: >-
          max without (instance, node, pod, member) (rate(quorumwatch_galera_flow_control_paused_seconds_total[2m])
          unless (rate(quorumwatch_galera_flow_control_paused_seconds_total[20s]) == 0
          and min_over_time(rate(quorumwatch_galera_flow_control_paused_seconds_total[20s])[2m:10s] offset 2m) > 0)) > 0.25
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}flow control{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Galera flow control is throttling writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a slow node pauses the writes of the whole cluster
            {{ $value | printf "%.2g" | humanizePercentage }} of the time.
            {{- with printf "topk(1, quorumwatch_galera_receive_queue_length{system=%q,target=%q} > 0)" $labels.system $labels.target | query }}
            {{ . | first | label "member" }} has the longest receive queue.{{ end }}
          first_step: >-
            Check the disk, the CPU and any running backup on the node with the longest receive queue.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFlowControl

      # QuorumwatchSplitBrain covers divergence between two primaries.
      - alert: QuorumwatchErrantTransactions
        expr: >-
          max without (instance, node, pod) (quorumwatch_split_brain_diverged_transactions) > 0
          unless on (system, target) (quorumwatch_split_brain{kind="unfenced"} == 1
          unless on (system, target) ALERTS{alertname="QuorumwatchErrantTransactions", alertstate="firing"})
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}errant transactions{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: MySQL replica has errant transactions.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the replica {{ $labels.member }} has {{ if eq $value 1.0 }}1
            transaction{{ else }}{{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} transactions{{ end }} that its primary does
            not have. A failover to this replica would spread the difference or break replication.
          first_step: >-
            Find out what wrote to the replica, and do not fail over to it. Save its data before you rebuild it.
          host: &host >-
            {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
            {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions

      # A schema change propagates within seconds, and drivers wait 10 s for it.
      - alert: QuorumwatchSchemaDisagreement
        expr: max without (instance, node, pod) (quorumwatch_cassandra_schema_odd) == 1
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}schema disagreement{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Cassandra nodes disagree on the schema version.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the schema version of {{ $labels.member }} differs from that of most other nodes
            {{- range printf "topk(1, quorumwatch_fault_info{system=%q,target=%q,what='cassandra_schema_odd',member=%q})"
            $labels.system $labels.target $labels.member | query }}: {{ .Labels.reason }}{{ end }}. Queries that use a recent schema change may fail
            there.
          first_step: >-
            Pause schema changes, and compare the versions with `nodetool describecluster`.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement

      # A replacement node that is still streaming has a heartbeat and is not counted.
      - alert: QuorumwatchReplacementFailed
        expr: max without (instance, node, pod, member) (quorumwatch_cassandra_failed_replacements) > 0
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}replacement failed{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Cassandra node replacement has failed.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a node started to replace another node and then stopped responding. One replica of
            its data is missing.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='cassandra_failed_replacements'}"
            $labels.system $labels.target | query | sortByLabel "reason" }} The failed node is {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Read the log of the replacement node. Do not stop another node in the meantime.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed

      # Every probe round writes, so a healthy node is never two rounds behind.
      - alert: QuorumwatchStaleReads
        expr: >-
          max without (instance, node, pod) (quorumwatch_cassandra_stale_seconds > quorumwatch_threshold_stale_reads_seconds
          or (quorumwatch_cassandra_stale_seconds > 10 unless quorumwatch_threshold_stale_reads_seconds))
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}stale reads{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Cassandra reads at consistency level ONE return stale data.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: reads at consistency level ONE through {{ $labels.member }} return stale data. They lack a
            write that was made
            {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }} ago.
          first_step: >-
            Check the node for dropped mutations with `nodetool tpstats`, and check its connections to the other nodes.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleReads

      - alert: QuorumwatchRangesUnavailable
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:databases_problem{code="ranges_unavailable"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: partial outage{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: CockroachDB ranges are unavailable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable

      # A leftover replica of a merged range trips its breaker in a healthy cluster.
      - alert: QuorumwatchCircuitBreakerTripped
        expr: >-
          max without (instance, node, pod) (quorumwatch_cockroachdb_tripped_replicas) > 0
          unless on (system, target) (quorumwatch_cockroachdb_unavailable_ranges > 0
          unless on (system, target) ALERTS{alertname="QuorumwatchCircuitBreakerTripped", alertstate="firing"})
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}circuit breaker tripped{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: CockroachDB replica circuit breaker is tripped.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} replica{{ if ne $value 1.0 }}s{{ end }} on {{ $labels.member }}
            {{ if eq $value 1.0 }}has{{ else }}have{{ end }} a tripped circuit breaker, so requests to {{ if eq $value 1.0 }}it{{ else }}them{{ end }}
            fail. All nodes are live, and no range is reported as unavailable.
          first_step: >-
            Search the node's log for the affected ranges, and check its disk and its connections to the other nodes.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCircuitBreakerTripped

      # The warning threshold of the clock profile, applied to the node's own, more precise measurement. A live migration takes less than 2
      # minutes.
      - alert: QuorumwatchClockNearMaxOffset
        expr: max without (instance, node, pod) (quorumwatch_cockroachdb_clock_offset_ratio) > 0.4
        for: 2m
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: CockroachDB node's clock offset is approaching max-offset.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the clock offset of {{ $labels.member }} has reached
            {{ $value | printf "%.2g" | humanizePercentage }} of the cluster's `max-offset`. The node shuts down at 80%.
          first_step: >-
            Check the time service on the node, for example with `chronyc tracking`. Do not step the clock under a running node.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset
