# An alert that reads quorumwatch_problem fires while that gauge is 2, with the labels and the texts of its own subject. The daemon's tests
# cover its threshold and its wait. Each other alert fires on the fault, and stays inactive when the system is healthy or its state is
# unknown (a stale series).
rule_files: [../consumers.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchConsumerStopped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_stopped",system="kafka",target="broken",consumer_group="shop",topic="orders",status="stopped",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_stopped",system="kafka",target="broken",consumer_group="shop",topic="orders",status="stopped",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="group shop on orders: the group has no members.",first_step="Check why the consumers of group shop stopped, and start them."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_stopped",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="stopped",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_stopped",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="stopped",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerStopped, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerStopped
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", status: "stopped", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: consumer stopped"}
            exp_annotations:
              description: "kafka broken: group shop on orders: the group has no members."
              first_step: "Check why the consumers of group shop stopped, and start them."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped"
              summary: "Consumer group has a backlog and no active members."
      - {alertname: QuorumwatchConsumerStopped, eval_time: 2m, exp_alerts: []}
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
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "forgotten", system: "kafka", target: "broken", topic: "orders", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: the group \"shop\" has lost its committed offsets on \"orders\" while it had unconsumed messages. When it starts again, it may skip or repeat messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten"
              first_step: "Unless the group was deleted on purpose, keep its application stopped until you have restored its position."
              summary: "Consumer group lost its committed offsets while it had a backlog."
  - name: QuorumwatchConsumerStalled
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_hung",system="kafka",target="broken",consumer_group="shop",topic="orders",status="stalled",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_hung",system="kafka",target="broken",consumer_group="shop",topic="orders",status="stalled",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="group shop on orders: 2 of 50 partitions (17, 42) have not advanced.",first_step="Read the log of the consumer that is not advancing."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_hung",system="kafka",target="broken",consumer_group="mail",topic="orders",status="stalled",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_hung",system="kafka",target="broken",consumer_group="mail",topic="orders",status="stalled",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerStalled, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", status: "stalled", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: consumer stalled"}
            exp_annotations:
              cause: ""
              description: "kafka broken: group shop on orders: 2 of 50 partitions (17, 42) have not advanced."
              first_step: "Read the log of the consumer that is not advancing."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled"
              summary: "Consumer group has a backlog and has made no progress for a long time."
      - {alertname: QuorumwatchConsumerStalled, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchConsumerBlocked
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_blocked",system="kafka",target="broken",consumer_group="shop",topic="orders",status="blocked",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_blocked",system="kafka",target="broken",consumer_group="shop",topic="orders",status="blocked",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="group shop on orders: the backlog is blocked.",first_step="Find the producer that has the open transaction, and read its log."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_blocked",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="blocked",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_blocked",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="blocked",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerBlocked, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerBlocked
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "blocked", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: group shop on orders: the backlog is blocked."
              first_step: "Find the producer that has the open transaction, and read its log."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked"
              summary: "Consumer group is blocked by an open transaction."
      - {alertname: QuorumwatchConsumerBlocked, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchConsumerSlow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_slow",system="kafka",target="broken",consumer_group="shop",topic="orders",status="slow",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_slow",system="kafka",target="broken",consumer_group="shop",topic="orders",status="slow",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="group shop on orders: messages are produced faster than they are consumed.",first_step="Check whether the producers have become faster or the consumers slower."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_slow",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="slow",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_slow",system="kafka",target="broken",consumer_group="shop",topic="refunds",status="slow",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerSlow, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerSlow
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", status: "slow", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: group shop on orders: messages are produced faster than they are consumed."
              first_step: "Check whether the producers have become faster or the consumers slower."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow"
              summary: "Consumer lag keeps growing."
      - {alertname: QuorumwatchConsumerSlow, eval_time: 2m, exp_alerts: []}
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
          - exp_labels: {consumer_group: "shop", severity: "critical", status: "truncated", system: "kafka", target: "broken", topic: "orders", fault: "kafka broken: topic truncated"}
            exp_annotations:
              description: "kafka broken: \"orders\" was truncated, and has lost messages that the group \"shop\" had already consumed. The group's committed offset is now beyond the end of the log."
              first_step: "Stop the group \"shop\", save its offsets and tell the owner of \"orders\". Keep the group's output, which may be the only copy of the lost messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated"
              summary: "Consumer group's committed offset is beyond the log end offset."
  - name: QuorumwatchConsumerLagging
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_lagging",system="kafka",target="broken",consumer_group="shop",topic="orders",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_lagging",system="kafka",target="broken",consumer_group="shop",topic="orders",team="a",instance="a:10979",node="n",pod="p",precision="about",text="shop is more than 10 min behind on orders.",first_step="Check on the status page whether the lag is falling."}', values: "700x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_lagging",system="kafka",target="broken",consumer_group="shop",topic="refunds",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_lagging",system="kafka",target="broken",consumer_group="shop",topic="refunds",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "1400x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerLagging, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerLagging
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: warnings"}
            exp_annotations:
              cause: ""
              description: "kafka broken: shop is more than 10 min behind on orders."
              first_step: "Check on the status page whether the lag is falling."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              summary: "Consumer lag exceeds the warning threshold."
      - {alertname: QuorumwatchConsumerLagging, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchConsumerLagLong
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_lag_long",system="redis",target="broken",topic="jobs",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_lag_long",system="redis",target="broken",topic="jobs",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="the consumer is more than 2 min behind on jobs.",first_step="Check whether the consumers of jobs are running and making progress."}', values: "150x1 stale"}
      - {series: 'quorumwatch_problem{code="consumer_lag_long",system="redis",target="broken",topic="jobs",team="a",instance="a:10979",node="n",pod="p",consumer_group="mail"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="consumer_lag_long",system="redis",target="broken",topic="jobs",team="a",instance="a:10979",node="n",pod="p",consumer_group="mail",text="another subject."}', values: "300x2"}
    alert_rule_test:
      - {alertname: QuorumwatchConsumerLagLong, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchConsumerLagLong
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "redis", target: "broken", team: "a", topic: "jobs", fault: "redis broken: consumer lag long"}
            exp_annotations:
              cause: ""
              description: "redis broken: the consumer is more than 2 min behind on jobs."
              first_step: "Check whether the consumers of jobs are running and making progress."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong"
              summary: "Consumer lag exceeds the critical threshold."
      - {alertname: QuorumwatchConsumerLagLong, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchRetentionOvertakes
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="retention_overtakes",system="kafka",target="broken",consumer_group="shop",topic="orders",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="retention_overtakes",system="kafka",target="broken",consumer_group="shop",topic="orders",team="a",instance="a:10979",node="n",pod="p",text="retention may soon delete messages of orders that group shop has not consumed.",first_step="If there is enough disk space, double the retention of orders to gain time."}', values: "1500x1 stale"}
      - {series: 'quorumwatch_problem{code="retention_overtakes",system="kafka",target="broken",consumer_group="shop",topic="refunds",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="retention_overtakes",system="kafka",target="broken",consumer_group="shop",topic="refunds",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "3000x2"}
    alert_rule_test:
      - {alertname: QuorumwatchRetentionOvertakes, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchRetentionOvertakes
        eval_time: 1m
        exp_alerts:
          - exp_labels: {consumer_group: "shop", severity: "critical", system: "kafka", target: "broken", team: "a", topic: "orders", fault: "kafka broken: retention overtakes"}
            exp_annotations:
              description: "kafka broken: retention may soon delete messages of orders that group shop has not consumed."
              first_step: "If there is enough disk space, double the retention of orders to gain time."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes"
              summary: "Retention is about to delete unconsumed messages."
      - {alertname: QuorumwatchRetentionOvertakes, eval_time: 2m, exp_alerts: []}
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
          - exp_labels: {consumer_group: "shop", severity: "critical", system: "kafka", target: "broken", topic: "orders", fault: "kafka broken: messages lost"}
            exp_annotations:
              cause: ""
              description: "kafka broken: about 10 messages of \"orders\" were deleted in the last 15 minutes, before the group \"shop\" had read them. The latest loss was detected within the last 5 minutes."
              first_step: "Increase the retention of \"orders\", if there is enough space, to stop the loss. Then tell the owner of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost"
              summary: "Messages were deleted before they were consumed."
  - name: a consumer that is not in use only warns
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="retention_near",system="kafka",target="main",consumer_group="old",topic="orders"}', values: "2x10"}
      - {series: 'quorumwatch_problem_info{code="retention_near",system="kafka",target="main",consumer_group="old",topic="orders",text="retention is near.",first_step="Double it."}', values: "90x10"}
      - {series: 'quorumwatch_consumer_lost_messages_total{system="kafka",target="main",consumer_group="old",topic="orders"}', values: "0x5 10x20"}
      - {series: 'quorumwatch_consumer_in_use{system="kafka",target="main",consumer_group="old",topic="orders"}', values: "_x6 0x20"}
      - {series: 'quorumwatch_consumer_lost_messages_total{system="kafka",target="main",consumer_group="shop",topic="orders"}', values: "0x5 10x20"}
      - {series: 'quorumwatch_consumer_in_use{system="kafka",target="main",consumer_group="shop",topic="orders"}', values: "_x6 1x20"}
    promql_expr_test:
      - expr: count by (alertname, severity, consumer_group) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorumwatchRetentionOvertakes",severity="warning",consumer_group="old"}', value: 1}
          - {labels: '{alertname="QuorumwatchMessagesLost",severity="warning",consumer_group="old"}', value: 1}
          - {labels: '{alertname="QuorumwatchMessagesLost",severity="critical",consumer_group="shop"}', value: 1}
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
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "broken", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: the group \"shop\" rebalanced about 15 times in the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm"
              first_step: "Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`."
              summary: "Consumer group rebalanced too often in the last 15 minutes."
  - name: QuorumwatchPartitionsUnderReplicated
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="under_replicated",system="kafka",target="broken",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="under_replicated",system="kafka",target="broken",team="a",instance="a:10979",node="n",pod="p",text="partitions are under-replicated. Affected: orders.",first_step="Do not restart another broker in the meantime."}', values: "2x1 stale"}
      - {series: 'quorumwatch_problem{code="under_replicated",system="kafka",target="waiting",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="under_replicated",system="kafka",target="waiting",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "4x2"}
    alert_rule_test:
      - {alertname: QuorumwatchPartitionsUnderReplicated, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchPartitionsUnderReplicated
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "kafka", target: "broken", team: "a", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: partitions are under-replicated. Affected: orders."
              first_step: "Do not restart another broker in the meantime."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated"
              summary: "Kafka partitions are under-replicated."
      - {alertname: QuorumwatchPartitionsUnderReplicated, eval_time: 2m, exp_alerts: []}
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
          - exp_labels: {severity: "critical", system: "kafka", target: "broken", fault: "kafka broken: canary lost"}
            exp_annotations:
              description: "kafka broken: in the last 15 minutes, the brokers acknowledged about 2 test messages that quorumwatch could not read back. Other producers may have lost messages too. The latest loss was detected within the last 5 minutes."
              first_step: "Check the brokers' logs for an unclean leader election or a truncated log. The messages may only be late, so also check quorumwatch_kafka_canary_late_total."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost"
              summary: "Kafka lost acknowledged canary messages."
  # The target moves from one daemon to another after 5 minutes: one alert, the same all the time.
  - name: QuorumwatchConsumerLagging over a move
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_lagging",system="kafka",target="moves",consumer_group="shop",topic="orders",instance="a:1",pod="a"}', values: "2x6 stale"}
      - {series: 'quorumwatch_problem_info{code="consumer_lagging",system="kafka",target="moves",consumer_group="shop",topic="orders",instance="a:1",pod="a",precision="about",text="shop is more than 10 min behind on orders.",first_step="Check on the status page whether the lag is falling."}', values: "700x6 stale"}
      - {series: 'quorumwatch_problem{code="consumer_lagging",system="kafka",target="moves",consumer_group="shop",topic="orders",instance="b:1",pod="b"}', values: "_x6 2x10"}
      - {series: 'quorumwatch_problem_info{code="consumer_lagging",system="kafka",target="moves",consumer_group="shop",topic="orders",instance="b:1",pod="b",precision="about",text="shop is more than 10 min behind on orders.",first_step="Check on the status page whether the lag is falling."}', values: "_x6 700x10"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 5m
        exp_alerts: &moves
          - exp_labels: {consumer_group: "shop", severity: "warning", system: "kafka", target: "moves", topic: "orders", fault: "kafka moves: warnings"}
            exp_annotations:
              cause: ""
              description: "kafka moves: shop is more than 10 min behind on orders."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling."
              summary: "Consumer lag exceeds the warning threshold."
              resolution: ""
              members: ""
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
          - exp_labels: {severity: "warning", system: "kafka", target: "broken", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: for more than 5 minutes, quorumwatch has been unable to produce or consume its test messages (the canary). Other clients may be affected too."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails"
              first_step: "Read the canary's error in the quorumwatch log, and check whether other clients can produce and consume."
              summary: "Kafka canary cannot produce or consume."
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
          - exp_labels: {consumer_group: "g", severity: "warning", system: "kafka", target: "strict", team: "a", fault: "kafka strict: warnings"}
            exp_annotations:
              description: "kafka strict: the group \"g\" rebalanced about 6 times in the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm"
              first_step: "Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`."
              summary: "Consumer group rebalanced too often in the last 15 minutes."
  - name: the losses of a queue are a lower bound
    interval: 1m
    input_series:
      - {series: 'quorumwatch_consumer_lost_messages_total{system="nats",target="bus",consumer_group="workers",topic="jobs"}', values: "0x10 10x10"}
    alert_rule_test:
      - alertname: QuorumwatchMessagesLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "bus", system: "nats", consumer_group: "workers", topic: "jobs", fault: "nats bus: messages lost"}
            exp_annotations:
              cause: ""
              description: "nats bus: at least 10 messages of \"jobs\" were deleted in the last 15 minutes, before the group \"workers\" had read them. The latest loss was detected within the last 10 minutes."
              first_step: "Raise the limits of \"jobs\", if there is enough space, to stop the loss. Then tell the owner of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost"
              summary: "Messages were deleted before they were consumed."
