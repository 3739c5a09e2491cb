# A daemon on each of three machines, and machine 1 is cut off from the other two.
rule_files: [../leadership.rules.yml]
evaluation_interval: 5s
tests:
  - name: QuorumwatchIsolatedLeader
    interval: 5s
    external_url: http://db-1:10979
    input_series:
      - {series: 'quorumwatch_leader_isolated{system="redis",target="scraped",member="m1:6379",instance="m1:10979"}', values: "1x5"}
      - {series: 'quorumwatch_leader_isolated{system="redis",target="pod",member="m1:6379",instance="10.4.0.7:10979",node="worker-1"}', values: "1x5"}
      - {series: 'quorumwatch_leader_isolated{system="redis",target="standalone",member="m1:6379"}', values: "1x5"}
      - {series: 'quorumwatch_leader_isolated{system="redis",target="one-round",member="m1:6379"}', values: "_ 1 stale"}
      - {series: 'quorumwatch_leader_isolated{system="postgres",target="synchronous",member="m1:5432"}', values: "1x5"}
      - {series: 'quorumwatch_postgres_commits_hanging{system="postgres",target="synchronous",member="m1:5432"}', values: "3x5"}
    alert_rule_test:
      - alertname: QuorumwatchIsolatedLeader
        eval_time: 5s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: scraped, member: "m1:6379", instance: "m1:10979"}
            exp_annotations:
              cause: ""
              description: "redis scraped: as seen from m1, m1:6379 accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a new leader, these writes will be lost. Check them from another host."
              first_step: "Check from another host whether the other members have a leader. If they do, choose the side to keep before you stop m1:6379 or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader"
              summary: "A leader accepts writes while it is cut off from the majority."
          - exp_labels: {severity: critical, system: redis, target: pod, member: "m1:6379", instance: "10.4.0.7:10979", node: worker-1}
            exp_annotations:
              cause: ""
              description: "redis pod: as seen from worker-1, m1:6379 accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a new leader, these writes will be lost. Check them from another host."
              first_step: "Check from another host whether the other members have a leader. If they do, choose the side to keep before you stop m1:6379 or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader"
              summary: "A leader accepts writes while it is cut off from the majority."
          - exp_labels: {severity: critical, system: redis, target: standalone, member: "m1:6379"}
            exp_annotations:
              cause: ""
              description: "redis standalone: as seen from db-1, m1:6379 accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a new leader, these writes will be lost. Check them from another host."
              first_step: "Check from another host whether the other members have a leader. If they do, choose the side to keep before you stop m1:6379 or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader"
              summary: "A leader accepts writes while it is cut off from the majority."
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
          - exp_labels: {severity: critical, system: redis, target: split}
            exp_annotations:
              cause: ""
              description: "redis split: 2 members are leaders at the same time, and none is fenced. m1:6379 is the leader as seen from m1. m2:6379 is the leader as seen from m2. Clients on each side see different data. Only one leader's writes will survive the end of the partition."
              first_step: "No daemon sees both sides, so you must choose the one to keep. Compare their clients and replicas before you stop either side or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons"
              summary: "Daemons on different sides of a partition see different leaders (split brain)."
  - name: a partial view names its observer
    interval: 5s
    input_series:
      - {series: 'quorumwatch_leader_absent_seconds{system="postgres",target="cut",instance="m2:10979"}', values: "60x8"}
      - {series: 'quorumwatch_split_brain_unchecked{system="postgres",target="cut",member="m1:5432",instance="m2:10979"}', values: "1x8"}
      - {series: 'quorumwatch_leader_claim{system="postgres",target="cut",member="m1:5432",instance="m1:10979"}', values: "1x8"}
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="alone",instance="m1:10979"}', values: "60x8"}
      - {series: 'quorumwatch_split_brain_unchecked{system="etcd",target="alone",member="m2:2379",instance="m1:10979"}', values: "1x8"}
      - {series: 'quorumwatch_split_brain_unchecked{system="etcd",target="alone",member="m3:2379",instance="m1:10979"}', values: "1x8"}
      # A majority reports that it has no leader, so the silent member cannot be one.
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="leaderless",instance="m2:10979"}', values: "60x8"}
      - {series: 'quorumwatch_split_brain_unchecked{system="etcd",target="leaderless",member="m1:2379",instance="m2:10979"}', values: "1x8"}
      - {series: 'quorumwatch_leaders{system="etcd",target="leaderless",instance="m2:10979"}', values: "0x8"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="redis",target="cut",instance="m1:10979"}', values: "-1x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="cut",member="m2:26379",instance="m1:10979"}', values: "0x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="cut",member="m3:26379",instance="m1:10979"}', values: "0x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="cut",member="m1:26379",instance="m2:10979"}', values: "0x8"}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 5s
        exp_alerts:
          - exp_labels: {severity: critical, system: postgres, target: cut, instance: "m2:10979"}
            exp_annotations:
              cause: ""
              description: "postgres cut: as seen from m2, there has been no known leader for 1m 0s. No response from m1:5432. Another daemon reports that m1:5432 is the leader, so do not promote another member."
              first_step: "Check whether the last primary is running and writable, and read its log. Before you promote a replica, make sure that the old primary is down and stays down."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
          - exp_labels: {severity: critical, system: etcd, target: alone, instance: "m1:10979"}
            exp_annotations:
              cause: ""
              description: "etcd alone: as seen from m1, there has been no known leader for 1m 0s. No response from m2:2379, m3:2379. Before you promote a member, make sure that the old leader has stopped."
              first_step: "Check the members and the network between them. Start those that are down, and restart any that hang."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
          - exp_labels: {severity: critical, system: etcd, target: leaderless, instance: "m2:10979"}
            exp_annotations:
              cause: ""
              description: "etcd leaderless: there has been no known leader for 1m 0s, so writes fail."
              first_step: "Check the members and the network between them. Start those that are down, and restart any that hang."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
      - alertname: QuorumwatchQuorumLost
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: cut, instance: "m1:10979"}
            exp_annotations:
              cause: ""
              description: "redis cut: as seen from m1, fewer than a majority of the voters are up and can reach each other. No response from m2:26379, m3:26379. Unless they are running and have a majority, the cluster cannot fail over."
              first_step: "Start the Sentinels or cluster nodes that are down, or repair the network between them. Do not promote a replica while its primary is running."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
