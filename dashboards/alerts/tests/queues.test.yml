# Each alert fires on the fault, and stays inactive when the system is healthy.
rule_files: [../queues.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchConsumerPoisoned
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="poison",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="poison",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerPoisoned
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "rabbitmq", topic: "jobs", status: "poison", fault: "rabbitmq broken: warnings"}
            exp_annotations:
              description: "rabbitmq broken: a message in \"jobs\" keeps being redelivered, and is never acknowledged. The consumer probably fails on it each time."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned"
              first_step: "Find the error in the consumer's log, and fix or roll back the consumer. Do not discard the message without its owner's consent."
              summary: "A message is being redelivered repeatedly (poison message)."
  - name: QuorumwatchConsumerFailing
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="failing",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="failing",target="brief"}', values: "0x18 1 1"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "rabbitmq", topic: "jobs", status: "failing", fault: "rabbitmq broken: warnings"}
            exp_annotations:
              description: "rabbitmq broken: the consumers of \"jobs\" fail to process messages. They reject messages, which are then dropped, or move most of them to an error, dead-letter or retry queue."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerFailing"
              first_step: "Find the error in the consumers' logs, and check their latest deployment and their dependencies."
              summary: "Consumers reject messages or move them to an error queue."
  - name: QuorumwatchMessagesAbandoned
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="redis",topic="jobs",consumer_group="workers",status="abandoned",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="redis",topic="jobs",consumer_group="workers",status="abandoned",target="brief"}', values: "0x18 1 1"}
    alert_rule_test:
      - alertname: QuorumwatchMessagesAbandoned
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "redis", topic: "jobs", consumer_group: "workers", status: "abandoned", fault: "redis broken: warnings"}
            exp_annotations:
              description: "redis broken: a message of \"jobs\" was delivered long ago, and is still unacknowledged. The group \"workers\" is making progress on the other messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMessagesAbandoned"
              first_step: "Check whether the consumer that received the message is still working on it. If it is not, let another consumer claim the message."
              summary: "An old message was delivered and never acknowledged."
  - name: QuorumwatchQueueUnattended
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="unattended",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="rabbitmq",topic="jobs",status="unattended",target="brief"}', values: "0x18 1 1"}
    alert_rule_test:
      - alertname: QuorumwatchQueueUnattended
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "rabbitmq", topic: "jobs", status: "unattended", fault: "rabbitmq broken: warnings"}
            exp_annotations:
              description: "rabbitmq broken: the queue \"jobs\" has a backlog and no consumer. quorumwatch does not know whether it should have one."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQueueUnattended"
              first_step: "Find out from the queue's owner whether it should have a consumer. If so, start the consumer. Otherwise set the queue's `purpose` under `consumers`."
              summary: "Queue of uncertain purpose has a backlog and no consumer."
  - name: QuorumwatchDeadLettersPileUp
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_dead_letters{system="rabbitmq",topic="failed",state="parked",target="broken"}', values: "0+10x60"}
      - {series: 'quorumwatch_consumer_dead_letters{system="rabbitmq",topic="failed",state="parked",target="fine"}', values: "0 40x60"}
    alert_rule_test:
      - alertname: QuorumwatchDeadLettersPileUp
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "rabbitmq", topic: "failed", fault: "rabbitmq broken: warnings"}
            exp_annotations:
              description: "rabbitmq broken: the dead-letter queue \"failed\" grew by about 150 messages in the last 15 minutes, and has kept growing for over 30 minutes. These messages were not processed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp"
              first_step: "Inspect a recent dead letter for its original queue and the reason, and read the log of that queue's consumer."
              summary: "Dead-letter queue grew in the last 15 minutes."
  - name: QuorumwatchDeadLettersStuck
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_dead_letters{system="rabbitmq",topic="jobs",state="undeliverable",target="broken"}', values: "900x20"}
      - {series: 'quorumwatch_consumer_dead_letters{system="rabbitmq",topic="jobs",state="undeliverable",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_dead_letters{system="redis",consumer_group="workers",topic="jobs",state="undeliverable",target="broken"}', values: "2x20"}
    alert_rule_test:
      - alertname: QuorumwatchDeadLettersStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "rabbitmq", topic: "jobs", fault: "rabbitmq broken: warnings"}
            exp_annotations:
              description: "rabbitmq broken: \"jobs\" holds 900 messages that cannot be dead-lettered, because no queue accepts its dead letters."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck"
              first_step: "Check that the dead-letter exchange exists, and that a queue with free space is bound to it."
              summary: "Dead-lettered messages cannot be delivered."
          - exp_labels: {severity: "warning", target: "broken", system: "redis", consumer_group: "workers", topic: "jobs", fault: "redis broken: warnings"}
            exp_annotations:
              description: "redis broken: the group \"workers\" has rejected at least 2 messages of \"jobs\" with XNACK FATAL. Such messages stay pending."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck"
              first_step: "List the rejected messages with XPENDING, and read the workers' logs for the reason."
              summary: "Dead-lettered messages cannot be delivered."
  - name: QuorumwatchEventsMissing
    interval: 1m
    input_series:
      - {series: 'quorumwatch_events_missing_total{system="kafka",topic="video.events",target="broken"}', values: "0x10 3x10"}
      - {series: 'quorumwatch_events_missing_total{system="kafka",topic="video.events",target="fine"}', values: "7x20"}
    alert_rule_test:
      - alertname: QuorumwatchEventsMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "kafka", topic: "video.events", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: in the last 15 minutes, the sequence of events in \"video.events\" had a gap, so its consumers may have missed events."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing"
              first_step: "Find the first affected offset on the status page, and check the producer's log for failed sends at that time."
              summary: "Events are missing from a stream (sequence gap)."
  - name: QuorumwatchEventsOutOfOrder
    interval: 1m
    input_series:
      - {series: 'quorumwatch_events_out_of_order_total{system="kafka",topic="video.events",target="broken"}', values: "0x10 3x10"}
      - {series: 'quorumwatch_events_out_of_order_total{system="kafka",topic="video.events",target="fine"}', values: "7x20"}
    alert_rule_test:
      - alertname: QuorumwatchEventsOutOfOrder
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "kafka", topic: "video.events", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: in the last 15 minutes, events in \"video.events\" arrived after a later event of the same stream. Consumers may have applied them in the wrong order."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder"
              first_step: "Find the first affected offset on the status page, and check the producer's retries and partition key."
              summary: "Events in a stream are out of order."
  - name: QuorumwatchEventIdCollisions
    interval: 1m
    input_series:
      - {series: 'quorumwatch_events_id_collisions_total{system="kafka",topic="video.events",target="broken"}', values: "0x10 3x10"}
      - {series: 'quorumwatch_events_id_collisions_total{system="kafka",topic="video.events",target="fine"}', values: "7x20"}
    alert_rule_test:
      - alertname: QuorumwatchEventIdCollisions
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "kafka", topic: "video.events", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: in the last 15 minutes, events in \"video.events\" reused the ID of a different event. Consumers may have dropped them as duplicates."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions"
              first_step: "Find the first affected offset on the status page, and check how the producers generate event IDs."
              summary: "Different events have the same event ID."
