# Each alert fires on the fault, and stays inactive when the system is healthy or its state is unknown (a stale series).
rule_files: [../consumers.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchConsumerStopped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem_info{code="backlog",precision="at least",system="kafka",target="broken",consumer_group="shop",topic="orders",text="the group has no members."}', values: "90x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "96x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="stopped"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="stopped"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="stopped"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerStopped
        eval_time: 2m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", status: "stopped", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: group shop on orders: the group has no members. The lag is at least 1m 30s. Backlog: 96 message(s)."
              first_step: "Check why the consumers of group shop stopped, and start them. Do not purge the backlog."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped"
              summary: "Consumer group has a backlog and no active members."
  - name: QuorumwatchConsumerForgotten
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="forgotten"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="forgotten"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="forgotten"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerForgotten
        eval_time: 3m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "forgotten", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: the committed offsets of group shop on orders are gone, and the group had unconsumed messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten"
              first_step: "Unless the group was deleted on purpose, keep its application stopped until you have restored its position."
              summary: "Consumer group lost its committed offsets while it had a backlog."
  - name: QuorumwatchConsumerStalled
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem_info{code="backlog",precision="at least",system="kafka",target="broken",consumer_group="shop",topic="orders",text="2 of 50 partitions (17, 42) have not advanced."}', values: "90x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "96x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="stalled"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="stalled"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="stalled"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "stalled", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              cause: ""
              description: "kafka broken: group shop on orders: 2 of 50 partitions (17, 42) have not advanced. The lag is at least 1m 30s. Backlog: 96 message(s)."
              first_step: "Read the log of the consumer that is not advancing. Do not skip messages or purge the backlog."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled"
              summary: "Consumer group is not making progress."
  - name: QuorumwatchConsumerBlocked
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem_info{code="backlog",precision="at least",system="kafka",target="broken",consumer_group="shop",topic="orders",text="the backlog is blocked."}', values: "90x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "96x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="blocked"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="blocked"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="blocked"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerBlocked
        eval_time: 3m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "blocked", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: group shop on orders: the backlog is blocked. The lag is at least 1m 30s. Backlog: 96 message(s)."
              first_step: "Find the producer that has the open transaction, and read its log."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked"
              summary: "Consumer group is blocked by an open transaction."
  - name: QuorumwatchConsumerSlow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem_info{code="backlog",precision="at least",system="kafka",target="broken",consumer_group="shop",topic="orders",text="messages are produced faster than they are consumed."}', values: "90x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "96x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="slow"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="slow"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="slow"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerSlow
        eval_time: 11m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "slow", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: group shop on orders: messages are produced faster than they are consumed. The lag is at least 1m 30s. Backlog: 96 message(s)."
              first_step: "Check whether the producers have become faster or the consumers slower."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow"
              summary: "Consumer lag keeps growing."
  - name: QuorumwatchTopicTruncated
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_status{system="kafka",target="broken",consumer_group="shop",topic="orders",status="truncated"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="fine",consumer_group="shop",topic="orders",status="truncated"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="made again",consumer_group="shop",topic="orders",status="recreated"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="unknown",consumer_group="shop",topic="orders",status="truncated"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchTopicTruncated
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", status: "truncated", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: the committed offset of group shop is beyond the end of orders, because the topic was truncated."
              first_step: "Stop group shop, save its offsets and tell the owner of orders. Keep the group's output, which may be the only copy of the lost messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated"
              summary: "Consumer group's committed offset is beyond the log end offset."
  - name: QuorumwatchConsumerLagging
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "96x20"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="regular",consumer_group="shop",topic="orders"}', values: "700x20"}
      - {series: 'quorumwatch_consumer_allowed_pause_seconds{system="kafka",target="regular",consumer_group="shop",topic="orders"}', values: "900x20"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "700x20"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="fine",consumer_group="shop",topic="orders"}', values: "60x20"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="unknown",consumer_group="shop",topic="orders"}', values: "700 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              cause: ""
              description: "kafka broken: shop is 11m 40s behind on orders. Backlog: 96 message(s)."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling. If it is not, check that the consumers are running, and read their logs."
              summary: "Consumer lag exceeds the warning threshold."
  - name: QuorumwatchRetentionOvertakes
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_retention_seconds{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "1800x20"}
      - {series: 'quorumwatch_consumer_retention_seconds{system="kafka",target="fine",consumer_group="shop",topic="orders"}', values: "7200x20"}
      - {series: 'quorumwatch_consumer_retention_seconds{system="kafka",target="unknown",consumer_group="shop",topic="orders"}', values: "1800 stale"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "5x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="fine",consumer_group="shop",topic="orders"}', values: "5x20"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",target="unknown",consumer_group="shop",topic="orders"}', values: "5 stale"}
    alert_rule_test:
      - alertname: QuorumwatchRetentionOvertakes
        eval_time: 2m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              description: "kafka broken: in 30m 0s, retention may delete messages of orders that group shop has not consumed."
              first_step: "If there is enough disk space, double the retention of orders to gain time. Then find out why its consumers are behind."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes"
              summary: "Retention is about to delete unconsumed messages."
  - name: QuorumwatchMessagesLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lost_messages_total{system="kafka",target="broken",consumer_group="shop",topic="orders"}', values: "0x5 10x20"}
      - {series: 'quorumwatch_consumer_lost_messages_total{system="kafka",target="fine",consumer_group="shop",topic="orders"}', values: "0x20"}
      - {series: 'quorumwatch_consumer_lost_messages_total{system="kafka",target="unknown",consumer_group="shop",topic="orders"}', values: "10 stale"}
    alert_rule_test:
      - alertname: QuorumwatchMessagesLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", system: "kafka", target: "broken", topic: "orders"}
            exp_annotations:
              cause: ""
              description: "kafka broken: in the last 15 minutes, about 10 messages of orders were deleted before group shop consumed them. The latest loss was detected within the last 5m."
              first_step: "Increase the retention of orders, if there is enough space, to stop the loss. Then tell the owner of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost"
              summary: "Messages were deleted before they were consumed."
  - name: QuorumwatchRebalanceStorm
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",target="broken",consumer_group="shop"}', values: "0+1x20"}
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",target="fine",consumer_group="shop"}', values: "0x5 1x20"}
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",target="unknown",consumer_group="shop"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchRebalanceStorm
        eval_time: 15m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "broken"}
            exp_annotations:
              description: "kafka broken: group shop rebalanced about 15 times in the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm"
              first_step: "Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`."
              summary: "Consumer group rebalanced too often in the last 15 minutes."
  - name: QuorumwatchPartitionsUnderReplicated
    interval: 1m
    input_series:
      - {series: 'quorumwatch_kafka_partitions_under_replicated{system="kafka",target="broken"}', values: "2x10"}
      - {series: 'quorumwatch_fault_info{system="kafka",target="broken",what="kafka_partitions_under_replicated",reason="orders"}', values: "1x10"}
      - {series: 'quorumwatch_kafka_broker_up{system="kafka",target="broken",member="a:9092"}', values: "0x10"}
      - {series: 'quorumwatch_kafka_broker_up{system="kafka",target="broken",member="b:9092"}', values: "0x10"}
      - {series: 'quorumwatch_kafka_partitions_under_replicated{system="kafka",target="fine"}', values: "0x10"}
      - {series: 'quorumwatch_kafka_partitions_under_replicated{system="kafka",target="unknown"}', values: "2 stale"}
    alert_rule_test:
      - alertname: QuorumwatchPartitionsUnderReplicated
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "kafka", target: "broken"}
            exp_annotations:
              description: "kafka broken: 2 partition(s) have fewer in-sync replicas than assigned replicas. Affected: orders. Unavailable brokers: a:9092, b:9092."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated"
              first_step: "Start any broker that is down, or check the disk and network of the one that is out of sync. Do not restart another broker in the meantime."
              summary: "Kafka partitions are under-replicated."
  - name: QuorumwatchCanaryLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_kafka_canary_lost_total{system="kafka",target="broken"}', values: "0x5 2x20"}
      - {series: 'quorumwatch_kafka_canary_lost_total{system="kafka",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_kafka_canary_lost_total{system="kafka",target="unknown"}', values: "2 stale"}
    alert_rule_test:
      - alertname: QuorumwatchCanaryLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "kafka", target: "broken"}
            exp_annotations:
              description: "kafka broken: in the last 15 minutes, about 2 canary message(s) were acknowledged but never consumed. The latest loss was detected within the last 5m."
              first_step: "Check the brokers' logs for an unclean leader election or a truncated log. The messages may only be late, so also check quorumwatch_kafka_canary_late_total."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost"
              summary: "Kafka lost acknowledged canary messages."
  # The target moves from one daemon to another after 5 minutes: one alert, the same all the time.
  - name: QuorumwatchConsumerLagging over a move
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="moves",consumer_group="shop",topic="orders",instance="a:1",pod="a"}', values: "700x6 stale"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="moves",consumer_group="shop",topic="orders",instance="b:1",pod="b"}', values: "_x6 700x10"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 5m
        exp_alerts: &moves
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "moves", topic: "orders"}
            exp_annotations:
              cause: ""
              description: "kafka moves: shop is 11m 40s behind on orders."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling. If it is not, check that the consumers are running, and read their logs."
              summary: "Consumer lag exceeds the warning threshold."
      - {alertname: QuorumwatchConsumerLagging, eval_time: 8m, exp_alerts: *moves}
  - name: QuorumwatchCanaryFails
    interval: 1m
    input_series:
      - {series: 'quorumwatch_kafka_canary_up{system="kafka",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_kafka_canary_up{system="kafka",target="fine"}', values: "0 0 0 1x20"}
      - {series: 'quorumwatch_kafka_canary_up{system="kafka",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - {alertname: QuorumwatchCanaryFails, eval_time: 4m, exp_alerts: []}
      - alertname: QuorumwatchCanaryFails
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "kafka", target: "broken"}
            exp_annotations:
              description: "kafka broken: for more than 5 minutes, canary messages have been rejected or could not be consumed. Other clients may be affected too."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails"
              first_step: "Read the canary's error in the quorumwatch log, and check whether other clients can produce and consume."
              summary: "Kafka canary cannot produce or consume."
  - name: QuorumwatchConsumerLagging is quiet between the checkpoints of a job
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",target="k",consumer_group="flink",topic="t"}', values: "0+60x30"}
      - {series: 'quorumwatch_consumer_status{system="kafka",target="k",consumer_group="flink",topic="t",status="ok"}', values: "1x30"}
      - {series: 'quorumwatch_consumer_members{system="kafka",target="k",consumer_group="flink"}', values: "0x30"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerLagging, eval_time: 25m, exp_alerts: []}
  - name: QuorumwatchConsumerLagging with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "45x40"}
      - {series: 'quorumwatch_threshold_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "30x40"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "7200x40"}
      - {series: 'quorumwatch_threshold_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "21600x40"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {consumer_group: "g", severity: "warning", system: "kafka", target: "strict", team: "a", topic: "t"}
            exp_annotations:
              cause: ""
              description: "kafka strict: g is 45s behind on t."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling. If it is not, check that the consumers are running, and read their logs."
              summary: "Consumer lag exceeds the warning threshold."
  - name: QuorumwatchConsumerLagLong with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "150x40"}
      - {series: 'quorumwatch_threshold_consumer_lag_critical_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "120x40"}
      - {series: 'quorumwatch_consumer_lag_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "7200x40"}
      - {series: 'quorumwatch_threshold_consumer_lag_critical_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "Inf Inf Inf"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagLong
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "g", severity: "critical", system: "kafka", target: "strict", team: "a", topic: "t"}
            exp_annotations:
              cause: ""
              description: "kafka strict: g is 2m 30s behind on t."
              first_step: "Check whether the consumers of group g are running and making progress. If they are only too slow, add consumers."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong"
              summary: "Consumer lag exceeds the critical threshold."
  - name: QuorumwatchRetentionOvertakes with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_consumer_retention_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "7200x40"}
      - {series: 'quorumwatch_threshold_retention_margin_seconds{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "10800x40"}
      - {series: 'quorumwatch_consumer_retention_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "1800x40"}
      - {series: 'quorumwatch_threshold_retention_margin_seconds{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "600x40"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",consumer_group="g",topic="t",target="strict",team="a"}', values: "5x40"}
      - {series: 'quorumwatch_consumer_lag_messages{system="kafka",consumer_group="g",topic="t",target="lenient",team="a"}', values: "5x40"}
    alert_rule_test:
      - alertname: QuorumwatchRetentionOvertakes
        eval_time: 2m
        exp_alerts:
          - exp_labels: {consumer_group: "g", severity: "critical", system: "kafka", target: "strict", team: "a", topic: "t"}
            exp_annotations:
              description: "kafka strict: in 2h 0m 0s, retention may delete messages of t that group g has not consumed."
              first_step: "If there is enough disk space, double the retention of t to gain time. Then find out why its consumers are behind."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes"
              summary: "Retention is about to delete unconsumed messages."
  - name: QuorumwatchRebalanceStorm with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",consumer_group="g",target="strict",team="a"}', values: "0+0.2x40"}
      - {series: 'quorumwatch_threshold_rebalances{system="kafka",consumer_group="g",target="strict",team="a"}', values: "3x40"}
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",consumer_group="g",target="lenient",team="a"}', values: "0+1x40"}
      - {series: 'quorumwatch_threshold_rebalances{system="kafka",consumer_group="g",target="lenient",team="a"}', values: "50x40"}
    alert_rule_test:
      - alertname: QuorumwatchRebalanceStorm
        eval_time: 16m
        exp_alerts:
          - exp_labels: {consumer_group: "g", severity: "warning", system: "kafka", target: "strict", team: "a"}
            exp_annotations:
              description: "kafka strict: group g rebalanced about 6 times in the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm"
              first_step: "Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`."
              summary: "Consumer group rebalanced too often in the last 15 minutes."
  - name: With causes.explain a stopped queue does not also raise QuorumwatchConsumerLagging, and its losses are a lower bound
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="nats",target="bus",consumer_group="workers",topic="jobs"}', values: "900x20"}
      - {series: 'quorumwatch_consumer_status{system="nats",target="bus",consumer_group="workers",topic="jobs",status="stopped"}', values: "1x20"}
      - {series: 'quorumwatch_consumer_lost_messages_total{system="nats",target="bus",consumer_group="workers",topic="jobs"}', values: "0x10 10x10"}
      - {series: 'quorumwatch_causes_explain', values: "1x20"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerLagging, eval_time: 20m, exp_alerts: []}
      - alertname: QuorumwatchMessagesLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "bus", system: "nats", consumer_group: "workers", topic: "jobs"}
            exp_annotations:
              cause: ""
              description: "nats bus: in the last 15 minutes, at least 10 messages of jobs were deleted before group workers consumed them. The latest loss was detected within the last 10m."
              first_step: "Raise the limits of jobs, if there is enough space, to stop the loss. Then tell the owner of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost"
              summary: "Messages were deleted before they were consumed."
  - name: a Redis list without progress pages, and keeps its warning
    interval: 15s
    input_series:
      - {series: 'quorumwatch_consumer_status{system="redis",target="a",topic="jobs",status="stalled"}', values: "1 1 0x40"}
      - {series: 'quorumwatch_consumer_status{system="redis",target="a",topic="jobs",status="stopped"}', values: "0 0 1x40"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerStopped
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: a, topic: jobs, status: stopped}
            exp_annotations:
              description: "redis a: jobs: stopped."
              first_step: "Check why the consumers of jobs stopped, and start them. Do not purge the backlog."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped"
              summary: "Consumer group has a backlog and no active members."
      - alertname: QuorumwatchConsumerStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, system: redis, target: a, topic: jobs, status: stalled}
            exp_annotations:
              cause: ""
              description: "redis a: jobs: stalled."
              first_step: "Read the log of the consumer that is not advancing. Do not skip messages or purge the backlog."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled"
              summary: "Consumer group is not making progress."
  - name: with causes.explain, a Redis list without progress only pages
    interval: 15s
    input_series:
      - {series: 'quorumwatch_consumer_status{system="redis",target="a",topic="jobs",status="stalled"}', values: "1 1 0x40"}
      - {series: 'quorumwatch_consumer_status{system="redis",target="a",topic="jobs",status="stopped"}', values: "0 0 1x40"}
      - {series: 'quorumwatch_causes_explain', values: "1x42"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertname=~"Quorumwatch(ConsumerSt.*)", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="QuorumwatchConsumerStopped",target="a"}', value: 1}
  - name: a lower bound of the lag alerts, and is named as one
    interval: 15s
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{system="redis",target="a",topic="jobs"}', values: "700x40"}
      - {series: 'quorumwatch_consumer_lag_error_seconds{system="redis",target="a",topic="jobs",method="at_least"}', values: "Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf"}
      - {series: 'quorumwatch_threshold_consumer_lag_critical_seconds{system="redis",target="a",topic="jobs"}', values: "650x40"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: redis, target: a, topic: jobs}
            exp_annotations:
              cause: ""
              description: "redis a: the consumer is at least 11m 40s behind on jobs."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling. If it is not, check that the consumers are running, and read their logs."
              summary: "Consumer lag exceeds the warning threshold."
      - alertname: QuorumwatchConsumerLagLong
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: a, topic: jobs}
            exp_annotations:
              cause: ""
              description: "redis a: the consumer is at least 11m 40s behind on jobs."
              first_step: "Check whether the consumers of jobs are running and making progress. If they are only too slow, add consumers."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong"
              summary: "Consumer lag exceeds the critical threshold."
