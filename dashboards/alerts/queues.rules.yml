# What only queues have, and events in their order. The alerts of consumers.rules.yml hold for queues too.
groups:
  - name: quorumwatch-queues
    rules:
      # The signal has seen five deliveries already.
      - alert: QuorumwatchConsumerPoisoned
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="poison"}) == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A message is handed out again and again.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            a message of {{ $labels.topic }} is handed out{{ with $labels.consumer_group }} to {{ . }}{{ end }} again and again, and never done.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned

      # One bad message is what the queue is for; new ones in each quarter of an hour are a fault.
      - alert: QuorumwatchDeadLettersPileUp
        expr: max without (instance, node, pod, state) (delta(quorumwatch_consumer_dead_letters{state="parked"}[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Dead letters keep coming.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.topic }} has grown for half an hour, by about {{ $value | printf "%.0f" }} messages in the last 15 minutes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp

      # They are on their way for a moment, and tried again every three minutes.
      - alert: QuorumwatchDeadLettersStuck
        expr: max without (instance, node, pod, state) (quorumwatch_consumer_dead_letters{state="undeliverable"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Dead letters cannot be delivered.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $value }} dead letters stay in {{ $labels.topic }}, since no queue takes them.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck

      # Duplicates are no alert: delivery at least once makes them by design.
      - alert: QuorumwatchEventsMissing
        expr: max without (instance, node, pod) (increase(quorumwatch_events_missing_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Events are missing from their stream.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            in the last 15 minutes events of {{ $labels.topic }} never came. The target's page has the first offset.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing

      # Only where a target names a `sequence`, and so says that the order matters.
      - alert: QuorumwatchEventsOutOfOrder
        expr: max without (instance, node, pod) (increase(quorumwatch_events_out_of_order_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Events arrive out of their order.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            in the last 15 minutes events of {{ $labels.topic }} came after a later one of their stream. The target's page has the first offset.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder

      # Nobody else tells: to a consumer it looks like a duplicate.
      - alert: QuorumwatchEventIdCollisions
        expr: max without (instance, node, pod) (increase(quorumwatch_events_id_collisions_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Different events have the same id.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            in the last 15 minutes events of {{ $labels.topic }} had the id of another. The target's page has the first offset.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions
