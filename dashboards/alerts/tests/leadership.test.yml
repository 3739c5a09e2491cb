# Each alert fires on the fault, and stays inactive when the system is healthy or its state is unknown (a stale series).
rule_files: [../leadership.rules.yml]
evaluation_interval: 1m
tests:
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
          - exp_labels: {kind: "fenced", severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: a former leader has kept claiming leadership for more than 30 seconds. It cannot commit, but its clients get stale responses or none."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader"
              first_step: "Check that the new leader accepts writes, and move the clients there. Then check the disk and the network of the former leader."
              summary: "A former leader still claims leadership (stale leader)."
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
          - exp_labels: {severity: "critical", system: "etcd", target: "broken", window: "1m", fault: "etcd broken: election storm"}
            exp_annotations:
              cause: ""
              description: "etcd broken: there were 12 leader elections in the last minute. Writes can fail or wait during each election."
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
          - exp_labels: {severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              cause: ""
              description: "etcd broken: about 4 leader elections in the last 15 minutes were unplanned or of unknown cause. The latest was within the last 8 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              first_step: "Compare the election times in `quorumwatch report` with restarts and deployments. Then read the logs of the former leaders."
              summary: "Cluster had repeated leader elections, or a lock keeps expiring."
          - exp_labels: {severity: "warning", system: "nats", target: "flapping", fault: "nats flapping: warnings"}
            exp_annotations:
              cause: ""
              description: "nats flapping: about 3 leader elections in the last 15 minutes were unplanned or of unknown cause. The latest was within the last 9 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              first_step: "Compare the election times in `quorumwatch report` with restarts and deployments. Then read the logs of the former leaders."
              summary: "Cluster had repeated leader elections, or a lock keeps expiring."
  - name: QuorumwatchUnplannedElections names a rise of the round-trip time between members
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="a",cause="unplanned"}', values: "0x4 1 2 3 4x20"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="a",cause="unknown"}', values: "0x20"}
      - {series: 'quorumwatch:member_rtt:risen{system="etcd",target="a",member="n1",peer="n2",source="peer_probe"}', values: "0.4x20"}
    alert_rule_test:
      - alertname: QuorumwatchUnplannedElections
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "a", fault: "etcd a: warnings"}
            exp_annotations:
              cause: "The round-trip time from n1 to n2 has risen to 400ms. "
              description: "etcd a: about 4 leader elections in the last 15 minutes were unplanned or of unknown cause. The latest was within the last 8 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              first_step: "Compare the election times in `quorumwatch report` with restarts and deployments. Then read the logs of the former leaders."
              summary: "Cluster had repeated leader elections, or a lock keeps expiring."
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
          - exp_labels: {severity: "critical", system: "etcd", target: "broken", fault: "etcd broken: lost or inconsistent data"}
            exp_annotations:
              description: "etcd broken: a leader epoch (term) went backwards in the last 30 minutes, so committed writes may be missing. The cause is a restored backup, a wiped disk or a different cluster. The latest decrease was within the last 6 minutes."
              first_step: "Find out whether a member was restored from a backup or lost its disk. If the whole cluster was restored, tell the owners of the data that later writes are missing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression"
              summary: "A member's leader epoch (term) went backwards."
  - name: QuorumwatchLeaderViewsDisagree
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_dissent_info{system="etcd",target="broken",reason="c names b as the leader."}', values: "1x10"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="broken"}', values: "2x10"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="fine"}', values: "1x10"}
      - {series: 'quorumwatch_leader_views{system="etcd",target="unknown"}', values: "2 stale"}
    alert_rule_test:
      - alertname: QuorumwatchLeaderViewsDisagree
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: the members report 2 different leaders, so clients may reach the wrong one. c names b as the leader."
              first_step: "Compare the configuration and the log of each member that names a different leader with those of the majority."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree"
              summary: "Members disagree about which member is the leader."
  - name: QuorumwatchLeaderViewsDisagree does not repeat a split brain
    interval: 1m
    input_series:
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
          - exp_labels: {severity: "warning", system: "postgres", target: "upgraded", fault: "postgres upgraded: warnings"}
            exp_annotations:
              description: "postgres upgraded: 1 member belongs to a different cluster, possibly the one from before an upgrade. Such a member receives none of the leader's writes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster"
              first_step: "Check that the primary has your data before you rebuild the standby, which may have the only copy."
              summary: "A standby belongs to a different cluster than its leader."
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
          - exp_labels: {severity: "critical", target: "broken", system: "application", member: "a", scope: "jobs", fault: "application broken: leader without lock"}
            exp_annotations:
              cause: ""
              description: "application broken: a reports that it is the leader but does not hold the lock \"jobs\". Its work may be done twice."
              first_step: "Check whether another instance holds the lock and is working. Only then restart a. Do not delete the lock."
              host: ""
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
      - {series: 'quorumwatch_shards_without_replica{system="elasticsearch",target="logs"}', values: "3x20"}
      - {series: 'quorumwatch_shards_without_replica{system="elasticsearch",target="restarted"}', values: "3x5 0x15"}
    alert_rule_test:
      - alertname: QuorumwatchShardWithoutReplica
        eval_time: 9m
        exp_alerts: []
      - alertname: QuorumwatchShardWithoutReplica
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "logs", system: "elasticsearch", fault: "elasticsearch logs: warnings"}
            exp_annotations:
              description: "elasticsearch logs: at least 3 shards have no live replica and cannot fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica"
              first_step: "Find out why the replica is unassigned, with GET /_cluster/allocation/explain. Do not restart the shard's primary in the meantime."
              summary: "A shard has no replica."
          - exp_labels: {severity: "warning", target: "uneven", system: "redis", scope: "0-9", fault: "redis uneven: warnings"}
            exp_annotations:
              description: "redis uneven: the shard with slots 0-9 has no live replica and cannot fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica"
              first_step: "Check why the shard's replica is down or disconnected, or add a replica. Do not restart the shard's primary in the meantime."
              summary: "A shard has no replica."
          - exp_labels: {severity: "warning", target: "broken", system: "redis", scope: "0-16383", fault: "redis broken: warnings"}
            exp_annotations:
              description: "redis broken: the shard with slots 0-16383 has no live replica and cannot fail over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica"
              first_step: "Check why the shard's replica is down or disconnected, or add a replica. Do not restart the shard's primary in the meantime."
              summary: "A shard has no replica."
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
          - exp_labels: {severity: "warning", target: "broken", system: "redis", scope: "jobs", fault: "redis broken: warnings"}
            exp_annotations:
              description: "redis broken: no live holder has ever been seen for the lock \"jobs\". Either its application is down or the name is wrong."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockNotInUse"
              first_step: "Check that the application is running, and that it uses the lock name in the quorumwatch configuration."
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
          - exp_labels: {severity: "critical", target: "broken", system: "application", member: "a", fault: "application broken: leader stalled"}
            exp_annotations:
              description: "application broken: the leader a has made no progress for 6 minutes. It still reports that it is the leader, which can keep another instance from taking over."
              first_step: "Check whether a is only idle. If it is stuck, save a thread dump and restart it."
              host: ""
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
          - exp_labels: {severity: "warning", target: "broken", system: "consul", fault: "consul broken: warnings"}
            exp_annotations:
              cause: ""
              description: "consul broken: 50% of quorumwatch's attempts to acquire and release a test lock (the canary) failed in the last 15 minutes. Applications may be unable to acquire their locks too. The latest failure was within the last minute."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails"
              first_step: "Read the canary's error in the quorumwatch log, and check whether applications can acquire their locks."
              summary: "Lock canary failed to acquire locks in the last 15 minutes."
  - name: Frequent elections warn even if their cause is unknown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="slow",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="slow",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="slow",cause="unknown"}', values: "0+1x6 6x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="mixed",scope="orders",cause="unplanned"}', values: "0x4 1 2x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="mixed",scope="orders",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="mixed",scope="orders",cause="unknown"}', values: "0+1x4 4x30"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="consul",target="rolled",cause="unknown"}', values: "0+1x5 5x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="rolled twice",scope="orders",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="rolled twice",scope="orders",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="nats",target="rolled twice",scope="orders",cause="unknown"}', values: "0+1x8 8x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="transferred",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="transferred",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="transferred",cause="planned"}', values: "0+1x9 9x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="store",scope="/job",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="store",scope="/job",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="store",scope="/job",cause="unknown"}', values: "0+1x9 9x30"}
      - {series: 'quorumwatch_leader_elections_total{system="application",target="workers",cause="unplanned"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="application",target="workers",cause="failed"}', values: "0x30"}
      - {series: 'quorumwatch_leader_elections_total{system="application",target="workers",cause="unknown"}', values: "0+1x9 9x30"}
      - {series: 'quorumwatch_member_restarts_total{system="nats",target="mixed",member="a"}', values: "0 1x30"}
      - {series: 'quorumwatch_member_restarts_total{system="nats",target="rolled twice",member="a"}', values: "0 1x3 2x30"}
      - {series: 'quorumwatch_member_restarts_total{system="nats",target="rolled twice",member="b"}', values: "0 1x3 2x30"}
      - {series: 'quorumwatch_member_restarts_total{system="nats",target="rolled twice",member="c"}', values: "0 1x3 2x30"}
      # The lock becomes unreadable.
      - {series: 'quorumwatch_lock_in_use{system="etcd",target="store",scope="/job"}', values: "1x10 stale"}
    promql_expr_test:
      - expr: count by (target) (max_over_time(ALERTS{alertname="QuorumwatchUnplannedElections"}[25m]))
        eval_time: 25m
        exp_samples: [{labels: '{target="slow"}', value: 1}, {labels: '{target="mixed"}', value: 1}]
      - {expr: 'ALERTS{alertname="QuorumwatchUnplannedElections"}', eval_time: 17m, exp_samples: []}
  - name: A rapid series of elections of unknown cause ends after 100 s of calm
    interval: 20s
    input_series:
      - {series: 'quorumwatch_leader_elections_total{system="etcd",target="slow",cause="unknown"}', values: "0+1x9 9x30"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QuorumwatchUnplannedElections"})', eval_time: 4m, exp_samples: [{value: 1}]}
      - {expr: 'count(ALERTS{alertname="QuorumwatchUnplannedElections"})', eval_time: 5m, exp_samples: []}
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
          - exp_labels: {member: "a1", severity: "critical", system: "application", target: "strict", team: "a", fault: "application strict: leader stalled"}
            exp_annotations:
              description: "application strict: the leader a1 has made no progress for 45 seconds. It still reports that it is the leader, which can keep another instance from taking over."
              first_step: "Check whether a1 is only idle. If it is stuck, save a thread dump and restart it."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled"
              summary: "Leader is not making progress."
  - name: a lock that keeps expiring is reported by its store
    interval: 15s
    input_series:
      - {series: 'quorumwatch_lock_risk{system="etcd",target="store",scope="/leader",reason="lapses"}', values: "1x8 0x8"}
    alert_rule_test:
      - alertname: QuorumwatchUnplannedElections
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: store, scope: /leader, fault: "etcd store: warnings"}
            exp_annotations:
              cause: ""
              description: "etcd store /leader: the lock keeps expiring, and the same holder acquires it again. Its TTL is too short for the renewal interval, or the holder keeps pausing or restarting."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections"
              first_step: "Read the holder's log for pauses and restarts, and compare the lock's TTL with its renewal interval."
              summary: "Cluster had repeated leader elections, or a lock keeps expiring."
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
          - exp_labels: {severity: critical, system: application, target: patroni, scope: /leader, member: "db1:8008", fault: "application patroni: leader without lock"}
            exp_annotations:
              cause: ""
              description: "application patroni: db1:8008 reports that it is the leader, but its lock \"/leader\" keeps expiring between renewals. Another instance can acquire the lock in each gap, and do the same work."
              first_step: "Increase the lock's TTL, or fix what delays its renewals. Do not restart the instance."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock"
              summary: "An instance is acting as leader without holding its lock."
  - name: a loopback address does not identify the daemon
    interval: 1m
    external_url: http://127.0.0.1:10979
    input_series:
      - {series: 'quorumwatch_problem{code="quorum_lost",system="consul",target="t"}', values: "2x2"}
      - {series: 'quorumwatch_problem_info{code="quorum_lost",system="consul",target="t",text="Text.",first_step="Step."}', values: "0x2"}
    alert_rule_test:
      - alertname: QuorumwatchQuorumLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "consul", target: "t", fault: "consul t: outage"}
            exp_annotations:
              description: "consul t: Text."
              cause: ""
              first_step: "Step."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
              members: ""
              resolution: ""
