# Each alert: it fires for what is broken, not for what is fine, and not for what is unknown (a series that ended).
rule_files: [../leadership.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchSplitBrain
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain{system="etcd",target="broken",kind="unfenced"}', values: "1x10"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="fine",kind="unfenced"}', values: "0x10"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="unknown",kind="unfenced"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSplitBrain
        eval_time: 1m
        exp_alerts:
          - exp_labels: {kind: "unfenced", severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: two members are proven to lead at the same instant, and nothing keeps the older one from taking writes. What one of them accepts will be lost."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              summary: "Two leaders take writes at the same time."
  - name: QuorumwatchClusterIdentitySplit
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain{system="etcd",target="broken",kind="identity"}', values: "1x10"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="fine",kind="identity"}', values: "0x10"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="unknown",kind="identity"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchClusterIdentitySplit
        eval_time: 1m
        exp_alerts:
          - exp_labels: {kind: "identity", severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: members name different cluster identities, so that each side may elect its own leader and go its own way."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit"
              summary: "Members of one target belong to different clusters."
  - name: QuorumwatchStaleLeader
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain{system="etcd",target="broken",kind="fenced"}', values: "1x10"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="fine",kind="fenced"}', values: "0 1 0x8"}
      - {series: 'quorumwatch_split_brain{system="etcd",target="unknown",kind="fenced"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchStaleLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {kind: "fenced", severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: an older leader has claimed to lead beside the newer one for more than 30 s. It cannot commit, but clients that stay with it get no answer or an old one."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader"
              summary: "A deposed leader does not know that it is deposed."
  - name: QuorumwatchNoLeader
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="broken"}', values: "0+60x10"}
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="fine"}', values: "0x10"}
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: nobody has been known to lead for 1m 0s; writes fail."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Nobody leads."
  - name: QuorumwatchElectionStorm
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="broken",window="1m"}', values: "12x10"}
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="fine",window="1m"}', values: "10x10"}
      - {series: 'quorumwatch_leader_elections_recent{system="etcd",target="unknown",window="1m"}', values: "12 stale"}
    alert_rule_test:
      - alertname: QuorumwatchElectionStorm
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "etcd", target: "broken", window: "1m"}
            exp_annotations:
              description: "etcd broken: 12 elections in the last minute. Look at the round trips and the disks of its members before anything else."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Leadership changes more than ten times a minute."
  - name: QuorumwatchUnplannedElections
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="broken",cause="unplanned"}', values: "0x4 1 2 3 4x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="fine",cause="unplanned"}', values: "0x4 1x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="unknown",cause="unplanned"}', values: "4 stale"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="rolled",cause="planned"}', values: "0+1x20"}
    alert_rule_test:
      - alertname: QuorumwatchUnplannedElections
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: about 4 elections in 15 minutes that nobody asked for."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              summary: "Leaders are lost again and again."
  - name: QuorumwatchEpochRegression
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_epoch_regressions_total{system="etcd",target="broken"}', values: "0x4 1x20"}
      - {series: 'quorumwatch_leader_epoch_regressions_total{system="etcd",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_leader_epoch_regressions_total{system="etcd",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchEpochRegression
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: an epoch went backwards within the last 30 minutes: a restored backup, a wiped disk or another cluster."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression"
              summary: "A member's epoch went backwards."
  - name: QuorumwatchQuorumLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="broken"}', values: "-1x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="fine"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="unknown"}', values: "-1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchQuorumLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: fewer voters are alive and reach each other than a majority needs. Nothing can be committed, and no Sentinel can fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Too few voters can act together."
  - name: QuorumwatchQuorumAtRisk
    interval: 1m
    input_series:
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="broken"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="fine"}', values: "1x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="unknown"}', values: "0 stale"}
      - {series: 'quorumwatch_quorum_members{system="etcd",target="broken"}', values: "3x10"}
      - {series: 'quorumwatch_quorum_members{system="etcd",target="fine"}', values: "3x10"}
      - {series: 'quorumwatch_quorum_members{system="etcd",target="unknown"}', values: "3x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="single"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_members{system="etcd",target="single"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchQuorumAtRisk
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: no further voter may fail, for more than 5 minutes now."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk"
              summary: "The next failure stops the cluster."
  - name: QuorumwatchLeaderViewsDisagree
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_views{system="etcd",target="broken"}', values: "2x10"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="fine"}', values: "1x10"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="unknown"}', values: "2 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLeaderViewsDisagree
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: members name 2 different leaders in the newest epoch."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree"
              summary: "Members do not agree on who leads."
  - name: QuorumwatchMembersOfAnotherCluster
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_of_another_cluster{system="postgres",target="upgraded"}', values: "1x80"}
      - {series: 'quorumwatch_members_of_another_cluster{system="postgres",target="made anew soon"}', values: "1x40 stale"}
    alert_rule_test:
      - {alertname: QuorumwatchMembersOfAnotherCluster, eval_time: 59m, exp_alerts: []}
      - alertname: QuorumwatchMembersOfAnotherCluster
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "postgres", target: "upgraded"}
            exp_annotations:
              description: "postgres upgraded: 1 of its members belong to another cluster, perhaps the one from before an upgrade, and get nothing that the leader writes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster"
              summary: "A standby belongs to another cluster than its leader."
  - name: QuorumwatchNoFailOver
    interval: 1m
    input_series:
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="alone",member="s1"}', values: "0x10"}
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="alone",member="s2"}', values: "0x10"}
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="one cut off",member="s1"}', values: "0x10"}
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="one cut off",member="s2"}', values: "1x10"}
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="unknown",member="s1"}', values: "0 stale"}
      - {series: 'quorumwatch_sentinel_quorum_reachable{system="redis",target="quorum lost",member="s1"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="redis",target="quorum lost"}', values: "-1x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="redis",target="alone"}', values: "0x10"}
      - {series: 'quorumwatch_sentinel_tilt{system="redis",target="tilt",member="s1"}', values: "1x10"}
      - {series: 'quorumwatch_sentinel_tilt{system="redis",target="tilt",member="s2"}', values: "1x10"}
      - {series: 'quorumwatch_sentinel_tilt{system="redis",target="one in tilt",member="s1"}', values: "1x10"}
      - {series: 'quorumwatch_sentinel_tilt{system="redis",target="one in tilt",member="s2"}', values: "0x10"}
    alert_rule_test:
      - {alertname: QuorumwatchNoFailOver, eval_time: 30s, exp_alerts: []}
      - alertname: QuorumwatchNoFailOver
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "redis", target: "alone"}
            exp_annotations:
              description: "redis alone: no Sentinel reaches enough others, or all are in tilt. The primary may be well, but nobody will replace it when it fails."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver"
              summary: "No Sentinel can fail over."
          - exp_labels: {severity: "critical", system: "redis", target: "tilt"}
            exp_annotations:
              description: "redis tilt: no Sentinel reaches enough others, or all are in tilt. The primary may be well, but nobody will replace it when it fails."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver"
              summary: "No Sentinel can fail over."
  - name: QuorumwatchAlarmActive
    interval: 1m
    input_series:
      - {series: 'quorumwatch_alarm_active{system="etcd",target="full",member="a",alarm="NOSPACE"}', values: "0 1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="full",member="b",alarm="NOSPACE"}', values: "0x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="corrupt",member="a",alarm="CORRUPT"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="corrupt",member="b",alarm="CORRUPT"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="fine",member="a",alarm="NOSPACE"}', values: "0x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="unknown",member="a",alarm="NOSPACE"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchAlarmActive
        eval_time: 1m
        exp_alerts:
          - exp_labels: {alarm: "NOSPACE", severity: "critical", system: "etcd", target: "full"}
            exp_annotations:
              description: "etcd full: the alarm NOSPACE is active. NOSPACE: the database has reached its quota; CORRUPT: members hold different data. Nothing can be written until it is disarmed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "The cluster has raised an alarm and refuses writes."
          - exp_labels: {alarm: "CORRUPT", severity: "critical", system: "etcd", target: "corrupt"}
            exp_annotations:
              description: "etcd corrupt: the alarm CORRUPT is active. NOSPACE: the database has reached its quota; CORRUPT: members hold different data. Nothing can be written until it is disarmed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "The cluster has raised an alarm and refuses writes."
  - name: QuorumwatchSlotsUnserved
    interval: 1m
    input_series:
      - {series: 'quorumwatch_slots_unserved{system="redis",target="broken"}', values: "5461x20"}
      - {series: 'quorumwatch_slots_unserved{system="redis",target="fine"}', values: "0 0 5461 0"}
      - {series: 'quorumwatch_slots_unserved{system="redis",target="unknown"}', values: "5461 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSlotsUnserved
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "redis"}
            exp_annotations:
              description: "redis broken: 5461 of 16384 slots have no living master; their keys can be neither read nor written."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved"
              summary: "Slots of a Redis Cluster have no master."
  - name: QuorumwatchGossipViewsDiffer
    interval: 1m
    input_series:
      - {series: 'quorumwatch_gossip_disputed_members{system="consul",member="a",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_gossip_disputed_members{system="consul",member="a",target="fine"}', values: "0 0 1 1 0"}
      - {series: 'quorumwatch_gossip_disputed_members{system="consul",member="a",target="unknown"}', values: "2 stale"}
    alert_rule_test:
      - alertname: QuorumwatchGossipViewsDiffer
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "consul"}
            exp_annotations:
              description: "consul broken: 2 nodes are alive for one server and not for another. Their services may not be found, and their locks are lost."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer"
              summary: "Servers do not agree on which nodes live."
  - name: QuorumwatchLeaderWithoutLock
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_without_lock{system="application",member="a",scope="jobs",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_leader_without_lock{system="application",member="a",scope="jobs",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_leader_without_lock{system="application",member="a",scope="jobs",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLeaderWithoutLock
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "application", member: "a", scope: "jobs"}
            exp_annotations:
              description: "application broken: a says that it leads and does not hold jobs. Stop it: its work may be done twice."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock"
              summary: "An instance leads without its lock."
  - name: QuorumwatchLeaderStalled
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_stalled_seconds{system="application",member="a",target="broken"}', values: "360x20"}
      - {series: 'quorumwatch_leader_stalled_seconds{system="application",member="a",target="fine"}', values: "290x20"}
      - {series: 'quorumwatch_leader_stalled_seconds{system="application",member="a",target="unknown"}', values: "360 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLeaderStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "application", member: "a"}
            exp_annotations:
              description: "application broken: a says that it leads, and its progress has stood still for 6m 0s."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled"
              summary: "A leader does no work."
  - name: QuorumwatchLockCanaryFails
    interval: 1m
    input_series:
      - {series: 'quorumwatch_lock_canary_attempts_total{system="consul",target="broken"}', values: "0+2x20"}
      - {series: 'quorumwatch_lock_canary_failures_total{system="consul",target="broken"}', values: "0+1x20"}
      - {series: 'quorumwatch_lock_canary_attempts_total{system="consul",target="fine"}', values: "0+2x20"}
      - {series: 'quorumwatch_lock_canary_failures_total{system="consul",target="fine"}', values: "0x9 2x10"}
      - {series: 'quorumwatch_lock_canary_attempts_total{system="consul",target="unknown"}', values: "9 stale"}
      - {series: 'quorumwatch_lock_canary_failures_total{system="consul",target="unknown"}', values: "9 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLockCanaryFails
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "consul"}
            exp_annotations:
              description: "consul broken: 50% of the attempts to take and give back a lock failed in the last 15 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails"
              summary: "Locks cannot be taken in time."
  - name: QuorumwatchNoLeader goes by the limit of each scope
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_absent_seconds{system="consul",target="t",scope="quick"}', values: "30x3"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="consul",target="t",scope="quick"}', values: "25x3"}
      - {series: 'quorumwatch_leader_absent_seconds{system="consul",target="t",scope="slow"}', values: "100x3"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="consul",target="t",scope="slow"}', values: "150x3"}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "consul", target: "t", scope: "quick"}
            exp_annotations:
              description: "consul t quick: nobody has been known to lead for 30s; its work is not done."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Nobody leads."
