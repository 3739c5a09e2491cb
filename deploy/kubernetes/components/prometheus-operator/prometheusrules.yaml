# Written by deploy/kubernetes/render from dashboards/alerts: change the rules there.
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-clock
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Clock skew. An offset is always an interval that contains the true value. "Proven skewed" and "cannot be proven in sync" are different
  # states, and only the first is urgent. The tolerances come from the target's clock profile.
  groups:
    - name: quorumwatch-clock
      rules:
        # First in the group and without `for`, so that it fires before the critical alerts that it replaces (docs/causes.md). The cause
        # itself takes two probe rounds.
        - alert: QuorumwatchHostClockSkewed
          expr: max without (instance, node, pod) (quorumwatch_cause{cause="clock_skewed"})
          labels: {severity: critical}
          annotations:
            summary: A host's clock disagrees with the majority of hosts.
            description: >-
              {{ with printf "quorumwatch_cause_info{cause='clock_skewed',host=%q}" $labels.host | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Leases, timestamps and TLS on that host are unreliable. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='clock_skewed',host=%q})" $labels.host
              | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check the time service on {{ $labels.host }}, for example with `chronyc tracking`.
              Do not step the clock under a running database.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostClockSkewed
        # Belongs to the folding rules of daemon.rules.yml. In that group it would be one evaluation late, and the next two alerts would fire.
        - record: quorumwatch:folded:critical
          expr: >-
            quorumwatch_cause_symptom_seconds{kind="clock"}
            and on (cause, host, peer) ALERTS{alertstate="firing", severity="critical", cause!="", target=""}
          labels: {kind: clock}
        - alert: QuorumwatchClockSkewed
          expr: >-
            quorumwatch_clock_state{state="proved_skewed"} == 1
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="clock"}
          for: 10s
          labels: {severity: critical}
          annotations:
            summary: Clock offset exceeds the system's tolerance.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} is confirmed to differ from the quorumwatch host's
              clock by more than the clock profile allows.
              {{- with printf "quorumwatch_clock_offset_seconds{system=%q,target=%q,member=%q,instance=%q,source='all'}"
              $labels.system $labels.target $labels.member $labels.instance | query }} The measured offset is
              {{ . | first | value | printf "%+.3f" }} s.{{ end }}
            first_step: >-
              Check the time service on the host of {{ $labels.member }} and on the quorumwatch host, for example with `chronyc tracking`.
              Do not step the clock under a running database.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockSkewed
        - alert: QuorumwatchClocksApart
          expr: >-
            quorumwatch_clock_skew_state{state="proved_skewed"} == 1
            unless on (instance, system, target) quorumwatch:folded:critical{kind="clock", member=""}
          for: 10s
          labels: {severity: critical}
          annotations:
            summary: Clock skew between two members exceeds the system's tolerance.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clocks of two members are confirmed to differ by more than the clock profile allows.
              {{- $offsets := printf "quorumwatch_clock_offset_seconds{system=%q,target=%q,instance=%q,source='all'}" $labels.system $labels.target $labels.instance }}
              {{- range $ahead := printf "topk(1, %s)" $offsets | query }}
              {{- range printf "bottomk(1, %s < scalar(max(%[1]s)))" $offsets | query }}
              By the measured offsets, {{ $ahead.Labels.member }} is furthest ahead and {{ .Labels.member }} is furthest behind.{{ end }}{{ end }}
            first_step: >-
              Compare the time sources of the members, for example with `chronyc sources`.
              Do not step the clock under a running database.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClocksApart
        - alert: QuorumwatchClockOutlier
          expr: >-
            quorumwatch_clock_outlier == 1
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="clock"}
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member's clock disagrees with the majority of members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} is confirmed to be out of sync with every majority of
              the members.
              {{- with printf "quorumwatch_clock_offset_seconds{system=%q,target=%q,member=%q,instance=%q,source='all'}"
              $labels.system $labels.target $labels.member $labels.instance | query }} Its measured offset from the quorumwatch host is
              {{ . | first | value | printf "%+.3f" }} s.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockOutlier
        - alert: QuorumwatchOwnClockOutlier
          expr: >-
            quorumwatch_clock_own_outlier == 1
            unless on (instance, system, target) quorumwatch:folded:warning{kind="clock", member=""}
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: The quorumwatch host's clock disagrees with the majority of members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of the quorumwatch host is confirmed to be out of sync with every majority of
              the members.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchOwnClockOutlier
        # A long `for` and only a warning, because nothing is known to be wrong.
        - alert: QuorumwatchClockUnproved
          expr: >-
            quorumwatch_clock_state{state="cannot_prove"} == 1
            unless on (instance, system, target, member) (quorumwatch_mesh_reflector_up == 0 and on (instance) quorumwatch_causes_explain)
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
            unless on (instance, system, target, member) (quorumwatch_member_up == 0
            and on (instance) quorumwatch_causes_explain)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Clock offset has been too uncertain to verify for 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} cannot be shown to be in sync or skewed, because
              the error bound of the measurement is wider than the tolerance.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnproved
        # A step far below the warning threshold does no harm.
        - alert: QuorumwatchClockStepped
          expr: >-
            increase(quorumwatch_clock_steps_total[10m]) > 0
            unless ignoring (direction) (
            max_over_time(quorumwatch_clock_last_step_seconds[10m])
            < ignoring (member, profile, severity) group_left () quorumwatch_clock_limit_seconds{severity="warning"} / 4
            )
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="clock"}
            or max_over_time(quorumwatch:folded:reported{kind="clock"}[10m]))
          # Leaves time to find a skewed host clock as the cause.
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member's clock was stepped (time jump).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} was stepped {{ $labels.direction }} in the last 10
              minutes.
              {{- with printf "quorumwatch_clock_steps_total{system=%q,target=%q,member=%q,direction=%q,instance=%q}" $labels.system $labels.target
              $labels.member $labels.direction $labels.instance
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[10m:15s]))) / 60)" | query }}
              The latest step was within the last {{ . | first | value }} min.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockStepped
        # The kernel's flag alone is not enough, because chronyd without rtcsync never sets it. STAMP is excluded because its 0 can also mean
        # unknown.
        - alert: QuorumwatchClockUnsynchronised
          expr: quorumwatch_clock_synchronised{source!="stamp"} == 0 unless ignoring (source) quorumwatch_clock_synchronised == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A member reports that its clock is not synchronised.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has reported for 15 minutes that its clock is not synchronised
              (source: {{ $labels.source }}).
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnsynchronised
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-consumers
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Consumer lag and its causes. The status is evaluated over a time window, so none of these alerts fires for consumers that are only idle.
  # `instance`, `node` and `pod` are dropped so that the alert is the same whichever daemon probes the target (placement: one_node).
  groups:
    - name: quorumwatch-consumers
      rules:
        - alert: QuorumwatchConsumerStopped
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="stopped"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Consumer group has a backlog and no active members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.topic }} has a backlog
              {{- if and (eq $labels.system "redis") (not $labels.consumer_group) }}, and no job is seen to leave it. Its workers are dead or stuck
              {{- else }} and no active consumer{{ with $labels.consumer_group }} in group {{ . }}{{ end }}{{ end }}.
            first_step: >-
              Check why the consumers of {{ with $labels.consumer_group }}group {{ . }}{{ else }}{{ $labels.topic }}{{ end }} stopped,
              and start them. Do not purge the backlog.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
        # A deliberately deleted group looks the same, so this is a warning and lasts only 1 hour.
        - alert: QuorumwatchConsumerForgotten
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="forgotten"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumer group lost its committed offsets while it had a backlog.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the committed offsets of group {{ $labels.consumer_group }} on {{ $labels.topic }}
              are gone, and the group had unconsumed messages.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
        # A Redis list goes from stalled to stopped. It keeps this alert for routes that rely on it, unless `causes.explain` is set.
        - alert: QuorumwatchConsumerStalled
          expr: >-
            max without (instance, node, pod) (quorumwatch_consumer_status{status="stalled"} == 1
            or label_replace(quorumwatch_consumer_status{status="stopped", system="redis", consumer_group=""} == 1, "status", "stalled", "", "")
            unless on (system, target, consumer_group, topic)
            (ALERTS{alertname="QuorumwatchConsumerStopped", alertstate="firing"} and on () quorumwatch_causes_explain))
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumer group is not making progress.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}group {{ . }} has committed nothing
              {{- else }}consumers have made no progress{{ end }} on {{ $labels.topic }} for several minutes, despite a backlog.
            cause: >-
              {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
              $labels.system $labels.target | query | sortByLabel "alertname" }}
              {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
              {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
        - alert: QuorumwatchConsumerBlocked
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="blocked"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumer group is blocked by an open transaction.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: group {{ $labels.consumer_group }} has consumed all committed messages of
              {{ $labels.topic }}. An open transaction blocks the rest.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
        - alert: QuorumwatchConsumerSlow
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="slow"}) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Consumer lag keeps growing.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 10 minutes, {{ or $labels.consumer_group "the consumer" }} has been consuming
              {{ $labels.topic }} more slowly than messages are produced.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
        # A job that does not join its group commits at its checkpoints. While it keeps that pace, the age of its commits is not lag.
        # With `causes.explain`, a queue whose status raises an alert is not reported twice. A configured threshold applies in both cases.
        - alert: QuorumwatchConsumerLagging
          expr: >-
            max without (instance, node, pod) (quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_seconds
            or (quorumwatch_consumer_lag_seconds > 600 unless quorumwatch_threshold_consumer_lag_seconds
            unless on (system, target, consumer_group, topic) (quorumwatch_consumer_status{status="ok"} == 1
            and on (system, target, consumer_group) quorumwatch_consumer_members{topic=""} == 0)
            unless on (system, target, consumer_group, topic)
            (ALERTS{system!="kafka", alertstate="firing",
            alertname=~"Quorumwatch(ConsumerStopped|ConsumerStalled|ConsumerPoisoned|QueueUnattended|MessagesAbandoned)"}
            and on () quorumwatch_causes_explain)))
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Consumer lag exceeds the warning threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is
              {{ if printf "quorumwatch_consumer_lag_error_seconds{system=%q,target=%q,consumer_group=%q,topic=%q,method='at_least'}"
              $labels.system $labels.target $labels.consumer_group $labels.topic | query }}at least {{ end }}{{ $value | humanizeDuration }}
              behind on {{ $labels.topic }}.
            cause: >-
              {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
              $labels.system $labels.target | query | sortByLabel "alertname" }}
              {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
              {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
        # Has no default: only a team knows which lag is worth a page.
        - alert: QuorumwatchConsumerLagLong
          expr: max without (instance, node, pod) (quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_critical_seconds)
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Consumer lag exceeds the critical threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is
              {{ if printf "quorumwatch_consumer_lag_error_seconds{system=%q,target=%q,consumer_group=%q,topic=%q,method='at_least'}"
              $labels.system $labels.target $labels.consumer_group $labels.topic | query }}at least {{ end }}{{ $value | humanizeDuration }}
              behind on {{ $labels.topic }}.
            cause: >-
              {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
              $labels.system $labels.target | query | sortByLabel "alertname" }}
              {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
              {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
            first_step: >-
              Check whether the consumers of {{ with $labels.consumer_group }}group {{ . }}{{ else }}{{ $labels.topic }}{{ end }} are running
              and making progress. If they are only too slow, add consumers.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong
        # Does not fire for groups that lag deliberately but stay within retention, because the series is absent for them.
        - alert: QuorumwatchRetentionOvertakes
          expr: >-
            min without (instance, node, pod) (quorumwatch_consumer_retention_seconds < quorumwatch_threshold_retention_margin_seconds
            or (quorumwatch_consumer_retention_seconds < 3600 unless quorumwatch_threshold_retention_margin_seconds))
            and on (system, target, consumer_group, topic) quorumwatch_consumer_lag_messages > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Retention is about to delete unconsumed messages.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in {{ $value | humanizeDuration }}, retention may delete messages of
              {{ $labels.topic }} that group {{ $labels.consumer_group }} has not consumed.
            first_step: >-
              If there is enough disk space, double the retention of {{ $labels.topic }} to gain time. Then find out why its consumers are
              behind.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
        - alert: QuorumwatchMessagesLost
          expr: max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Messages were deleted before they were consumed.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, {{ if eq $labels.system "kafka" }}about{{ else }}at least{{ end }}
              {{ $value | humanize }} messages of {{ $labels.topic }} were deleted before group {{ $labels.consumer_group }} consumed them.
              {{- with printf "quorumwatch_consumer_lost_messages_total{system=%q,target=%q,consumer_group=%q,topic=%q}" $labels.system $labels.target
              $labels.consumer_group $labels.topic
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest loss was detected within the last {{ . | first | value }} min.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "kafka" }}Increase the retention of {{ $labels.topic }}
              {{- else if eq $labels.system "redis" }}Change MAXLEN or MINID in the producer of {{ $labels.topic }} to keep more entries
              {{- else }}Raise the limits of {{ $labels.topic }}{{ end }},
              if there is enough space, to stop the loss. Then tell the owner of the data.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
        - alert: QuorumwatchTopicTruncated
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="truncated"}) == 1
          labels: {severity: critical}
          annotations:
            summary: Consumer group's committed offset is beyond the log end offset.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the committed offset of group {{ $labels.consumer_group }} is beyond the end of
              {{ $labels.topic }}, because the topic was {{ $labels.status }}.
            first_step: >-
              Stop group {{ $labels.consumer_group }}, save its offsets and tell the owner of {{ $labels.topic }}. Keep the group's output,
              which may be the only copy of the lost messages.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated
        - alert: QuorumwatchRebalanceStorm
          expr: >-
            max without (instance, node, pod) (increase(quorumwatch_consumer_rebalances_total[15m]) > last_over_time(quorumwatch_threshold_rebalances[15m])
            or (increase(quorumwatch_consumer_rebalances_total[15m]) > 10 unless last_over_time(quorumwatch_threshold_rebalances[15m])))
          labels: {severity: warning}
          annotations:
            summary: Consumer group rebalanced too often in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: group {{ $labels.consumer_group }} rebalanced about {{ $value | printf "%.0f" }}
              times in the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

    - name: quorumwatch-kafka
      rules:
        - alert: QuorumwatchPartitionsLeaderless
          expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_leaderless or quorumwatch_shards_leaderless) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Partitions or shards are offline (no leader).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }}
              {{ if eq $labels.system "kafka" }}partition(s) have no live leader{{ else }}shard(s) have no active primary{{ end }}
              and cannot be read or written.
              {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Brokers that are down:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='shards_leaderless'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} Affected indices: {{ . | first | label "reason" }}.{{ end }}
              {{- if ne $labels.system "kafka" }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "kafka" }}Start the brokers that are down, with their existing data. Do not force an unclean election, which loses
              messages.
              {{- else }}Start the nodes that are down, with their existing data. Do not allocate a stale or empty primary, which loses data.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
        - alert: QuorumwatchPartitionsUnderMinIsr
          expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_under_min_isr) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Kafka partitions are below min ISR and reject acks=all writes.
            description: >-
              kafka {{ $labels.target }}: {{ $value }} partition(s) have fewer in-sync replicas than min.insync.replicas. Writes with acks=all
              fail.
              {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Brokers that are down:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            first_step: >-
              Start the brokers that are down, or find out why their replicas are out of sync. Do not lower min.insync.replicas without the
              data's owner.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr
        - alert: QuorumwatchPartitionsUnderReplicated
          expr: >-
            max without (instance, node, pod) (quorumwatch_kafka_partitions_under_replicated
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Kafka partitions are under-replicated.
            description: >-
              kafka {{ $labels.target }}: {{ $value }} partition(s) have fewer in-sync replicas than assigned replicas.
              {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Brokers that are down:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated
        - alert: QuorumwatchCanaryLost
          expr: max without (instance, node, pod) (increase(quorumwatch_kafka_canary_lost_total[15m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Kafka lost acknowledged canary messages.
            description: >-
              kafka {{ $labels.target }}: in the last 15 minutes, about {{ $value | humanize }} canary message(s) were
              acknowledged but never consumed.
              {{- with printf "quorumwatch_kafka_canary_lost_total{system=%q,target=%q}" $labels.system $labels.target
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest loss was detected within the last {{ . | first | value }} min.{{ end }}
            first_step: >-
              Check the brokers' logs for an unclean leader election or a truncated log. The messages may only be late, so also check
              quorumwatch_kafka_canary_late_total.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost

        # 5 minutes is longer than a partition leader election or a broker restart.
        - alert: QuorumwatchCanaryFails
          expr: max without (instance, node, pod) (quorumwatch_kafka_canary_up) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Kafka canary cannot produce or consume.
            description: >-
              kafka {{ $labels.target }}: for more than 5 minutes, canary messages have been rejected or could not be consumed. Other clients
              may be affected too.
              {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Brokers that are down:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-daemon
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Alerts about quorumwatch itself. A monitor that fails silently is worse than no monitor.
  groups:
    - name: quorumwatch-daemon
      rules:
        # The alerts for causes come first, so that the rules below see them fire in the same evaluation (docs/causes.md).
        # This one must fire before the critical alerts that it replaces: after 30 s, ahead of QuorumwatchTargetDown, or earlier if a
        # member on the daemon's own host is about to raise QuorumwatchNoLeader or QuorumwatchQuorumLost. It keeps firing for up to
        # 1 minute while that member rejoins, or if the isolation has ended twice in 3 minutes.
        - alert: QuorumwatchMonitorIsolated
          expr: >-
            quorumwatch_cause{cause="monitor_isolated"} and on (instance) (
            quorumwatch_cause{cause="monitor_isolated"} offset 30s
            or (quorumwatch_leader_absent_seconds > 0) > quorumwatch_leader_absent_limit_seconds - 10
            or quorumwatch_quorum_failures_tolerated offset 15s < 0)
            or last_over_time(quorumwatch_cause{cause="monitor_isolated"}[1m])
            and on (instance) ALERTS{alertname="QuorumwatchMonitorIsolated", alertstate="firing"}
            and on (instance) (quorumwatch_leader_absent_seconds > 0 or quorumwatch_quorum_failures_tolerated < 0
            or resets((1 * quorumwatch_cause{cause="monitor_isolated"}
            or 0 * last_over_time(quorumwatch_cause{cause="monitor_isolated"}[1m]))[3m:5s]) > 1)
          keep_firing_for: 15s
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot reach any other host.
            description: >-
              {{ with printf "quorumwatch_cause_info{cause='monitor_isolated',host=%q,instance=%q}" $labels.host $labels.instance | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Their state is unknown to this daemon. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='monitor_isolated',host=%q,instance=%q})" $labels.host $labels.instance
              | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check from another host whether the clusters are up, then check the network of the quorumwatch host
              {{- with $labels.host }} {{ . }}{{ end }}. Do not fail over because of this alert.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitorIsolated
        # Only a warning, because clusters tolerate the loss of one host, and any damage pages by itself. 5 minutes allow for a reboot.
        - alert: QuorumwatchHostUnreachable
          expr: max without (instance, node, pod) (quorumwatch_cause{cause="host_unreachable"})
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A host is unreachable.
            description: >-
              {{ with printf "quorumwatch_cause_info{cause='host_unreachable',host=%q}" $labels.host | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              None of its endpoints has responded for 5 minutes. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='host_unreachable',host=%q})" $labels.host
              | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check whether {{ $labels.host }} is running and connected, and start it or repair its network. If it ran a primary that was
              replaced manually, keep clients away from it first.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostUnreachable
        # Critical, because clients that still reach the host get stale data or write to a former leader. A partition that has ended
        # twice in 3 minutes is flapping, and the alert then keeps firing for 1 minute.
        - alert: QuorumwatchHostPartitioned
          expr: >-
            max without (instance, node, pod) (quorumwatch_cause{cause="host_partitioned"}
            or last_over_time(quorumwatch_cause{cause="host_partitioned"}[1m])
            and on (host) ALERTS{alertname="QuorumwatchHostPartitioned", alertstate="firing"}
            and resets((1 * quorumwatch_cause{cause="host_partitioned"}
            or 0 * last_over_time(quorumwatch_cause{cause="host_partitioned"}[1m]))[3m:5s]) > 1)
          for: 1m
          keep_firing_for: 15s
          labels: {severity: critical}
          annotations:
            summary: A host is cut off from its peers (network partition).
            description: >-
              {{ with printf "quorumwatch_cause_info{cause='host_partitioned',host=%q}" $labels.host | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Its members may serve stale data. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='host_partitioned',host=%q})" $labels.host
              | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check the firewall and the routes of {{ $labels.host }}. Leave it in service, because it may run the only primary of a cluster.
              If there is a split brain, follow that runbook before you repair the network.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostPartitioned
        # Each of the next three alerts is a page or a warning, by the level that the daemon gives its cause.
        # A path pages at the loss at which QuorumwatchHeavyPacketLoss does, and must fire before that alert.
        - alert: QuorumwatchLinkFault
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="link_fault"}) == 2
          for: 30s
          keep_firing_for: 15s
          labels: {severity: critical}
          annotations:
            summary: A network path loses more than 20% of its packets.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              {{ if printf "quorumwatch_cause_info{cause='link_fault',host=%q,peer=%q,reason=~'.*(is slow|loses packets|intermittently).*'}"
              $labels.host $labels.peer | query }}Check the network interfaces for errors, drops and saturation
              {{- else }}Check the latest changes to the firewall, the routes and the MTU{{ end }}
              on {{ or $labels.host "the quorumwatch host" }}{{ with $labels.peer }} and {{ . }}{{ end }}.
              If there is a split brain, follow that runbook before you repair the network.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
        - alert: QuorumwatchLinkFault
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="link_fault"}) == 1
          for: 1m
          keep_firing_for: 15s
          labels: {severity: warning}
          annotations:
            summary: A network path is cut, unstable or degraded.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              {{ if printf "quorumwatch_cause_info{cause='link_fault',host=%q,peer=%q,reason=~'.*(is slow|loses packets|intermittently).*'}"
              $labels.host $labels.peer | query }}Check the network interfaces for errors, drops and saturation
              {{- else }}Check the latest changes to the firewall, the routes and the MTU{{ end }}
              on {{ or $labels.host "the quorumwatch host" }}{{ with $labels.peer }} and {{ . }}{{ end }}.
              If there is a split brain, follow that runbook before you repair the network.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
        # A disk pages if its host runs a leader, whose writes may fail without a check that shows it.
        - alert: QuorumwatchDiskFault
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="disk_fault"}) == 2
          for: 30s
          keep_firing_for: 15s
          labels: {severity: critical}
          annotations:
            summary: A disk is faulty on a host that runs a leader.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              The leaders on this host may be unable to write. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check the free space and the kernel log on {{ $labels.host }}, and extend the disk if it is full. Never delete a WAL or
              transaction log manually.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
        - alert: QuorumwatchDiskFault
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="disk_fault"}) == 1
          for: 1m
          keep_firing_for: 15s
          labels: {severity: warning}
          annotations:
            summary: A disk is faulty on a host that runs no leader.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              Check the free space and the kernel log on {{ $labels.host }}, and extend the disk if it is full. Never delete a WAL or
              transaction log manually.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
        # The page fires ahead of QuorumwatchTargetDown. The warning leaves 3 of the 5 minutes for which cached addresses are used.
        - alert: QuorumwatchProbingBlocked
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause=~"resolver_failing|login_rejected"}) == 2
          for: 15s
          keep_firing_for: 15s
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot probe its targets.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              The state of at least one cluster is unknown. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              {{ if eq $labels.cause "login_rejected" }}Check the password or certificate that quorumwatch uses, update it and reload the daemon.
              {{- else }}Check the DNS servers that the quorumwatch host uses.{{ end }}
              Do not fail over because of this alert.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
        - alert: QuorumwatchProbingBlocked
          expr: max without (instance, node, pod) (quorumwatch_cause_level{cause=~"resolver_failing|login_rejected"}) == 1
          for: 2m
          keep_firing_for: 15s
          labels: {severity: warning}
          annotations:
            summary: quorumwatch may soon be unable to probe its targets.
            description: >-
              {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
              {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
              Most members are still probed. Affected targets:
              {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
              {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
            first_step: >-
              {{ if eq $labels.cause "login_rejected" }}Check the password or certificate that quorumwatch uses, update it and reload the daemon.
              {{- else }}Check the DNS servers that the quorumwatch host uses.{{ end }}
              Do not fail over because of this alert.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
        # These three rules decide which symptoms are folded (docs/causes.md). The first has those whose cause has an alert that is firing, or
        # was within the 2 minutes in which clusters recover. A single process is reported by QuorumwatchMemberUnanswered.
        - record: quorumwatch:folded:reported
          expr: >-
            quorumwatch_cause_symptom_seconds and on (cause, host, peer) max_over_time(ALERTS{alertstate="firing", cause!="", target=""}[150s])
            or quorumwatch_cause_symptom_seconds{cause="process_unresponsive"}
            and on (system, target, host) max_over_time(ALERTS{alertname="QuorumwatchMemberUnanswered", alertstate="firing"}[150s])
        # A warning waits 5 minutes for the alert of its cause, and 30 s more while that alert is pending. So folding never produces silence.
        - record: quorumwatch:folded:warning
          expr: >-
            quorumwatch:folded:reported or quorumwatch_cause_symptom_seconds < 300
            or quorumwatch_cause_symptom_seconds < 330 and on (host) ALERTS{alertstate="pending", host!=""}
        # A page is folded only under another page. clock.rules.yml records the same for clocks.
        - record: quorumwatch:folded:critical
          expr: >-
            quorumwatch_cause_symptom_seconds{kind!="clock"}
            and on (cause, host, peer) ALERTS{alertstate="firing", severity="critical", cause!="", target=""}
        # The alert is the same whichever daemon probes the target (placement: one_node).
        - alert: QuorumwatchTargetDown
          expr: >-
            min without (instance, node, pod) (quorumwatch_probe_success
            unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}) == 0
            unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
            and on (system, target) quorumwatch_service_checked{operation="write"})
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: All members of the target are unreachable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: every probe has failed for more than 1 minute
              {{- with printf `(topk by (member) (1, sum by (member, host, reason) (increase(quorumwatch_member_probe_failures_total{%[1]s}[2m])) > 0)
              or on (member) count by (member, host) (quorumwatch_member_up{%[1]s})) and on (member) quorumwatch_member_up{%[1]s} == 0`
              (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- with .Labels.reason }} ({{ . }}){{ end }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}{{ end }}.
              {{- range $i, $one := printf "count by (reason) (quorumwatch_fault_info{system=%q,target=%q,what='member_up'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ if lt $i 2 }} Error: {{ .Labels.reason }}.{{ end }}{{ end }}
              {{- range printf "topk(1, sum by (reason) (increase(quorumwatch_member_probe_failures_total{system=%q,target=%q}[2m])) > 0)"
              $labels.system $labels.target | query }}
              {{- if eq .Labels.reason "refused" }} Connections are refused, so clients that use these addresses probably fail too.
              {{- else if eq .Labels.reason "timeout" }} The servers hang or the network drops packets. Clients may be affected too.
              {{- else if eq .Labels.reason "unreachable" }} The hosts have no route or no address. Clients may be affected too.
              {{- else if eq .Labels.reason "protocol" }} The responses are not the expected ones. Check the port and the TLS settings.
              {{- else if eq .Labels.reason "credentials" }} quorumwatch cannot obtain an OAuth token or AWS credentials, so it has not contacted the members.
              {{- else if eq .Labels.reason "rejected" }} The login or a certificate is rejected, or the servers accept no more clients.{{ end }}{{ end }}
              Other alerts for this target cannot be evaluated until a member responds.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ $reason := "" }}{{ range printf "topk(1, sum by (reason) (increase(quorumwatch_member_probe_failures_total{system=%q,target=%q}[2m])) > 0)"
              $labels.system $labels.target | query }}{{ $reason = .Labels.reason }}{{ end -}}
              {{ if eq $reason "refused" }}Check whether the servers are running. If they are not, read their logs and start them with their existing data.
              Do not start a primary that was replaced or has lost its data.
              {{- else if eq $reason "rejected" "protocol" "credentials" }}Connect with the system's own client from the quorumwatch host. If that
              works, compare its address, credentials and TLS settings with those of quorumwatch.
              {{- else }}Connect with the system's own client from another host. If that works, check the network of the quorumwatch host, and
              otherwise the servers and their hosts.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTargetDown
        # The threshold is 25% of the rounds at any interval, or any share if the member fails anew twice in every 2 minutes.
        # QuorumwatchTargetDown covers a target that is completely unreachable, but not one whose rounds fail intermittently. A finished
        # outage stays in the window for 5 minutes and must not fire the alert.
        # Counters catch every round, whereas scrapes of quorumwatch_member_up could miss all failures. That series shows flapping, and ends
        # the alert for a removed member and 30 s after a single outage. A flapping member must respond for 90 s.
        # The reason is not a label, because a change of reason would start a new alert.
        - alert: QuorumwatchMemberUnanswered
          expr: >-
            max without (instance, node, pod) (
            sum without (reason) (increase(quorumwatch_member_probe_failures_total[5m]))
            / increase(quorumwatch_member_probes_total[5m]) > 0.25 * (changes(quorumwatch_member_up[2m]) < bool 3)
            unless sum without (reason) (increase(quorumwatch_member_probe_failures_total[90s])) == 0
            unless (sum without (reason) (increase(quorumwatch_member_probe_failures_total[30s])) == 0
            and quorumwatch_member_up == 1 and changes(quorumwatch_member_up[10m]) < 3)
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="reachability"})
            unless on (system, target) max_over_time(quorumwatch_probe_success[5m]) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A member of the target is unreachable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }}
              {{- if and $labels.host (ne $labels.host (stripPort $labels.member)) }} on {{ $labels.host }}{{ end }}
              failed {{ $value | humanizePercentage }} of its probes in the last 5 minutes
              {{- with printf "topk(1, increase(quorumwatch_member_probe_failures_total{system=%q,target=%q,member=%q}[5m]))"
              $labels.system $labels.target $labels.member | query }} (reason: {{ . | first | label "reason" }}){{ end }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_up',member=%q}"
              $labels.system $labels.target $labels.member | printf "%[1]s or on () last_over_time(%[1]s[1m])" | query | sortByLabel "reason" }}
              Error: {{ . | first | label "reason" }}.{{ else }} The target's status page shows the full error.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,host=%q,cause!='clock_skewed'})"
              $labels.system $labels.target $labels.host | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered
        # Also for a gap that ends twice in every 2 minutes, which would otherwise restart the wait. Requests that wait for an unreachable
        # member time out on the other members too.
        - alert: QuorumwatchMonitoringIncomplete
          expr: >-
            max without (instance, node, pod) ((quorumwatch_target_incomplete > 0
            or last_over_time(quorumwatch_target_incomplete[1m]) > 0
            and resets((1 * quorumwatch_target_incomplete or 0 * last_over_time(quorumwatch_target_incomplete[1m]))[2m:5s]) > 1)
            unless (last_over_time(quorumwatch_target_incomplete{reason="timeout"}[1m])
            and on (instance, system, target) quorumwatch:folded:warning{kind="reachability"})
            unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"})
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Monitoring of the target is incomplete.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: monitoring of {{ $labels.part | reReplaceAll "_" " " }} has been incomplete for more than
              5 minutes, so related alerts may not fire.
              {{ if eq $labels.reason "permission" }}The server denies access. Check the credentials and permissions of the monitoring account.
              {{- else if eq $labels.reason "timeout" }}The server does not reply in time. Raise the target's timeout or reduce the server's load.
              {{- else if eq $labels.reason "limit" }}A size limit was reached. Raise it, exclude what you do not need, or split the target.
              {{- else if eq $labels.reason "missing" }}Something named in the configuration does not exist. Correct the name or remove it.
              {{- else if eq $labels.reason "unreadable" }}The data cannot be read or parsed. Check its format and the target's configuration.
              {{- else if eq $labels.reason "unsupported" }}The server's settings hide the data. Change the setting.
              {{- else }}Requests for it fail. Check the server's health and logs.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='target_incomplete',part=%q}"
              $labels.system $labels.target $labels.part | printf "%[1]s or on () last_over_time(%[1]s[1m])" | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.
              {{- else }} The warning on the target's status page has the details.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitoringIncomplete
        # The event loop is designed for a delay of 5 ms. At 100 ms, round-trip times and timeouts are inaccurate.
        - alert: QuorumwatchLoopLag
          expr: histogram_quantile(0.99, rate(quorumwatch_event_loop_lag_seconds_bucket[5m])) > 0.1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The quorumwatch event loop lagged in the last 5 minutes (CPU starvation).
            description: >-
              In the last 5 minutes, the 99th percentile scheduling delay of the event loop was {{ $value | humanizeDuration }}, so
              measurements were delayed.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLoopLag
        # Keeps the configured labels of a target. For a target without any, the alert has only `system` and `target`.
        # One or two pauses of the daemon, as in a migration of its virtual machine, are reported for only 90 s.
        - alert: QuorumwatchRoundsMissed
          expr: >-
            (sum without (instance, node, pod) (increase(quorumwatch_probe_rounds_missed_total[15m])) and on (system, target) quorumwatch_target_labels
            or on (system, target) sum by (system, target) (increase(quorumwatch_probe_rounds_missed_total[15m]))) > 3
            unless on (system, target) (max by (system, target) (changes(quorumwatch_probe_rounds_missed_total[15m])) < 3
            and max by (system, target) (quorumwatch_probe_rounds_missed_total - quorumwatch_probe_rounds_missed_total offset 90s) == 0)
          labels: {severity: warning}
          annotations:
            summary: quorumwatch skipped probe rounds of a target.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: about {{ $value | printf "%.0f" }} probe rounds were skipped in the last 15 minutes,
              because the previous probe round was still running or the daemon was delayed.
              {{- range printf "topk(1, increase(quorumwatch_probe_rounds_missed_total{system=%q,target=%q,instance!=''}[15m]))"
              $labels.system $labels.target | query }} The daemon on {{ or .Labels.node .Labels.instance }} skipped the most.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed
        - alert: QuorumwatchConfigNotLoaded
          expr: quorumwatch_config_last_reload_successful == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch configuration reload failed.
            description: >-
              The configuration on disk could not be loaded. The previous configuration is still active, and a restart will fail. The log
              shows the error.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded
        # Two reads of a file, or a few DNS lookups, can fail while the file or record is being replaced.
        - alert: QuorumwatchMembersNotFound
          expr: quorumwatch_members_discovery_failed == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Service discovery for a target's members is failing.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: discovery is failing.
              {{- range printf "count by (reason) (quorumwatch_members_discovery_error{system=%q,target=%q})" $labels.system $labels.target
              | query | sortByLabel "reason" }}{{ $reason := .Labels.reason }}
              {{ if eq $reason "file" }}A file with members is missing or invalid.
              {{- else if eq $reason "dns" }}A DNS name does not resolve.
              {{- else if eq $reason "config" }}The configuration cannot be applied, for example because a password file is missing.
              {{- else if eq $reason "unavailable" }}The Kubernetes API server is unavailable.
              {{- else if eq $reason "tls" }}The TLS handshake with the Kubernetes API server fails.
              {{- else if eq $reason "authentication" }}The Kubernetes API server rejects the credentials.
              {{- else if eq $reason "permission" }}The account lacks permission to list and watch Pods.
              {{- else if eq $reason "unreadable" }}The reply of the Kubernetes API server is invalid.
              {{- else if eq $reason "limit" }}The selector matches too much.
              {{- else if eq $reason "no_pods" }}No Pod matches the selector.
              {{- end }}{{ end }}
              Known members are still probed, but new members are not discovered. The log shows the error.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersNotFound
        # The daemon exits when a task fails, so the next process usually reports the failure, for 1 hour.
        - alert: QuorumwatchTaskFailed
          expr: >-
            increase(quorumwatch_coroutine_failures_total[15m]) > 0
            or quorumwatch_started_after_failure == 1 and time() - process_start_time_seconds < 3600
          labels: {severity: warning}
          annotations:
            summary: quorumwatch crashed or was killed, and has restarted.
            description: >-
              The daemon{{ with or $labels.node $labels.instance }} on {{ . }}{{ end }} had an internal error, was killed or went down with its host
              {{- with printf "ceil((time() - max(process_start_time_seconds{instance=%q,job=%q})) / 60) > 0" $labels.instance $labels.job
              | query }}, and restarted within the last {{ . | first | value }} min{{ end }}.
              Nothing was monitored while it was down. The last log lines before the restart show the cause.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed
        - alert: QuorumwatchSeriesDropped
          expr: increase(quorumwatch_series_dropped_total[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: quorumwatch dropped series because the series limit was reached.
            description: >-
              About {{ $value | humanize }} samples were dropped in the last 15 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped
        - alert: QuorumwatchWallClockJumped
          expr: increase(quorumwatch_wall_clock_jumps_total[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: The wall clock of the quorumwatch host was stepped (time jump).
            description: >-
              The clock was stepped in the last 15 minutes
              {{- with printf "quorumwatch_wall_clock_last_jump_seconds{instance=%q}" $labels.instance | query }}, most recently by
              {{ . | first | value | printf "%+.1f" }} s{{ end }}. Timestamps in logs and alerts have shifted. Durations, lag and round-trip
              times are not affected, because they use a monotonic clock.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped
        # A page if all Alertmanagers of a daemon fail, and otherwise a warning.
        - alert: QuorumwatchNotificationsFail
          expr: >-
            rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
            unless ignoring (alertmanager) (quorumwatch_notifications_queue_length
            unless (rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0))
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot deliver alerts to any Alertmanager.
            description: >-
              {{ $labels.alertmanager }} has not acknowledged notifications for more than 1 minute. This daemon has no other working
              Alertmanager, so its alerts are queued.
            first_step: >-
              Check whether {{ $labels.alertmanager }} is running and reachable from the quorumwatch host. Until delivery works, watch
              the status page for firing alerts.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
        - alert: QuorumwatchNotificationsFail
          expr: >-
            rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
            and ignoring (alertmanager) (quorumwatch_notifications_queue_length
            unless (rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0))
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch cannot deliver alerts to one of its Alertmanagers.
            description: >-
              {{ $labels.alertmanager }} has not acknowledged notifications for more than 1 minute. Another Alertmanager of this
              daemon is not failing.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
        - alert: QuorumwatchRuleFails
          expr: increase(quorumwatch_rule_evaluation_failures_total[5m]) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch rule evaluations failed in the last 5 minutes.
            description: >-
              Rules in group {{ $labels.rule_group }} failed to evaluate in the last 5 minutes. While a rule fails, its alerts can neither
              fire nor resolve. /api/v1/rules shows the error.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRuleFails
        - alert: QuorumwatchAlertStateNotSaved
          expr: increase(quorumwatch_alert_state_save_errors_total[5m]) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch failed to save alert state to disk in the last 5 minutes.
            description: >-
              Alerts are still delivered, but a restart would lose how long they have been pending. Check the disk that holds --storage.path.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved
        # The second part is a node of the mesh that replies to ICMP or TCP, but whose daemon has gone.
        - alert: QuorumwatchPeersSilent
          expr: >-
            quorumwatch_placement_silent_peers > 0
            or max without (instance, node, pod) (quorumwatch_member_up == 1
            and on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
            unless on (instance, system, target, member) quorumwatch:folded:reported{kind="reachability"})
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Peer quorumwatch daemons are unreachable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ with $labels.member }}{{ . }} is reachable, but its STAMP reflector does not reply.
              The quorumwatch daemon on that node is probably not running, or its UDP port is blocked.
              {{- else }}{{ $value }} daemon(s) that take precedence for this target do not respond to this
              daemon. They are either down, or partitioned and probing the target too. The status page lists them.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-databases
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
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
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-infrastructure
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Infrastructure that clusters depend on: Pacemaker, proxies, DNS, certificates and storage paths. Alerts about one host keep `instance`.
  groups:
    - name: quorumwatch-infrastructure
      rules:
        # The daemons may be partitioned just like the nodes. When they are not, QuorumwatchSplitBrain proves the fault.
        - alert: QuorumwatchUnfencedTakeover
          expr: >-
            quorumwatch_pacemaker_unfenced_takeover == 1
            unless on (system, target, scope) quorumwatch_split_brain{kind="unfenced"} == 1
          labels: {severity: critical}
          annotations:
            summary: Pacemaker resource may be running on two nodes (takeover without fencing).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has started {{ $labels.scope }}, which may still be running on a
              lost node because fencing is disabled.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unfenced_takeover',member=%q,scope=%q}"
              $labels.system $labels.target $labels.member $labels.scope | query | sortByLabel "reason" }} The lost node is {{ . | first | label
              "reason" }}.{{ end }}
            first_step: >-
              Check whether the lost node is running. If both nodes run the resource, power off the one that clients do not use.
              Compare their data before it rejoins.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover

        # The default fencing timeout is 1 minute. A partition without quorum does not fence.
        - alert: QuorumwatchNodeUnclean
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_unclean_nodes and quorumwatch_pacemaker_quorate == 1) > 0
          for: 90s
          labels: {severity: critical}
          annotations:
            summary: Pacemaker node is unclean (lost and not fenced).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} node(s) are lost and have not been fenced. Their resources will not be
              started elsewhere.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unclean_nodes'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} Unclean: {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check whether the unclean node still serves clients. Power it off only if the other nodes can take over.
              Run `stonith_admin --confirm` only when you are certain that it is off.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean

        # As long as a resource gets to fail over: the default fencing timeout, and 1 minute to start.
        - alert: QuorumwatchCloneStopped
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_clone_instances) == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: Pacemaker clone is not running on any node.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the cloned resource {{ $labels.scope }} is enabled but has no working instance.
            first_step: >-
              Run `crm_mon --one-shot` on a node, and fix the error that the failed action of {{ $labels.scope }} reports.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCloneStopped

        # Nodes that start one at a time briefly have no quorum. Only a warning, because a partition with quorum keeps running.
        - alert: QuorumwatchPartitionWithoutQuorum
          expr: >-
            min without (instance, node, pod) (quorumwatch_pacemaker_quorate
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}
            unless on (instance, system, target) quorumwatch:folded:warning{kind="visibility"}
            unless on (instance, system, target) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", scope=""}
            and on (instance) quorumwatch_causes_explain)) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Pacemaker node is in a partition without quorum.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} is in a partition without quorum and will not start resources.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum

        # Without this alert, the problem goes unnoticed until the first node failure.
        - alert: QuorumwatchFencingUnavailable
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_fencing_ready) == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Pacemaker fencing (STONITH) is unavailable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: fencing is disabled, has failed, or has no running device.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_fencing_ready'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} Pacemaker reports: {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable

        # 4 hours is longer than planned maintenance takes.
        - alert: QuorumwatchMaintenanceForgotten
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_maintenance_nodes) > 0
          for: 4h
          labels: {severity: warning}
          annotations:
            summary: Pacemaker has been in maintenance mode for more than 4 hours.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} node(s) have been in maintenance mode for 4 hours. Their resources are
              neither monitored nor failed over.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_maintenance_nodes'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} In maintenance mode: {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten

        # Does not fire if all servers are disabled or the backend has never been used. QuorumwatchNoLeader covers one_up without a server.
        # The value is 0 without a usable server, and 1 if the usable ones fail every request.
        - alert: QuorumwatchBackendDown
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_usable_servers) == 0
            and on (system, target, member, backend) quorumwatch_backend_expected_servers{expect!="one_up"} > 0
            or max without (instance, node, pod) (quorumwatch_backend_all_requests_failing) == 1
          for: 45s
          labels: {severity: critical}
          annotations:
            summary: Load balancer backend cannot serve requests.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: backend {{ $labels.backend }} on {{ $labels.member }}
              {{ if eq $value 0.0 }}has no usable server{{ else }}fails every request{{ end }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_failure_ratio',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check whether the servers of backend {{ $labels.backend }} are running and respond to requests. If the failure began with a
              deployment, roll it back.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDown

        # Only a warning, because a backup server may be a full replacement. One that returns 503 raises QuorumwatchBackendDown.
        - alert: QuorumwatchBackendOnBackup
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_on_backup) == 1
            unless on (system, target, member, backend) quorumwatch_backend_all_requests_failing == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend has only backup servers left.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no regular server of backend {{ $labels.backend }} on {{ $labels.member }} is usable,
              so its backup servers receive all requests.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendOnBackup

        # Fewer than half of the servers, or fewer than all with all_up. A deployment takes less than 5 minutes.
        - alert: QuorumwatchBackendDegraded
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_usable_servers > 0) < max without (instance, node, pod, expect) (
            quorumwatch_backend_expected_servers{expect="all_up"} or quorumwatch_backend_expected_servers / 2)
            unless on (system, target, member, backend) (quorumwatch_backend_on_backup == 1 or quorumwatch_backend_all_requests_failing == 1)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend has too few usable servers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: backend {{ $labels.backend }} on {{ $labels.member }} has only {{ $value }} usable
              server(s).
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded

        # Sessions even out within minutes after a restart.
        - alert: QuorumwatchBackendUneven
          expr: max without (instance, node, pod) (quorumwatch_backend_imbalance_ratio) >= 2
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend is unevenly loaded.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a server in backend {{ $labels.backend }} on {{ $labels.member }} has
              {{ $value | printf "%.0f" }} times the load of the other servers, adjusted for weight.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_imbalance_ratio',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven

        # The proxy keeps sending requests to the server, so the fault does not clear by itself.
        - alert: QuorumwatchBackendFailing
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_failure_ratio) > 0.5
            unless on (system, target, member, backend) quorumwatch_backend_all_requests_failing == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Backend server passes health checks but fails requests.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a server in backend {{ $labels.backend }} on {{ $labels.member }} is marked up but
              fails {{ $value | humanizePercentage }} of its requests.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_failure_ratio',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing

        # Servers are queried every 30 s, so one answer between the deletion and the creation of a record does not fire.
        - alert: QuorumwatchDnsNameMissing
          expr: max without (instance, node, pod) (quorumwatch_dns_name_missing) == 1
          for: 45s
          labels: {severity: critical}
          annotations:
            summary: DNS name does not resolve.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no resolver returns an address for {{ $labels.name }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_name_missing',name=%q}"
              $labels.system $labels.target $labels.name | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Query the authoritative servers for {{ $labels.name }}. If they have no record, create it, and otherwise check the resolvers.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsNameMissing

        # No `for`, because the value is already a proven duration.
        - alert: QuorumwatchDnsBehind
          expr: >-
            max without (instance, node, pod) (quorumwatch_dns_behind_seconds)
            > on (system, target, name) group_left () max by (system, target, name) (quorumwatch_dns_failover_budget_seconds) + 10
            unless on (system, target, name) quorumwatch_dns_name_missing == 1
          labels: {severity: critical}
          annotations:
            summary: DNS name still resolves to the old address.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has been returning a stale address for {{ $labels.name }} for
              {{ $value | humanizeDuration }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_behind_seconds',member=%q,name=%q}"
              $labels.system $labels.target $labels.member $labels.name | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" |
              reReplaceAll "; stale for.*" "" }}.{{ end }}
            cause: >-
              {{ with printf "quorumwatch_dns_failover_age_seconds{system=%q,target=%q,name=%q} < %f + 120" $labels.system $labels.target
              $labels.name $value | query }}The target that the name follows failed over {{ . | first | value | humanizeDuration }} ago.{{ end }}
            first_step: >-
              Check the record of {{ $labels.name }} on the primary DNS server, and update it if it is wrong. If it is correct, flush the name
              or transfer the zone on {{ $labels.member }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind

        # For servers whose SOA serials do not show which one is stale. Zone transfers take less than 10 minutes.
        - alert: QuorumwatchDnsServersDisagree
          expr: >-
            max without (instance, node, pod) (quorumwatch_dns_authoritative_conflict) == 1
            unless on (system, target, name) (quorumwatch_dns_behind_seconds > 0 or quorumwatch_dns_name_missing == 1)
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Authoritative DNS servers return different answers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the authoritative servers return answers for {{ $labels.name }} that have nothing
              in common.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_authoritative_conflict',name=%q}"
              $labels.system $labels.target $labels.name | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsServersDisagree

        # Warns before a failover is affected.
        - alert: QuorumwatchDnsTtlTooLong
          expr: max without (instance, node, pod) (quorumwatch_dns_ttl_seconds > quorumwatch_dns_failover_budget_seconds)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: DNS TTL exceeds the failover budget.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: after a failover, the old address of {{ $labels.name }} may stay cached for
              {{ $value | humanizeDuration }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong

        # 10% of the certificate's lifetime and at most 2 days, so that healthy 1-hour certificates do not fire.
        - alert: QuorumwatchCertificateExpires
          expr: >-
            min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
            unless on (system, target) quorumwatch_certificate_refused_seconds{reason="expired"} > 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: TLS certificate has expired or expires soon.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the certificate of {{ $labels.member }} ({{ $labels.part }})
              {{- if lt $value 0.0 }} expired {{ $value | humanizeDuration | reReplaceAll "^-" "" }} ago
              {{- else }} has {{ $value | humanizeDuration }} of validity left{{ end }}.
            first_step: >-
              Renew the certificate of {{ $labels.member }} and reload the server. If the CA changes, all clients and servers must trust the new
              CA first.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires

        # QuorumwatchCertificateExpires covers expired certificates. Members are checked every minute.
        - alert: QuorumwatchCertificateInvalid
          expr: max without (instance, node, pod) (quorumwatch_certificate_invalid{reason!="expired"}) == 1
          for: 90s
          labels: {severity: critical}
          annotations:
            summary: Clients reject a TLS certificate.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the certificate of {{ $labels.member }}
              {{ if eq $labels.reason "wrong_name" }}is for another name{{ else if eq $labels.reason "untrusted" }}has no valid chain to a trusted
              CA{{ else }}is not valid yet{{ end }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_invalid',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              {{ if eq $labels.reason "wrong_name" }}Compare the names in the certificate of {{ $labels.member }} with the name that clients use.
              {{- else if eq $labels.reason "untrusted" }}Check that {{ $labels.member }} sends its full certificate chain, and that clients trust the CA.
              {{- else }}Compare the start date of the certificate of {{ $labels.member }} with the current time.{{ end }}
              If the certificate was just replaced and the previous one is still valid, restore it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid

        # Based on when this certificate is usually renewed. Fires until QuorumwatchCertificateExpires takes over.
        - alert: QuorumwatchCertificateOverdue
          expr: >-
            min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < quorumwatch_certificate_renewal_seconds
            >= clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: TLS certificate renewal is overdue.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the certificate of {{ $labels.member }} ({{ $labels.part }}) should have been renewed
              by now and expires in {{ $value | humanizeDuration }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue

        # A member whose clock is behind accepts the certificate eventually, so that case fires only if the wait exceeds 15 minutes.
        - alert: QuorumwatchCertificateRefused
          expr: >-
            max without (instance, node, pod) ((quorumwatch_certificate_refused_seconds{reason="expired"} > 0 or
            quorumwatch_certificate_refused_seconds > 900)
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="clock"})
          # Leaves time for QuorumwatchHostClockSkewed to fire first.
          for: 15s
          labels: {severity: critical}
          annotations:
            summary: Clock skew makes a member reject a valid TLS certificate.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a certificate that is valid by the quorumwatch host's clock is {{ $labels.reason }}
              by the clock of {{ $labels.member }}. The member's next TLS handshake will fail.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check the time service on the host of {{ $labels.member }}, for example with `chronyc tracking`.
              Do not step the clock under a running database.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused

        # Allows time to reload the members one at a time.
        - alert: QuorumwatchCertificateNotLoaded
          expr: max without (instance, node, pod) (quorumwatch_certificate_file_newer) == 1
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: Renewed TLS certificate has not been loaded.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} serves an older certificate than the one in its certificate
              file. Reload or restart the member.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_file_newer',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} The file is {{ . | first | label "reason" }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded

        # Controllers fail over within 30 s. Until then, only standby paths remain.
        - alert: QuorumwatchPathsLost
          expr: quorumwatch_multipath_usable_paths == quorumwatch_multipath_standby_paths
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Multipath device has no active path.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.map }} has no active path, so its I/O hangs or fails.
            first_step: >-
              Run `multipath -ll` on the host, and restore one path of {{ $labels.map }}. Do not disable queueing, because that fails all
              queued I/O.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsLost

        # A controller restart takes less than 5 minutes.
        - alert: QuorumwatchPathsDegraded
          expr: quorumwatch_multipath_usable_paths > 0 < quorumwatch_multipath_expected_paths
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Multipath device has lost paths.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.map }} has only {{ $value }} usable path(s).
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded

        # Requires 3 separate failures. Three paths of one portal that fail together do not count.
        - alert: QuorumwatchPathsFlap
          expr: >-
            changes(quorumwatch_multipath_path_faults_total[10m]) > 2
            and increase(quorumwatch_multipath_path_faults_total[10m]) > quorumwatch_multipath_expected_paths
          labels: {severity: warning}
          annotations:
            summary: Multipath device had flapping paths in the last 10 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: paths of {{ $labels.map }} have failed {{ $value }} times in the last 10 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-leadership
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Leadership. Every rule uses proven facts (quorumwatch_split_brain, counted epochs). None uses sum(is_leader) > 1, which fired in 50 to 64%
  # of clean failovers when measured with a 5 s poll interval.
  # "As seen from HOST" names the daemon by its `node` or `instance` label. A daemon without these labels uses its own URL.
  # Descriptions name a member's host only if it differs from the member's address. The time of an event allows for a scrape interval of 30 s.
  groups:
    - name: quorumwatch-leadership
      rules:
        # No `for`, because two leaders that both accept writes lose data immediately.
        - alert: QuorumwatchSplitBrain
          expr: quorumwatch_split_brain{kind="unfenced"} == 1
          labels: {severity: critical}
          annotations:
            summary: Two leaders are accepting writes at the same time (split brain).
            description: >-
              {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
              {{ $cluster := printf "%s,scope=%q,instance=%q" $target $labels.scope $labels.instance -}}
              {{ $leaders := printf "count by (member) (quorumwatch_leader_claim{%s} == 1)" $cluster | query | sortByLabel "member" -}}
              {{ $ordered := printf `sort(max by (member) (quorumwatch_split_brain_leader_order{%[1]s}) > 0
              unless on (member) quorumwatch_leader_claim{%[1]s} == 0)` $cluster | query -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: two members are confirmed to accept writes
              independently of each other, and neither is fenced.
              {{- if eq (len $ordered) 2 }}{{ range $one := $ordered }} The {{ if eq .Value 1.0 }}old{{ else }}new{{ end }} leader is {{ .Labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}.{{ end }}{{ end }}
              {{- if or (gt (len $leaders) 2) (and (eq (len $leaders) 2) (ne (len $ordered) 2)) }} The leaders are
              {{ range $i, $one := $leaders }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}{{ end }}.{{ end }}
              {{- range printf "quorumwatch_split_brain_side_info{%s,state!~'kept|rejoined'}" $cluster | query | sortByLabel "member" }}
              {{ .Labels.member }} {{ .Labels.reason }}.{{ end }}
              {{- if lt (len $leaders) 2 }}
              {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='members_unseen'})"
              $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} cannot reach {{ .Labels.reason }}.{{ end }}{{ end }}
              {{- with printf "max by (member) (quorumwatch_mysql_group_size{system=%q,target=%q})" $labels.system $labels.target | query | sortByLabel
              "member" }}
              Nodes in each member's partition: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ .Labels.member }} ({{ .Value }}){{ end }}.{{ end }}{{ end }}
              Clients see different data on each side, and the writes accepted by one of them will be lost.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ $sides := printf "quorumwatch_split_brain_side_info{system=%q,target=%q,scope=%q,instance=%q"
              $labels.system $labels.target $labels.scope $labels.instance -}}
              {{ $keep := printf "count by (member, reason) (%s,state='keep'})" $sides | query -}}
              {{ $other := printf "count by (member, state) (%s,state=~'stop|save'})" $sides | query -}}
              {{ $unreachable := printf "%s,state='unreachable'}" $sides | query | sortByLabel "member" -}}
              {{ if and (eq (len $keep) 1) (eq (len $other) 1) }}Keep {{ $keep | first | label "member" }}
              {{- if eq ($other | first | label "state") "stop" }}, which {{ $keep | first | label "reason" }}.
              Stop writes to {{ $other | first | label "member" }} and copy its data before you repair the network.
              {{- else }}. Copy the data of {{ $other | first | label "member" }} before it becomes a replica.{{ end }}
              {{- else if $unreachable }}Find out whether {{ $unreachable | first | label "member" }} is running and serving clients.
              Until then, leave the other side in service and do not repair the network.
              {{- else }}The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop
              either side or repair the network.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain

        # This alert needs several daemons: their series in Prometheus, or the observations that they share. Each of the leaders must be hidden
        # from some daemon, which a stale scrape during a failover does not cause. `for` outlasts a scrape interval of 30 s.
        - alert: QuorumwatchSplitBrainAcrossDaemons
          expr: >-
            count without (member) (
            max without (instance, node, pod) (quorumwatch_leader_unfenced)
            and ignoring (scope, host) min without (instance, node, pod) (quorumwatch_member_up) == 0
            or max without (instance, node, pod, peer) (quorumwatch_rival_leader)
            ) > 1
            unless max without (instance, node, pod, kind) (quorumwatch_split_brain{kind="unfenced"}) == 1
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Daemons on different sides of a partition see different leaders (split brain).
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} members are leaders at the same
              time, and none is fenced.
              {{- $cluster := printf "system=%q,target=%q,scope=%q" $labels.system $labels.target $labels.scope }}
              {{- range printf "count by (member, peer) (quorumwatch_rival_leader{%s})" $cluster | query | sortByLabel "member" }}
              {{ .Labels.member }} is the leader as seen from {{ .Labels.peer }}.{{ else }}
              {{- range printf "quorumwatch_leader_unfenced{%s}" $cluster | query | sortByLabel "instance" }}
              {{ .Labels.member }} is the leader as seen from
              {{ or .Labels.node .Labels.instance | reReplaceAll ":[0-9]+$" "" }}.{{ end }}{{ end }}
              {{- range printf `ceil((time() + 30 - max by (member) (max_over_time(timestamp(quorumwatch_leader_claim{%[1]s} == 0)[15m:5s]))) / 60)
              and on (member) quorumwatch_leader_claim{%[1]s} == 1` $cluster | query | sortByLabel "member" }}
              {{ .Labels.member }} was promoted within the last {{ .Value }} min.{{ end }}
              Clients on each side see different data. Only one leader's writes will survive the end of the partition.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              No daemon sees both sides, so you must choose the one to keep. Compare their clients and replicas before you stop
              either side or repair the network.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons

        # A daemon on the minority side of a partition cannot see whether the leader was replaced. 5 s is one more probe round. A leader whose
        # commits hang acknowledges no writes, and QuorumwatchCommitsHang pages for that.
        - alert: QuorumwatchIsolatedLeader
          expr: >-
            quorumwatch_leader_isolated == 1
            unless (quorumwatch_postgres_commits_hanging or quorumwatch_mysql_commits_hanging) > 0
          for: 5s
          labels: {severity: critical}
          annotations:
            summary: A leader accepts writes while it is cut off from the majority.
            description: >-
              {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: as seen from
              {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
              {{ $labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $labels.member (stripPort $labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}
              accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a
              new leader, these writes will be lost. Check them from another host.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check from another host whether the other members have a leader. If they do, choose the side to keep before you
              stop {{ $labels.member }} or repair the network.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader

        # After a wiped disk or a restored backup, members of one target can form two clusters that each elect a leader.
        - alert: QuorumwatchClusterIdentitySplit
          expr: quorumwatch_split_brain{kind="identity"} == 1
          labels: {severity: critical}
          annotations:
            summary: Members of one target report different cluster IDs.
            description: >-
              {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
              {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the members belong to different clusters.
              {{- with printf "count by (member) (quorumwatch_leader_claim{%s,instance=%q} == 1)" $cluster $labels.instance | query | sortByLabel "member" }}
              Current leaders: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}{{ end }}.{{ end }}
              Each cluster can elect its own leader, and their data will diverge.
            first_step: >-
              Check the members' addresses, and find out which cluster the clients use. Do not empty a data directory, because it may hold
              the only copy of the data.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit

        # A standby can neither elect a leader nor accept writes, and one from before an upgrade may be kept for days deliberately. So this is
        # a warning, and fires only after a rebuild would have finished.
        - alert: QuorumwatchMembersOfAnotherCluster
          expr: quorumwatch_members_of_another_cluster > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: A standby belongs to a different cluster than its leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} member(s) belong to a different
              cluster, possibly the one from before an upgrade, and receive none of the leader's writes.
              {{- with printf "count by (member) (quorumwatch_member_of_another_cluster{system=%q,target=%q,scope=%q} == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Affected members:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster

        # A stale Raft leader cannot commit, so only the clients connected to it are affected. 30 s is 15 times etcd's longest grace period
        # (two election timeouts of 1 s).
        - alert: QuorumwatchStaleLeader
          expr: >-
            quorumwatch_split_brain{kind="fenced"} == 1
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A former leader still claims leadership (stale leader).
            description: >-
              {{ $order := printf "quorumwatch_split_brain_leader_order{system=%q,target=%q,scope=%q,instance=%q}"
              $labels.system $labels.target $labels.scope $labels.instance -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: a former leader
              {{- with printf "%s == 1" $order | query }} ({{ . | first | label "member" }}){{ end }} has claimed leadership alongside the new leader
              {{- with printf "%s == 2" $order | query }} ({{ . | first | label "member" }}){{ end }} for more than 30 seconds.
              The stale leader cannot commit, but its clients get stale responses or none.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader

        # With `causes.explain`, this alert and QuorumwatchNoLeader page once: the first to fire hides the other, so no page is delayed.
        # In Redis they are separate faults, because the primary does not need the Sentinels' quorum.
        - alert: QuorumwatchQuorumLost
          expr: >-
            quorumwatch_quorum_failures_tolerated < 0
            unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}
            unless on (instance, system, target, scope) (ALERTS{alertname="QuorumwatchNoLeader", alertstate="firing", severity="critical", system!="redis"}
            and on () quorumwatch_causes_explain)
            unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member="", system!="redis"}
            and on (system, target) quorumwatch_service_checked{operation="write"})
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Cluster has lost quorum.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ with printf `(topk by (member) (1, sum by (member, host, reason) (increase(quorumwatch_member_probe_failures_total{%[1]s}[2m])) > 0)
              or on (member) count by (member, host) (quorumwatch_member_up{%[1]s})) and on (member) quorumwatch_member_up{%[1]s} == 0`
              (printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance) | query | sortByLabel "member" -}}
              as seen from {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
              fewer than a majority of the voters are up and can reach each other. No response from
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- with .Labels.reason }} ({{ . }}){{ end }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.
              Unless they are running and have a majority, the cluster cannot
              {{- else }}fewer than a majority of the voters are up and can reach each other. The cluster cannot{{ end }}
              {{ if eq $labels.system "redis" }}fail over{{ else }}commit writes{{ end }}.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "redis" }}Start the Sentinels or cluster nodes that are down, or repair the network between them. Do not promote a
              replica while its
              primary is running.
              {{- else }}Start the members that are down, with their existing data, or repair the network between the members. Do not force a
              recovery unless a majority is permanently gone.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost

        # The threshold is the expected failover time of this cluster, shard or lock, plus 15 s. Older daemons do not export it; for them, 45
        # s covers the slowest default, Redis Sentinel's 30 s.
        - alert: QuorumwatchNoLeader
          expr: >-
            (quorumwatch_leader_absent_seconds > quorumwatch_leader_absent_limit_seconds
            or (quorumwatch_leader_absent_seconds > 45 unless quorumwatch_leader_absent_limit_seconds))
            unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}
            unless on (instance, system, target, scope) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", system!="redis"}
            and on () quorumwatch_causes_explain)
          labels: {severity: critical}
          annotations:
            summary: Cluster has no leader.
            description: >-
              {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
              {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ with printf "quorumwatch_split_brain_unchecked{%s,instance=%q} unless ignoring (member) quorumwatch_leaders{%s} == 0"
              $cluster $labels.instance $cluster | query | sortByLabel "member" -}}
              as seen from {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
              there has been no known leader for {{ $value | humanizeDuration }}. No response from
              {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}{{ end }}.
              {{ with printf "quorumwatch_leader_claim{%s} == 1" $cluster | query | sortByLabel "instance" -}}
              Another daemon reports that {{ . | first | label "member" }} is the leader, so do not promote another member.
              {{- else }}Before you promote a member, make sure that the old leader has stopped.{{ end }}
              {{- else }}there has been no known leader for {{ $value | humanizeDuration }}, so
              {{ if or $labels.scope (eq $labels.system "application") }}the leader's work is not being done{{ else }}writes fail{{ end }}.
              {{- with printf "max by (member, host) (quorumwatch_member_up{%s}) == 0" $target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
              {{- if printf "quorumwatch_quorum_failures_tolerated{%s,instance=%q} < 0" $cluster $labels.instance | query }}
              Fewer than a majority of the voters are available.{{ end }}
              {{- range printf "topk(1, max by (member) (max_over_time(timestamp(quorumwatch_leader_claim{%s,instance=%q} == 1)[15m:5s])))"
              $cluster $labels.instance | query }} The last known leader was {{ .Labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target .Labels.member (stripPort .Labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}
              {{- with printf `topk(1, increase(quorumwatch_member_probe_failures_total{%s,member=%q,instance=%q}[2m]) > 0
              and ignoring (reason) quorumwatch_member_up == 0)` $target .Labels.member $labels.instance
              | query }}, whose probes fail ({{ . | first | label "reason" }}){{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "postgres" "mysql" }}Check whether the last primary is running and writable, and read its log. Before you promote
              a replica, make sure
              that the old primary is down and stays down.
              {{- else if eq $labels.system "redis" }}Check whether the last leader is running, and read its log. Before you promote a replica, make sure that the old primary is down.
              Do not start a primary that has replicas and no persistence.
              {{- else }}Check the {{ if $labels.scope }}processes that can lead {{ $labels.scope }}{{ else }}members{{ end }} and the network between
              them. Start those that are down, and restart any that hang.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoLeader

        # Above 10 per minute, leadership changes faster than clients can follow.
        - alert: QuorumwatchElectionStorm
          expr: quorumwatch_leader_elections_recent{window="1m"} > 10
          labels: {severity: critical}
          annotations:
            summary: Cluster has more than 10 leader elections per minute.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} leader elections in the last
              minute. {{ if $labels.scope }}The leader's work stops{{ else }}Writes can fail or wait{{ end }} during each election.
              {{- with printf "count by (member) (max_over_time(quorumwatch_leader_claim{system=%q,target=%q,scope=%q}[2m]) == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }}
              Recent leaders: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}{{ end }}.{{ end }}
              Check the members' network and disk latency first.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
              {{- with printf "bottomk(1, quorumwatch_election_timeout_margin_ratio{system=%q,target=%q} < 1)" $labels.system $labels.target | query -}}
              The round-trip time to {{ . | first | label "member" }} is too long for the election timeout.{{ end }}
            first_step: >-
              Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and
              a majority remains without it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm

        # The count at an unplanned election that followed the previous one within a minute. Such a series is over after 100 s of calm.
        - record: quorumwatch:elections:rapid
          expr: quorumwatch_leader_elections_total{cause="unplanned"} >= quorumwatch_leader_elections_total{cause="unplanned"} offset 1m + 2

        # Each lost leader counts once, however many epochs its replacement took. An election of unknown cause counts only if there was
        # also a failed one. Planned elections (leadership transfer, switchover) do not count.
        # A lock that its own holder keeps losing has no elections. It is reported here unless QuorumwatchLeaderWithoutLock names the holder
        # within a minute.
        - alert: QuorumwatchUnplannedElections
          expr: >-
            (sum without (cause) (increase(quorumwatch_leader_elections_total{cause="unplanned"}[15m]))
            + min without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unknown|failed"}[15m])) > 2.5
            unless ignoring (cause) (last_over_time(quorumwatch:elections:rapid[15m]) == quorumwatch_leader_elections_total{cause="unplanned"}
            unless ignoring (cause) changes(quorumwatch_leader_elections_total{cause!="planned"}[100s]) > 0)
            or max without (reason) (min_over_time(quorumwatch_lock_risk{reason="lapses"}[1m])) == 1
            unless on (instance, scope) max_over_time(quorumwatch_leader_without_lock[5m]) == 1)
            unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
            or max_over_time(quorumwatch:folded:reported{kind="redundancy", member=""}[15m]))
          labels: {severity: warning}
          annotations:
            summary: Cluster had repeated unplanned leader elections, or a lock keeps expiring.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ if gt $value 2.5 }}about {{ $value | printf "%.0f" }} unplanned leader elections in the last 15 minutes.
              {{- else }}the lock keeps expiring, and the same holder acquires it again. Its TTL is too short for the renewal interval, or the
              holder keeps pausing or restarting.{{ end }}
              {{- with printf "quorumwatch_leader_elections_total{system=%q,target=%q,scope=%q,cause!='planned'}" $labels.system $labels.target $labels.scope
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest was within the last {{ . | first | value }} min.{{ end }}
              {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q} == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Current leader:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
              {{- with printf "bottomk(1, quorumwatch_election_timeout_margin_ratio{system=%q,target=%q} < 1)" $labels.system $labels.target | query -}}
              The round-trip time to {{ . | first | label "member" }} is too long for the election timeout.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections

        # An epoch decreases only after a restored backup or a wiped disk, or when a different cluster uses the same name.
        - alert: QuorumwatchEpochRegression
          expr: increase(quorumwatch_leader_epoch_regressions_total[30m]) > 0
          labels: {severity: critical}
          annotations:
            summary: A member's leader epoch (term) went backwards.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an epoch decreased in the last 30 minutes.
              The cause is a restored backup, a wiped disk or a different cluster.
              {{- with printf "count by (member) (quorumwatch_member_epoch_regressions_total{system=%q,target=%q,scope=%q} > 0)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Members whose epoch has decreased since the daemon started:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "quorumwatch_leader_epoch_regressions_total{system=%q,target=%q,scope=%q}" $labels.system $labels.target $labels.scope
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[30m:15s]))) / 60)" | query }}
              The latest decrease was within the last {{ . | first | value }} min.{{ end }}
            first_step: >-
              Find out whether a member was restored from a backup or lost its disk. If the whole cluster was restored, tell the owners of
              the data that later writes are missing.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression

        # Clusters of one or two voters tolerate no failure by design. This alert is for clusters that normally tolerate at least one,
        # including a Consul datacenter whose dead server was removed by autopilot.
        - alert: QuorumwatchQuorumAtRisk
          expr: >-
            quorumwatch_quorum_failures_tolerated == 0 and (quorumwatch_quorum_members > 2 or quorumwatch_quorum_expected_members > 2)
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Cluster will lose quorum if one more voter fails.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: for more than 5 minutes, the cluster has
              been unable to tolerate another voter failure.
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "count by (member) (quorumwatch_replication_link_up{system=%q,target=%q,scope=%q} == 0 unless on (system, target, member)
              quorumwatch_member_up == 0)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Not replicating:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk

        - alert: QuorumwatchLeaderViewsDisagree
          expr: >-
            quorumwatch_leader_views > 1
            unless on (instance, system, target, scope) (quorumwatch_split_brain{kind="unfenced"} == 1 and on (instance) quorumwatch_causes_explain)
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Members disagree about which member is the leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the members report {{ $value }} different
              leaders for the latest epoch.
              {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q} == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Members that claim leadership:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree

        # Fires if CKQUORUM fails on every reachable Sentinel, or if all are in TILT mode, which ends by itself after 30 s.
        # QuorumwatchQuorumLost covers a lost majority, so that one fault causes one page.
        - alert: QuorumwatchNoFailOver
          expr: >-
            (max without (member) (quorumwatch_sentinel_quorum_reachable) == 0
            or min without (member) (quorumwatch_sentinel_tilt) == 1)
            unless on (system, target) quorumwatch_quorum_failures_tolerated < 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Redis Sentinel cannot perform a failover.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no Sentinel can reach enough other Sentinels, or all are in TILT mode. The primary
              may be healthy, but it will not be replaced if it fails.
              {{- with printf "count by (member) (quorumwatch_sentinel_quorum_reachable{system=%q,target=%q} == 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Sentinels that cannot reach a quorum:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "count by (member) (quorumwatch_sentinel_tilt{system=%q,target=%q} == 1)"
              $labels.system $labels.target | query | sortByLabel "member" }} In TILT mode:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            first_step: >-
              Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their port to the others.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver

        # No `for`, because writes are already being rejected.
        - alert: QuorumwatchAlarmActive
          expr: max without (member) (quorumwatch_alarm_active) == 1
          labels: {severity: critical}
          annotations:
            summary: A disk, memory or corruption alarm is active, and the cluster rejects writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the {{ $labels.alarm }} alarm is active
              {{- with printf "count by (member) (quorumwatch_alarm_active{system=%q,target=%q,alarm=%q,member!=''} == 1)"
              $labels.system $labels.target $labels.alarm | query | sortByLabel "member" }} on
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}{{ end }}.
              {{ if eq $labels.alarm "NOSPACE" }}The database has reached its quota, and writes fail until the alarm is disarmed.
              {{- else if eq $labels.alarm "CORRUPT" }}Members hold different data, and writes fail until the alarm is disarmed.
              {{- else if eq $labels.system "rabbitmq" }}A node has reached its {{ $labels.alarm }} limit, so all publishers are blocked.
              {{- else if eq $labels.alarm "stream_full" }}A stream has reached its limit and rejects new messages.
              {{- else if eq $labels.alarm "flood_stage" }}A disk has exceeded the flood-stage watermark, so its indices reject writes.
              {{- else if eq $labels.alarm "read_only" }}The cluster was set to read-only and rejects writes.
              {{- else }}A server has reached its {{ $labels.alarm }} limit and rejects writes.{{ end }}
            first_step: >-
              {{ if eq $labels.alarm "NOSPACE" }}Compact the database, defragment one member at a time with the leader last, and disarm the alarm.
              {{- else if eq $labels.alarm "CORRUPT" }}Compare the members with `etcdctl endpoint hashkv`, and save a snapshot from a member that matches
              the majority.
              {{- else if eq $labels.system "rabbitmq" }}{{ if eq $labels.alarm "disk" }}Free disk space on the node, or start{{ else }}Start{{ end }}
              consumers for the largest queues.
              {{- else if eq $labels.alarm "flood_stage" }}Add disk space to the node, or delete indices that are no longer needed.
              {{- else if eq $labels.alarm "read_only" }}Find out why the cluster was set to read-only before you remove the setting.
              {{- else }}Start the consumers of the largest streams, or raise the limit. Purging a stream deletes its messages.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive

        # Slots count as unserved once their master is suspected (PFAIL). A replica takes over within seconds, and retries after 1 minute.
        - alert: QuorumwatchSlotsUnserved
          expr: >-
            quorumwatch_slots_unserved > 0
            unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
            and on (system, target) quorumwatch_service_checked{operation="write"})
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Redis Cluster hash slots have no master.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} of 16384 hash slots have no live master. Their keys cannot be read or
              written.
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            first_step: >-
              Start the nodes that are down, with their existing data. Force a replica to take over only if its master is permanently gone.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved

        # 10 minutes leave time to restart a node, or to add the replica of a new shard.
        - alert: QuorumwatchShardWithoutReplica
          expr: >-
            quorumwatch_redis_shard_replicas == 0
            and ignoring (scope) (quorumwatch_redis_shard_replicas > 0 or quorumwatch_redis_failed_nodes > 0)
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A Redis Cluster shard has no replica.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the shard with slots {{ $labels.scope }} has no live replica and cannot fail over.
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica

        # Gossip propagates within seconds, and Consul agents do a full state sync every 30 s. 2 minutes is four of those syncs.
        - alert: QuorumwatchGossipViewsDiffer
          expr: >-
            max without (member) (quorumwatch_gossip_disputed_members) > 0
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
            unless on (system, target) (ALERTS{alertname="QuorumwatchViewsDiffer"} and on () quorumwatch_causes_explain)
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consul servers disagree about which nodes are alive.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} node(s) are alive according to one server but not another. Their
              services may not be discoverable, and their locks are lost.
              {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='gossip_disputed_members'})"
              $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} has lost {{ .Labels.reason }}.{{ end }}
              {{- else }}
              {{- with printf "count by (member) (quorumwatch_gossip_disputed_members{system=%q,target=%q} > 0)"
              $labels.system $labels.target | query | sortByLabel "member" }} Reported by
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer

        # No `for`, because the signal has already waited for the lock's TTL or for three lapses, unless there are two leaders.
        - alert: QuorumwatchLeaderWithoutLock
          expr: quorumwatch_leader_without_lock == 1
          labels: {severity: critical}
          annotations:
            summary: An instance is acting as leader without holding its lock.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} reports that it is the leader
              {{- if printf "quorumwatch_lock_risk{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query }}, but its
              lock {{ $labels.scope }} keeps expiring between renewals. Another instance can acquire the lock in each gap. Check that the TTL is
              longer than the renewal interval.
              {{- else }} but does not hold the lock {{ $labels.scope }}. Stop this instance, because its work may be done twice.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if printf "quorumwatch_lock_risk{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query -}}
              Increase the lock's TTL, or fix what delays its renewals. Do not restart the instance.
              {{- else }}Check whether another instance holds the lock and is working. Only then restart {{ $labels.member }}.
              Do not delete the lock.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock

        # Locks usually have a TTL of 15 to 30 s, so after 1 minute every holder has lost its lock.
        - alert: QuorumwatchLocksUnavailable
          expr: >-
            count without (scope, reason) (quorumwatch_lock_unreadable{reason=~"timeout|unavailable"})
            unless ignoring (scope) quorumwatch_lock_in_use
            unless ignoring (scope) (quorumwatch_leader_absent_seconds > 0 or quorumwatch_quorum_failures_tolerated < 0)
            unless quorumwatch_slots_unserved > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Lock reads are failing or timing out.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no lock has been readable for more than 1 minute because of timeouts or server
              errors. Holders probably cannot renew their locks.{{ if eq $labels.system "kubernetes" }} Check the API servers' etcd.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='target_incomplete',part='locks'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "kubernetes" }}Check the health of etcd, and the network and certificates between it and the API servers.
              {{- else }}Read a lock with the system's own client, and check the load on the servers.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLocksUnavailable

        # Only a warning, because a wrong name looks the same as an application that is down.
        - alert: QuorumwatchLockNotInUse
          expr: max without (instance, node, pod) (quorumwatch_lock_in_use) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A configured lock has never been seen held.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no live holder has ever been seen for the lock {{ $labels.scope }}. Either its
              application is down or the name is wrong.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockNotInUse

        # Applies only to targets that set `progress`, which is documented to need a value that changes within 5 minutes.
        - alert: QuorumwatchLeaderStalled
          expr: >-
            quorumwatch_leader_stalled_seconds > quorumwatch_threshold_leader_stalled_seconds
            or (quorumwatch_leader_stalled_seconds > 300 unless quorumwatch_threshold_leader_stalled_seconds)
          labels: {severity: critical}
          annotations:
            summary: Leader is not making progress.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} reports that it is the
              leader, but its progress value has not changed for {{ $value | humanizeDuration }}.
            first_step: >-
              Check whether {{ $labels.member }} is only idle. If it is stuck, save a thread dump and restart it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled

        # More than 5% and at least 3 failures, because an election in the lock store can fail 1 or 2 of 30 attempts.
        - alert: QuorumwatchLockCanaryFails
          expr: >-
            increase(quorumwatch_lock_canary_failures_total[15m]) / increase(quorumwatch_lock_canary_attempts_total[15m]) > 0.05
            and increase(quorumwatch_lock_canary_failures_total[15m]) > 2.5
          labels: {severity: warning}
          annotations:
            summary: Lock canary failed to acquire locks in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the attempts to acquire and release a lock
              failed in the last 15 minutes.
              {{- with printf "quorumwatch_lock_canary_failures_total{system=%q,target=%q}" $labels.system $labels.target
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest failure was within the last {{ . | first | value }} min.{{ end }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-queues
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Alerts specific to queues and to event ordering. The alerts in consumers.rules.yml also apply to queues.
  groups:
    - name: quorumwatch-queues
      rules:
        # The signal has already seen 5 deliveries.
        - alert: QuorumwatchConsumerPoisoned
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="poison"}) == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A message is being redelivered repeatedly (poison message).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a message in {{ $labels.topic }} keeps being
              redelivered{{ with $labels.consumer_group }} to {{ . }}{{ end }} and is never acknowledged.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned

        - alert: QuorumwatchConsumerFailing
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="failing"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumers reject messages or move them to an error queue.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: consumers of {{ $labels.topic }} reject messages, which are then dropped, or move
              most of them to an error, dead-letter or retry queue.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerFailing

        - alert: QuorumwatchMessagesAbandoned
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="abandoned"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: An old message was delivered and never acknowledged.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is making progress on
              {{ $labels.topic }}, but a message that was delivered long ago is still unacknowledged.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesAbandoned

        # A warning, because nothing proves that the queue needs a consumer.
        - alert: QuorumwatchQueueUnattended
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="unattended"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Queue of uncertain purpose has a backlog and no consumer.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.topic }} has a backlog and no consumer. Start its consumer, or set the
              queue's purpose under `consumers`.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnattended

        # 2 minutes is longer than a broker restart. A quorum queue or stream without a leader raises QuorumwatchNoLeader instead.
        - alert: QuorumwatchQueueUnavailable
          expr: >-
            max without (instance, node, pod) (quorumwatch_consumer_status{status="leaderless", system!="kafka"}) == 1
            unless on (system, target, topic) label_replace(quorumwatch_leader_absent_seconds{scope!=""} > 0, "topic", "$1", "scope", "(.*)")
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: Queue, consumer or mirror is down.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.topic }} cannot deliver
              messages{{ with $labels.consumer_group }} to {{ . }}{{ end }}, because a queue process, server or link is down.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='members_down'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} Nodes that are down: {{ . | first | label "reason" }}.{{ end }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            first_step: >-
              Start the node or server that hosts {{ $labels.topic }}, or restore its link. Do not delete and recreate it, because that loses
              its messages or its position.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnavailable

        # An occasional bad message is what the queue is for. New ones in every 15-minute window indicate a fault.
        - alert: QuorumwatchDeadLettersPileUp
          expr: max without (instance, node, pod, state) (delta(quorumwatch_consumer_dead_letters{state="parked"}[15m])) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: Dead-letter queue grew in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.topic }} grew by about {{ $value | printf "%.0f" }} messages in the last 15 minutes,
              and also in every 15-minute period of the 30 minutes before.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp

        # Dead letters are briefly in transit, and delivery is retried every 3 minutes.
        - alert: QuorumwatchDeadLettersStuck
          expr: max without (instance, node, pod, state) (quorumwatch_consumer_dead_letters{state="undeliverable"}) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Dead-lettered messages cannot be delivered.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} dead-lettered message(s) are stuck in {{ $labels.topic }} because no
              queue accepts them.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck

        # Duplicates raise no alert, because at-least-once delivery produces them by design.
        - alert: QuorumwatchEventsMissing
          expr: max without (instance, node, pod) (increase(quorumwatch_events_missing_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events are missing from a stream (sequence gap).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, expected events in {{ $labels.topic }} never arrived. The
              target's status page shows the first affected offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing

        # Applies only to targets that set `sequence`, which declares that order matters.
        - alert: QuorumwatchEventsOutOfOrder
          expr: max without (instance, node, pod) (increase(quorumwatch_events_out_of_order_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events in a stream are out of order.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in {{ $labels.topic }} arrived after a later event of
              the same stream. The target's status page shows the first affected offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder

        # Nothing else detects this, because a consumer treats the second event as a duplicate.
        - alert: QuorumwatchEventIdCollisions
          expr: max without (instance, node, pod) (increase(quorumwatch_events_id_collisions_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Different events have the same event ID.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in {{ $labels.topic }} reused the ID of a different
              event. The target's status page shows the first affected offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-replication
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Replication lag. Lag in seconds comes from the daemon's own history of the leader's positions. It therefore needs no remote clock, is 0
  # while nothing is written, and grows while a replica is disconnected. `instance`, `node` and `pod` are dropped so that the alert is the
  # same whichever daemon probes the target (placement: one_node).
  groups:
    - name: quorumwatch-replication
      rules:
        - alert: QuorumwatchReplicationLinkDown
          expr: >-
            min without (instance, node, pod) (quorumwatch_replication_link_up
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Replication link from a replica to its leader is down.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} has received nothing
              from its leader for more than 1 minute.
              {{- $leaders := printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q,member!=%q} == 1)"
              $labels.system $labels.target $labels.scope $labels.member | query }}
              {{- if eq (len $leaders) 1 }} The current leader is {{ $leaders | first | label "member" }}.{{ end }}
              {{- with printf "quorumwatch_replication_furthest_ahead{system=%q,target=%q,scope=%q} == 1" $labels.system $labels.target
              $labels.scope | query }} No leader is reachable. No replica has applied more than
              {{ . | sortByLabel "member" | first | label "member" }}.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_up',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Its probes fail: {{ . | first | label "reason" }}.{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='mysql_replication_stopped',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Replication is stopped: {{ . | first | label "reason" }}.{{ end }}
            cause: >-
              {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
              and on (system, target, host) quorumwatch_member_up{member=%q})`
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

        # Most teams accept losing at most 30 s of writes. The second threshold, 10 minutes, is where catching up takes a long time.
        # A quorumwatch_threshold_* series exists only if `thresholds` sets it. Otherwise the default applies.
        - alert: QuorumwatchReplicationLag
          expr: >-
            max without (instance, node, pod) ((quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_seconds
            or (quorumwatch_replication_lag_seconds > 30 unless quorumwatch_threshold_replication_lag_seconds))
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"})
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Replication lag exceeds the warning threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is
              {{ $member := printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member -}}
              {{ if printf "max(quorumwatch_member_up{%s}) == 0" $member | query }}unreachable, and is {{ end -}}
              {{ if printf "quorumwatch_replication_lag_is_lower_bound{%s,scope=%q} == 1" $member $labels.scope | query }}at least {{ end -}}
              {{ $value | humanizeDuration }} behind its leader.
            cause: >-
              {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
              and on (system, target, host) quorumwatch_member_up{member=%q})`
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
        - alert: QuorumwatchReplicationLagLong
          expr: >-
            max without (instance, node, pod) ((quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_critical_seconds
            or (quorumwatch_replication_lag_seconds > 600 unless quorumwatch_threshold_replication_lag_critical_seconds))
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="redundancy"})
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Replication lag exceeds the critical threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is
              {{ $member := printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member -}}
              {{ if printf "max(quorumwatch_member_up{%s}) == 0" $member | query }}unreachable, and is {{ end -}}
              {{ if printf "quorumwatch_replication_lag_is_lower_bound{%s,scope=%q} == 1" $member $labels.scope | query }}at least {{ end -}}
              {{ $value | humanizeDuration }} behind its leader and may have to be rebuilt.
            first_step: >-
              Check whether {{ $labels.member }} is running and its lag is falling. Make sure that the leader keeps the log that it needs,
              and do not fail over to it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong

        # Keeps firing for 15 minutes after the split brain, by design: ending the split discards these writes, often within seconds.
        - alert: QuorumwatchDivergedWrites
          expr: max without (instance, node, pod) (quorumwatch_split_brain_diverged_bytes) > 0
          labels: {severity: critical}
          annotations:
            summary: Writes reached only one side of a split brain.
            description: >-
              {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
              {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
              {{ $order := printf "max by (member) (quorumwatch_split_brain_leader_order{%s})" $cluster -}}
              {{ $side := printf "count by (member) (quorumwatch_split_brain_side_info{%s" $cluster -}}
              {{ $former := printf "%s,state=~'save|rejoined'})" $side | query -}}
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value | humanize1024 }}B were written
              {{ if eq (len $former) 1 }}only to {{ $former | first | label "member" }}, which is no longer a leader.
              {{- range printf "%s,state=~'keep|kept'})" $side | query }} {{ .Labels.member }} does not have them.{{ end }}
              {{- else }}only to the older of two leaders, so clients of the new leader do not see them.
              {{- range $one := printf "sort(%s > 0)" $order | query }} The {{ if eq .Value 1.0 }}old{{ else }}new{{ end }} leader is {{ .Labels.member }}
              {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
              | query }} on {{ . | first | label "host" }}{{ end }}.
              {{- else }}{{ with query $order | sortByLabel "member" }} The leaders were
              {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ end }}.{{ end }}{{ end }}{{ end }}
              {{- with printf "floor((time() - min(ALERTS_FOR_STATE{alertname='QuorumwatchDivergedWrites',system=%q,target=%q,scope=%q})) / 60) > 0"
              $labels.system $labels.target $labels.scope | query }} This was detected {{ . | first | value }} min ago.{{ end }}
              A member discards such writes when it becomes a replica.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ $sides := printf "quorumwatch_split_brain_side_info{system=%q,target=%q,scope=%q" $labels.system $labels.target $labels.scope -}}
              {{ $keep := printf "count by (member, reason) (%s,state='keep'})" $sides | query -}}
              {{ $other := printf "count by (member, state) (%s,state=~'stop|save'})" $sides | query -}}
              {{ $rejoined := printf "%s,state='rejoined'}" $sides | query | sortByLabel "member" -}}
              {{ $unreachable := printf "%s,state='unreachable'}" $sides | query | sortByLabel "member" -}}
              {{ if and (eq (len $keep) 1) (eq (len $other) 1) }}Keep {{ $keep | first | label "member" }}
              {{- if eq ($other | first | label "state") "stop" }}, which {{ $keep | first | label "reason" }}.
              Stop writes to {{ $other | first | label "member" }} and copy its data before you repair the network.
              {{- else }}. Copy the data of {{ $other | first | label "member" }} before it becomes a replica.{{ end }}
              {{- else if $rejoined }}{{ $rejoined | first | label "member" }} has rejoined the cluster, so no server needs a repair.
              The discarded writes remain only in a copy, if one was made.
              {{- else if $unreachable }}Find out whether {{ $unreachable | first | label "member" }} is running and serving clients.
              Until then, leave the other side in service and do not repair the network.
              {{- else }}The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop
              either side or repair the network.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

        # PostgreSQL commits with synchronous_commit=local never wait, however few standbys there are.
        - alert: QuorumwatchCommitsHang
          expr: >-
            max without (instance, node, pod) (quorumwatch_postgres_commits_hanging or quorumwatch_mysql_commits_hanging
            or quorumwatch_commits_hanging) > 0
            unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
            and on (system, target) quorumwatch_service_checked{operation="write"})
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Commits on the database primary are hanging.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ if eq $labels.system "mysql" "postgres" }}{{ $value }} commit(s){{ else }}writes{{ end }} on {{ $labels.member }} are waiting for
              {{ if eq $labels.system "mysql" }}a semi-synchronous replica, or for the binary log's disk.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='mysql_commits_hanging',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Reason: {{ . | first | label "reason" }}.{{ end }}
              {{- else if eq $labels.system "postgres" }}synchronous standbys that are missing or not responding.
              {{- else }}a majority of the voters, because too few members that hold data are replicating.{{ end }}
              {{- with printf "count by (member) (quorumwatch_replication_link_up{system=%q,target=%q,scope=%q} == 0)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Not replicating:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
              {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
              | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
              {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
              {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "postgres" }}Start or reconnect the synchronous standby, which completes the waiting commits. Do not turn off synchronous
              replication without the data's owner.
              {{- else if eq $labels.system "mysql" }}Check the semi-synchronous replicas, and the free disk space on {{ $labels.member }}. Do not
              delete binary logs that
              a replica still needs.
              {{- else }}Bring back the members that are not replicating, or end a backup that locks them.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang
        # A replica that restarts is back within 5 minutes. Replicas often have the setting too, in case they are promoted.
        - alert: QuorumwatchSemiSyncFallback
          expr: >-
            min without (instance, node, pod) (quorumwatch_mysql_semi_sync_active) == 0
            unless on (system, target, member) quorumwatch_leader_claim == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: MySQL semi-synchronous replication has fallen back to asynchronous.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} no longer waits for a replica to acknowledge its commits. If it
              fails now, its latest commits may be lost.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback
        - alert: QuorumwatchSlotLost
          expr: max without (instance, node, pod) (quorumwatch_postgres_slot_lost) == 1
          labels: {severity: critical}
          annotations:
            summary: WAL required by a PostgreSQL replication slot has been removed.
            description: >-
              postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} has lost WAL that it requires. The standby or
              subscriber that uses the slot must be rebuilt.
            first_step: >-
              Find the standby or subscriber that uses slot {{ $labels.slot }}. Rebuild it, unless it can fetch the missing WAL from an archive.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotLost
        # Covers only what pg_monitor grants, because some hosted services do not allow the other privileges. 15 minutes is enough to set up a
        # role.
        - alert: QuorumwatchReplicationHidden
          expr: max without (instance, node, pod, member, part) (quorumwatch_postgres_hidden{part=~"receiver|senders"}) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: PostgreSQL monitoring role lacks permission to see replication status.
            description: >-
              postgres {{ $labels.target }}: the monitoring role lacks pg_monitor, so broken replication links and blocked commits may go
              undetected.
              {{- with printf "count by (member) (quorumwatch_postgres_hidden{system=%q,target=%q,part=~'receiver|senders'} == 1)"
              $labels.system $labels.target | query | sortByLabel "member" }} Affected members:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
        # An inactive slot retains WAL until the disk is full. 10 GiB is more than accumulates during a restart.
        - alert: QuorumwatchSlotHoldsLog
          expr: >-
            max without (instance, node, pod) (quorumwatch_postgres_slot_retained_bytes > quorumwatch_threshold_slot_retained_bytes
            or (quorumwatch_postgres_slot_retained_bytes > 10737418240 unless quorumwatch_threshold_slot_retained_bytes))
            and on (system, target, member, slot) quorumwatch_postgres_slot_active == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Inactive PostgreSQL replication slot is retaining WAL.
            description: >-
              postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} is inactive and retains
              {{ $value | humanize1024 }}B of WAL.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-round-trip
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Network latency and packet loss. Loss is reported only when a sequential test over counted packets confirms it. A slow round trip is
  # attributed to the network, the peer or the quorumwatch host.
  groups:
    - name: quorumwatch-round-trip
      rules:
        # With `causes.explain`, the alert waits 30 s for the cause of the loss.
        - alert: QuorumwatchPacketLoss
          expr: >-
            quorumwatch_rtt_loss_confirmed{direction="any"} == 1
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="reachability"}
            unless (min_over_time(quorumwatch_rtt_loss_confirmed{direction="any"}[30s]) == 0 and on (instance) quorumwatch_causes_explain)
          labels: {severity: warning}
          annotations:
            summary: Packet loss on the network path to a member.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: packet loss of about 1% or more is confirmed to or from {{ $labels.member }}
              ({{ $labels.method }}). quorumwatch_rtt_loss_direction_ratio shows the direction.
            effects: >-
              {{ range printf "quorumwatch_member_up{instance=%q,system=%q,target=%q,member=%q}" $labels.instance $labels.system $labels.target $labels.member | query }}
              {{- range printf "sum by (system, target) (increase(quorumwatch_leader_elections_total{cause!='planned',instance=%q}[15m])) >= 1 and on (system, target) quorumwatch_cause_info{cause='bad_path',host=%q}"
              $labels.instance .Labels.host | query | sortByLabel "target" -}}
              {{ .Labels.system }} {{ .Labels.target }} has a member behind this path and had about {{ printf "%.0f" .Value }} elections in 15 minutes. {{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss
        # A completely unreachable member is reported by its own target. This alert is for a network path that drops a large share of packets.
        - alert: QuorumwatchHeavyPacketLoss
          expr: >-
            quorumwatch_rtt_loss_ratio > 0.2 and on (system, target, member, method) quorumwatch_rtt_loss_samples >= 100
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="reachability"}
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Packet loss to a member exceeded 20% in the last minute.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the packets to {{ $labels.member }} were lost
              ({{ $labels.method }}, at least 100 packets in the last minute).
            effects: >-
              {{ range printf "quorumwatch_member_up{instance=%q,system=%q,target=%q,member=%q}" $labels.instance $labels.system $labels.target $labels.member | query }}
              {{- range printf "sum by (system, target) (increase(quorumwatch_leader_elections_total{cause!='planned',instance=%q}[15m])) >= 1 and on (system, target) quorumwatch_cause_info{cause='bad_path',host=%q}"
              $labels.instance .Labels.host | query | sortByLabel "target" -}}
              {{ .Labels.system }} {{ .Labels.target }} has a member behind this path and had about {{ printf "%.0f" .Value }} elections in 15 minutes. {{ end }}{{ end }}
            first_step: >-
              Check the network interfaces and links between the quorumwatch host and {{ $labels.member }} for errors and saturation. Do not fail over
              unless clients or other members are affected too.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss
        # etcd recommends an election timeout of at least 10 round trips. A margin of 1.5 leaves time to act before the first spurious
        # election.
        - alert: QuorumwatchElectionMarginLow
          expr: >-
            quorumwatch_election_timeout_margin_ratio < 1.5
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
            or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Network latency was too high for the election timeout in the last 5 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 5 minutes, the election timeout was only {{ $value | printf "%.1f" }} times the
              recommended minimum of 10 round trips to {{ $labels.member }}. Below 1, expect elections even when nothing has failed.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionMarginLow
        - alert: QuorumwatchHeartbeatMarginLow
          expr: >-
            quorumwatch_heartbeat_margin_ratio < 1
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
            or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Network latency exceeded the heartbeat interval in the last 5 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 5 minutes, the 99th percentile round-trip time to {{ $labels.member }} was
              longer than the heartbeat interval.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeartbeatMarginLow
        # Any busy host replies a millisecond later than an idle one. 10 ms are a tenth of etcd's heartbeat interval.
        - alert: QuorumwatchRoundTripSlow
          expr: >-
            quorumwatch_rtt_slow{part!="self"} == 1
            unless (quorumwatch_rtt_slow{part="peer"} and ignoring (part) avg_over_time(quorumwatch_rtt_peer_held_seconds[2m]) < 0.01)
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Round-trip latency to a member has increased.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 5 minutes, the round-trip time to {{ $labels.member }} has been higher than its
              best value of the last hour. The slow part is the {{ $labels.part }} ({{ $labels.method }}).
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow
        - alert: QuorumwatchMethodDegraded
          expr: >-
            quorumwatch_rtt_method_degraded == 1
            unless on (instance, system, target, member) (quorumwatch_mesh_reflector_up == 0 and on (instance) quorumwatch_causes_explain)
          for: 15m
          labels: {severity: info}
          annotations:
            summary: Round-trip time is measured with a less accurate method than configured.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} is measured with {{ $labels.method }} because no better method
              is available. The log shows which setting would enable a better one.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMethodDegraded
        # TCP throughput collapses at a retransmission rate of 1%. The second condition, about 100 segments, rules out chance.
        # The third ends the alert soon after a repair. A peer is an address, so any reported link fault folds it.
        - alert: QuorumwatchTcpRetransmits
          expr: >-
            rate(quorumwatch_tcp_retransmits_total[5m]) / rate(quorumwatch_tcp_segments_sent_total[5m]) > 0.01
            and rate(quorumwatch_tcp_retransmits_total[5m]) > 0.3
            and rate(quorumwatch_tcp_retransmits_total[2m]) > 0
            unless on (instance) quorumwatch:folded:reported{cause=~"bad_path|link_fault"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The TCP retransmission rate to a peer was high in the last 5 minutes.
            description: >-
              {{ $value | humanizePercentage }} of the TCP segments to {{ $labels.peer }} ({{ $labels.port_class }}) were retransmitted
              in the last 5 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTcpRetransmits
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-service
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Whether the cluster does its clients' work, and keeps its data.
  # QuorumwatchWritesFailing and QuorumwatchReadsFailing have two rules each: a page for the target, and a warning for a spare member.
  groups:
    - name: quorumwatch-service
      rules:
        # The seconds without a successful write check, in a cluster that regains its leader or its quorum only for moments. Each of those
        # moments restarts the wait of the other alerts, and the check rarely gets a chance to fail.
        - record: quorumwatch:writes:interrupted
          expr: >-
            60 * max_over_time(quorumwatch_service_checked{operation="write"}[15m])
            unless on (instance, system, target) max_over_time(quorumwatch_service_up{operation="write"}[1m]) == 1
            and on (instance, system, target) (resets(quorumwatch_leader_absent_seconds{scope=""}[2m]) > 1
            or changes(quorumwatch_quorum_failures_tolerated{scope="", system!="redis"}[2m]) > 2
            and min_over_time(quorumwatch_quorum_failures_tolerated{scope=""}[2m]) < 0)
            unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}

        # No `for`, because the limit includes the wait. The conditions after `unless` raise pages of their own. Some of those wait
        # longer than a failed write check needs, so with the check this alert fires instead of them, unless they were first. The last clause
        # keeps the page while a restarted daemon counts up to the limit again, and until QuorumwatchNoLeader takes over.
        - alert: QuorumwatchWritesFailing
          expr: >-
            max without (instance, node, pod) (
            quorumwatch_service_outage_seconds{operation="write"} > quorumwatch_service_outage_limit_seconds
            unless on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0
            or quorumwatch_shards_leaderless > 0 or quorumwatch_kafka_partitions_leaderless > 0
            or quorumwatch_kafka_partitions_under_min_isr > 0 or quorumwatch_alarm_active == 1
            or (quorumwatch_quorum_failures_tolerated{scope="", system!="redis"} < 0 or quorumwatch_mysql_primary_components == 0
            or quorumwatch_slots_unserved > 0 or quorumwatch_commits_hanging > 0 or quorumwatch_postgres_commits_hanging > 0
            or quorumwatch_mysql_commits_hanging > 0) unless on (instance, system, target) quorumwatch_service_checked{operation="write"})
            unless on (system, target) (ALERTS{alertname=~"Quorumwatch(TargetDown|NoMajority|SlotsUnserved|CommitsHang)", alertstate="firing"}
            or ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", system!="redis"})
            or quorumwatch:writes:interrupted unless on (system, target) (
            (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", scope="", system!="redis"}
            or ALERTS{alertname="QuorumwatchNoLeader", alertstate="firing", scope=""})
            unless on (system, target) ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""})
            or (quorumwatch_service_outage_seconds{operation="write"} or last_over_time(quorumwatch_service_outage_seconds{operation="write"}[3m])
            and on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0 <= quorumwatch_leader_absent_limit_seconds))
            and on (system, target) ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""})
          keep_firing_for: 20s
          labels: {severity: critical}
          annotations:
            summary: Writes to the cluster fail.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: writes have been failing for at least {{ $value | humanizeDuration }}.
              {{- range printf "topk(3, count by (member, reason) (quorumwatch_service_failure_info{system=%q,target=%q,operation='write'}))"
              $labels.system $labels.target | query | sortByLabel "member" }} {{ with .Labels.member }}{{ . }}: {{ end }}{{ .Labels.reason }}.{{ end }}
              {{- if printf "quorumwatch:writes:interrupted{system=%q,target=%q}" $labels.system $labels.target | query }}
              The cluster keeps losing its leader or its quorum.{{ end }}
              {{- with printf "{__name__=~'quorumwatch_(postgres_|mysql_)?commits_hanging',system=%q,target=%q} > 0" $labels.system $labels.target
              | query }} Commits are waiting for replicas{{ if eq $labels.system "mysql" }} or for the binary log{{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and
              stop the old primary before any failover.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

        # Also for a check that fails anew twice in every 2 minutes. QuorumwatchMemberUnanswered reports a member whose probes do that too.
        - alert: QuorumwatchWritesFailing
          expr: >-
            min without (instance, node, pod) ((quorumwatch_service_up{operation="write"} == 0
            or changes(quorumwatch_service_up{operation="write"}[2m]) > 2
            unless on (instance, system, target, member) changes(quorumwatch_member_up[2m]) > 2)
            unless on (instance, system, target) (quorumwatch_service_outage_seconds{operation="write"}
            or quorumwatch_leader_absent_seconds{scope=""} > 0 or quorumwatch_quorum_failures_tolerated{scope=""} < 0
            or quorumwatch_alarm_active == 1)
            unless on (instance, system, target, member) (quorumwatch_member_serving == 0 or quorumwatch:folded:warning{kind="redundancy"}))
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A member cannot write, but other members serve the clients.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has been unable to write, constantly or repeatedly, for more than 5 minutes
              {{- with printf "quorumwatch_service_failure_info{system=%q,target=%q,member=%q,operation='write'}"
              $labels.system $labels.target $labels.member | query }}: {{ . | first | label "reason" }}{{ end }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

        # An outage of both operations is one page.
        - alert: QuorumwatchReadsFailing
          expr: >-
            max without (instance, node, pod) (
            quorumwatch_service_outage_seconds{operation="read"} > quorumwatch_service_outage_limit_seconds
            unless on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0
            or quorumwatch_quorum_failures_tolerated{scope=""} < 0 or quorumwatch_mysql_primary_components == 0
            or quorumwatch_slots_unserved > 0 or quorumwatch_shards_leaderless > 0 or quorumwatch_kafka_partitions_leaderless > 0
            or quorumwatch_alarm_active{alarm="CORRUPT"} == 1 or quorumwatch_service_outage_seconds{operation="write"})
            or quorumwatch_service_outage_seconds{operation="read"}
            and on (system, target) ALERTS{alertname="QuorumwatchReadsFailing", alertstate="firing", member=""})
          keep_firing_for: 20s
          labels: {severity: critical}
          annotations:
            summary: The cluster responds, but reads fail.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: reads have been failing for at least {{ $value | humanizeDuration }}.
              {{- range printf "topk(3, count by (member, reason) (quorumwatch_service_failure_info{system=%q,target=%q,operation='read'}))"
              $labels.system $labels.target | query | sortByLabel "member" }} {{ .Labels.member }}: {{ .Labels.reason }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check the log of the failing member and its connections to the others. Do not restart a server that is loading its data.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing

        # A member that has lost its leader is already reported as that.
        - alert: QuorumwatchReadsFailing
          expr: >-
            min without (instance, node, pod) ((quorumwatch_service_up{operation="read"} == 0
            or changes(quorumwatch_service_up{operation="read"}[2m]) > 2
            unless on (instance, system, target, member) changes(quorumwatch_member_up[2m]) > 2)
            unless on (instance, system, target) (quorumwatch_service_outage_seconds
            or quorumwatch_leader_absent_seconds{scope=""} > 0 or quorumwatch_quorum_failures_tolerated{scope=""} < 0
            or quorumwatch_slots_unserved > 0)
            unless on (instance, system, target, member) (quorumwatch_member_serving == 0 or quorumwatch_replication_link_up == 0
            or quorumwatch_service_up{operation="write"} == 0 or quorumwatch:folded:warning{kind="redundancy"}))
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A member cannot serve reads, but other members can.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: reads through {{ $labels.member }} have been failing, constantly or repeatedly, for more than 5 minutes
              {{- with printf "quorumwatch_service_failure_info{system=%q,target=%q,member=%q,operation='read'}"
              $labels.system $labels.target $labels.member | query }}: {{ . | first | label "reason" }}{{ end }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing

        # A healthy cluster completes a check in milliseconds, and one that spans continents in up to 300 ms. The quantile also catches a
        # problem that comes and goes. A daemon that is far from every member would measure its own distance.
        - alert: QuorumwatchServiceSlow
          expr: >-
            max without (instance, node, pod, member, operation) (
            quantile_over_time(0.67, quorumwatch_service_duration_seconds[2m]) > 0.4
            unless on (instance, system, target) (quorumwatch:folded:warning or quorumwatch_service_outage_seconds
            or min without (member, method) (quorumwatch_rtt_seconds) > 0.1))
          for: 4m
          labels: {severity: warning}
          annotations:
            summary: The cluster serves reads or writes slowly.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 4 minutes, at least a third of the checks have taken longer than 400 ms.
              {{- range printf `topk(3, max by (member, operation) (quantile_over_time(0.67,
              quorumwatch_service_duration_seconds{system=%q,target=%q}[2m])) > 0.4)` $labels.system $labels.target | query | sortByLabel "member" }}
              A {{ .Labels.operation }}{{ with .Labels.member }} through {{ . }}{{ end }} takes {{ .Value | humanizeDuration }}.{{ end }}
              {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=''} == 1)" $labels.system $labels.target | query }}
              {{- if eq (len .) 1 }} The leader is {{ . | first | label "member" }}.{{ end }}{{ end }}
              Check the members' disk latency and CPU, and the network between them.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchServiceSlow

        # Restarts that the alert of a host, disk or link has already reported.
        - record: quorumwatch:folded:restarts
          expr: >-
            quorumwatch_member_restarts_total
            and on (instance, system, target, member) quorumwatch:folded:reported{kind="redundancy", cause!="process_unresponsive"}

        # Kubernetes waits up to 5 minutes between restarts, so a crash loop has three in the window, and an upgrade with a rollback has two.
        - record: quorumwatch:restarts:repeated
          expr: >-
            (quorumwatch_member_restarts_total - min_over_time(quorumwatch_member_restarts_total[20m])
            unless quorumwatch_member_restarts_total - max_over_time(quorumwatch:folded:restarts[20m]) < 3
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy", cause!="process_unresponsive"}) >= 3
        # The count at a restart that followed the previous one within a minute.
        - record: quorumwatch:restarts:rapid
          expr: quorumwatch_member_restarts_total >= quorumwatch_member_restarts_total offset 1m + 2

        # A restarted daemon needs time to count three again. A backoff at most doubles, so a rapid loop is over after 100 s without a restart.
        - alert: QuorumwatchMemberRestarting
          expr: >-
            max without (instance, node, pod) (last_over_time(quorumwatch:restarts:repeated[15m]))
            unless max without (instance, node, pod) (quorumwatch_member_restarts_total offset 100s
            == last_over_time(quorumwatch:restarts:rapid[35m]) == quorumwatch_member_restarts_total)
          labels: {severity: warning}
          annotations:
            summary: A member restarted repeatedly.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} restarted {{ $value }} times within 20 minutes.
              {{- with printf "quorumwatch_member_restarts_total{system=%q,target=%q,member=%q}" $labels.system $labels.target $labels.member
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[20m:15s]))) / 60)" | query }}
              The latest restart was within the last {{ . | first | value }} min.{{ end }}
              Its log shows why it stopped.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberRestarting

        - alert: QuorumwatchClusterReset
          expr: max without (instance, node, pod) (quorumwatch_cluster_reset) == 1
          for: 10s
          labels: {severity: critical}
          annotations:
            summary: The cluster has a new identity or has lost its log.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ if eq $labels.reason "identity" }}the members report a different cluster identity than before
              {{- else }}the cluster's log is less than half as long as before{{ end }}. Unless the cluster was rebuilt or restored on purpose, its
              data is missing.
              {{- with printf "floor((time() - min(ALERTS_FOR_STATE{alertname='QuorumwatchClusterReset',system=%q,target=%q,scope=%q})) / 60) > 0"
              $labels.system $labels.target $labels.scope | query }} This was detected {{ . | first | value }} min ago.{{ end }}
            first_step: >-
              Unless the reset was intended, stop the applications that write to the cluster, and pause the jobs that overwrite or expire
              backups. Copy the old data directories before you start a server on them.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterReset

        # The signal needs three rounds, also after a restart of the daemon.
        - alert: QuorumwatchMemberDiverged
          expr: max without (instance, node, pod) (quorumwatch_member_diverged) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: A member holds different data than its peers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has applied the same log as its peers, but its revision differs
              from theirs. Clients get different results depending on the member that they use.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_diverged',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Observed: {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check that the other members agree with each other and form a quorum without {{ $labels.member }}. Save a snapshot from one of
              them before you remove any member.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDiverged
