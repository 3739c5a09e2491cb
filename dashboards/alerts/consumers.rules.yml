# Consumer lag and its causes. The status is evaluated over a time window, so none of these alerts fires for consumers that are only idle.
# `instance`, `node` and `pod` are dropped so that the alert is the same whichever daemon probes the target (placement: one_node).
groups:
  - name: quorumwatch-consumers
    rules:
      - record: quorumwatch:scraped:consumer_stopped
        expr: >-
          quorumwatch_consumer_status{status="stopped"} == 1 or quorumwatch:scraped:consumer_stopped
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchConsumerStopped
        expr: max without (instance, node, pod) (quorumwatch:scraped:consumer_stopped{status="stopped"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Consumer group has a backlog and no active members.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}group {{ . }} on {{ end }}{{ $labels.topic }}:
            {{- range printf "topk(1, quorumwatch_problem_info{code='backlog',%s}) or max(quorumwatch_consumer_lag_messages{%[1]s})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query }}
            {{ or .Labels.text (printf "Backlog: %.0f message(s)." .Value) }}
            {{- if .Labels.precision }} The lag is {{ .Labels.precision }} {{ .Value | humanizeDuration }}.{{ end }}{{ else }} {{ $labels.status }}.{{ end }}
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
          first_step: >-
            Unless the group was deleted on purpose, keep its application stopped until you have restored its position.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
      # A Redis list goes from stalled to stopped. It keeps this alert for routes that rely on it, or with `causes.explain` for the
      # minute until QuorumwatchConsumerStopped fires.
      - alert: QuorumwatchConsumerStalled
        expr: >-
          max without (instance, node, pod) (quorumwatch_consumer_status{status="stalled"} == 1
          or label_replace(quorumwatch_consumer_status{status="stopped", system="redis", consumer_group=""} == 1, "status", "stalled", "", "")
          unless ignoring (status) (quorumwatch_consumer_status{status="stopped", system="redis", consumer_group=""} offset 1m == 1
          and on () quorumwatch_causes_explain))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Consumer group is not making progress.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}group {{ . }} on {{ end }}{{ $labels.topic }}:
            {{- range printf "topk(1, quorumwatch_problem_info{code='backlog',%s}) or max(quorumwatch_consumer_lag_messages{%[1]s})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query }}
            {{ or .Labels.text (printf "Backlog: %.0f message(s)." .Value) }}
            {{- if .Labels.precision }} The lag is {{ .Labels.precision }} {{ .Value | humanizeDuration }}.{{ end }}{{ else }} {{ $labels.status }}.{{ end }}
          cause: >-
            {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
            $labels.system $labels.target | query | sortByLabel "alertname" }}
            {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
            {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
          first_step: >-
            Read the log of the consumer that is not advancing. Do not skip messages or purge the backlog.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
      - alert: QuorumwatchConsumerBlocked
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="blocked"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Consumer group is blocked by an open transaction.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}group {{ . }} on {{ end }}{{ $labels.topic }}:
            {{- range printf "topk(1, quorumwatch_problem_info{code='backlog',%s}) or max(quorumwatch_consumer_lag_messages{%[1]s})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query }}
            {{ or .Labels.text (printf "Backlog: %.0f message(s)." .Value) }}
            {{- if .Labels.precision }} The lag is {{ .Labels.precision }} {{ .Value | humanizeDuration }}.{{ end }}{{ else }} {{ $labels.status }}.{{ end }}
          first_step: >-
            Find the producer that has the open transaction, and read its log.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
      - alert: QuorumwatchConsumerSlow
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="slow"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Consumer lag keeps growing.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}group {{ . }} on {{ end }}{{ $labels.topic }}:
            {{- range printf "topk(1, quorumwatch_problem_info{code='backlog',%s}) or max(quorumwatch_consumer_lag_messages{%[1]s})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query }}
            {{ or .Labels.text (printf "Backlog: %.0f message(s)." .Value) }}
            {{- if .Labels.precision }} The lag is {{ .Labels.precision }} {{ .Value | humanizeDuration }}.{{ end }}{{ else }} {{ $labels.status }}.{{ end }}
          first_step: >-
            Check whether the producers have become faster or the consumers slower.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
      # A job that does not join its group commits at its checkpoints. While it keeps that pace, the age of its commits is not lag.
      # With `causes.explain`, a queue whose status raises an alert is not reported twice. A configured threshold applies in both cases.
      - alert: QuorumwatchConsumerLagging
        expr: >-
          max without (instance, node, pod) (quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_seconds
          or quorumwatch_consumer_lag_seconds > 600 unless quorumwatch_threshold_consumer_lag_seconds
          unless quorumwatch_consumer_lag_seconds < quorumwatch_consumer_allowed_pause_seconds
          unless ignoring (status) (quorumwatch_consumer_status{status="ok"} == 1
          and on (system, target, consumer_group) quorumwatch_consumer_members{topic=""} == 0
          or quorumwatch_consumer_status{status=~"stopped|stalled|poison|unattended|abandoned", system!="kafka"} == 1
          and on () quorumwatch_causes_explain))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumer lag exceeds the warning threshold.
          description: >-
            {{ $lag := printf "max(quorumwatch_consumer_lag_messages{%s}) or max by (method) (quorumwatch_consumer_lag_error_seconds{%[1]s,method='at_least'})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query -}}
            {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is
            {{ range $lag }}{{ if .Labels.method }}at least {{ end }}{{ end }}{{ $value | humanizeDuration }} behind on {{ $labels.topic }}.
            {{- range $lag }}{{ if not .Labels.method }} Backlog: {{ printf "%.0f" .Value }} message(s).{{ end }}{{ end }}
          cause: >-
            {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
            $labels.system $labels.target | query | sortByLabel "alertname" }}
            {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
            {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
          first_step: >-
            Check on the status page whether the lag is falling. If it is not, check that the consumers are running, and read their logs.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
      # Has no default: only a team knows which lag is worth a page.
      - record: quorumwatch:scraped:consumer_lag_long
        expr: >-
          quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_critical_seconds or quorumwatch:scraped:consumer_lag_long
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchConsumerLagLong
        expr: max without (instance, node, pod) (quorumwatch:scraped:consumer_lag_long)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Consumer lag exceeds the critical threshold.
          description: >-
            {{ $lag := printf "max(quorumwatch_consumer_lag_messages{%s}) or max by (method) (quorumwatch_consumer_lag_error_seconds{%[1]s,method='at_least'})"
            (printf "system=%q,target=%q,consumer_group=%q,topic=%q" $labels.system $labels.target $labels.consumer_group $labels.topic) | query -}}
            {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is
            {{ range $lag }}{{ if .Labels.method }}at least {{ end }}{{ end }}{{ $value | humanizeDuration }} behind on {{ $labels.topic }}.
            {{- range $lag }}{{ if not .Labels.method }} Backlog: {{ printf "%.0f" .Value }} message(s).{{ end }}{{ end }}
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
      - record: quorumwatch:scraped:retention_overtakes
        expr: >-
          (quorumwatch_consumer_retention_seconds < quorumwatch_threshold_retention_margin_seconds
          or (quorumwatch_consumer_retention_seconds < 3600 unless quorumwatch_threshold_retention_margin_seconds))
          and on (instance, system, target, consumer_group, topic) quorumwatch_consumer_lag_messages > 0
          or quorumwatch:scraped:retention_overtakes
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchRetentionOvertakes
        expr: min without (instance, node, pod) (quorumwatch:scraped:retention_overtakes)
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
            The latest loss was detected within the last {{ . | first | value }}m.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "kafka" }}Increase the retention of {{ $labels.topic }}
            {{- else if eq $labels.system "redis" }}Change MAXLEN or MINID in the producer of {{ $labels.topic }} to keep more entries
            {{- else }}Raise the limits of {{ $labels.topic }}{{ end }},
            if there is enough space, to stop the loss. Then tell the owner of the data.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
      - record: quorumwatch:scraped:topic_truncated
        expr: >-
          quorumwatch_consumer_status{status="truncated"} == 1 or quorumwatch:scraped:topic_truncated
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchTopicTruncated
        expr: max without (instance, node, pod) (quorumwatch:scraped:topic_truncated{status="truncated"}) == 1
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
          first_step: >-
            Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

  - name: quorumwatch-kafka
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:kafka_problem
        expr: >-
          quorumwatch_problem == 2 or quorumwatch:scraped:kafka_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:kafka_text
        expr: >-
          quorumwatch_problem_info or quorumwatch:scraped:kafka_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
          unless ignoring (text, first_step, severity) quorumwatch_problem_info

      - alert: QuorumwatchPartitionsLeaderless
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code=~"partitions_leaderless|shards_leaderless"}) == 2
        labels: {severity: critical}
        annotations:
          summary: Partitions or shards are offline (no leader).
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}
            This affects {{ .Value }} partition(s) or shard(s).{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
      - alert: QuorumwatchPartitionsUnderMinIsr
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code="under_min_isr"}) == 2
        labels: {severity: critical}
        annotations:
          summary: Kafka partitions are below min ISR and reject acks=all writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}
            This affects {{ .Value }} partition(s).{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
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
            {{- $listed := false }}{{ range $i, $one := printf `count by (member) (quorumwatch_kafka_broker_up{%s} == 0)
            or topk(1, quorumwatch_fault_info{%[1]s,what='kafka_partitions_under_replicated'})`
            (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}
            {{- if .Labels.reason }} Affected: {{ .Labels.reason }}.
            {{- else if lt $i 5 }}{{ if $listed }},{{ else }} Unavailable brokers:{{ end }} {{ .Labels.member }}{{ $listed = true }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}{{ if $listed }}.{{ end }}
          first_step: >-
            Start any broker that is down, or check the disk and network of the one that is out of sync. Do not restart another broker in the
            meantime.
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
            The latest loss was detected within the last {{ . | first | value }}m.{{ end }}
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
            $labels.system $labels.target | query | sortByLabel "member" }} Unavailable brokers:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Read the canary's error in the quorumwatch log, and check whether other clients can produce and consume.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
