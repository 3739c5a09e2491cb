# Prometheus at 30 s, with daemons that restart, die or cannot be scraped. The scrapes' group comes last, so its series are as old as possible.
rule_files: [../clock.rules.yml, ../consumers.rules.yml, ../daemon.rules.yml, ../leadership.rules.yml, ../replication.rules.yml,
             ../round_trip.rules.yml, ../scrapes.rules.yml]
evaluation_interval: 30s
group_eval_order: [quorumwatch-clock, quorumwatch-consumers, quorumwatch-kafka, quorumwatch-daemon, quorumwatch-leadership,
                   quorumwatch-replication, quorumwatch-round-trip, quorumwatch-scrapes]
tests:
  - name: pages outlast a failed scrape, and end with the first scrape after the recovery
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale 1x5"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale 1x5"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",code="target_down"}', values: "2x3 stale 2 stale"}
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="truncated"}', values: "1x3 stale 1 0x4"}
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
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="truncated"}', values: "1x3 stale 1 1 0x2"}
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
      - {series: 'quorumwatch_consumer_status{job="quorumwatch",instance="a",daemon="a",system="redis",target="s",topic="t",status="truncated"}', values: "1x3 stale"}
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
          - exp_labels: {severity: critical, job: quorumwatch, daemon: a, system: redis, target: s, fault: "redis s: outage"}
            exp_annotations:
              summary: "All members of the target are unreachable or return errors."
              description: "redis s: No response."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              members: ""
              resolution: ""
  # The scrapes fail from 2m to 9m30s, and the next scrape shows the recovery.
  - name: the pages about lag, clocks and packet loss keep their texts and values while scrapes fail
    interval: 30s
    input_series:
      - {series: 'quorumwatch_targets{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale _x15 1x3"}
      - {series: 'process_start_time_seconds{job="quorumwatch",instance="a",daemon="a"}', values: "1x3 stale _x15 1x3"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",state="proved_skewed",code="member_clock_skewed"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",state="proved_skewed",code="member_clock_skewed",precision="about",text="Text of member_clock_skewed.",first_step="Step for member_clock_skewed."}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",state="proved_skewed",code="clocks_apart"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",state="proved_skewed",code="clocks_apart",precision="at least",text="Text of clocks_apart.",first_step="Step for clocks_apart."}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",status="stopped",code="consumer_stopped"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",status="stopped",code="consumer_stopped",precision="about",text="Text of consumer_stopped.",first_step="Step for consumer_stopped."}', values: "90x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",code="consumer_lag_long"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",code="consumer_lag_long",precision="about",text="Text of consumer_lag_long.",first_step="Step for consumer_lag_long."}', values: "90x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",code="retention_overtakes"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",consumer_group="g",topic="t",code="retention_overtakes",text="Text of retention_overtakes.",first_step="Step for retention_overtakes."}', values: "90x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",code="replication_lag_long"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",code="replication_lag_long",precision="about",text="Text of replication_lag_long.",first_step="Step for replication_lag_long."}', values: "700x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",slot="s",code="slot_lost"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",slot="s",code="slot_lost",text="Text of slot_lost.",first_step="Step for slot_lost."}', values: "90x3 stale"}
      - {series: 'quorumwatch_problem{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",method="stamp",code="heavy_packet_loss"}', values: "2x3 stale"}
      - {series: 'quorumwatch_problem_info{job="quorumwatch",instance="a",daemon="a",system="postgres",target="s",member="m",method="stamp",code="heavy_packet_loss",text="Text of heavy_packet_loss.",first_step="Step for heavy_packet_loss."}', values: "0.4x3 stale"}
    promql_expr_test:
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 1m30s
        exp_samples:
          - {labels: '{daemon="a"}', value: 8}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{daemon="a"}', value: 8}
      - expr: count by (daemon) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
    alert_rule_test:
      - alertname: QuorumwatchClockSkewed
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {daemon: "a", instance: "a", job: "quorumwatch", member: "m", severity: "critical", state: "proved_skewed", system: "postgres", target: "s", fault: "clock fault"}
            exp_annotations:
              description: "postgres s: Text of member_clock_skewed."
              first_step: "Step for member_clock_skewed."
              host: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockSkewed"
              summary: "Clock offset exceeds the system's tolerance."
      - alertname: QuorumwatchClocksApart
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {daemon: "a", instance: "a", job: "quorumwatch", severity: "critical", state: "proved_skewed", system: "postgres", target: "s", fault: "clock fault"}
            exp_annotations:
              description: "postgres s: Text of clocks_apart."
              first_step: "Step for clocks_apart."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClocksApart"
              summary: "Clock skew between two members exceeds the system's tolerance."
      - alertname: QuorumwatchConsumerStopped
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {consumer_group: "g", daemon: "a", job: "quorumwatch", severity: "critical", status: "stopped", system: "postgres", target: "s", topic: "t", fault: "postgres s: consumer stopped"}
            exp_annotations:
              description: "postgres s: Text of consumer_stopped."
              first_step: "Step for consumer_stopped."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped"
              summary: "Consumer group has a backlog and no active members."
      - alertname: QuorumwatchConsumerLagLong
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {consumer_group: "g", daemon: "a", job: "quorumwatch", severity: "critical", system: "postgres", target: "s", topic: "t", fault: "postgres s: consumer lag long"}
            exp_annotations:
              cause: ""
              description: "postgres s: Text of consumer_lag_long."
              first_step: "Step for consumer_lag_long."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong"
              summary: "Consumer lag exceeds the critical threshold."
      - alertname: QuorumwatchRetentionOvertakes
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {consumer_group: "g", daemon: "a", job: "quorumwatch", severity: "critical", system: "postgres", target: "s", topic: "t", fault: "postgres s: retention overtakes"}
            exp_annotations:
              description: "postgres s: Text of retention_overtakes."
              first_step: "Step for retention_overtakes."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes"
              summary: "Retention is about to delete unconsumed messages."
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {daemon: "a", job: "quorumwatch", member: "m", severity: "critical", system: "postgres", target: "s", fault: "postgres s: replication lag"}
            exp_annotations:
              description: "postgres s: Text of replication_lag_long."
              first_step: "Step for replication_lag_long."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "Replication lag exceeds the critical threshold."
      - alertname: QuorumwatchSlotLost
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {daemon: "a", job: "quorumwatch", member: "m", severity: "critical", slot: "s", system: "postgres", target: "s", fault: "postgres s: slot lost"}
            exp_annotations:
              description: "postgres s: Text of slot_lost."
              first_step: "Step for slot_lost."
              host: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotLost"
              summary: "PostgreSQL has invalidated a replication slot."
      - alertname: QuorumwatchHeavyPacketLoss
        eval_time: 9m30s
        exp_alerts:
          - exp_labels: {daemon: "a", instance: "a", job: "quorumwatch", member: "m", method: "stamp", severity: "warning", system: "postgres", target: "s", fault: "postgres s: warnings"}
            exp_annotations:
              description: "postgres s: Text of heavy_packet_loss."
              effects: ""
              first_step: "Step for heavy_packet_loss."
              host: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss"
              summary: "Packet loss to a member exceeded 20% in the last minute."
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
          - exp_labels: {severity: critical, job: quorumwatch, env: x, fault: "quorumwatch: daemon not scraped"}
            exp_annotations:
              summary: "Prometheus cannot scrape any daemon that probes clusters."
              description: "For 5 minutes, Prometheus has not scraped any daemon of the job quorumwatch that probes this site's clusters. The state of the clusters is unknown to Prometheus. The runbook link needs a running daemon. The package has a copy in /usr/share/doc/quorumwatch/dashboards/runbooks."
              first_step: "Check whether the daemons are running, with `systemctl status quorumwatch` or `kubectl get pods`. If they are down, read their logs and start them, because no outage pages until then. If they are running, read the scrape error on the Targets page of Prometheus."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped"
          - exp_labels: {severity: warning, job: quorumwatch, env: x, instance: a, fault: "quorumwatch: daemon not scraped (warning)"}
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
          - exp_labels: {severity: critical, job: quorumwatch, instance: a, daemon: a, system: redis, target: s, fault: "redis s: outage"}
            exp_annotations:
              summary: "Cluster has no leader."
              description: "redis s: No response. This was observed from a."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              members: ""
              resolution: ""
      - alertname: QuorumwatchNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumwatch, instance: a, daemon: a, system: redis, target: s, fault: "redis s: outage"}
            exp_annotations:
              summary: "Cluster has no leader."
              description: "redis s: No response. Another daemon reports that m1 is the leader, so do not promote another member. This was observed from a."
              cause: ""
              first_step: "Start it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNoLeader"
              members: ""
              resolution: ""
