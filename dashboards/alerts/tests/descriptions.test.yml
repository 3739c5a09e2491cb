# Descriptions name the members, their hosts and the reason. Member a:1 runs on db-1; the other hosts are named by their address.
rule_files: [../daemon.rules.yml, ../leadership.rules.yml, ../replication.rules.yml, ../databases.rules.yml]
evaluation_interval: 15s
tests:
  - name: daemons that share observations raise one alert for their rival leaders
    interval: 15s
    input_series:
      - {series: 'quorumwatch_rival_leader{system="redis",target="t",member="a:1",peer="db-1",instance="1"}', values: "1x4"}
      - {series: 'quorumwatch_rival_leader{system="redis",target="t",member="b:1",peer="b",instance="1"}', values: "1x4"}
      - {series: 'quorumwatch_rival_leader{system="redis",target="t",member="a:1",peer="db-1",instance="2"}', values: "1x4"}
      - {series: 'quorumwatch_rival_leader{system="redis",target="t",member="b:1",peer="b",instance="2"}', values: "1x4"}
      - {series: 'quorumwatch_leader_unfenced{system="redis",target="t",member="a:1",instance="1"}', values: "1x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1",instance="2"}', values: "0x4"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1",instance="2"}', values: "0 1x4"}
    alert_rule_test:
      - alertname: QuorumwatchSplitBrainAcrossDaemons
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: 2 members are leaders at the same time, and none is fenced. a:1 is the leader as seen from db-1. b:1 is the leader as seen from b. b:1 was promoted within the last 1m. If both sides take writes, their data will differ, and the writes of one side will be lost."
              first_step: "No daemon sees both sides, so you must choose the one to keep. Until then, hold the writes on one side as the runbook describes, and compare the sides. Do not stop any server or repair the network yet."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons"
              summary: "Daemons on different sides of a partition see different leaders (split brain)."
  - name: elections name the leaders
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="a:1"}', values: "1 1"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1"}', values: "1 0"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="c:1"}', values: "0 1"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="d:1"}', values: "0 0"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1"}', values: "1 1"}
      - {series: 'quorumwatch_leader_elections_recent{system="redis",target="t",window="1m"}', values: "12 12"}
    alert_rule_test:
      - alertname: QuorumwatchElectionStorm
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, window: 1m}
            exp_annotations:
              cause: ""
              description: "redis t: 12 leader elections in the last minute. Writes can fail or wait during each election. Recent leaders: a:1, b:1, c:1. Check the members' network and disk latency first."
              first_step: "Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Cluster has more than 10 leader elections per minute."
