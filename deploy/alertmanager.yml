# Alertmanager configuration for quorumwatch. Replace the webhooks with your own integrations, such as pagerduty_configs, then
# test each route with `quorumwatch test-alert TARGET`.
route:
  # Alerts that match no route below, including all warnings.
  receiver: tickets
  group_by: [alertname, system, target, host]
  group_wait: 10s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    # The watchdog always fires. The dead man's switch should page you after 5 minutes without a notification.
    - matchers: ['alertname="QuorumwatchWatchdog"']
      receiver: dead-mans-switch
      group_interval: 1m
      repeat_interval: 1m

    # Add one route per team. `labels: {team: payments}` on a target sets the label.
    - matchers: ['team="payments"']
      receiver: payments-tickets
      routes:
        - matchers: ['severity="critical"']
          receiver: payments-pager
          group_interval: 15s

    - matchers: ['severity="critical"']
      receiver: pager
      # Also page promptly for a second alert of the same group.
      group_interval: 15s

# Some systems raise an alert of their own beside the general one. Notify only about the general one.
# With `causes: {explain: true}`, the rules do this themselves.
inhibit_rules:
  - source_matchers: ['alertname="QuorumwatchSplitBrain"']
    target_matchers: ['alertname=~"Quorumwatch(GroupSplit|MetadataSplit)"']
    equal: [system, target]
  - source_matchers: ['alertname="QuorumwatchQuorumLost"', 'scope=""']
    target_matchers: ['alertname=~"Quorumwatch(NoMajority|PartitionWithoutQuorum|RangesUnavailable|MemberNotServing)"']
    equal: [system, target]
  - source_matchers: ['alertname="QuorumwatchQuorumLost"', 'system!="redis"']
    target_matchers: ['alertname="QuorumwatchNoLeader"']
    equal: [system, target, scope]
  - source_matchers: ['alertname="QuorumwatchViewsDiffer"']
    target_matchers: ['alertname="QuorumwatchGossipViewsDiffer"']
    equal: [system, target]

receivers:
  - name: pager
    webhook_configs: [{url: "https://hooks.example/pager"}]
  - name: tickets
    webhook_configs: [{url: "https://hooks.example/tickets"}]
  - name: payments-pager
    webhook_configs: [{url: "https://hooks.example/payments-pager"}]
  - name: payments-tickets
    webhook_configs: [{url: "https://hooks.example/payments-tickets"}]
  - name: dead-mans-switch
    webhook_configs: [{url: "https://hooks.example/dead-mans-switch", send_resolved: false}]
