# One alert for each of the six signals, as a starting point for your own rules. docs/signals.md explains them.
# The thresholds are examples. The built-in alerts already cover these faults, so you do not need this file to be paged.
groups:
  - name: six-signals
    rules:
      - alert: FrequentLeaderElections
        expr: quorumwatch_leader_elections_recent{window="15m"} > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.target }} had {{ $value }} leader elections in 15 minutes."

      - alert: TwoWritableLeaders
        expr: quorumwatch_split_brain{kind="unfenced"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.target }} has two leaders that accept writes."

      - alert: ReplicaBehind
        expr: quorumwatch_replication_lag_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.target }} is {{ $value | humanizeDuration }} behind."

      - alert: ConsumerBehind
        expr: quorumwatch_consumer_lag_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumer_group }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}."

      - alert: SlowNetwork
        expr: quorumwatch_member_rtt_seconds > 0.02
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The round trip from {{ $labels.member }} to {{ $labels.peer }} takes {{ $value | humanizeDuration }}."

      - alert: ClockOffset
        expr: abs(quorumwatch_clock_offset_seconds{source="all"}) - quorumwatch_clock_bound_seconds > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.member }} differs from the daemon's by at least {{ $value | humanizeDuration }}."
