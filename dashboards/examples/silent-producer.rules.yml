# Alerts when nothing has been produced to a Kafka topic for 15 minutes. A silent producer causes no consumer lag, so no built-in alert reports it.
# Only you know which topics must never be idle: replace the pattern in both places, and choose a time above their longest normal pause.
groups:
  - name: silent-producer
    rules:
      # Unlike increase() == 0, this comparison does not fire for a new topic or after a gap in the samples.
      - alert: KafkaProducerSilent
        expr: |
          max without (instance, node, pod) (quorumwatch_topic_messages_total{topic=~"orders|payments"})
            == max without (instance, node, pod) (quorumwatch_topic_messages_total{topic=~"orders|payments"} offset 15m)
        labels: {severity: warning}
        annotations:
          summary: "Nothing has been produced to {{ $labels.topic }} on {{ $labels.target }} for 15 minutes."
