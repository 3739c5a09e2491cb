# Alerts specific to queues and to event ordering. The alerts in consumers.rules.yml also apply to queues.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-queues
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:queues_problem
        expr: >-
          quorumwatch_problem{code=~"queue_unavailable"} == 2
          or quorumwatch:scraped:queues_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:queues_text
        expr: >-
          quorumwatch_problem_info{code=~"queue_unavailable"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:queues_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      # The signal has already seen 5 deliveries.
      - alert: QuorumwatchConsumerPoisoned
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="poison"}) == 1
        for: 30s
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}consumer poisoned{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: A message is being redelivered repeatedly (poison message).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a message in "{{ $labels.topic }}" keeps being redelivered{{ with $labels.consumer_group }} to
            the group "{{ . }}"{{ end }}, and is never acknowledged. The consumer probably fails on it each time.
          first_step: >-
            Find the error in the consumer's log, and fix or roll back the consumer. Do not discard the message without its owner's consent.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned

      - alert: QuorumwatchConsumerFailing
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="failing"}) == 1
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}consumer failing{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Consumers reject messages or move them to an error queue.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the consumers of "{{ $labels.topic }}" fail to process messages. They reject messages, which
            are then dropped, or move most of them to an error, dead-letter or retry queue.
          first_step: >-
            Find the error in the consumers' logs, and check their latest deployment and their dependencies.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerFailing

      - alert: QuorumwatchMessagesAbandoned
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="abandoned"}) == 1
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}messages abandoned{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: An old message was delivered and never acknowledged.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a message of "{{ $labels.topic }}" was delivered long ago, and is still unacknowledged.
            {{ with $labels.consumer_group }}The group "{{ . }}"{{ else }}The consumer{{ end }} is making progress on the other messages.
          first_step: >-
            Check whether the consumer that received the message is still working on it. If it is not, let another consumer claim the message.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesAbandoned

      # A warning, because nothing proves that the queue needs a consumer.
      - alert: QuorumwatchQueueUnattended
        expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="unattended"}) == 1
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}queue unattended{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Queue of uncertain purpose has a backlog and no consumer.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the queue "{{ $labels.topic }}" has a backlog and no consumer. quorumwatch does not know
            whether it should have one.
          first_step: >-
            Find out from the queue's owner whether it should have a consumer. If so, start the consumer. Otherwise set the queue's `purpose` under
            `consumers`.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnattended

      - alert: QuorumwatchQueueUnavailable
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:queues_problem{code="queue_unavailable"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: queue unavailable{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Queue, consumer or mirror is down.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:queues_text{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:queues_text{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
            $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnavailable

      # An occasional bad message is what the queue is for. New ones in every 15-minute window indicate a fault.
      - alert: QuorumwatchDeadLettersPileUp
        expr: max without (instance, node, pod, state) (delta(quorumwatch_consumer_dead_letters{state="parked"}[15m])) > 0
        for: 30m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}dead letters pile up{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Dead-letter queue grew in the last 15 minutes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the dead-letter queue "{{ $labels.topic }}" grew by {{ if lt $value 1.5 }}1
            message{{ else }}about {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} messages{{ end }} in the last 15 minutes,
            and has kept growing for over 30 minutes. These messages were not processed.
          first_step: >-
            Inspect a recent dead letter for its original queue and the reason, and read the log of that queue's consumer.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp

      # Dead letters are briefly in transit, and delivery is retried every 3 minutes.
      - alert: QuorumwatchDeadLettersStuck
        expr: max without (instance, node, pod, state) (quorumwatch_consumer_dead_letters{state="undeliverable"}) > 0
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}dead letters stuck{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Dead-lettered messages cannot be delivered.
          description: >-
            {{ $count := "1 message" }}{{ if gt $value 1.0 }}{{ $count = printf "%.0f messages" $value }}{{ end -}}
            {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.system "redis" }}the group "{{ $labels.consumer_group }}" has rejected at
            least {{ $count }} of "{{ $labels.topic }}" with XNACK FATAL. Such messages stay pending.
            {{- else }}"{{ $labels.topic }}" holds {{ $count }} that cannot be dead-lettered, because no queue accepts its dead letters.{{ end }}
          first_step: >-
            {{ if eq $labels.system "redis" }}List the rejected messages with XPENDING, and read the workers' logs for the reason.
            {{- else }}Check that the dead-letter exchange exists, and that a queue with free space is bound to it.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck

      # Duplicates raise no alert, because at-least-once delivery produces them by design.
      - alert: QuorumwatchEventsMissing
        expr: max without (instance, node, pod) (increase(quorumwatch_events_missing_total[15m])) > 0
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}events missing{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Events are missing from a stream (sequence gap).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, the sequence of events in "{{ $labels.topic }}" had a gap, so its
            consumers may have missed events.
          first_step: >-
            Find the first affected offset on the status page, and check the producer's log for failed sends at that time.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing

      # Applies only to targets that set `sequence`, which declares that order matters.
      - alert: QuorumwatchEventsOutOfOrder
        expr: max without (instance, node, pod) (increase(quorumwatch_events_out_of_order_total[15m])) > 0
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}events out of order{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Events in a stream are out of order.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in "{{ $labels.topic }}" arrived after a later event of the same
            stream. Consumers may have applied them in the wrong order.
          first_step: >-
            Find the first affected offset on the status page, and check the producer's retries and partition key.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder

      # Nothing else detects this, because a consumer treats the second event as a duplicate.
      - alert: QuorumwatchEventIdCollisions
        expr: max without (instance, node, pod) (increase(quorumwatch_events_id_collisions_total[15m])) > 0
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}event id collisions{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Different events have the same event ID.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in "{{ $labels.topic }}" reused the ID of a different event.
            Consumers may have dropped them as duplicates.
          first_step: >-
            Find the first affected offset on the status page, and check how the producers generate event IDs.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions
