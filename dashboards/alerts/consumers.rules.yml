# Consumer lag and its causes. The status is evaluated over a time window, so none of these alerts fires for consumers that are only idle.
# `instance`, `node` and `pod` are dropped so that the alert is the same whichever daemon probes the target (placement: one_node).
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-consumers
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:consumer_problem
        expr: >-
          quorumwatch_problem{code=~"consumer_stopped|consumer_hung|consumer_lag_long|retention_overtakes"} == 2
          or quorumwatch:scraped:consumer_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:consumer_text
        expr: >-
          quorumwatch_problem_info{code=~"consumer_stopped|consumer_hung|consumer_lag_long|retention_overtakes"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:consumer_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      # A consumer that is expected to run has had a backlog, no members and no progress for 5 minutes, or for its longer `consumer_window`
      # (docs/consumers.md#the-rule). quorumwatch_consumer_status is usually "stopped".
      - alert: QuorumwatchConsumerStopped
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_stopped"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: consumer stopped{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer group has a backlog and no active members.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
      # A deliberately deleted group looks the same, so this is a warning and lasts only 1 hour.
      - alert: QuorumwatchConsumerForgotten
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="forgotten"}) == 1
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}consumer forgotten{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Consumer group lost its committed offsets while it had a backlog.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the group "{{ $labels.consumer_group }}" has lost its committed offsets on
            "{{ $labels.topic }}" while it had unconsumed messages. When it starts again, it may skip or repeat messages.
          first_step: >-
            Unless the group was deleted on purpose, keep its application stopped until you have restored its position.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
      # A consumer that is expected to run has made no progress on a partition for 15 minutes, or for its longer `consumer_window`.
      # quorumwatch_consumer_status is usually "stalled".
      - alert: QuorumwatchConsumerStalled
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_hung"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: consumer stalled{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer group has a backlog and has made no progress for a long time.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          cause: &cause_of_lag >-
            {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
            $labels.system $labels.target | query | sortByLabel "alertname" }}
            {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
            {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
      # quorumwatch_consumer_status is "blocked". `consumer_window` sets the period of that status.
      - alert: QuorumwatchConsumerBlocked
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_blocked"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer group is blocked by an open transaction.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
      # quorumwatch_consumer_status is "slow". `consumer_window` sets the period of that status.
      - alert: QuorumwatchConsumerSlow
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_slow"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer lag keeps growing.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
      # quorumwatch_consumer_lag_seconds exceeds `consumer_lag` (10 minutes). The default is higher for a scheduled job whose usual lag the daemon
      # has learnt.
      - alert: QuorumwatchConsumerLagging
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_lagging"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer lag exceeds the warning threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          cause: *cause_of_lag
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
      # quorumwatch_consumer_lag_seconds exceeds `consumer_lag_critical`. Only a consumer with `purpose: work` has a default (15 minutes), because
      # only a team knows which lag is worth a page.
      - alert: QuorumwatchConsumerLagLong
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_lag_long"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: consumer lag long{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer lag exceeds the critical threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          cause: *cause_of_lag
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong
      # quorumwatch_consumer_retention_seconds is below `retention_margin` (1 hour).
      - alert: QuorumwatchRetentionOvertakes
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="retention_overtakes"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: retention overtakes{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Retention is about to delete unconsumed messages.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
      # The same for a consumer that has not been seen in regular use, such as a leftover group.
      - alert: QuorumwatchRetentionOvertakes
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="retention_near"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Retention is about to delete unconsumed messages.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
      - alert: QuorumwatchMessagesLost
        expr: >-
          max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])
          unless on (instance, system, target, consumer_group, topic) last_over_time(quorumwatch_consumer_in_use[15m]) == 0) > 0
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}messages lost{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations: &messages_lost
          summary: Messages were deleted before they were consumed.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ if lt $value 1.5 }}at least one message of "{{ $labels.topic }}"
            was{{ else }}{{ if eq $labels.system "kafka" }}about{{ else }}at least{{ end }}
            {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} messages of "{{ $labels.topic }}" were{{ end }} deleted in the
            last 15 minutes, before {{ with $labels.consumer_group }}the group "{{ . }}"{{ else }}a consumer{{ end }} had read
            {{ if lt $value 1.5 }}it{{ else }}them{{ end }}.
            {{- range printf "quorumwatch_consumer_lost_messages_total{system=%q,target=%q,consumer_group=%q,topic=%q}" $labels.system $labels.target
            $labels.consumer_group $labels.topic
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
            The latest loss was detected within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "kafka" }}Increase the retention of "{{ $labels.topic }}"
            {{- else if eq $labels.system "redis" }}Change MAXLEN or MINID in the producer of "{{ $labels.topic }}" to keep more entries
            {{- else }}Raise the limits of "{{ $labels.topic }}"{{ end }},
            if there is enough space, to stop the loss. Then tell the owner of the data.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
      # The same for a consumer that has not been seen in regular use, such as a leftover group.
      - alert: QuorumwatchMessagesLost
        expr: >-
          max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])
          and on (instance, system, target, consumer_group, topic) last_over_time(quorumwatch_consumer_in_use[15m]) == 0) > 0
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}messages lost{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations: *messages_lost
      - record: quorumwatch:scraped:topic_truncated
        expr: >-
          quorumwatch_consumer_status{status="truncated"} == 1 or quorumwatch:scraped:topic_truncated
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchTopicTruncated
        expr: max without (instance, node, pod) (quorumwatch:scraped:topic_truncated{status="truncated"}) == 1
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}topic truncated{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Consumer group's committed offset is beyond the log end offset.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: "{{ $labels.topic }}" was truncated, and has lost messages that the group
            "{{ $labels.consumer_group }}" had already consumed. The group's committed offset is now beyond the end of the log.
          first_step: >-
            Stop the group "{{ $labels.consumer_group }}", save its offsets and tell the owner of "{{ $labels.topic }}". Keep the group's output,
            which may be the only copy of the lost messages.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated
      - alert: QuorumwatchRebalanceStorm
        expr: >-
          max without (instance, node, pod) (increase(quorumwatch_consumer_rebalances_total[15m]) > last_over_time(quorumwatch_threshold_rebalances[15m])
          or (increase(quorumwatch_consumer_rebalances_total[15m]) > 10 unless last_over_time(quorumwatch_threshold_rebalances[15m])))
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}rebalance storm{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Consumer group rebalanced too often in the last 15 minutes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the group "{{ $labels.consumer_group }}" rebalanced about {{ $value | printf "%.0f" }} times in
            the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally.
          first_step: >-
            Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

  - name: quorumwatch-kafka
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:kafka_problem
        expr: >-
          quorumwatch_problem{code=~"partitions_leaderless|shards_leaderless|under_min_isr"} == 2
          or quorumwatch:scraped:kafka_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:kafka_text
        expr: >-
          quorumwatch_problem_info{code=~"partitions_leaderless|shards_leaderless|under_min_isr"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:kafka_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchPartitionsLeaderless
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code=~"partitions_leaderless|shards_leaderless"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: partial outage{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Partitions or shards are offline (no leader).
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
            $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
            $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
            $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
            $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
          cause: &cause_of_damage >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
      - alert: QuorumwatchPartitionsUnderMinIsr
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code="under_min_isr"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: partial outage{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Kafka partitions are below min ISR and reject acks=all writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='under_min_isr',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr
      # quorumwatch_kafka_partitions_under_replicated is above 0. It has no configurable threshold.
      - alert: QuorumwatchPartitionsUnderReplicated
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="under_replicated"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Kafka partitions are under-replicated.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
            $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated
      - alert: QuorumwatchCanaryLost
        expr: max without (instance, node, pod) (increase(quorumwatch_kafka_canary_lost_total[15m])) > 0
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}canary lost{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Kafka lost acknowledged canary messages.
          description: >-
            kafka {{ $labels.target }}: in the last 15 minutes, the brokers acknowledged {{ if lt $value 1.5 }}a test message{{ else }}about
            {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} test messages{{ end }} that quorumwatch could not read back.
            Other producers may have lost messages too.
            {{- range printf "quorumwatch_kafka_canary_lost_total{system=%q,target=%q}" $labels.system $labels.target
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
            The latest loss was detected within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}
          first_step: >-
            Check the brokers' logs for an unclean leader election or a truncated log. The messages may only be late, so also check
            quorumwatch_kafka_canary_late_total.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost

      # 5 minutes is longer than a partition leader election or a broker restart.
      - alert: QuorumwatchCanaryFails
        expr: max without (instance, node, pod) (quorumwatch_kafka_canary_up) == 0
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}canary fails{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Kafka canary cannot produce or consume.
          description: >-
            kafka {{ $labels.target }}: for more than 5 minutes, quorumwatch has been unable to produce or consume its test messages (the canary).
            Other clients may be affected too.
            {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)" $labels.system $labels.target | query | sortByLabel "member" }}
            {{ if eq (len .) 1 }}The unavailable broker is{{ else }}The unavailable brokers are{{ end }}
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and
            others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Read the canary's error in the quorumwatch log, and check whether other clients can produce and consume.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
