# Thresholds that a short fault reaches.
thresholds: {consumer_lag: 20s, consumer_lag_critical: 30s, leader_stalled: 10s, replication_lag_critical: 10s, slot_retained_bytes: 20000000}
# These need a value that keeps growing, which a repeated round does not provide. The rule tests prove their `for:` period.
without_for: [ConsumerSlow, DeadLettersPileUp, FlowControl, TcpRetransmits]
