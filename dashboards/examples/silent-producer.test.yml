rule_files: [silent-producer.rules.yml]
evaluation_interval: 1m
tests:
  - name: a producer stops after 10 minutes, and returns after 40
    interval: 1m
    input_series:
      - {series: 'quorumwatch_topic_messages_total{target="events",topic="orders",instance="a"}', values: "0+60x10 600x28 660+60x10"}
      - {series: 'quorumwatch_topic_messages_total{target="events",topic="orders",instance="b"}', values: "0+60x10 600x28 660+60x10"}
      - {series: 'quorumwatch_topic_messages_total{target="events",topic="payments",instance="a"}', values: "0+1x50"}
      - {series: 'quorumwatch_topic_messages_total{target="events",topic="may-be-idle",instance="a"}', values: "5x50"}
    alert_rule_test:
      - {alertname: KafkaProducerSilent, eval_time: 24m, exp_alerts: []}
      - alertname: KafkaProducerSilent
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, target: events, topic: orders}
            exp_annotations: {summary: Nothing has been produced to orders on events for 15 minutes.}
      - {alertname: KafkaProducerSilent, eval_time: 41m, exp_alerts: []}

  - name: a new topic, a gap in the samples and a recreated topic are not silent
    interval: 1m
    input_series:
      - {series: 'quorumwatch_topic_messages_total{target="new",topic="orders"}', values: "_x20 0x10"}
      - {series: 'quorumwatch_topic_messages_total{target="gap",topic="orders"}', values: "0+60x9 stale _x17 2000x2"}
      - {series: 'quorumwatch_topic_messages_total{target="recreated",topic="orders"}', values: "9000+60x19 0+60x10"}
    alert_rule_test:
      - {alertname: KafkaProducerSilent, eval_time: 20m, exp_alerts: []}
      - {alertname: KafkaProducerSilent, eval_time: 30m, exp_alerts: []}
