# The alerts that present the verdict. Each fires only for a reported problem, with the labels of earlier releases and the daemon's texts.
# tests/unit/app/problem_table checks when a problem is reported, and how it is worded.
rule_files:
  - ../clock.rules.yml
  - ../consumers.rules.yml
  - ../daemon.rules.yml
  - ../databases.rules.yml
  - ../infrastructure.rules.yml
  - ../leadership.rules.yml
  - ../queues.rules.yml
  - ../replication.rules.yml
  - ../round_trip.rules.yml
  - ../service.rules.yml
evaluation_interval: 30s
tests:
  - name: two daemons see every problem
    interval: 30s
    input_series:
      - {series: 'quorumwatch_problem{code="clock_skewed",cause="clock_skewed",host="h",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="clock_skewed",cause="clock_skewed",host="h",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="clock_skewed",cause="clock_skewed",host="h",instance="n:10979",text="The text of clock_skewed.",first_step="The step for clock_skewed."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="partitions_leaderless",system="kafka",target="partitions_leaderless",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="partitions_leaderless",system="kafka",target="partitions_leaderless",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="partitions_leaderless",system="kafka",target="partitions_leaderless",instance="n:10979",text="the text of partitions_leaderless.",first_step="The step for partitions_leaderless."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="under_min_isr",system="kafka",target="under_min_isr",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="under_min_isr",system="kafka",target="under_min_isr",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="under_min_isr",system="kafka",target="under_min_isr",instance="n:10979",text="the text of under_min_isr.",first_step="The step for under_min_isr."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="monitor_isolated",cause="monitor_isolated",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="monitor_isolated",cause="monitor_isolated",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="monitor_isolated",cause="monitor_isolated",instance="n:10979",text="The text of monitor_isolated.",first_step="The step for monitor_isolated."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="f",team="x",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="f",team="x",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",cause="host_unreachable",host="f",team="x",instance="n:10979",text="The text of host_unreachable.",first_step="The step for host_unreachable."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="host_partitioned",cause="host_partitioned",host="h",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="host_partitioned",cause="host_partitioned",host="h",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="host_partitioned",cause="host_partitioned",host="h",instance="n:10979",text="The text of host_partitioned.",first_step="The step for host_partitioned."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="link_failing",cause="link_fault",host="g",peer="h",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="link_failing",cause="link_fault",host="g",peer="h",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="link_failing",cause="link_fault",host="g",peer="h",instance="n:10979",text="The text of link_failing.",first_step="The step for link_failing."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="f",peer="h",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="f",peer="h",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",cause="link_fault",host="f",peer="h",instance="n:10979",text="The text of link_degraded.",first_step="The step for link_degraded."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="leader_disk_fault",cause="disk_fault",host="h",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="leader_disk_fault",cause="disk_fault",host="h",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="leader_disk_fault",cause="disk_fault",host="h",instance="n:10979",text="The text of leader_disk_fault.",first_step="The step for leader_disk_fault."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="disk_fault",cause="disk_fault",host="f",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="disk_fault",cause="disk_fault",host="f",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="disk_fault",cause="disk_fault",host="f",instance="n:10979",text="The text of disk_fault.",first_step="The step for disk_fault."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="probing_blocked",cause="resolver_failing",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="probing_blocked",cause="resolver_failing",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="probing_blocked",cause="resolver_failing",instance="n:10979",text="The text of probing_blocked.",first_step="The step for probing_blocked."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="probing_at_risk",cause="login_rejected",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="probing_at_risk",cause="login_rejected",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="probing_at_risk",cause="login_rejected",instance="n:10979",text="The text of probing_at_risk.",first_step="The step for probing_at_risk."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="target_down",system="etcd",target="target_down",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="target_down",system="etcd",target="target_down",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="target_down",system="etcd",target="target_down",instance="n:10979",text="the text of target_down.",first_step="The step for target_down."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="member_unanswered",system="etcd",target="member_unanswered",member="10.0.0.2:2379",host="10.0.0.2",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_unanswered",system="etcd",target="member_unanswered",member="10.0.0.2:2379",host="10.0.0.2",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_unanswered",system="etcd",target="member_unanswered",member="10.0.0.2:2379",host="10.0.0.2",instance="n:10979",text="the text of member_unanswered.",first_step="The step for member_unanswered."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="monitoring_incomplete",system="consul",target="monitoring_incomplete",part="lock_canary",reason="permission",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="monitoring_incomplete",system="consul",target="monitoring_incomplete",part="lock_canary",reason="permission",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="monitoring_incomplete",system="consul",target="monitoring_incomplete",part="lock_canary",reason="permission",instance="n:10979",text="the text of monitoring_incomplete.",first_step="The step for monitoring_incomplete."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="member_not_serving",target="member_not_serving",system="mysql",member="n1",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_not_serving",target="member_not_serving",system="mysql",member="n1",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_not_serving",target="member_not_serving",system="mysql",member="n1",instance="n:10979",text="the text of member_not_serving.",first_step="The step for member_not_serving."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="ranges_unavailable",target="ranges_unavailable",system="cockroachdb",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="ranges_unavailable",target="ranges_unavailable",system="cockroachdb",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="ranges_unavailable",target="ranges_unavailable",system="cockroachdb",instance="n:10979",text="the text of ranges_unavailable.",first_step="The step for ranges_unavailable."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="clone_stopped",target="clone_stopped",system="pacemaker",scope="haproxy",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="clone_stopped",target="clone_stopped",system="pacemaker",scope="haproxy",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="clone_stopped",target="clone_stopped",system="pacemaker",scope="haproxy",instance="n:10979",text="the text of clone_stopped.",first_step="The step for clone_stopped."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="member_without_quorum",target="member_without_quorum",system="pacemaker",member="n1",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_without_quorum",target="member_without_quorum",system="pacemaker",member="n1",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_without_quorum",target="member_without_quorum",system="pacemaker",member="n1",instance="n:10979",text="the text of member_without_quorum.",first_step="The step for member_without_quorum."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="backend_down",target="backend_down",system="haproxy",member="n1",backend="web",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="backend_down",target="backend_down",system="haproxy",member="n1",backend="web",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="backend_down",target="backend_down",system="haproxy",member="n1",backend="web",instance="n:10979",text="the text of backend_down.",first_step="The step for backend_down."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="name_missing",system="dns",target="name_missing",name="db",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="name_missing",system="dns",target="name_missing",name="db",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="name_missing",system="dns",target="name_missing",name="db",instance="n:10979",text="the text of name_missing.",first_step="The step for name_missing."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="split_brain",system="redis",target="split_brain",kind="unfenced",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="split_brain",system="redis",target="split_brain",kind="unfenced",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="split_brain",system="redis",target="split_brain",kind="unfenced",instance="n:10979",text="the text of split_brain.",first_step="The step for split_brain."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="isolated_leader",system="redis",target="isolated_leader",member="a:1",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="isolated_leader",system="redis",target="isolated_leader",member="a:1",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="isolated_leader",system="redis",target="isolated_leader",member="a:1",instance="n:10979",text="the text of isolated_leader.",first_step="The step for isolated_leader."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="identity_split",system="redis",target="identity_split",kind="identity",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="identity_split",system="redis",target="identity_split",kind="identity",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="identity_split",system="redis",target="identity_split",kind="identity",instance="n:10979",text="the text of identity_split.",first_step="The step for identity_split."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="quorum_lost",system="redis",target="quorum_lost",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="quorum_lost",system="redis",target="quorum_lost",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="quorum_lost",system="redis",target="quorum_lost",instance="n:10979",text="the text of quorum_lost.",first_step="The step for quorum_lost."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="no_leader",system="etcd",target="no_leader",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="no_leader",system="etcd",target="no_leader",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="no_leader",system="etcd",target="no_leader",instance="n:10979",text="the text of no_leader.",first_step="The step for no_leader."}', values: "90x3"}
      - {series: 'quorumwatch_leader_claim{system="etcd",target="no_leader",member="m:1",instance="o:10979"}', values: "1x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="no_leader",instance="n:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="no_leader",instance="o:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="no_leader",cause="disk_fault",reason="An unrelated fault."}', values: "1x3"}
      - {series: 'quorumwatch_problem{code="quorum_at_risk",system="etcd",target="quorum_at_risk",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="quorum_at_risk",system="etcd",target="quorum_at_risk",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="quorum_at_risk",system="etcd",target="quorum_at_risk",instance="n:10979",text="the text of quorum_at_risk.",first_step="The step for quorum_at_risk."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="sentinels_unreachable",system="redis",target="sentinels_unreachable",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="sentinels_unreachable",system="redis",target="sentinels_unreachable",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="sentinels_unreachable",system="redis",target="sentinels_unreachable",instance="n:10979",text="the text of sentinels_unreachable.",first_step="The step for sentinels_unreachable."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="alarm_active",alarm="flood_stage",system="elasticsearch",target="alarm_active",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="alarm_active",alarm="flood_stage",system="elasticsearch",target="alarm_active",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="alarm_active",alarm="flood_stage",system="elasticsearch",target="alarm_active",instance="n:10979",text="the text of alarm_active.",first_step="The step for alarm_active."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="slots_unserved",target="slots_unserved",system="redis",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="slots_unserved",target="slots_unserved",system="redis",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="slots_unserved",target="slots_unserved",system="redis",instance="n:10979",text="the text of slots_unserved.",first_step="The step for slots_unserved."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="locks_unavailable",target="locks_unavailable",system="kubernetes",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="locks_unavailable",target="locks_unavailable",system="kubernetes",instance="o:10979",node="o",pod="p"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem_info{code="locks_unavailable",target="locks_unavailable",system="kubernetes",instance="n:10979",text="the text of locks_unavailable.",first_step="The step for locks_unavailable."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="queue_unavailable",target="queue_unavailable",system="nats",topic="jobs",consumer_group="workers",status="leaderless",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="queue_unavailable",target="queue_unavailable",system="nats",topic="jobs",consumer_group="workers",status="leaderless",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="queue_unavailable",target="queue_unavailable",system="nats",topic="jobs",consumer_group="workers",status="leaderless",instance="n:10979",text="the text of queue_unavailable.",first_step="The step for queue_unavailable."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="link_down",system="etcd",target="link_down",member="h:1",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="link_down",system="etcd",target="link_down",member="h:1",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="link_down",system="etcd",target="link_down",member="h:1",instance="n:10979",text="the text of link_down.",first_step="The step for link_down."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="diverged_writes",system="redis",target="diverged_writes",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="diverged_writes",system="redis",target="diverged_writes",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="diverged_writes",system="redis",target="diverged_writes",instance="n:10979",text="the text of diverged_writes.",first_step="The step for diverged_writes."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="commits_hang",member="db1:5432",system="postgres",target="commits_hang",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="commits_hang",member="db1:5432",system="postgres",target="commits_hang",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="commits_hang",member="db1:5432",system="postgres",target="commits_hang",instance="n:10979",text="the text of commits_hang.",first_step="The step for commits_hang."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="writes_failing",system="etcd",target="writes_failing",operation="write",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="writes_failing",system="etcd",target="writes_failing",operation="write",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="writes_failing",system="etcd",target="writes_failing",operation="write",instance="n:10979",text="the text of writes_failing.",first_step="The step for writes_failing."}', values: "90x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="writes_failing",instance="n:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="writes_failing",instance="o:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="writes_failing",cause="disk_fault",reason="An unrelated fault."}', values: "1x3"}
      - {series: 'quorumwatch_problem{code="member_writes_failing",system="etcd",target="member_writes_failing",member="n1",operation="write",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_writes_failing",system="etcd",target="member_writes_failing",member="n1",operation="write",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_writes_failing",system="etcd",target="member_writes_failing",member="n1",operation="write",instance="n:10979",text="the text of member_writes_failing.",first_step="The step for member_writes_failing."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="reads_failing",system="etcd",target="reads_failing",operation="read",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="reads_failing",system="etcd",target="reads_failing",operation="read",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="reads_failing",system="etcd",target="reads_failing",operation="read",instance="n:10979",text="the text of reads_failing.",first_step="The step for reads_failing."}', values: "90x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="reads_failing",instance="n:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_of_damage_info{system="etcd",target="reads_failing",instance="o:10979",cause="host_unreachable",reason="Host h is down."}', values: "1x3"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="reads_failing",cause="clock_skewed",reason="An unrelated fault."}', values: "1x3"}
      - {series: 'quorumwatch_problem{code="member_reads_failing",system="etcd",target="member_reads_failing",member="n1",operation="read",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_reads_failing",system="etcd",target="member_reads_failing",member="n1",operation="read",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_reads_failing",system="etcd",target="member_reads_failing",member="n1",operation="read",instance="n:10979",text="the text of member_reads_failing.",first_step="The step for member_reads_failing."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="cluster_reset",system="etcd",target="cluster_reset",reason="identity",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="cluster_reset",system="etcd",target="cluster_reset",reason="identity",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="cluster_reset",system="etcd",target="cluster_reset",reason="identity",instance="n:10979",text="the text of cluster_reset.",first_step="The step for cluster_reset."}', values: "90x3"}
      - {series: 'quorumwatch_problem{code="member_diverged",system="etcd",target="member_diverged",member="n1",instance="n:10979"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem{code="member_diverged",system="etcd",target="member_diverged",member="n1",instance="o:10979",node="o",pod="p"}', values: "1 1 2 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_diverged",system="etcd",target="member_diverged",member="n1",instance="n:10979",text="the text of member_diverged.",first_step="The step for member_diverged."}', values: "90x3"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 30s, exp_samples: []}
      - {expr: ALERTS, eval_time: 2m, exp_samples: []}
    alert_rule_test:
      - alertname: QuorumwatchHostClockSkewed
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, cause: clock_skewed, host: "h", fault: "clock fault"}
            exp_annotations:
              description: "The text of clock_skewed."
              first_step: "The step for clock_skewed."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHostClockSkewed"
              summary: "A host's clock disagrees with the majority of hosts."
      - alertname: QuorumwatchPartitionsLeaderless
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: kafka, target: partitions_leaderless, fault: "kafka partitions_leaderless: partial outage"}
            exp_annotations:
              cause: ""
              description: "kafka partitions_leaderless: the text of partitions_leaderless."
              first_step: "The step for partitions_leaderless."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless"
              summary: "Partitions or shards are offline (no leader)."
      - alertname: QuorumwatchPartitionsUnderMinIsr
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: kafka, target: under_min_isr, fault: "kafka under_min_isr: partial outage"}
            exp_annotations:
              description: "kafka under_min_isr: the text of under_min_isr."
              first_step: "The step for under_min_isr."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr"
              summary: "Kafka partitions are below min ISR and reject acks=all writes."
      - alertname: QuorumwatchMonitorIsolated
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, cause: monitor_isolated, instance: "n:10979", fault: "quorumwatch: network fault"}
            exp_annotations:
              description: "The text of monitor_isolated."
              first_step: "The step for monitor_isolated."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMonitorIsolated"
              summary: "quorumwatch cannot reach most other hosts."
      - alertname: QuorumwatchHostUnreachable
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, cause: host_unreachable, host: "f", team: "x", fault: "host f: unreachable"}
            exp_annotations:
              description: "The text of host_unreachable."
              first_step: "The step for host_unreachable."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHostUnreachable"
              summary: "A host is unreachable."
      - alertname: QuorumwatchHostPartitioned
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, cause: host_partitioned, host: "h", fault: "host h: network fault (warning)"}
            exp_annotations:
              description: "The text of host_partitioned."
              first_step: "The step for host_partitioned."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHostPartitioned"
              summary: "A host is cut off from its peers (network partition)."
      - alertname: QuorumwatchLinkFault
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, cause: link_fault, host: "g", peer: "h", fault: "host g: network fault (warning)"}
            exp_annotations:
              description: "The text of link_failing."
              first_step: "The step for link_failing."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLinkFault"
              summary: "A network path is cut, unstable or degraded."
          - exp_labels: {severity: warning, cause: link_fault, host: "f", peer: "h", fault: "host f: network fault (warning)"}
            exp_annotations:
              description: "The text of link_degraded."
              first_step: "The step for link_degraded."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLinkFault"
              summary: "A network path is cut, unstable or degraded."
      - alertname: QuorumwatchDiskFault
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, cause: disk_fault, host: "h", fault: "host h: disk fault"}
            exp_annotations:
              description: "The text of leader_disk_fault."
              first_step: "The step for leader_disk_fault."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty on a host that runs a leader."
          - exp_labels: {severity: warning, cause: disk_fault, host: "f", fault: "host f: disk fault (warning)"}
            exp_annotations:
              description: "The text of disk_fault."
              first_step: "The step for disk_fault."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty."
      - alertname: QuorumwatchProbingBlocked
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, cause: resolver_failing, fault: "quorumwatch: probing blocked"}
            exp_annotations:
              description: "The text of probing_blocked."
              first_step: "The step for probing_blocked."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked"
              summary: "quorumwatch cannot probe its targets."
          - exp_labels: {severity: warning, cause: login_rejected, fault: "quorumwatch: probing blocked (warning)"}
            exp_annotations:
              description: "The text of probing_at_risk."
              first_step: "The step for probing_at_risk."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked"
              summary: "quorumwatch may soon be unable to probe its targets."
      - alertname: QuorumwatchTargetDown
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: target_down, fault: "etcd target_down: outage"}
            exp_annotations:
              cause: ""
              description: "etcd target_down: the text of target_down."
              first_step: "The step for target_down."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable or return errors."
      - alertname: QuorumwatchMemberUnanswered
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: member_unanswered, member: "10.0.0.2:2379", host: "10.0.0.2", fault: "etcd member_unanswered: warnings"}
            exp_annotations:
              cause: ""
              description: "etcd member_unanswered: the text of member_unanswered."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered"
              first_step: "The step for member_unanswered."
              summary: "A member of the target is unreachable."
              members: ""
              resolution: ""
      - alertname: QuorumwatchMonitoringIncomplete
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, system: consul, target: monitoring_incomplete, part: lock_canary, reason: permission, fault: "consul monitoring_incomplete: warnings"}
            exp_annotations:
              description: "consul monitoring_incomplete: the text of monitoring_incomplete."
              first_step: "The step for monitoring_incomplete."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMonitoringIncomplete"
              summary: "Monitoring of the target is incomplete."
      - alertname: QuorumwatchMemberNotServing
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, target: member_not_serving, system: mysql, member: "n1", fault: "mysql member_not_serving: warnings"}
            exp_annotations:
              description: "mysql member_not_serving: the text of member_not_serving."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing"
              first_step: "The step for member_not_serving."
              summary: "A member is reachable but not serving clients."
              resolution: ""
      - alertname: QuorumwatchRangesUnavailable
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: ranges_unavailable, system: cockroachdb, fault: "cockroachdb ranges_unavailable: partial outage"}
            exp_annotations:
              description: "cockroachdb ranges_unavailable: the text of ranges_unavailable."
              first_step: "The step for ranges_unavailable."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable"
              summary: "CockroachDB ranges are unavailable."
      - alertname: QuorumwatchCloneStopped
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: clone_stopped, system: pacemaker, scope: haproxy, fault: "pacemaker clone_stopped: clone stopped"}
            exp_annotations:
              description: "pacemaker clone_stopped: the text of clone_stopped."
              first_step: "The step for clone_stopped."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCloneStopped"
              summary: "Pacemaker clone is not running on any node."
      - alertname: QuorumwatchPartitionWithoutQuorum
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, target: member_without_quorum, system: pacemaker, member: "n1", fault: "pacemaker member_without_quorum: warnings"}
            exp_annotations:
              description: "pacemaker member_without_quorum: the text of member_without_quorum."
              first_step: "The step for member_without_quorum."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum"
              summary: "Pacemaker node is in a partition without quorum."
      - alertname: QuorumwatchBackendDown
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: backend_down, system: haproxy, member: "n1", backend: web, fault: "haproxy backend_down: backend down"}
            exp_annotations:
              description: "haproxy backend_down: the text of backend_down."
              first_step: "The step for backend_down."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendDown"
              summary: "Load balancer backend cannot serve requests."
      - alertname: QuorumwatchDnsNameMissing
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: dns, target: name_missing, name: db, fault: "dns name_missing: dns name missing"}
            exp_annotations:
              description: "dns name_missing: the text of name_missing."
              first_step: "The step for name_missing."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsNameMissing"
              summary: "DNS name does not resolve."
      - alertname: QuorumwatchSplitBrain
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: split_brain, kind: unfenced, instance: "n:10979", fault: "redis split_brain: split brain"}
            exp_annotations:
              cause: ""
              description: "redis split_brain: the text of split_brain."
              first_step: "The step for split_brain."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain"
              sides: ""
              summary: "A split brain was detected."
      - alertname: QuorumwatchIsolatedLeader
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: isolated_leader, member: "a:1", instance: "n:10979", fault: "redis isolated_leader: split brain"}
            exp_annotations:
              cause: ""
              description: "redis isolated_leader: the text of isolated_leader. This was observed from n."
              first_step: "The step for isolated_leader."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader"
              summary: "A leader accepts writes while it is cut off from the majority."
      - alertname: QuorumwatchClusterIdentitySplit
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: identity_split, kind: identity, instance: "n:10979", fault: "redis identity_split: lost or inconsistent data"}
            exp_annotations:
              description: "redis identity_split: the text of identity_split."
              first_step: "The step for identity_split."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit"
              summary: "Members of one target report different cluster IDs."
      - alertname: QuorumwatchQuorumLost
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: quorum_lost, instance: "n:10979", fault: "redis quorum_lost: no failover"}
            exp_annotations:
              cause: ""
              description: "redis quorum_lost: the text of quorum_lost. This was observed from n."
              first_step: "The step for quorum_lost."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost"
              summary: "Cluster has lost quorum."
      - alertname: QuorumwatchNoLeader
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: no_leader, instance: "n:10979", fault: "etcd no_leader: outage"}
            exp_annotations:
              cause: "Host h is down. "
              description: "etcd no_leader: the text of no_leader. Another daemon reports that m:1 is the leader, so do not promote another member. This was observed from n."
              first_step: "The step for no_leader."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              summary: "Cluster has no leader."
      - alertname: QuorumwatchQuorumAtRisk
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: quorum_at_risk, instance: "n:10979", fault: "etcd quorum_at_risk: warnings"}
            exp_annotations:
              description: "etcd quorum_at_risk: the text of quorum_at_risk."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk"
              first_step: "The step for quorum_at_risk."
              summary: "Cluster will lose quorum if one more voter fails."
              members: ""
              resolution: ""
      - alertname: QuorumwatchNoFailOver
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: sentinels_unreachable, instance: "n:10979", fault: "redis sentinels_unreachable: no failover"}
            exp_annotations:
              description: "redis sentinels_unreachable: the text of sentinels_unreachable."
              first_step: "The step for sentinels_unreachable."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver"
              summary: "Redis Sentinel cannot perform a failover."
      - alertname: QuorumwatchAlarmActive
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, alarm: flood_stage, system: elasticsearch, target: alarm_active, instance: "n:10979", fault: "elasticsearch alarm_active: outage"}
            exp_annotations:
              description: "elasticsearch alarm_active: the text of alarm_active."
              first_step: "The step for alarm_active."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive"
              summary: "A disk, memory or corruption alarm is active, and the cluster rejects writes."
      - alertname: QuorumwatchSlotsUnserved
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: slots_unserved, system: redis, instance: "n:10979", fault: "redis slots_unserved: partial outage"}
            exp_annotations:
              description: "redis slots_unserved: the text of slots_unserved."
              first_step: "The step for slots_unserved."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved"
              summary: "Redis Cluster hash slots have no master."
      - alertname: QuorumwatchLocksUnavailable
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: locks_unavailable, system: kubernetes, instance: "n:10979", fault: "kubernetes locks_unavailable: outage"}
            exp_annotations:
              cause: ""
              description: "kubernetes locks_unavailable: the text of locks_unavailable."
              first_step: "The step for locks_unavailable."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLocksUnavailable"
              summary: "Lock reads are failing or timing out."
      - alertname: QuorumwatchQueueUnavailable
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, target: queue_unavailable, system: nats, topic: jobs, consumer_group: workers, status: leaderless, fault: "nats queue_unavailable: queue unavailable"}
            exp_annotations:
              description: "nats queue_unavailable: the text of queue_unavailable."
              first_step: "The step for queue_unavailable."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchQueueUnavailable"
              summary: "Queue, consumer or mirror is down."
      - alertname: QuorumwatchReplicationLinkDown
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: link_down, member: "h:1", fault: "etcd link_down: warnings"}
            exp_annotations:
              cause: ""
              description: "etcd link_down: the text of link_down."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown"
              first_step: "The step for link_down."
              summary: "Replication link from a replica to its leader is down."
              members: ""
              resolution: ""
      - alertname: QuorumwatchDivergedWrites
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: diverged_writes, fault: "redis diverged_writes: split brain"}
            exp_annotations:
              cause: ""
              description: "redis diverged_writes: the text of diverged_writes."
              first_step: "The step for diverged_writes."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites"
              summary: "Writes reached only one side of a split brain."
      - alertname: QuorumwatchCommitsHang
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, member: "db1:5432", system: postgres, target: commits_hang, fault: "postgres commits_hang: outage"}
            exp_annotations:
              cause: ""
              description: "postgres commits_hang: the text of commits_hang."
              first_step: "The step for commits_hang."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang"
              summary: "Commits on the database primary are hanging."
      - alertname: QuorumwatchWritesFailing
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: writes_failing, operation: write, fault: "etcd writes_failing: outage"}
            exp_annotations:
              cause: "Host h is down. "
              description: "etcd writes_failing: the text of writes_failing."
              first_step: "The step for writes_failing."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              summary: "Writes to the cluster fail."
          - exp_labels: {severity: warning, system: etcd, target: member_writes_failing, member: "n1", operation: write, fault: "etcd member_writes_failing: warnings"}
            exp_annotations:
              description: "etcd member_writes_failing: the text of member_writes_failing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing"
              first_step: "The step for member_writes_failing."
              summary: "A member cannot write, but other members serve the clients."
              resolution: ""
      - alertname: QuorumwatchReadsFailing
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: reads_failing, operation: read, fault: "etcd reads_failing: outage"}
            exp_annotations:
              cause: "Host h is down. "
              description: "etcd reads_failing: the text of reads_failing."
              first_step: "The step for reads_failing."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
              summary: "The cluster responds, but reads fail."
          - exp_labels: {severity: warning, system: etcd, target: member_reads_failing, member: "n1", operation: read, fault: "etcd member_reads_failing: warnings"}
            exp_annotations:
              description: "etcd member_reads_failing: the text of member_reads_failing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing"
              first_step: "The step for member_reads_failing."
              summary: "A member cannot serve reads, but other members can."
              resolution: ""
      - alertname: QuorumwatchClusterReset
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: cluster_reset, reason: identity, fault: "etcd cluster_reset: lost or inconsistent data"}
            exp_annotations:
              description: "etcd cluster_reset: the text of cluster_reset."
              first_step: "The step for cluster_reset."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClusterReset"
              summary: "The cluster has a new identity or has lost its log."
      - alertname: QuorumwatchMemberDiverged
        eval_time: 90s
        exp_alerts:
          - exp_labels: {severity: critical, system: etcd, target: member_diverged, member: "n1", fault: "etcd member_diverged: lost or inconsistent data"}
            exp_annotations:
              description: "etcd member_diverged: the text of member_diverged."
              first_step: "The step for member_diverged."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberDiverged"
              summary: "A member holds different data than its peers."
  - name: the rules warn about a daemon that has no verdict
    interval: 1m
    input_series:
      - {series: 'quorumwatch_probe_success{system="etcd",target="a",instance="old"}', values: "1x6"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="b",instance="old"}', values: "1x6"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="a",instance="new"}', values: "1x6"}
      - {series: 'quorumwatch_health{system="etcd",target="a",instance="new"}', values: "1x6"}
    promql_expr_test:
      - expr: count by (alertname, instance, part, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="QuorumwatchMonitoringIncomplete",instance="old",part="verdict",severity="warning"}', value: 1}
