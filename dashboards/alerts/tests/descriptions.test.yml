# Descriptions name the members, their hosts and the reason. Member a:1 runs on db-1; the other hosts are named by their address.
rule_files: [../daemon.rules.yml, ../clock.rules.yml, ../leadership.rules.yml, ../replication.rules.yml, ../databases.rules.yml]
evaluation_interval: 15s
tests:
  - name: a split brain names both sides, and its advice follows the repair
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="a:1"}', values: "1x8 0x8"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1"}', values: "0x3 1x13"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="c:1"}', values: "0x17"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="d:1",scope="other"}', values: "0x3 1x13"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1"}', values: "1x17"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="b:1",host="b"}', values: "1x17"}
      - {series: 'quorumwatch_split_brain{system="redis",target="t",kind="unfenced"}', values: "0x3 1x4 0x8"}
      - {series: 'quorumwatch_split_brain_diverged_bytes{system="redis",target="t"}', values: "0x3 4096x13"}
      - {series: 'quorumwatch_split_brain_leader_order{system="redis",target="t",member="a:1"}', values: "_x4 1x13"}
      - {series: 'quorumwatch_split_brain_leader_order{system="redis",target="t",member="b:1"}', values: "_x4 2x13"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="a:1",state="stop",reason="is idle"}', values: "_x4 1x1 stale"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="b:1",state="keep",reason="is busy"}', values: "_x4 1x1 stale"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="a:1",state="unreachable",reason="is silent"}', values: "_x6 1x2 stale"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="b:1",state="undecided",reason="is busy"}', values: "_x6 1x2 stale"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="a:1",state="rejoined",reason="has rejoined"}', values: "_x9 1x8"}
      - {series: 'quorumwatch_split_brain_side_info{system="redis",target="t",member="b:1",state="kept",reason="was kept"}', values: "_x9 1x8"}
    alert_rule_test:
      - alertname: QuorumwatchSplitBrain
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, kind: unfenced}
            exp_annotations:
              cause: ""
              description: "redis t: two members are confirmed to accept writes independently of each other, and neither is fenced. The old leader is a:1 on db-1. The new leader is b:1. a:1 is silent. b:1 is busy. Clients see different data on each side, and the writes accepted by one of them will be lost."
              first_step: "Find out whether a:1 is running and serving clients. Until then, leave the other side in service and do not repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              summary: "Two leaders are accepting writes at the same time (split brain)."
      - alertname: QuorumwatchSplitBrain
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, kind: unfenced}
            exp_annotations:
              cause: ""
              description: "redis t: two members are confirmed to accept writes independently of each other, and neither is fenced. The old leader is a:1 on db-1. The new leader is b:1. a:1 is idle. b:1 is busy. Clients see different data on each side, and the writes accepted by one of them will be lost."
              first_step: "Keep b:1, which is busy. Stop writes to a:1 and copy its data before you repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              summary: "Two leaders are accepting writes at the same time (split brain)."
      - alertname: QuorumwatchDivergedWrites
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: 4kiB were written only to the older of two leaders, so clients of the new leader do not see them. The old leader is a:1 on db-1. The new leader is b:1. A member discards such writes when it becomes a replica."
              first_step: "Keep b:1, which is busy. Stop writes to a:1 and copy its data before you repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites"
              summary: "Writes reached only one side of a split brain."
      - alertname: QuorumwatchDivergedWrites
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: 4kiB were written only to a:1, which is no longer a leader. b:1 does not have them. This was detected 3 min ago. A member discards such writes when it becomes a replica."
              first_step: "a:1 has rejoined the cluster, so no server needs a repair. The discarded writes remain only in a copy, if one was made."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites"
              summary: "Writes reached only one side of a split brain."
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
              description: "redis t: 2 members are leaders at the same time, and none is fenced. a:1 is the leader as seen from db-1. b:1 is the leader as seen from b. b:1 was promoted within the last 1 min. Clients on each side see different data. Only one leader's writes will survive the end of the partition."
              first_step: "No daemon sees both sides, so you must choose the one to keep. Compare their clients and replicas before you stop either side or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons"
              summary: "Daemons on different sides of a partition see different leaders (split brain)."
  - name: an isolated leader has a host
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_isolated{system="redis",target="t",member="a:1",instance="n:10979"}', values: "1x2"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1",instance="n:10979"}', values: "1x2"}
    alert_rule_test:
      - alertname: QuorumwatchIsolatedLeader
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, member: "a:1", instance: "n:10979"}
            exp_annotations:
              cause: ""
              description: "redis t: as seen from n, a:1 on db-1 accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a new leader, these writes will be lost. Check them from another host."
              first_step: "Check from another host whether the other members have a leader. If they do, choose the side to keep before you stop a:1 or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader"
              summary: "A leader accepts writes while it is cut off from the majority."
  - name: an outage names the last leader, and each failing member with its most frequent reason
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1",instance="n:10979"}', values: "1 0 stale"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="a:1",instance="n:10979"}', values: "0 1 stale"}
      - {series: 'quorumwatch_leader_absent_seconds{system="redis",target="t",instance="n:10979"}', values: "0 0+15x8"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="redis",target="t",instance="n:10979"}', values: "1 1 -1x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1",instance="n:10979"}', values: "1 1 0x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="b:1",host="b",instance="n:10979"}', values: "1 1 0x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="c:1",host="c",instance="n:10979"}', values: "0 1x8"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="a:1",host="db-1",reason="refused",instance="n:10979"}', values: "_ _ 1+3x8"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="a:1",host="db-1",reason="timeout",instance="n:10979"}', values: "_ 0 1x8"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="b:1",host="b",reason="timeout",instance="n:10979"}', values: "_ _ 1+3x8"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="c:1",host="c",reason="timeout",instance="n:10979"}', values: "1 2x8"}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 75s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, instance: "n:10979"}
            exp_annotations:
              cause: ""
              description: "redis t: there has been no known leader for 1m 0s, so writes fail. No response from a:1 on db-1, b:1. Fewer than a majority of the voters are available. The last known leader was a:1 on db-1, whose probes fail (refused)."
              first_step: "Check whether the last leader is running, and read its log. Before you promote a replica, make sure that the old primary is down. Do not start a primary that has replicas and no persistence."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
      - alertname: QuorumwatchQuorumLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, instance: "n:10979"}
            exp_annotations:
              cause: ""
              description: "redis t: as seen from n, fewer than a majority of the voters are up and can reach each other. No response from a:1 on db-1 (refused), b:1 (timeout). Unless they are running and have a majority, the cluster cannot fail over."
              first_step: "Start the Sentinels or cluster nodes that are down, or repair the network between them. Do not promote a replica while its primary is running."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
  - name: a target that is down lists at most five members
    interval: 15s
    input_series:
      - {series: 'quorumwatch_probe_success{system="redis",target="t"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="b:1",host="b"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="c:1",host="c"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="d:1",host="d"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="e:1",host="e"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="f:1",host="f"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="g:1",host="g"}', values: "0x4"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="a:1",host="db-1",reason="timeout"}', values: "0+3x4"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="b:1",host="b",reason="timeout"}', values: "0+3x4"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="c:1",host="c",reason="refused"}', values: "0+3x4"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: every probe has failed for more than 1 minute: a:1 on db-1 (timeout), b:1 (timeout), c:1 (refused), d:1, e:1 and others. The servers hang or the network drops packets. Clients may be affected too. Other alerts for this target cannot be evaluated until a member responds."
              first_step: "Connect with the system's own client from another host. If that works, check the network of the quorumwatch host, and otherwise the servers and their hosts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable."
  - name: a target that is down explains the reason unreachable
    interval: 15s
    input_series:
      - {series: 'quorumwatch_probe_success{system="redis",target="t"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="b:1",host="b"}', values: "0x4"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="b:1",host="b",reason="unreachable"}', values: "0+3x4"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: every probe has failed for more than 1 minute: b:1 (unreachable). The hosts have no route or no address. Clients may be affected too. Other alerts for this target cannot be evaluated until a member responds."
              first_step: "Connect with the system's own client from another host. If that works, check the network of the quorumwatch host, and otherwise the servers and their hosts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable."
  - name: a target that is down explains the reason protocol
    interval: 15s
    input_series:
      - {series: 'quorumwatch_probe_success{system="redis",target="t"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="b:1",host="b"}', values: "0x4"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="b:1",host="b",reason="protocol"}', values: "0+3x4"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: every probe has failed for more than 1 minute: b:1 (protocol). The responses are not the expected ones. Check the port and the TLS settings. Other alerts for this target cannot be evaluated until a member responds."
              first_step: "Connect with the system's own client from the quorumwatch host. If that works, compare its address, credentials and TLS settings with those of quorumwatch."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable."
  - name: an unreachable member has a host
    interval: 15s
    input_series:
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1"}', values: "0x24"}
      - {series: 'quorumwatch_member_probes_total{system="redis",target="t",member="a:1",host="db-1"}', values: "0+3x24"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="a:1",host="db-1",reason="refused"}', values: "0+3x24"}
    alert_rule_test:
      - alertname: QuorumwatchMemberUnanswered
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, system: redis, target: t, member: "a:1", host: db-1}
            exp_annotations:
              cause: ""
              summary: "A member of the target is unreachable."
              description: "redis t: a:1 on db-1 failed 100% of its probes in the last 5 minutes (reason: refused). The target's status page shows the full error."
              runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered
  - name: elections and a split identity name the leaders
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="a:1"}', values: "1 1"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1"}', values: "1 0"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="c:1"}', values: "0 1"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="d:1"}', values: "0 0"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="db-1"}', values: "1 1"}
      - {series: 'quorumwatch_split_brain{system="redis",target="t",kind="identity"}', values: "1 1"}
      - {series: 'quorumwatch_leader_elections_recent{system="redis",target="t",window="1m"}', values: "12 12"}
    alert_rule_test:
      - alertname: QuorumwatchClusterIdentitySplit
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, kind: identity}
            exp_annotations:
              description: "redis t: the members belong to different clusters. Current leaders: a:1 on db-1, c:1. Each cluster can elect its own leader, and their data will diverge."
              first_step: "Check the members' addresses, and find out which cluster the clients use. Do not empty a data directory, because it may hold the only copy of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit"
              summary: "Members of one target report different cluster IDs."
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
  - name: clocks that are apart name the two extremes
    interval: 15s
    input_series:
      - {series: 'quorumwatch_clock_skew_state{system="redis",target="t",state="proved_skewed"}', values: "1 1"}
      - {series: 'quorumwatch_clock_offset_seconds{system="redis",target="t",member="a:1",source="all"}', values: "0 0"}
      - {series: 'quorumwatch_clock_offset_seconds{system="redis",target="t",member="b:1",source="all"}', values: "3 3"}
      - {series: 'quorumwatch_clock_offset_seconds{system="redis",target="t",member="c:1",source="all"}', values: "-1 -1"}
    alert_rule_test:
      - alertname: QuorumwatchClocksApart
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, state: proved_skewed}
            exp_annotations:
              description: "redis t: the clocks of two members are confirmed to differ by more than the clock profile allows. By the measured offsets, b:1 is furthest ahead and c:1 is furthest behind."
              first_step: "Compare the time sources of the members, for example with `chronyc sources`. Do not step the clock under a running database."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClocksApart"
              summary: "Clock skew between two members exceeds the system's tolerance."
  - name: two leaders of unknown order are both named, and the first step chooses neither
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="a:1"}', values: "1x4"}
      - {series: 'quorumwatch_leader_claim{system="redis",target="t",member="b:1"}', values: "1x4"}
      - {series: 'quorumwatch_split_brain_leader_order{system="redis",target="t",member="a:1"}', values: "0x4"}
      - {series: 'quorumwatch_split_brain_leader_order{system="redis",target="t",member="b:1"}', values: "0x4"}
      - {series: 'quorumwatch_split_brain{system="redis",target="t",kind="unfenced"}', values: "1x4"}
      - {series: 'quorumwatch_split_brain_diverged_bytes{system="redis",target="t"}', values: "4096x4"}
    alert_rule_test:
      - alertname: QuorumwatchSplitBrain
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t, kind: unfenced}
            exp_annotations:
              cause: ""
              description: "redis t: two members are confirmed to accept writes independently of each other, and neither is fenced. The leaders are a:1, b:1. Clients see different data on each side, and the writes accepted by one of them will be lost."
              first_step: "The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop either side or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              summary: "Two leaders are accepting writes at the same time (split brain)."
      - alertname: QuorumwatchDivergedWrites
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: 4kiB were written only to the older of two leaders, so clients of the new leader do not see them. The leaders were a:1, b:1. A member discards such writes when it becomes a replica."
              first_step: "The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop either side or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites"
              summary: "Writes reached only one side of a split brain."
  - name: a rejected login is quoted, and has its own first step
    interval: 15s
    input_series:
      - {series: 'quorumwatch_probe_success{system="redis",target="t"}', values: "0x8"}
      - {series: 'quorumwatch_member_up{system="redis",target="t",member="a:1",host="a"}', values: "0x8"}
      - {series: 'quorumwatch_member_probe_failures_total{system="redis",target="t",member="a:1",host="a",reason="rejected"}', values: "1+3x8"}
      - {series: 'quorumwatch_fault_info{system="redis",target="t",what="member_up",member="a:1",reason="AUTH: WRONGPASS invalid username-password pair"}', values: "1x8"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: t}
            exp_annotations:
              cause: ""
              description: "redis t: every probe has failed for more than 1 minute: a:1 (rejected). Error: AUTH: WRONGPASS invalid username-password pair. The login or a certificate is rejected, or the servers accept no more clients. Other alerts for this target cannot be evaluated until a member responds."
              first_step: "Connect with the system's own client from the quorumwatch host. If that works, compare its address, credentials and TLS settings with those of quorumwatch."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable."
  - name: the sides of a split group are named
    interval: 15s
    input_series:
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="t"}', values: "2x4"}
      - {series: 'quorumwatch_fault_info{system="mysql",target="t",what="members_unseen",member="a:1",reason="b:1, c:1"}', values: "1x4"}
      - {series: 'quorumwatch_fault_info{system="mysql",target="t",what="members_unseen",member="b:1",reason="a:1"}', values: "1x4"}
    alert_rule_test:
      - alertname: QuorumwatchGroupSplit
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: mysql, target: t}
            exp_annotations:
              description: "mysql t: 2 partitions of the cluster each claim a majority. Writes accepted by one of them will be lost. a:1 cannot reach b:1, c:1. b:1 cannot reach a:1."
              first_step: "Check which partition has the clients, and choose the one to keep. Move all clients there, and dump the data of the other partition before its nodes rejoin."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit"
              summary: "MySQL cluster has several primary components (split brain)."
  - name: a lost majority names the nodes that refuse clients and those that do not respond
    interval: 15s
    input_series:
      - {series: 'quorumwatch_mysql_primary_components{system="mysql",target="t"}', values: "0x4"}
      - {series: 'quorumwatch_member_serving{system="mysql",target="t",member="c:1"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="mysql",target="t",member="a:1",host="db-1"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="mysql",target="t",member="b:1",host="b"}', values: "0x4"}
      - {series: 'quorumwatch_member_up{system="mysql",target="t",member="c:1",host="c"}', values: "1x4"}
    alert_rule_test:
      - alertname: QuorumwatchNoMajority
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: mysql, target: t}
            exp_annotations:
              description: "mysql t: no reachable node is in a partition with a majority, so writes to these nodes fail. Unreachable nodes may still be serving. Not serving clients: c:1. No response from a:1 on db-1, b:1."
              first_step: "Start the nodes that are down, or repair the network between the nodes. Do not bootstrap a new primary component unless the other nodes are definitely down."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoMajority"
              summary: "MySQL cluster has lost quorum (no primary component)."
