# Thresholds that a short fault reaches.
thresholds: {consumer_lag: 20s, consumer_lag_critical: 30s, leader_stalled: 10s, replication_lag_critical: 10s, slot_retained_bytes: 20000000}
# These need a value that keeps growing, which a repeated round does not provide. The rule tests prove their `for:` period.
without_for: [ConsumerSlow, DeadLettersPileUp, FlowControl, TcpRetransmits]
# The recordings of these warnings also show a cause, which would fold them. They are replayed as pages, and shown as warnings.
folded: [ClockOutlier, ClockStepped, HeavyPacketLoss, MemberNotServing, PacketLoss, PartitionWithoutQuorum, RoundTripSlow, ServiceSlow, TcpRetransmits]
# These page only for a consumer that is expected to run. The value is the Kafka target of the recording.
of_expected_consumers: {ConsumerStalled: lab, ConsumerStopped: lab, MessagesLost: lab, RetentionOvertakes: events}
# Of those, these have no warning for other consumers.
only_pages: [ConsumerStalled, ConsumerStopped]
# Alerts that are rendered from a recording in ../multi_host: the fault, and the host of the daemon.
multi_host:
  DiskFault: [disk-full, monitor]
  HeavyPacketLoss: [bad-link, node-1]
  HostPartitioned: [partition, monitor]
  HostUnreachable: [power-loss, monitor]
  LinkFault: [bridge, monitor]
  MonitorIsolated: [partition, node-1]
  PacketLoss: [bad-link, node-1]
  ProbingBlocked: [password, monitor]
