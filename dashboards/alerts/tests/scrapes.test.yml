# Prometheus at 30 s, with daemons that restart, die or cannot be scraped. The scrapes' group comes last, so its series are as old as possible.
rule_files: [../consumers.rules.yml, ../daemon.rules.yml, ../leadership.rules.yml, ../scrapes.rules.yml]
evaluation_interval: 30s
group_eval_order: [quorumwatch-consumers, quorumwatch-kafka, quorumwatch-daemon, quorumwatch-leadership, quorumwatch-scrapes]
tests:
  - name: pages outlast a failed scrape, and end with the first scrape after the recovery
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale 1x5"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale 1x5"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down"}', values: "2x3 stale 2 stale"}
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="stopped"}', values: "1x3 stale 1 0x4"}
    promql_expr_test:
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
  - name: pages outlast a scrape before the first probe round of a restarted daemon
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x9"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 119x5"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down"}', values: "2x3 1 2 2 stale"}
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="stopped"}', values: "1x3 stale 1 1 0x2"}
    promql_expr_test:
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 3m30s
        exp_samples: []
  - name: a dead daemon's pages keep their text for 9 minutes, and an earlier page does not return
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down",text="No response.",first_step="Start it."}', values: "0x3 stale"}
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="stopped"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="split_brain"}', values: "2x2 stale"}
    promql_expr_test:
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 10m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 2}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 11m30s
        exp_samples: []
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumwatch, daemon: a, system: redis, target: s}
            exp_annotations:
              summary: "All members of the target are unreachable or return errors."
              description: "redis s: No response."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
  - name: a replaced Pod hands its page over, and does not delay the recovery
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down"}', values: "2x3 stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="new",daemon="a"}', values: "_x5 1x9"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="new",daemon="a"}', values: "_x5 1x9"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="new",daemon="a",system="redis",target="s",code="target_down"}', values: "_x6 2 2 stale"}
    promql_expr_test:
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 1}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 3m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 1}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
  - name: a site pages when its last daemon that probes clusters is not scraped
    interval: 30s
    input_series:
      - {series: 'up{job="quorumwatch",instance="a",env="x"}', values: "1 1 0x160"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",env="x"}', values: "1 1 stale"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="a",env="x",system="redis",target="s"}', values: "1 1 stale"}
      - {series: 'up{job="quorumwatch",instance="node",env="x"}', values: "1x160"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="node",env="x"}', values: "1x160"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="node",env="x",system="nodes",target="s"}', values: "1x160"}
      - {series: 'up{job="quorumwatch",instance="b",env="y"}', values: "1 1 0x12 1x150"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="b",env="y"}', values: "1 1 stale _x12 1x150"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="b",env="y",system="redis",target="s"}', values: "1 1 stale _x12 1x150"}
      - {series: 'up{job="quorumwatch",instance="c",env="y"}', values: "1x160"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="c",env="y"}', values: "1x160"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="c",env="y",system="redis",target="s"}', values: "1x160"}
    promql_expr_test:
      - expr: count by (env, severity) (ALERTS{alertstate="firing",alertname="QuorumwatchDaemonNotScraped"})
        eval_time: 5m30s
        exp_samples: []
      - expr: count by (env, severity) (ALERTS{alertstate="firing",alertname="QuorumwatchDaemonNotScraped"})
        eval_time: 6m
        exp_samples:
          - {labels: '{env="x",severity="critical"}', value: 1}
          - {labels: '{env="x",severity="warning"}', value: 1}
          - {labels: '{env="y",severity="warning"}', value: 1}
    alert_rule_test:
      - alertname: QuorumwatchDaemonNotScraped
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumwatch, env: x}
            exp_annotations:
              summary: "Prometheus cannot scrape any daemon that probes clusters."
              description: "For 5 minutes, Prometheus has not scraped any daemon of the job quorumwatch that probes this site's clusters. The state of the clusters is unknown to Prometheus. The runbook link needs a running daemon. The package has a copy in /usr/share/doc/quorumwatch/dashboards/runbooks."
              first_step: "Check whether the daemons are running, with `systemctl status quorumwatch` or `kubectl get pods`. If they are down, read their logs and start them, because no outage pages until then. If they are running, read the scrape error on the Targets page of Prometheus."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped"
          - exp_labels: {severity: warning, job: quorumwatch, env: x, instance: a}
            exp_annotations:
              summary: "Prometheus cannot scrape a daemon."
              description: "Scrapes of the daemon at a have failed for 5 minutes."
              first_step: "Check whether the daemon is running, with `systemctl status quorumwatch` or `kubectl get pods`. If it is down, read its log and start it. If it is running, read the scrape error on the Targets page of Prometheus."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped"
  - name: a rollout, a removed node and another job raise nothing
    interval: 30s
    input_series:
      - {series: 'up{job="quorumwatch",instance="a",daemon="a"}', values: "1 1 0 stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1 1 stale"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="a",daemon="a",system="redis",target="s"}', values: "1 1 stale"}
      - {series: 'up{job="quorumwatch",instance="new",daemon="a"}', values: "_x5 0 1x20"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="new",daemon="a"}', values: "_x6 1x20"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="new",daemon="a",system="redis",target="s"}', values: "_x6 1x20"}
      - {series: 'up{job="quorumwatch",instance="node",zone="z"}', values: "1 1 0x5 stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="node",zone="z"}', values: "1 1 stale"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="node",zone="z",system="host",target="s"}', values: "1 1 stale"}
      - {series: 'up{job="other",instance="o"}', values: "0x20"}
    promql_expr_test:
      - expr: count by (severity) (ALERTS{alertstate="firing",alertname="QuorumwatchDaemonNotScraped"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (severity) (ALERTS{alertstate="firing",alertname="QuorumwatchDaemonNotScraped"})
        eval_time: 10m
        exp_samples: []
  - name: daemons that were never scraped, or have all left service discovery, page
    interval: 30s
    input_series:
      - {series: 'up{job="quorumwatch",instance="a",env="never"}', values: "0x14"}
      - {series: 'up{job="quorumwatch",instance="b",env="gone"}', values: "1 1 stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="b",env="gone"}', values: "1 1 stale"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="b",env="gone",system="redis",target="s"}', values: "1 1 stale"}
      - {series: 'up{job="quorumwatch",instance="c",env="policy",pod="qw-clusters-0"}', values: "0x14"}
      - {series: 'up{job="quorumwatch",instance="node",env="policy"}', values: "1x14"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="node",env="policy"}', values: "1x14"}
      - {series: 'quorumwatch_probe_success{job="quorumwatch",instance="node",env="policy",system="nodes",target="s"}', values: "1x14"}
    promql_expr_test:
      - expr: count by (env) (ALERTS{alertstate="firing",alertname="QuorumwatchDaemonNotScraped",severity="critical"})
        eval_time: 6m
        exp_samples:
          - {labels: '{env="never"}', value: 1}
          - {labels: '{env="gone"}', value: 1}
          - {labels: '{env="policy"}', value: 1}
  - name: a claim from before the other side was promoted is no split brain
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1 1 _ _ stale"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1 1 _ _ stale"}
      - {series: 'quorumwatch_leader_unfenced{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",member="m1"}', values: "1 1 _ _ stale"}
      - {series: 'quorumwatch_member_up{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",member="m2"}', values: "0 0 _ _ stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="b",daemon="b"}', values: "_ _ 1x8"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="b",daemon="b"}', values: "_ _ 1x8"}
      - {series: 'quorumwatch_leader_unfenced{job="quorumwatch",instance="b",daemon="b",system="redis",target="s",member="m2"}', values: "_ _ 1x8"}
      - {series: 'quorumwatch_member_up{job="quorumwatch",instance="b",daemon="b",system="redis",target="s",member="m1"}', values: "_ _ 0x8"}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 1m30s
        exp_samples: []
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
  - name: a split brain across daemons outlasts the death of one of them
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale"}
      - {series: 'quorumwatch_leader_unfenced{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",member="m1"}', values: "1x3 stale"}
      - {series: 'quorumwatch_member_up{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",member="m2"}', values: "0x3 stale"}
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="b",daemon="b"}', values: "1x30"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="b",daemon="b"}', values: "1x30"}
      - {series: 'quorumwatch_leader_unfenced{job="quorumwatch",instance="b",daemon="b",system="redis",target="s",member="m2"}', values: "1x30"}
      - {series: 'quorumwatch_member_up{job="quorumwatch",instance="b",daemon="b",system="redis",target="s",member="m1"}', values: "0x30"}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{target="s"}', value: 1}
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{target="s"}', value: 1}
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{target="s"}', value: 1}
      - expr: count by (target) (ALERTS{alertstate="firing"})
        eval_time: 11m30s
        exp_samples: []
  - name: only a scrape of the same site that is newer than the problem names another leader
    interval: 30s
    input_series:
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="no_leader"}', values: "_ 2 2"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="no_leader",text="No response.",first_step="Start it."}', values: "_ 15 45"}
      - {series: 'quorumwatch_leader_claim{job="quorumwatch",instance="b",daemon="b",system="redis",target="s",member="m1"}', values: "1 _ 1"}
      - {series: 'quorumwatch_leader_claim{job="quorumwatch",instance="c",env="staging",system="redis",target="s",member="m9"}', values: "1 1 1"}
    alert_rule_test:
      - alertname: QuorumwatchNoLeader
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumwatch, instance: a, daemon: a, system: redis, target: s}
            exp_annotations:
              summary: "Cluster has no leader."
              description: "redis s: No response. The problem began 15s ago. Seen from a."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
      - alertname: QuorumwatchNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumwatch, instance: a, daemon: a, system: redis, target: s}
            exp_annotations:
              summary: "Cluster has no leader."
              description: "redis s: No response. The problem began 45s ago. Another daemon reports that m1 is the leader, so do not promote another member. Seen from a."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
