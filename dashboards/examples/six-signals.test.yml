# Each test has one series that must alert, beside series that a careless rule would alert on too.
rule_files: [six-signals.rules.yml]
evaluation_interval: 30s
tests:
  - name: a rolling restart of three members is not frequent, and the two windows give one alert
    interval: 30s
    input_series:
      - {series: 'quorumwatch_leader_elections_recent{target="flapping",window="15m"}', values: "12x4"}
      - {series: 'quorumwatch_leader_elections_recent{target="flapping",window="1m"}', values: "12x4"}
      - {series: 'quorumwatch_leader_elections_recent{target="restarted",window="15m"}', values: "3x4"}
    alert_rule_test:
      - alertname: FrequentLeaderElections
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, target: flapping, window: 15m}
            exp_annotations: {summary: flapping had 12 leader elections in 15 minutes.}

  - name: a fenced leader does not page
    interval: 30s
    input_series:
      - {series: 'quorumwatch_split_brain{target="sessions",kind="unfenced"}', values: "0 1 0"}
      - {series: 'quorumwatch_split_brain{target="control",kind="fenced"}', values: "0 1 0"}
      - {series: 'quorumwatch_split_brain{target="control",kind="unfenced"}', values: "0 0 0"}
    alert_rule_test:
      - alertname: TwoWritableLeaders
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, target: sessions, kind: unfenced}
            exp_annotations: {summary: sessions has two leaders that accept writes.}
      - {alertname: TwoWritableLeaders, eval_time: 1m, exp_alerts: []}

  - name: a short burst of replication lag does not alert
    interval: 30s
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{target="orders",member="paused"}', values: "0+30x4"}
      - {series: 'quorumwatch_replication_lag_seconds{target="orders",member="busy"}', values: "0 0 0 15 0"}
    alert_rule_test:
      - alertname: ReplicaBehind
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, target: orders, member: paused}
            exp_annotations: {summary: paused of orders is 1m 30s behind.}

  - name: many recent messages are not lag
    interval: 30s
    input_series:
      - {series: 'quorumwatch_consumer_lag_seconds{consumer_group="shipping",topic="orders"}', values: "0+30x8"}
      - {series: 'quorumwatch_consumer_lag_seconds{consumer_group="metrics",topic="clicks"}', values: "2x8"}
      - {series: 'quorumwatch_consumer_lag_messages{consumer_group="metrics",topic="clicks"}', values: "100000x8"}
    alert_rule_test:
      - {alertname: ConsumerBehind, eval_time: 2m, exp_alerts: []}
      - alertname: ConsumerBehind
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, consumer_group: shipping, topic: orders}
            exp_annotations: {summary: shipping is 3m 0s behind on orders.}

  - name: a slow query is not a slow network
    interval: 30s
    input_series:
      - {series: 'quorumwatch_member_rtt_seconds{member="a",peer="far"}', values: "0.04x12"}
      - {series: 'quorumwatch_member_rtt_seconds{member="a",peer="near"}', values: "0.001x12"}
      - {series: 'quorumwatch_rtt_seconds{system="postgres",member="busy",method="postgres"}', values: "0.05x12"}
    alert_rule_test:
      - alertname: SlowNetwork
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, member: a, peer: far}
            exp_annotations: {summary: The round trip from a to far takes 40ms.}

  - name: an imprecise offset does not alert, and a wrong clock alerts once
    interval: 30s
    input_series:
      - {series: 'quorumwatch_clock_offset_seconds{member="behind",source="all"}', values: "-0.75x4"}
      - {series: 'quorumwatch_clock_bound_seconds{member="behind",source="all"}', values: "0.25x4"}
      - {series: 'quorumwatch_clock_offset_seconds{member="behind",source="ntp"}', values: "-0.75x4"}
      - {series: 'quorumwatch_clock_bound_seconds{member="behind",source="ntp"}', values: "0.25x4"}
      - {series: 'quorumwatch_clock_offset_seconds{member="etcd",source="all"}', values: "0.28x4"}
      - {series: 'quorumwatch_clock_bound_seconds{member="etcd",source="all"}', values: "0.49x4"}
    alert_rule_test:
      - alertname: ClockOffset
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, member: behind, source: all}
            exp_annotations: {summary: "The clock of behind differs from the daemon's by at least 500ms."}
