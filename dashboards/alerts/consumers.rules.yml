# How far consumers are behind, and why. The status is judged over a window of time, so none of
# these fires while consumers are merely idle.
# `instance`, `node` and `pod` are taken away: whichever daemon asks the target (placement: one_node), the alert is the same.
groups:
  - name: quorumwatch-consumers
    rules:
      - alert: QuorumwatchConsumerStopped
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="stopped"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A consumer group has messages to read and no living member.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: nobody{{ with $labels.consumer_group }} of {{ . }}{{ end }} reads {{ $labels.topic }}, which has
            messages {{ if $labels.consumer_group }}for it{{ else }}and no consumer{{ end }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
      # A group that was deleted on purpose looks the same: a warning, and for an hour only.
      - alert: QuorumwatchConsumerForgotten
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="forgotten"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The place of a consumer group was forgotten while messages waited.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: how far {{ $labels.consumer_group }} had read {{ $labels.topic }} is not known any more,
            and messages waited for it.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
      - alert: QuorumwatchConsumerStalled
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="stalled"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A consumer group lives and does not move.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}{{ . }} has living members and has committed{{ else }}consumers
            are there and have acknowledged{{ end }} nothing on {{ $labels.topic }} for minutes while messages wait.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
      - alert: QuorumwatchConsumerBlocked
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="blocked"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: An open transaction holds back what consumers may read.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.consumer_group }} has read all of {{ $labels.topic }} that is committed; an
            open transaction holds back the rest.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
      - alert: QuorumwatchConsumerSlow
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="slow"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A consumer group falls further and further behind.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} reads {{ $labels.topic }} more slowly than it is
            written, for 10 minutes now.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
      # A job that is no member commits with its checkpoints: while it keeps their pace, the lag of its commits is none.
      - alert: QuorumwatchConsumerLagging
        expr: >-
          max without (instance, node, pod) (quorumwatch_consumer_lag_seconds) > 600
          unless on (system, target, consumer_group, topic) (quorumwatch_consumer_status{status="ok"} == 1
          and on (system, target, consumer_group) quorumwatch_consumer_members{topic=""} == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The oldest unread message is more than 10 minutes old.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is {{ $value | humanizeDuration }} behind on
            {{ $labels.topic }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
      # Not for groups that lag on purpose and that retention never reaches: the series is absent then.
      - alert: QuorumwatchRetentionOvertakes
        expr: min without (instance, node, pod) (quorumwatch_consumer_retention_seconds) < 3600 and on (system, target, consumer_group, topic) quorumwatch_consumer_lag_messages > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Retention will delete messages that were not read.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: in {{ $value | humanizeDuration }} messages of {{ $labels.topic }} may be deleted that
            {{ $labels.consumer_group }} has not read.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
      - alert: QuorumwatchMessagesLost
        expr: max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Messages were deleted before they were read.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: about {{ $value | humanize }} messages of {{ $labels.topic }} were deleted in the last
            15 minutes before {{ $labels.consumer_group }} read them.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
      - alert: QuorumwatchTopicTruncated
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="truncated"}) == 1
        labels: {severity: critical}
        annotations:
          summary: A group has committed beyond the end of the log.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.consumer_group }} has committed more of {{ $labels.topic }} than there is:
            the topic was {{ $labels.status }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated
      - alert: QuorumwatchRebalanceStorm
        expr: max without (instance, node, pod) (increase(quorumwatch_consumer_rebalances_total[15m])) > 10
        labels: {severity: warning}
        annotations:
          summary: A consumer group rebalances all the time.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: about {{ $value | printf "%.0f" }} rebalances of {{ $labels.consumer_group }} in 15
            minutes; unless its members read on meanwhile, nobody reads while one lasts.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

  - name: quorumwatch-kafka
    rules:
      - alert: QuorumwatchPartitionsLeaderless
        expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_leaderless) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Partitions can be neither written nor read.
          description: "kafka {{ $labels.target }}: {{ $value }} partitions have no living leader."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
      - alert: QuorumwatchPartitionsUnderMinIsr
        expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_under_min_isr) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Kafka refuses writes that must be safe.
          description: "kafka {{ $labels.target }}: {{ $value }} partitions have fewer in-sync replicas than min.insync.replicas; writes with acks=all fail."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr
      - alert: QuorumwatchPartitionsUnderReplicated
        expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_under_replicated) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Partitions have too few replicas in sync.
          description: "kafka {{ $labels.target }}: {{ $value }} partitions have fewer in-sync replicas than they should have."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated
      - alert: QuorumwatchCanaryLost
        expr: max without (instance, node, pod) (increase(quorumwatch_kafka_canary_lost_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Acknowledged messages did not come back.
          description: "kafka {{ $labels.target }}: about {{ $value | humanize }} messages of the canary were acknowledged and never consumed."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost

      # Five minutes are more than an election of partitions or a broker's restart takes.
      - alert: QuorumwatchCanaryFails
        expr: max without (instance, node, pod) (quorumwatch_kafka_canary_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The canary can no longer produce or consume.
          description: >-
            kafka {{ $labels.target }}: for more than 5 minutes the daemon's own messages have been refused, or not come back. Other clients may
            fare the same.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
