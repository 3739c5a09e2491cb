# When a symptom is folded under its cause. Prometheus evaluates groups in any order, so the symptoms come first here, which is the worst case.
# The verdict folds its own alerts (daemon/alerting/health/excuses.cpp and folds.cpp).
rule_files: [../daemon.rules.yml, ../clock.rules.yml, ../leadership.rules.yml, ../replication.rules.yml, ../round_trip.rules.yml, ../consumers.rules.yml,
             ../service.rules.yml]
evaluation_interval: 15s
group_eval_order: [quorumwatch-service, quorumwatch-kafka, quorumwatch-replication, quorumwatch-round-trip, quorumwatch-leadership, quorumwatch-clock, quorumwatch-daemon]
tests:
  - name: a warning stays folded while the alert of its cause fires, and while the cluster recovers
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="g",peer="h"}', values: "1x3 2x25 stale"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",severity="warning",cause="link_fault",host="g",peer="h"}', values: "_x4 1x25 stale"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "0+15x36 stale"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "0x1 1x58"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="QuorumwatchLinkFault",severity="warning"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m15s
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m30s
        exp_samples:
          - {labels: '{alertname="QuorumwatchStaleLeader",severity="warning"}', value: 1}
  - name: a cause that is found later ends no warning, but prevents a new one
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "_x28 0+15x12"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="b",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "_x28 0+15x12"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="m",kind="latency",cause="link_fault",host="g",peer="h"}', values: "_x28 0+15x12"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "1x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="b"}', values: "0x30 1x10"}
      - {series: 'quorumwatch_service_duration_seconds{system="etcd",target="a",member="m",operation="read"}', values: "1x40"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="a",member="m",method="peer_probe"}', values: "0.5x40"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="a",member="n",peer="m",source="peer_probe"}', values: "0.2x40"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="a",member="n",peer="m",source="peer_probe"}', values: "0.001x40"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS)
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorumwatchStaleLeader",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchServiceSlow",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchElectionMarginLow",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchRoundTripSlow",target="a"}', value: 1}
  - name: a warning fires 5 minutes late if its cause raises no alert
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "0x1 1x58"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m15s
        exp_samples:
          - {labels: '{alertname="QuorumwatchStaleLeader",severity="warning"}', value: 1}
  - name: a cause whose alert never leaves the pending state does not produce silence
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="g",peer="h"}', values: "1x29"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",cause="link_fault",host="g",peer="h"}', values: "1x29"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "0x1 1x58"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m45s
        exp_samples:
          - {labels: '{alertname="QuorumwatchStaleLeader",severity="warning"}', value: 1}
  - name: the alert of another cause folds nothing
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="link_failing",cause="link_fault",host="g",peer="i"}', values: "1x1 2x38"}
      - {series: 'quorumwatch_problem_info{code="link_failing",severity="critical",cause="link_fault",host="g",peer="i"}', values: "_x2 1x38"}
      - {series: 'quorumwatch_problem{code="leader_disk_fault",cause="disk_fault",host="g"}', values: "1x1 2x38"}
      - {series: 'quorumwatch_problem_info{code="leader_disk_fault",severity="critical",cause="disk_fault",host="g"}', values: "_x2 1x38"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "0x1 1x58"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m45s
        exp_samples:
          - {labels: '{alertname="QuorumwatchLinkFault",severity="warning"}', value: 1}
          - {labels: '{alertname="QuorumwatchDiskFault",severity="critical"}', value: 1}
          - {labels: '{alertname="QuorumwatchStaleLeader",severity="warning"}', value: 1}
  - name: a cause folds only its own kind of symptom, on its own targets and daemon
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="g",peer="h",instance="1"}', values: "1x3 2x36"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",severity="warning",cause="link_fault",host="g",peer="h",instance="1"}', values: "_x4 1x36"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",instance="1",kind="redundancy",cause="link_fault",host="g",peer="h"}', values: "0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a",instance="2"}', values: "0x1 1x38"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="b",instance="1"}', values: "0x1 1x38"}
      - {series: 'quorumwatch_clock_steps_total{system="etcd",target="a",member="h:1",instance="1"}', values: "0 1x40"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="QuorumwatchLinkFault"}', value: 1}
          - {labels: '{alertname="QuorumwatchStaleLeader",target="a"}', value: 1}
          - {labels: '{alertname="QuorumwatchStaleLeader",target="b"}', value: 1}
          - {labels: '{alertname="QuorumwatchClockStepped",target="a"}', value: 1}
  - name: symptoms wait for the 5 minutes of QuorumwatchHostUnreachable
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h"}', values: "_ 1x19 2x20"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h"}', values: "_x21 1x20"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="host_unreachable",host="h"}', values: "_ 0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "0x1 1x58"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m15s
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable",severity="warning"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m30s
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable",severity="warning"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable",severity="warning"}', value: 1}
  - name: a stopped process is reported by QuorumwatchMemberUnanswered alone
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="member_unanswered",system="etcd",target="a",member="h:1",host="h"}', values: "_x20 1x19 2x20"}
      - {series: 'quorumwatch_problem_info{code="member_unanswered",severity="warning",system="etcd",target="a",member="h:1",host="h"}', values: "_x40 1x20"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="process_unresponsive",host="h"}', values: "_x21 0+15x40"}
      - {series: 'quorumwatch_split_brain{kind="fenced",system="etcd",target="a"}', values: "_x20 0x1 1x38"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m45s
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m15s
        exp_samples:
          - {labels: '{alertname="QuorumwatchMemberUnanswered",severity="warning"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 11m45s
        exp_samples:
          - {labels: '{alertname="QuorumwatchMemberUnanswered",severity="warning"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="QuorumwatchMemberUnanswered",severity="warning"}', value: 1}
  # A warning reads this series if an override makes it critical.
  - name: a page is folded only while its cause pages, or if its member is down
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem_info{code="link_failing",severity="critical",cause="link_fault",host="g",peer="h"}', values: "_x2 1x11 stale"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="under a page",member="h:1",kind="reachability",cause="link_fault",host="g",peer="h"}', values: "0+15x20"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",severity="warning",cause="link_fault",host="g",peer="i"}', values: "1x20"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="under a warning",member="i:1",kind="reachability",cause="link_fault",host="g",peer="i"}', values: "0+15x20"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="down",member="j:1",kind="redundancy",cause="host_unreachable",host="j"}', values: "0+15x20"}
    promql_expr_test:
      - expr: count by (target) (quorumwatch:folded:critical)
        eval_time: 15s
        exp_samples: [{labels: '{target="down"}', value: 1}]
      - expr: count by (target) (quorumwatch:folded:critical)
        eval_time: 3m
        exp_samples: [{labels: '{target="down"}', value: 1}, {labels: '{target="under a page"}', value: 1}]
      - expr: count by (target) (quorumwatch:folded:critical)
        eval_time: 4m
        exp_samples: [{labels: '{target="down"}', value: 1}]
  - name: shards that lose a replica with a host are folded
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h"}', values: "1x19 2x40"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h"}', values: "_x20 1x40"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="redis",target="a",kind="redundancy",cause="host_unreachable",host="h"}', values: "0+15x60"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",target="a",scope="0-99"}', values: "0x60"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="a"}', values: "1x60"}
      - {series: 'quorumwatch_redis_shard_replicas{system="redis",target="other",scope="0-99"}', values: "0x60"}
      - {series: 'quorumwatch_redis_failed_nodes{system="redis",target="other"}', values: "1x60"}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable"}', value: 1}
          - {labels: '{alertname="QuorumwatchShardWithoutReplica",target="other"}', value: 1}
  - name: restarts with a flapping host are folded, but later restarts and a crash loop are not
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="link_degraded",cause="link_fault",host="h"}', values: "_x4 1x3 2x13 stale"}
      - {series: 'quorumwatch_problem_info{code="link_degraded",severity="warning",cause="link_fault",host="h"}', values: "_x8 1x13 stale"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",kind="redundancy",cause="link_fault",host="h"}', values: "0+15x28 stale"}
      - {series: 'quorumwatch_member_restarts_total{system="etcd",target="a",member="h:1"}', values: "0+1x8 8x39 9 10 11x10"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="g:1",kind="redundancy",cause="process_unresponsive",host="g"}', values: "0+15x28 stale"}
      - {series: 'quorumwatch_member_restarts_total{system="etcd",target="a",member="g:1"}', values: "0+1x60"}
    promql_expr_test:
      - expr: count by (member) (ALERTS{alertname="QuorumwatchMemberRestarting", alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{member="g:1"}', value: 1}
      - expr: count by (member) (ALERTS{alertname="QuorumwatchMemberRestarting", alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{member="g:1"}', value: 1}
          - {labels: '{member="h:1"}', value: 1}
  - name: a lost replication link carries its cause
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="member_isolated",host="h",reason="h:1 is not exchanging data."}', values: "1x10"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="disk_fault",host="g",reason="A disk of host g is full."}', values: "1x10"}
      - {series: 'quorumwatch_member_up{system="etcd",target="a",member="h:1",host="h"}', values: "1x10"}
      - {series: 'quorumwatch_problem{code="link_down",system="etcd",target="a",member="h:1"}', values: "1x1 2x8"}
      - {series: 'quorumwatch_problem_info{code="link_down",system="etcd",target="a",member="h:1",text="h:1 is not replicating."}', values: "1x40"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLinkDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, system: etcd, target: a, member: "h:1", fault: "etcd a: warnings"}
            exp_annotations:
              cause: "h:1 is not exchanging data. "
              description: "etcd a: h:1 is not replicating."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown"
              first_step: ""
              summary: "Replication link from a replica to its leader is down."
              members: ""
              resolution: ""
  - name: everything that follows from a dead host has its host label, except an outage
    interval: 15s
    input_series:
      - {series: 'quorumwatch_problem{code="host_unreachable",cause="host_unreachable",host="h"}', values: "1x19 2x80"}
      - {series: 'quorumwatch_problem_info{code="host_unreachable",severity="warning",cause="host_unreachable",host="h"}', values: "_x20 1x80"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",kind="redundancy",cause="host_unreachable",host="h"}', values: "0+15x80"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",kind="redundancy",cause="host_unreachable",host="h"}', values: "0+15x80"}
      - {series: 'quorumwatch_cause_symptom_seconds{system="etcd",target="a",member="h:1",kind="reachability",cause="host_unreachable",host="h"}', values: "0+15x80"}
      - {series: 'quorumwatch_rtt_method_degraded{system="etcd",target="a",member="h:1"}', values: "1x80"}
      - {series: 'quorumwatch_placement_silent_peers{system="etcd",target="a"}', values: "1x80"}
      - {series: 'quorumwatch_mysql_semi_sync_active{system="etcd",target="a",member="g:1"}', values: "0x80"}
      - {series: 'quorumwatch_tcp_retransmits_total{peer="h"}', values: "0+15x80"}
      - {series: 'quorumwatch_tcp_segments_sent_total{peer="h"}', values: "0+15x80"}
      - {series: 'quorumwatch_problem{code="target_down",system="etcd",target="a"}', values: "1x3 2x80"}
    promql_expr_test:
      - expr: count by (alertname, host, target) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorumwatchHostUnreachable",host="h"}', value: 1}
          - {labels: '{alertname="QuorumwatchTargetDown",target="a"}', value: 1}
