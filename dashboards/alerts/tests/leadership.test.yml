# Each alert fires on the fault, and stays inactive when the system is healthy or its state is unknown (a stale series).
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
              cause: ""
              description: "etcd broken: two members are confirmed to accept writes independently of each other, and neither is fenced. Clients see different data on each side, and the writes accepted by one of them will be lost."
              first_step: "The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop either side or repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              summary: "Two leaders are accepting writes at the same time (split brain)."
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
              description: "etcd broken: the members belong to different clusters. Each cluster can elect its own leader, and their data will diverge."
              first_step: "Check the members' addresses, and find out which cluster the clients use. Do not empty a data directory, because it may hold the only copy of the data."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit"
              summary: "Members of one target report different cluster IDs."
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
              description: "etcd broken: a former leader has claimed leadership alongside the new leader for more than 30 seconds. The stale leader cannot commit, but its clients get stale responses or none."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader"
              summary: "A former leader still claims leadership (stale leader)."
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
              cause: ""
              description: "etcd broken: there has been no known leader for 1m 0s, so writes fail."
              first_step: "Check the members and the network between them. Start those that are down, and restart any that hang."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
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
              cause: ""
              description: "etcd broken: 12 leader elections in the last minute. Writes can fail or wait during each election. Check the members' network and disk latency first."
              first_step: "Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm"
              summary: "Cluster has more than 10 leader elections per minute."
  - name: QuorumwatchUnplannedElections
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="broken",cause="unplanned"}', values: "0x4 1 2 3 4x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="fine",cause="unplanned"}', values: "0x4 1x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="unknown",cause="unplanned"}', values: "4 stale"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="rolled",cause="planned"}', values: "0+1x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="broken",cause="unknown"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="fine",cause="unknown"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="flapping",cause="unplanned"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="flapping",cause="unknown"}', values: "0x4 1 2 3x20"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="flapping",cause="failed"}', values: "0x4 5x20"}
    alert_rule_test:
      - alertname: QuorumwatchUnplannedElections
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              cause: ""
              description: "etcd broken: about 4 unplanned leader elections in the last 15 minutes. The latest was within the last 8 min."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              summary: "Cluster had repeated unplanned leader elections, or a lock keeps expiring."
          - exp_labels: {severity: "warning", system: "nats", target: "flapping"}
            exp_annotations:
              cause: ""
              description: "nats flapping: about 3 unplanned leader elections in the last 15 minutes. The latest was within the last 9 min."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              summary: "Cluster had repeated unplanned leader elections, or a lock keeps expiring."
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
              description: "etcd broken: an epoch decreased in the last 30 minutes. The cause is a restored backup, a wiped disk or a different cluster. The latest decrease was within the last 6 min."
              first_step: "Find out whether a member was restored from a backup or lost its disk. If the whole cluster was restored, tell the owners of the data that later writes are missing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression"
              summary: "A member's leader epoch (term) went backwards."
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
              cause: ""
              description: "etcd broken: fewer than a majority of the voters are up and can reach each other. The cluster cannot commit writes."
              first_step: "Start the members that are down, with their existing data, or repair the network between the members. Do not force a recovery unless a majority is permanently gone."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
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
              description: "etcd broken: for more than 5 minutes, the cluster has been unable to tolerate another voter failure."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk"
              summary: "Cluster will lose quorum if one more voter fails."
  - name: QuorumwatchQuorumAtRisk after a dead server was removed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_quorum_failures_tolerated{system="consul",target="shrunk"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_members{system="consul",target="shrunk"}', values: "2x10"}
      - {series: 'quorumwatch_quorum_expected_members{system="consul",target="shrunk"}', values: "3x10"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="consul",target="pair"}', values: "0x10"}
      - {series: 'quorumwatch_quorum_members{system="consul",target="pair"}', values: "2x10"}
      - {series: 'quorumwatch_quorum_expected_members{system="consul",target="pair"}', values: "2x10"}
    alert_rule_test:
      - alertname: QuorumwatchQuorumAtRisk
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "consul", target: "shrunk"}
            exp_annotations:
              description: "consul shrunk: for more than 5 minutes, the cluster has been unable to tolerate another voter failure."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk"
              summary: "Cluster will lose quorum if one more voter fails."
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
              description: "etcd broken: the members report 2 different leaders for the latest epoch."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree"
              summary: "Members disagree about which member is the leader."
  - name: QuorumwatchLeaderViewsDisagree does not repeat a split brain
    interval: 1m
    input_series:
      - {series: 'quorumwatch_causes_explain', values: "1x10"}
      - {series: 'quorumwatch_leader_views{system="redis",target="split"}', values: "2x10"}
      - {series: 'quorumwatch_split_brain{system="redis",target="split",kind="unfenced"}', values: "1x3 0x6"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QuorumwatchLeaderViewsDisagree"})', eval_time: 3m, exp_samples: []}
      - {expr: 'count(ALERTS{alertname="QuorumwatchLeaderViewsDisagree"})', eval_time: 7m, exp_samples: [{value: 1}]}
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
              description: "postgres upgraded: 1 member(s) belong to a different cluster, possibly the one from before an upgrade, and receive none of the leader's writes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster"
              summary: "A standby belongs to a different cluster than its leader."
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
              description: "redis alone: no Sentinel can reach enough other Sentinels, or all are in TILT mode. The primary may be healthy, but it will not be replaced if it fails. Sentinels that cannot reach a quorum: s1, s2."
              first_step: "Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their port to the others."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver"
              summary: "Redis Sentinel cannot perform a failover."
          - exp_labels: {severity: "critical", system: "redis", target: "tilt"}
            exp_annotations:
              description: "redis tilt: no Sentinel can reach enough other Sentinels, or all are in TILT mode. The primary may be healthy, but it will not be replaced if it fails. In TILT mode: s1, s2."
              first_step: "Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their port to the others."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver"
              summary: "Redis Sentinel cannot perform a failover."
  - name: QuorumwatchAlarmActive
    interval: 1m
    input_series:
      - {series: 'quorumwatch_alarm_active{system="etcd",target="full",member="a",alarm="NOSPACE"}', values: "0 1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="full",member="b",alarm="NOSPACE"}', values: "0x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="corrupt",member="a",alarm="CORRUPT"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="corrupt",member="b",alarm="CORRUPT"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="fine",member="a",alarm="NOSPACE"}', values: "0x10"}
      - {series: 'quorumwatch_alarm_active{system="etcd",target="unknown",member="a",alarm="NOSPACE"}', values: "1 stale"}
      - {series: 'quorumwatch_alarm_active{system="rabbitmq",target="full",member="a",alarm="disk"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="nats",target="full",member="a",alarm="storage"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="nats",target="full",member="a",alarm="stream_full"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="elasticsearch",target="full",member="a",alarm="flood_stage"}', values: "1x10"}
      - {series: 'quorumwatch_alarm_active{system="elasticsearch",target="full",member="a",alarm="read_only"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchAlarmActive
        eval_time: 1m
        exp_alerts:
          - exp_labels: {alarm: "flood_stage", severity: "critical", system: "elasticsearch", target: "full"}
            exp_annotations:
              description: "elasticsearch full: the flood_stage alarm is active on a. A disk has exceeded the flood-stage watermark, so its indices reject writes."
              first_step: "Add disk space to the node, or delete indices that are no longer needed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "read_only", severity: "critical", system: "elasticsearch", target: "full"}
            exp_annotations:
              description: "elasticsearch full: the read_only alarm is active on a. The cluster was set to read-only and rejects writes."
              first_step: "Find out why the cluster was set to read-only before you remove the setting."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "NOSPACE", severity: "critical", system: "etcd", target: "full"}
            exp_annotations:
              description: "etcd full: the NOSPACE alarm is active on a. The database has reached its quota, and writes fail until the alarm is disarmed."
              first_step: "Compact the database, defragment one member at a time with the leader last, and disarm the alarm."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "CORRUPT", severity: "critical", system: "etcd", target: "corrupt"}
            exp_annotations:
              description: "etcd corrupt: the CORRUPT alarm is active on a, b. Members hold different data, and writes fail until the alarm is disarmed."
              first_step: "Compare the members with `etcdctl endpoint hashkv`, and save a snapshot from a member that matches the majority."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "disk", severity: "critical", system: "rabbitmq", target: "full"}
            exp_annotations:
              description: "rabbitmq full: the disk alarm is active on a. A node has reached its disk limit, so all publishers are blocked."
              first_step: "Free disk space on the node, or start consumers for the largest queues."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "storage", severity: "critical", system: "nats", target: "full"}
            exp_annotations:
              description: "nats full: the storage alarm is active on a. A server has reached its storage limit and rejects writes."
              first_step: "Start the consumers of the largest streams, or raise the limit. Purging a stream deletes its messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
          - exp_labels: {alarm: "stream_full", severity: "critical", system: "nats", target: "full"}
            exp_annotations:
              description: "nats full: the stream_full alarm is active on a. A stream has reached its limit and rejects new messages."
              first_step: "Start the consumers of the largest streams, or raise the limit. Purging a stream deletes its messages."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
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
              description: "redis broken: 5461 of 16384 hash slots have no live master. Their keys cannot be read or written."
              first_step: "Start the nodes that are down, with their existing data. Force a replica to take over only if its master is permanently gone."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved"
              summary: "Redis Cluster hash slots have no master."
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
              description: "consul broken: 2 node(s) are alive according to one server but not another. Their services may not be discoverable, and their locks are lost. Reported by a."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer"
              summary: "Consul servers disagree about which nodes are alive."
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
              cause: ""
              description: "application broken: a reports that it is the leader but does not hold the lock jobs. Stop this instance, because its work may be done twice."
              first_step: "Check whether another instance holds the lock and is working. Only then restart a. Do not delete the lock."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock"
              summary: "An instance is acting as leader without holding its lock."
  - name: QuorumwatchShardWithoutReplica
    interval: 1m
    input_series:
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",scope="0-9",target="uneven"}', values: "0x20"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",scope="10-16383",target="uneven"}', values: "1x20"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="uneven"}', values: "0x20"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",scope="0-16383",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",scope="0-16383",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",scope="0-16383",target="by-design"}', values: "0x20"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="by-design"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchShardWithoutReplica
        eval_time: 9m
        exp_alerts: []
      - alertname: QuorumwatchShardWithoutReplica
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "uneven", system: "redis", scope: "0-9"}
            exp_annotations:
              description: "redis uneven: the shard with slots 0-9 has no live replica and cannot fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica"
              summary: "A Redis Cluster shard has no replica."
          - exp_labels: {severity: "warning", target: "broken", system: "redis", scope: "0-16383"}
            exp_annotations:
              description: "redis broken: the shard with slots 0-16383 has no live replica and cannot fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica"
              summary: "A Redis Cluster shard has no replica."
  - name: QuorumwatchLocksUnavailable
    interval: 1m
    input_series:
      - {series: 'quorumwatch_lock_unreadable{system="kubernetes",reason="timeout",scope="a/b",target="broken"}', values: "1 stale 1"}
      - {series: 'quorumwatch_lock_unreadable{system="kubernetes",reason="unavailable",scope="a/b",target="broken"}', values: "_ 1 stale"}
      - {series: 'quorumwatch_lock_unreadable{system="kubernetes",reason="permission",scope="a/b",target="forbidden"}', values: "1x20"}
      - {series: 'quorumwatch_lock_unreadable{system="kubernetes",reason="timeout",scope="a/b",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_lock_in_use{system="kubernetes",scope="a/c",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_lock_unreadable{system="etcd",reason="timeout",scope="a/b",target="no-leader"}', values: "1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="no-leader"}', values: "60x20"}
      - {series: 'quorumwatch_lock_unreadable{system="kubernetes",reason="timeout",scope="a/b",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLocksUnavailable
        eval_time: 0m
        exp_alerts: []
      - alertname: QuorumwatchLocksUnavailable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "kubernetes"}
            exp_annotations:
              cause: ""
              description: "kubernetes broken: no lock has been readable for more than 1 minute because of timeouts or server errors. Holders probably cannot renew their locks. Check the API servers' etcd."
              first_step: "Check the health of etcd, and the network and certificates between it and the API servers."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLocksUnavailable"
              summary: "Lock reads are failing or timing out."
  - name: QuorumwatchLockNotInUse
    interval: 1m
    input_series:
      - {series: 'quorumwatch_lock_in_use{system="redis",scope="jobs",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_lock_in_use{system="redis",scope="jobs",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_lock_in_use{system="redis",scope="jobs",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLockNotInUse
        eval_time: 4m
        exp_alerts: []
      - alertname: QuorumwatchLockNotInUse
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "redis", scope: "jobs"}
            exp_annotations:
              description: "redis broken: no live holder has ever been seen for the lock jobs. Either its application is down or the name is wrong."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockNotInUse"
              summary: "A configured lock has never been seen held."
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
              description: "application broken: a reports that it is the leader, but its progress value has not changed for 6m 0s."
              first_step: "Check whether a is only idle. If it is stuck, save a thread dump and restart it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled"
              summary: "Leader is not making progress."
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
              cause: ""
              description: "consul broken: 50% of the attempts to acquire and release a lock failed in the last 15 minutes. The latest failure was within the last 1 min."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails"
              summary: "Lock canary failed to acquire locks in the last 15 minutes."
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
              cause: ""
              description: "consul t quick: there has been no known leader for 30s, so the leader's work is not being done."
              first_step: "Check the processes that can lead quick and the network between them. Start those that are down, and restart any that hang."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
  - name: Skipped epochs are not lost leaders
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="planned"}', values: "0 1 2 3x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="unplanned"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="unknown"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="failed"}', values: "0 1 2 3x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="crashed",cause="planned"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="crashed",cause="unplanned"}', values: "0 1x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="crashed",cause="unknown"}', values: "0x20"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="crashed",cause="failed"}', values: "0 4x20"}
    alert_rule_test:
      - {alertname: QuorumwatchUnplannedElections, eval_time: 15m, exp_alerts: []}
  - name: QuorumwatchLeaderStalled with configured thresholds
    interval: 30s
    input_series:
      - {series: 'quorumwatch_leader_stalled_seconds{system="application",member="a1",target="strict",team="a"}', values: "45x40"}
      - {series: 'quorumwatch_threshold_leader_stalled_seconds{system="application",member="a1",target="strict",team="a"}', values: "30x40"}
      - {series: 'quorumwatch_leader_stalled_seconds{system="application",member="a1",target="lenient",team="a"}', values: "900x40"}
      - {series: 'quorumwatch_threshold_leader_stalled_seconds{system="application",member="a1",target="lenient",team="a"}', values: "3600x40"}
    alert_rule_test:
      - alertname: QuorumwatchLeaderStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "a1", severity: "critical", system: "application", target: "strict", team: "a"}
            exp_annotations:
              description: "application strict: a1 reports that it is the leader, but its progress value has not changed for 45s."
              first_step: "Check whether a1 is only idle. If it is stuck, save a thread dump and restart it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled"
              summary: "Leader is not making progress."
  - name: with causes.explain, a lost quorum and its missing leader page once
    interval: 15s
    input_series:
      - {series: 'quorumwatch_causes_explain', values: "1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{system="zookeeper",target="slow"}', values: "0+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="zookeeper",target="slow"}', values: "39x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="zookeeper",target="slow"}', values: "-1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{system="etcd",target="fast"}', values: "15+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="etcd",target="fast"}', values: "10x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="etcd",target="fast"}', values: "-1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{system="redis",target="sentinels"}', values: "0+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="redis",target="sentinels"}', values: "39x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="redis",target="sentinels"}', values: "-1x20"}
      - {series: 'quorumwatch_leader_absent_seconds{system="zookeeper",target="quorum returns"}', values: "0+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="zookeeper",target="quorum returns"}', values: "39x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="zookeeper",target="quorum returns"}', values: "-1x8 0x12"}
      - {series: 'quorumwatch_leader_absent_seconds{system="nats",target="other scope",scope="s"}', values: "0+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="nats",target="other scope",scope="s"}', values: "39x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="nats",target="other scope"}', values: "-1x20"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertname=~"Quorumwatch(NoLeader|QuorumLost)", alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="QuorumwatchQuorumLost",target="slow"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoLeader",target="fast"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",target="sentinels"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoLeader",target="sentinels"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoLeader",target="quorum returns"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",target="other scope"}', value: 1}
          - {labels: '{alertname="QuorumwatchNoLeader",target="other scope"}', value: 1}
  - name: without causes.explain, a lost quorum and its missing leader both page
    interval: 15s
    input_series:
      - {series: 'quorumwatch_leader_absent_seconds{system="zookeeper",target="a"}', values: "0+15x20"}
      - {series: 'quorumwatch_leader_absent_limit_seconds{system="zookeeper",target="a"}', values: "39x20"}
      - {series: 'quorumwatch_quorum_failures_tolerated{system="zookeeper",target="a"}', values: "-1x20"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertname=~"Quorumwatch(NoLeader|QuorumLost)", alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="QuorumwatchNoLeader",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchQuorumLost",target="a"}', value: 1}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, system: zookeeper, target: a}
            exp_annotations:
              cause: ""
              description: "zookeeper a: there has been no known leader for 2m 0s, so writes fail. Fewer than a majority of the voters are available."
              first_step: "Check the members and the network between them. Start those that are down, and restart any that hang."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
  - name: a lock that keeps expiring is reported by its store
    interval: 15s
    input_series:
      - {series: 'quorumwatch_lock_risk{system="etcd",target="store",scope="/leader",reason="lapses"}', values: "1x8 0x8"}
    alert_rule_test:
      - alertname: QuorumwatchUnplannedElections
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: store, scope: /leader}
            exp_annotations:
              cause: ""
              description: "etcd store /leader: the lock keeps expiring, and the same holder acquires it again. Its TTL is too short for the renewal interval, or the holder keeps pausing or restarting."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              summary: "Cluster had repeated unplanned leader elections, or a lock keeps expiring."
      - {alertname: QuorumwatchUnplannedElections, eval_time: 3m, exp_alerts: []}
  - name: a lock that keeps expiring is reported only by its application, if that is a target
    interval: 15s
    input_series:
      - {series: 'quorumwatch_lock_risk{system="etcd",target="store",scope="/leader",reason="lapses"}', values: "0x3 1x12"}
      - {series: 'quorumwatch_lock_risk{system="application",target="patroni",scope="/leader",reason="lapses"}', values: "_x6 1x10"}
      - {series: 'quorumwatch_leader_without_lock{system="application",target="patroni",scope="/leader",member="db1:8008"}', values: "0x5 1x10"}
    alert_rule_test:
      - {alertname: QuorumwatchUnplannedElections, eval_time: 1m, exp_alerts: []}
      - {alertname: QuorumwatchUnplannedElections, eval_time: 3m, exp_alerts: []}
      - alertname: QuorumwatchLeaderWithoutLock
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, system: application, target: patroni, scope: /leader, member: "db1:8008"}
            exp_annotations:
              cause: ""
              description: "application patroni: db1:8008 reports that it is the leader, but its lock /leader keeps expiring between renewals. Another instance can acquire the lock in each gap. Check that the TTL is longer than the renewal interval."
              first_step: "Increase the lock's TTL, or fix what delays its renewals. Do not restart the instance."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock"
              summary: "An instance is acting as leader without holding its lock."
