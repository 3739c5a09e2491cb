# Descriptions name the members, their hosts and the reason. Member a:1 runs on db-1; the other hosts are named by their address.
rule_files: [../daemon.rules.yml, ../leadership.rules.yml, ../replication.rules.yml, ../databases.rules.yml, ../infrastructure.rules.yml]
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
          - exp_labels: {severity: critical, system: redis, target: t, fault: "redis t: split brain"}
            exp_annotations:
              cause: ""
              description: "redis t: 2 members are leaders at the same time, and none is fenced. a:1 is the leader as seen from db-1. b:1 is the leader as seen from b. b:1 was promoted within the last minute. If both sides take writes, their data will differ, and the writes of one side will be lost."
              first_step: "No daemon sees both sides, so you must choose the one to keep. Until then, block the writes on one side as the runbook describes, and compare the sides. Do not stop any server or repair the network yet."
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
          - exp_labels: {severity: critical, system: redis, target: t, window: 1m, fault: "redis t: election storm"}
            exp_annotations:
              cause: ""
              description: "redis t: there were 12 leader elections in the last minute. Writes can fail or wait during each election. The recent leaders were a:1, b:1, c:1."
              first_step: "Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Cluster has more than 10 leader elections per minute."
  - name: the members, the sides and an end without evidence are annotations of their own problem
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="split_brain",system="redis",target="t"}', values: "2 2"}
      - {series: 'quorumwatch_problem_info{code="split_brain",system="redis",target="t",text="two primaries.",first_step="Choose."}', values: "9 9"}
      - {series: 'quorumwatch_problem_sides_info{code="split_brain",system="redis",target="t",text="a is old.\nb is new."}', values: "1 1"}
      - {series: 'quorumwatch_problem_resolution_info{code="split_brain",system="redis",target="t",text="no recovery seen"}', values: "1 1"}
      - {series: 'quorumwatch_problem{code="quorum_lost",system="redis",target="t"}', values: "2 2"}
      - {series: 'quorumwatch_problem_info{code="quorum_lost",system="redis",target="t",text="no quorum.",first_step="Start c."}', values: "9 9"}
      - {series: 'quorumwatch_problem_members_info{code="quorum_lost",system="redis",target="t",text="c is unreachable."}', values: "1 1"}
    alert_rule_test:
      - alertname: QuorumwatchSplitBrain
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, fault: "redis t: split brain"}
            exp_annotations:
              cause: ""
              description: "redis t: two primaries."
              first_step: "Choose."
              resolution: "no recovery seen"
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              sides: "a is old.\nb is new."
              summary: "A split brain was detected."
      - alertname: QuorumwatchQuorumLost
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, fault: "redis t: no failover"}
            exp_annotations:
              cause: ""
              description: "redis t: no quorum."
              first_step: "Start c."
              members: "c is unreachable."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
  - name: elections mention a response time that rises for a part of the time
    interval: 15s
    input_series:
      - {series: 'quorumwatch_rtt_seconds{system="consul",target="t",member="a:1",method="http"}', values: "0.002x8 0.7 0.002 0.712 0.7 0.002 0.712 0.712 0.002"}
      - {series: 'quorumwatch_rtt_seconds{system="consul",target="t",member="b:1",method="http"}', values: "0.3x16"}
      - {series: 'quorumwatch_leader_elections_recent{system="consul",target="t",window="1m"}', values: "0x14 12 12"}
    alert_rule_test:
      - alertname: QuorumwatchElectionStorm
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, system: consul, target: t, window: 1m, fault: "consul t: election storm"}
            exp_annotations:
              cause: "The response time of a:1 has risen to 710ms. "
              description: "consul t: there were 12 leader elections in the last minute. Writes can fail or wait during each election."
              first_step: "Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Cluster has more than 10 leader elections per minute."
  - name: durations have at most two units, with correct plurals
    interval: 15s
    input_series:
      - {series: 'quorumwatch_certificate_expiry_seconds{system="redis",target="t",member="a:1",part="leaf"}', values: "-86402x8"}
      - {series: 'quorumwatch_certificate_expiry_seconds{system="redis",target="t",member="b:1",part="authority"}', values: "3665.5x8"}
      - {series: 'quorumwatch_certificate_expiry_seconds{system="redis",target="t",member="c.crt",part="file"}', values: "1283x8"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="redis",target="t",member="a:1",part="leaf"}', values: "1e7x8"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="redis",target="t",member="b:1",part="authority"}', values: "1e7x8"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="redis",target="t",member="c.crt",part="file"}', values: "1e7x8"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, member: "a:1", part: leaf, fault: "redis t: certificate expires"}
            exp_annotations:
              description: "redis t: the certificate of a:1 expired 1 day ago, so connections that depend on it fail."
              first_step: "Renew the certificate of a:1 and reload the server. If the CA changes, all clients and servers must trust the new CA first."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires"
              summary: "TLS certificate has expired or expires soon."
          - exp_labels: {severity: critical, system: redis, target: t, member: "b:1", part: authority, fault: "redis t: certificate expires"}
            exp_annotations:
              description: "redis t: a CA certificate of b:1 expires in 1 hour 1 minute. After that, connections that depend on it fail."
              first_step: "Renew the certificate of b:1 and reload the server. If the CA changes, all clients and servers must trust the new CA first. If this CA is retired and nothing depends on it, remove it from the bundle instead."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires"
              summary: "TLS certificate has expired or expires soon."
          - exp_labels: {severity: critical, system: redis, target: t, member: c.crt, part: file, fault: "redis t: certificate expires"}
            exp_annotations:
              description: "redis t: the certificate in c.crt expires in 21 minutes. After that, connections that depend on it fail."
              first_step: "Renew the certificate of c.crt and reload the server. If the CA changes, all clients and servers must trust the new CA first."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires"
              summary: "TLS certificate has expired or expires soon."
