# Causes: their alerts, what is folded under them, and what alerts say about them. tests/replay/causes_test.py does the same with real faults.
rule_files:
  - ../daemon.rules.yml
  - ../clock.rules.yml
  - ../leadership.rules.yml
  - ../databases.rules.yml
  - ../replication.rules.yml
  - ../infrastructure.rules.yml
  - ../consumers.rules.yml
  - ../round_trip.rules.yml
evaluation_interval: 15s
group_eval_order: [quorumwatch-daemon, quorumwatch-clock, quorumwatch-leadership]
tests:
  - name: an unreachable host is one alert for each team, whichever daemons see it
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h",team="x",instance="1"}', values: "1x19 2x20"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h",team="x",instance="1"}', values: "_x20 1x20"}
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h",team="x",instance="2"}', values: "1x19 2x20"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h",team="x",instance="2"}', values: "_x20 1x20"}
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h",team="y",instance="1"}', values: "1x19 2x20"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h",team="y",instance="1"}', values: "_x20 1x20"}
    promql_expr_test:
      - expr: count by (alertname, team) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, team) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable",team="x"}', value: 1}
          - {labels: '{alertname="QuorumwatchHostUnreachable",team="y"}', value: 1}
  - name: a partition folds symptoms, but neither damage nor another target
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="host_partitioned",cause="host_partitioned",host="h"}', values: "1x3 2x36"}
      - {series: 'quorumwatch_problem_info{code="host_partitioned",severity="critical",cause="host_partitioned",host="h"}', values: "_x4 1x36"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="host_partitioned",host="h",reason="Host h is cut off."}', values: "1x40"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",cause="host_partitioned",host="h",kind="redundancy"}', values: "0+15x40"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",cause="host_partitioned",host="h",kind="redundancy"}', values: "0+15x40"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="other"}', values: "2x40"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="a"}', values: "2x40"}
      - {series: 'quorumwatch_problem{code="diverged_writes",system="etcd",target="a",member="h:1"}', values: "2x40"}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostPartitioned"}', value: 1}
          - {labels: '{alertname="QuorumwatchDivergedWrites",member="h:1"}', value: 1}
          - {labels: '{alertname="QuorumwatchLeaderViewsDisagree"}', value: 1}
  - name: a wrong clock is one alert
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="clock_skewed",cause="clock_skewed",host="h"}', values: "2x40"}
      - {series: 'quorumwatch_problem_info{code="clock_skewed",severity="critical",cause="clock_skewed",host="h"}', values: "1x40"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",cause="clock_skewed",host="h",kind="clock"}', values: "0+15x40"}
      - {series: 'quorumwatch_certificate_refused_seconds{system="etcd",target="a",member="h:1",reason="expired"}', values: "1x40"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="clock_skewed",host="h",reason="The clock of host h is 5 min ahead."}', values: "1x40"}
    promql_expr_test:
      - expr: count by (alertname, host) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostClockSkewed",host="h"}', value: 1}
  - name: critical symptoms page while the alert of their cause is not firing
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",cause="clock_skewed",host="h",kind="clock"}', values: "0+15x40"}
      - {series: 'quorumwatch_certificate_refused_seconds{system="etcd",target="a",member="h:1",reason="expired"}', values: "1x40"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="clock_skewed",host="h",reason="The clock of host h is 5 min ahead."}', values: "1x40"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",cause="monitor_isolated",instance="1",kind="visibility"}', values: "0+15x40"}
      - {series: 'quorumwatch_problem{code="target_down",system="etcd",target="a",instance="1"}', values: "1x3 2x36"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="QuorumwatchCertificateRefused",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchTargetDown",target="a"}', value: 1}
  - name: the clock of an unreachable member is not reported
    interval: 15s
    input_series:
      - {series: 'quorumwatch_clock_state{system="etcd",target="a",member="dead",state="cannot_prove"}', values: "1x80"}
      - {series: 'quorumwatch_clock_state{system="etcd",target="a",member="alive",state="cannot_prove"}', values: "1x80"}
      - {series: 'quorumwatch_member_up{system="etcd",target="a",member="dead"}', values: "0x80"}
    promql_expr_test:
      - expr: count by (alertname, member) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorumwatchClockUnproved",member="alive"}', value: 1}
  - name: elections name a bad path and the election timeout
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="a",window="1m"}', values: "12x40"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="a",cause="bad_path",host="h",reason="The network path to h is slow."}', values: "1x40"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="a",member="h:1",method="peer_probe"}', values: "0.2x40"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="a",member="g:1",method="peer_probe"}', values: "5x40"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="a",member="g:1",method="http"}', values: "0.1x40"}
    alert_rule_test:
      - alertname: QuorumwatchElectionStorm
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: a, window: 1m, fault: "etcd a: election storm"}
            exp_annotations:
              cause: "The round-trip time between h:1 and the other members is too long for the election timeout. The network path to h is slow. "
              description: "etcd a: there were 12 leader elections in the last minute. Writes can fail or wait during each election."
              first_step: "Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Cluster has more than 10 leader elections per minute."
  - name: lock timeouts name a slow path
    interval: 15s
    input_series:
      - {series: 'quorumwatch_lock_canary_failures_total{system="etcd",target="a"}', values: "0+1x40"}
      - {series: 'quorumwatch_lock_canary_attempts_total{system="etcd",target="a"}', values: "0+2x40"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="bad_path",host="h",reason="The network path to h is slow."}', values: "1x40"}
    alert_rule_test:
      - alertname: QuorumwatchLockCanaryFails
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: a, fault: "etcd a: warnings"}
            exp_annotations:
              cause: "The network path to h is slow. "
              description: "etcd a: 50% of quorumwatch's attempts to acquire and release a test lock (the canary) failed in the last 15 minutes. Applications may be unable to acquire their locks too. The latest failure was within the last minute."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails"
              first_step: "Read the canary's error in the quorumwatch log, and check whether applications can acquire their locks."
              summary: "Lock canary failed to acquire locks in the last 15 minutes."
  - name: a rejected certificate names the wrong clock
    interval: 15s
    input_series:
      - {series: 'quorumwatch_certificate_refused_seconds{system="etcd",target="a",member="h:1",reason="expired"}', values: "1x40"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="clock_skewed",host="h",reason="The clock of host h is 5 min ahead."}', values: "1x40"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateRefused
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: a, member: "h:1", reason: expired, fault: "etcd a: certificate refused"}
            exp_annotations:
              cause: "The clock of host h is 5 min ahead. "
              description: "etcd a: the next TLS handshake of h:1 will fail. By its clock, a certificate is expired, although it is valid by the clock of the quorumwatch host."
              first_step: "Check the time service on the host of h:1, for example with `chronyc tracking`. Do not step the clock under a running database."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused"
              summary: "Clock skew makes a member reject a valid TLS certificate."
  - name: consumer lag names missing leaders and the rebalances of its own group
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="consumer_lagging",system="kafka",target="a",consumer_group="g",topic="t"}', values: "2x40"}
      - {series: 'quorumwatch_problem_info{code="consumer_lagging",system="kafka",target="a",consumer_group="g",topic="t",precision="about",text="g is more than 10 min behind on t.",first_step="Check on the status page whether the lag is falling."}', values: "700x40"}
      - {series: 'quorumwatch_problem{code="partitions_leaderless",system="kafka",target="a"}', values: "2x40"}
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",target="a",consumer_group="g"}', values: "0+1x40"}
      - {series: 'quorumwatch_consumer_rebalances_total{system="kafka",target="a",consumer_group="other"}', values: "0+1x40"}
    alert_rule_test:
      - alertname: QuorumwatchConsumerLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: kafka, target: a, consumer_group: g, topic: t, fault: "kafka a: warnings"}
            exp_annotations:
              cause: "The cluster has partitions without a leader. The consumer group keeps rebalancing. "
              description: "kafka a: g is more than 10 min behind on t."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging"
              first_step: "Check on the status page whether the lag is falling."
              summary: "Consumer lag exceeds the warning threshold."
              resolution: ""
              members: ""
  - name: packet loss lists the elections behind the path
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="packet_loss",system="nodes",target="mesh",member="h",direction="any",method="stamp"}', values: "2x40"}
      - {series: 'quorumwatch_problem_info{code="packet_loss",system="nodes",target="mesh",member="h",direction="any",method="stamp",text="about 1% or more of the packets to h are lost (stamp).",first_step="Check whether other paths to the member also lose packets."}', values: "0.02x40"}
      - {series: 'quorumwatch_member_up{system="nodes",target="mesh",member="h",host="h"}', values: "1x40"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="bad_path",host="h",reason="The network path to h is slow."}', values: "1x40"}
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="a",window="15m"}', values: "0x10 4x70"}
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="elsewhere",window="15m"}', values: "0x10 4x70"}
    alert_rule_test:
      - alertname: QuorumwatchPacketLoss
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: nodes, target: mesh, member: h, direction: any, method: stamp, fault: "nodes mesh: warnings"}
            exp_annotations:
              effects: "etcd a has a member behind this path, and had 4 elections in the last 15 minutes. "
              description: "nodes mesh: about 1% or more of the packets to h are lost (stamp)."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss"
              first_step: "Check whether other paths to the member also lose packets."
              summary: "Packet loss on the network path to a member."
              resolution: ""
  - name: a stale DNS answer names the failover
    interval: 15s
    input_series:
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",target="a",name="db",member="r"}', values: "100x40"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",target="a",name="db"}', values: "30x40"}
      - {series: 'quorumwatch_dns_failover_age_seconds{system="dns",target="a",name="db"}', values: "100x40"}
    alert_rule_test:
      - alertname: QuorumwatchDnsBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, system: dns, target: a, name: db, member: r, fault: "dns a: dns behind"}
            exp_annotations:
              cause: "The target that the name follows failed over 1 minute 40 seconds ago."
              description: "dns a: r has returned a stale address for \"db\" for 1 minute 40 seconds. Its clients may connect to the wrong server."
              first_step: "Check the record of \"db\" on the primary DNS server, and update it if it is wrong. If it is correct, flush the name or transfer the zone on r."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind"
              summary: "DNS name still resolves to the old address."
