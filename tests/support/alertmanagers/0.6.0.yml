# The routes of the example file of 0.6.0, which users have copied. They must keep working, with or without the group label.
route:
  receiver: tickets
  group_by: [cluster, system, target, worsened]
  group_wait: 10s
  group_interval: 1m
  repeat_interval: 4h
  routes:
    - matchers: ['alertname="QuorumwatchWatchdog"']
      receiver: dead-mans-switch
      repeat_interval: 1m
      routes:
        - {matchers: ['workload="nodes"'], receiver: nodes-dead-mans-switch}
    - matchers: ['alertname="QuorumwatchRoundsMissed"']
      group_by: [cluster]
      routes: &receivers
        - matchers: ['team="payments"']
          receiver: payments-tickets
          routes:
            - {matchers: ['severity="critical"'], receiver: payments-pager, group_wait: 2s}
        - {matchers: ['severity="critical"'], receiver: pager, group_wait: 2s}
    - matchers: ['alertname=~"Quorumwatch.+"', 'alertname!="QuorumwatchTestAlert"', 'severity!="critical"', 'target!=""']
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(SplitBrain|SplitBrainAcrossDaemons|IsolatedLeader|DivergedWrites)"', 'system="redis"']
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(SplitBrain|SplitBrainAcrossDaemons|GroupSplit|MetadataSplit|UnfencedTakeover|DivergedWrites)"']
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(ClusterReset|ClusterIdentitySplit|EpochRegression|MemberDiverged)"']
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(QuorumLost|NoFailOver)"', 'system="redis"']
      routes: *receivers
    - matchers:
        - alertname=~"Quorumwatch(QuorumLost|NoMajority|NoLeader|IsolatedLeader|TargetDown|WritesFailing|ReadsFailing|CommitsHang|AlarmActive|LocksUnavailable)"
        - scope=""
      routes: *receivers
    - matchers:
        - alertname=~"Quorumwatch(QuorumLost|NoLeader|IsolatedLeader|CommitsHang|SlotsUnserved|RangesUnavailable|PartitionsLeaderless|PartitionsUnderMinIsr)"
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(ClockSkewed|ClocksApart)"']
      routes: *receivers
    - {matchers: ['kind="lost_together"'], group_by: [cluster], group_wait: 1m, routes: *receivers}
    - {matchers: ['kind="several_paths"'], group_by: [cluster], routes: *receivers}
    - matchers: ['alertname=~"Quorumwatch(HostPartitioned|HostUnreachable|MonitorIsolated|LinkFault)"']
      group_by: [cluster, host]
      routes: *receivers
    - group_by: [cluster, alertname, system, target, host, worsened]
      routes: *receivers
