# A daemon on each of three machines, and machine 1 is cut off from the other two.
rule_files: [../leadership.rules.yml]
evaluation_interval: 5s
tests:
  - name: QuorumwatchSplitBrainAcrossDaemons
    interval: 5s
    input_series:
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="split",member="m1:6379",instance="m1:10979"}', values: "1x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="split",member="m2:6379",instance="m2:10979"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m1:6379",host="m1",instance="m1:10979"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m2:6379",host="m2",instance="m1:10979"}', values: "0x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m1:6379",host="m1",instance="m2:10979"}', values: "0x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m2:6379",host="m2",instance="m2:10979"}', values: "1x12"}
      # Machine 1 has lost power while a third member was down. Its last scrape is still visible.
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="failover",member="m1:6379",instance="m1:10979"}', values: "1"}
      - {series: 'quorumwatch_member_up{system="redis",target="failover",member="m2:6379",host="m2",instance="m1:10979"}', values: "1"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="failover",member="m2:6379",instance="m2:10979"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="failover",member="m1:6379",host="m1",instance="m2:10979"}', values: "0x12"}
      # A third daemon reaches both sides and raises QuorumwatchSplitBrain.
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="proven",member="m1:6379",instance="m1:10979"}', values: "1x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="proven",member="m2:6379",instance="m2:10979"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="proven",member="m2:6379",host="m2",instance="m1:10979"}', values: "0x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="proven",member="m1:6379",host="m1",instance="m2:10979"}', values: "0x12"}
      - {series: 'quorumwatch_split_brain{system="redis",target="proven",kind="unfenced",instance="m9:10979"}', values: "1x12"}
    alert_rule_test:
      - {alertname: QuorumwatchSplitBrainAcrossDaemons, eval_time: 25s, exp_alerts: []}
      - alertname: QuorumwatchSplitBrainAcrossDaemons
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: split, fault: "redis split: split brain"}
            exp_annotations:
              cause: ""
              description: "redis split: 2 members are leaders at the same time, and none is fenced. m1:6379 is the leader as seen from m1. m2:6379 is the leader as seen from m2. If both sides take writes, their data will differ, and the writes of one side will be lost."
              first_step: "No daemon sees both sides, so you must choose the one to keep. Until then, block the writes on one side as the runbook describes, and compare the sides. Do not stop any server or repair the network yet."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons"
              summary: "Daemons on different sides of a partition see different leaders (split brain)."
  - name: QuorumwatchSplitBrainAcrossDaemons compares daemons with different labels, but not different installations
    interval: 5s
    input_series:
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="split",member="m1:6379",instance="m1:10979",team="a",daemon="d1"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m2:6379",instance="m1:10979",team="a",daemon="d1"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="split",member="m2:6379",instance="m2:10979",team="a",daemon="d2"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="split",member="m1:6379",instance="m2:10979",team="a",daemon="d2"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="sites",member="m1:6379",instance="m1:10979",cluster="c1"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="sites",member="m2:6379",instance="m1:10979",cluster="c1"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="sites",member="m2:6379",instance="m2:10979",cluster="c2"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="sites",member="m1:6379",instance="m2:10979",cluster="c2"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="releases",member="m1:6379",instance="m1:10979",env="e1"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="releases",member="m2:6379",instance="m1:10979",env="e1"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="releases",member="m2:6379",instance="m2:10979",env="e2"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="releases",member="m1:6379",instance="m2:10979",env="e2"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="proven",member="m1:6379",instance="m1:10979",daemon="d1"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="proven",member="m2:6379",instance="m1:10979",daemon="d1"}', values: "0x12"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="proven",member="m2:6379",instance="m2:10979",daemon="d2"}', values: "1x12"}
      - {series: 'quorumwatch_member_up{system="redis",target="proven",member="m1:6379",instance="m2:10979",daemon="d2"}', values: "0x12"}
      - {series: 'quorumwatch_split_brain{system="redis",target="proven",kind="unfenced",instance="m9:10979",daemon="d9"}', values: "1x12"}
    promql_expr_test:
      - expr: count by (target, team, daemon) (ALERTS{alertname="QuorumwatchSplitBrainAcrossDaemons",alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{target="split",team="a"}', value: 1}
