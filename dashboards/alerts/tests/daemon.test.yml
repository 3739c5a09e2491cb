# Each alert fires on the fault, and stays inactive when the system is healthy or its state is unknown (a stale series).
rule_files: [../daemon.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchLoopLag
    interval: 1m
    input_series:
      - {series: 'quorumwatch_event_loop_lag_seconds_bucket{instance="broken",le="0.1"}', values: "0+10x20"}
      - {series: 'quorumwatch_event_loop_lag_seconds_bucket{instance="broken",le="1"}', values: "0+60x20"}
      - {series: 'quorumwatch_event_loop_lag_seconds_bucket{instance="broken",le="+Inf"}', values: "0+60x20"}
      - {series: 'quorumwatch_event_loop_lag_seconds_bucket{instance="fine",le="0.1"}', values: "0+60x20"}
      - {series: 'quorumwatch_event_loop_lag_seconds_bucket{instance="fine",le="+Inf"}', values: "0+60x20"}
    alert_rule_test:
      - alertname: QuorumwatchLoopLag
        eval_time: 11m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "In the last 5 minutes, the 99th percentile scheduling delay of the event loop was 989.2ms, so measurements were delayed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLoopLag"
              summary: "The quorumwatch event loop lagged in the last 5 minutes (CPU starvation)."
  - name: QuorumwatchMemoryNearLimit
    interval: 1m
    input_series:
      - {series: 'quorumwatch_memory_limit_bytes{instance="broken"}', values: "100x20"}
      - {series: 'quorumwatch_memory_used_bytes{instance="broken"}', values: "70x20"}
      - {series: 'process_resident_memory_bytes{instance="broken"}', values: "72x20"}
      - {series: 'quorumwatch_memory_limit_bytes{instance="fine"}', values: "100x20"}
      - {series: 'quorumwatch_memory_used_bytes{instance="fine"}', values: "60x20"}
      - {series: 'process_resident_memory_bytes{instance="fine"}', values: "62x20"}
      - {series: 'quorumwatch_memory_limit_bytes{instance="shared"}', values: "1000x20"}
      - {series: 'quorumwatch_memory_used_bytes{instance="shared"}', values: "900x20"}
      - {series: 'process_resident_memory_bytes{instance="shared"}', values: "62x20"}
      - {series: 'process_resident_memory_bytes{instance="unlimited"}', values: "5000x20"}
    alert_rule_test:
      - alertname: QuorumwatchMemoryNearLimit
        eval_time: 11m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "70% of the daemon's memory limit is in use, without reclaimable cache. An outage of many targets can add half to the daemon's memory, and the kernel would then kill it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemoryNearLimit"
              summary: "The quorumwatch daemon may exceed its memory limit during an outage."
  - name: QuorumwatchRoundsMissed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="broken",job="q"}', values: "0+1x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="owned",team="a",instance="n1"}', values: "0+1x20"}
      - {series: 'quorumwatch_target_labels{system="etcd",target="owned",team="a",instance="n1"}', values: "1x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="fine"}', values: "0x5 1x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchRoundsMissed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: about 15 probe rounds were skipped in the last 15 minutes, because the previous probe round was still running or the daemon was delayed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed"
              summary: "quorumwatch skipped probe rounds of a target."
          - exp_labels: {severity: "warning", system: "etcd", target: "owned", team: "a"}
            exp_annotations:
              description: "etcd owned: about 15 probe rounds were skipped in the last 15 minutes, because the previous probe round was still running or the daemon was delayed. The daemon on n1 skipped the most."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed"
              summary: "quorumwatch skipped probe rounds of a target."
  - name: QuorumwatchRoundsMissed ends soon after a single pause
    interval: 15s
    input_series:
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="paused"}', values: "0x19 76x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="repeated"}', values: "0x7 2x5 4x5 6x20"}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="QuorumwatchRoundsMissed"})
        eval_time: 6m
        exp_samples: [{labels: '{target="paused"}', value: 1}, {labels: '{target="repeated"}', value: 1}]
      - expr: count by (target) (ALERTS{alertname="QuorumwatchRoundsMissed"})
        eval_time: 7m
        exp_samples: [{labels: '{target="repeated"}', value: 1}]
  - name: QuorumwatchConfigNotLoaded
    interval: 1m
    input_series:
      - {series: 'quorumwatch_config_last_reload_successful{instance="broken"}', values: "0x10"}
      - {series: 'quorumwatch_config_last_reload_successful{instance="fine"}', values: "1x10"}
      - {series: 'quorumwatch_config_last_reload_successful{instance="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchConfigNotLoaded
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "The configuration on disk could not be loaded. The previous configuration is still active, and a restart will fail. The log shows the error."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded"
              summary: "quorumwatch configuration reload failed."
  - name: QuorumwatchMembersNotFound
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_members_discovery_error{system="etcd",target="broken",reason="permission"}', values: "1x20"}
      - {series: 'quorumwatch_members_discovery_error{system="etcd",target="broken",reason="dns"}', values: "1x20"}
      - {series: 'quorumwatch_members_discovery_error{system="etcd",target="fine",reason="file"}', values: "1 1 1 stale"}
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="fine"}', values: "1 1 1 0x20"}
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - {alertname: QuorumwatchMembersNotFound, eval_time: 4m, exp_alerts: []}
      - alertname: QuorumwatchMembersNotFound
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: discovery is failing. A DNS name does not resolve. The account lacks permission to read Pods or EndpointSlices. Known members are still probed, but new members are not discovered. The log shows the error."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMembersNotFound"
              summary: "Service discovery for a target's members is failing."
  - name: QuorumwatchTaskFailed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_coroutine_failures_total{instance="broken"}', values: "0 0 1x10"}
      - {series: 'quorumwatch_coroutine_failures_total{instance="fine"}', values: "0x12"}
      - {series: 'quorumwatch_coroutine_failures_total{instance="unknown"}', values: "0 stale"}
      # One that was killed, one that was stopped in order, and one that cannot know.
      - {series: 'quorumwatch_started_after_failure{instance="restarted"}', values: "1x70"}
      - {series: 'process_start_time_seconds{instance="restarted"}', values: "60x70"}
      - {series: 'quorumwatch_started_after_failure{instance="upgraded"}', values: "0x70"}
      - {series: 'process_start_time_seconds{instance="upgraded"}', values: "60x70"}
      - {series: 'process_start_time_seconds{instance="without state"}', values: "60x70"}
    alert_rule_test:
      - alertname: QuorumwatchTaskFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations: &failed
              description: "The daemon on broken had an internal error, was killed or went down with its host. Nothing was monitored while it was down. The last log lines before the restart show the cause."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed"
              summary: "quorumwatch crashed or was killed, and has restarted."
          - exp_labels: {instance: "restarted", severity: "warning"}
            exp_annotations:
              description: "The daemon on restarted had an internal error, was killed or went down with its host, and restarted within the last 4m. Nothing was monitored while it was down. The last log lines before the restart show the cause."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed"
              summary: "quorumwatch crashed or was killed, and has restarted."
      - {alertname: QuorumwatchTaskFailed, eval_time: 62m, exp_alerts: []}
  - name: QuorumwatchSeriesDropped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_series_dropped_total{instance="broken"}', values: "0 0 7x10"}
      - {series: 'quorumwatch_series_dropped_total{instance="fine"}', values: "0x12"}
      - {series: 'quorumwatch_series_dropped_total{instance="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSeriesDropped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "About 7 samples were dropped in the last 15 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped"
              summary: "quorumwatch dropped series because the series limit was reached."
  - name: QuorumwatchWallClockJumped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_wall_clock_jumps_total{instance="broken"}', values: "0 0 1x10"}
      - {series: 'quorumwatch_wall_clock_jumps_total{instance="fine"}', values: "0x12"}
      - {series: 'quorumwatch_wall_clock_jumps_total{instance="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchWallClockJumped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "The clock was stepped in the last 15 minutes. Timestamps in logs and alerts have shifted. Durations, lag and round-trip times are not affected, because they use a monotonic clock."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped"
              summary: "The wall clock of the quorumwatch host was stepped (time jump)."
  - name: QuorumwatchNotificationsFail pages only if all Alertmanagers of a daemon fail
    interval: 1m
    input_series:
      - {series: 'quorumwatch_notifications_errors_total{instance="single",alertmanager="http://a"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="single",alertmanager="http://a"}', values: "3x5 0x4"}
      - {series: 'quorumwatch_notifications_errors_total{instance="both",alertmanager="http://a"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="both",alertmanager="http://a"}', values: "3x10"}
      - {series: 'quorumwatch_notifications_errors_total{instance="both",alertmanager="http://b"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="both",alertmanager="http://b"}', values: "3x5 0x4"}
      - {series: 'quorumwatch_notifications_errors_total{instance="one",alertmanager="http://a"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="one",alertmanager="http://a"}', values: "3x5 0x4"}
      - {series: 'quorumwatch_notifications_errors_total{instance="one",alertmanager="http://b"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="one",alertmanager="http://b"}', values: "0x10"}
      - {series: 'quorumwatch_notifications_errors_total{instance="busy",alertmanager="http://a"}', values: "0x10"}
      - {series: 'quorumwatch_notifications_queue_length{instance="busy",alertmanager="http://a"}', values: "3x10"}
    alert_rule_test:
      - alertname: QuorumwatchNotificationsFail
        eval_time: 5m
        exp_alerts:
          - exp_labels: {alertmanager: "http://a", instance: "single", severity: "critical"}
            exp_annotations:
              description: "http://a has not acknowledged notifications for more than 1 minute. This daemon has no other working Alertmanager, so its alerts are queued."
              first_step: "Check whether http://a is running and reachable from the quorumwatch host. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://a", instance: "both", severity: "critical"}
            exp_annotations:
              description: "http://a has not acknowledged notifications for more than 1 minute. This daemon has no other working Alertmanager, so its alerts are queued."
              first_step: "Check whether http://a is running and reachable from the quorumwatch host. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://b", instance: "both", severity: "critical"}
            exp_annotations:
              description: "http://b has not acknowledged notifications for more than 1 minute. This daemon has no other working Alertmanager, so its alerts are queued."
              first_step: "Check whether http://b is running and reachable from the quorumwatch host. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://a", instance: "one", severity: "warning"}
            exp_annotations:
              description: "http://a has not acknowledged notifications for more than 1 minute. Another Alertmanager of this daemon is not failing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to one of its Alertmanagers."
      - alertname: QuorumwatchNotificationsFail
        eval_time: 7m
        exp_alerts:
          - exp_labels: {alertmanager: "http://a", instance: "both", severity: "warning"}
            exp_annotations:
              description: "http://a has not acknowledged notifications for more than 1 minute. Another Alertmanager of this daemon is not failing."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to one of its Alertmanagers."
  - name: QuorumwatchRuleFails
    interval: 1m
    input_series:
      - {series: 'quorumwatch_rule_evaluation_failures_total{rule_group="broken"}', values: "0+1x20"}
      - {series: 'quorumwatch_rule_evaluation_failures_total{rule_group="fine"}', values: "0x20"}
      - {series: 'quorumwatch_rule_evaluation_failures_total{rule_group="unknown"}', values: "0 1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchRuleFails
        eval_time: 8m
        exp_alerts:
          - exp_labels: {rule_group: "broken", severity: "warning"}
            exp_annotations:
              description: "Rules in group broken failed to evaluate in the last 5 minutes. While a rule fails, its alerts can neither fire nor resolve. /api/v1/rules shows the error."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRuleFails"
              summary: "quorumwatch rule evaluations failed in the last 5 minutes."
  - name: QuorumwatchAlertStateNotSaved
    interval: 1m
    input_series:
      - {series: 'quorumwatch_alert_state_save_errors_total{instance="broken"}', values: "0+1x20"}
      - {series: 'quorumwatch_alert_state_save_errors_total{instance="fine"}', values: "0x20"}
      - {series: 'quorumwatch_alert_state_save_errors_total{instance="unknown"}', values: "0 1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchAlertStateNotSaved
        eval_time: 8m
        exp_alerts:
          - exp_labels: {instance: "broken", severity: "warning"}
            exp_annotations:
              description: "Alerts are still delivered, but a restart would lose how long they have been pending. Check the disk that holds --storage.path."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved"
              summary: "quorumwatch failed to save alert state to disk in the last 5 minutes."
  - name: QuorumwatchPeersSilent
    interval: 1m
    input_series:
      - {series: 'quorumwatch_placement_silent_peers{system="kafka",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_placement_silent_peers{system="kafka",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_placement_silent_peers{system="kafka",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - {alertname: QuorumwatchPeersSilent, eval_time: 9m, exp_alerts: []}
      - alertname: QuorumwatchPeersSilent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "kafka", target: "broken"}
            exp_annotations:
              description: "kafka broken: 2 daemon(s) that take precedence for this target do not respond to this daemon. They are either down, or partitioned and probing the target too. The status page lists them."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent"
              summary: "Peer quorumwatch daemons are unreachable."
  - name: QuorumwatchPeersSilent is one alert for a node of the mesh whose daemon has gone
    interval: 1m
    input_series:
      - {series: 'quorumwatch_member_up{instance="a",system="nodes",target="mesh",member="node3",host="node3"}', values: "1x20"}
      - {series: 'quorumwatch_member_up{instance="b",system="nodes",target="mesh",member="node3",host="node3"}', values: "1x20"}
      - {series: 'quorumwatch_member_up{instance="a",system="nodes",target="mesh",member="node2",host="node2"}', values: "1x20"}
      - {series: 'quorumwatch_member_up{instance="a",system="nodes",target="mesh",member="router",host="router"}', values: "1x20"}
      - {series: 'quorumwatch_mesh_reflector_up{instance="a",system="nodes",target="mesh",member="node3"}', values: "0x20"}
      - {series: 'quorumwatch_mesh_reflector_up{instance="b",system="nodes",target="mesh",member="node3"}', values: "0x20"}
      - {series: 'quorumwatch_mesh_reflector_up{instance="a",system="nodes",target="mesh",member="node2"}', values: "0 0 1x18"}
    alert_rule_test:
      - {alertname: QuorumwatchPeersSilent, eval_time: 9m, exp_alerts: []}
      - alertname: QuorumwatchPeersSilent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "nodes", target: "mesh", member: "node3", host: "node3"}
            exp_annotations:
              description: "nodes mesh: node3 is reachable, but its STAMP reflector does not reply. The quorumwatch daemon on that node is probably not running, or its UDP port is blocked."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent"
              summary: "Peer quorumwatch daemons are unreachable."
  - name: a page has the text of its own problem, and not that of an older, lesser one
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="target_unobserved",system="redis",target="a"}', values: "2x1"}
      - {series: 'quorumwatch_problem_info{code="target_unobserved",system="redis",target="a",text="The login fails.",first_step="Check the password."}', values: "300x1"}
      - {series: 'quorumwatch_problem{code="target_down",system="redis",target="a",worsened="outage"}', values: "2x1"}
      - {series: 'quorumwatch_problem_info{code="target_down",system="redis",target="a",worsened="outage",text="No reply.",first_step="Check the server."}', values: "20x1"}
      - {series: 'quorumwatch_problem_info{code="disk_fault",cause="disk_fault",host="h",text="A follower is affected.",first_step="Old."}', values: "300x1"}
      - {series: 'quorumwatch_problem{code="leader_disk_fault",cause="disk_fault",host="h"}', values: "2x1"}
      - {series: 'quorumwatch_problem_info{code="leader_disk_fault",cause="disk_fault",host="h",text="A leader is affected.",first_step="New."}', values: "30x1"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, system: redis, target: a}
            exp_annotations:
              cause: ""
              description: "redis a: The login fails. The problem began 5m 0s ago."
              first_step: "Check the password."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable or return errors."
          - exp_labels: {severity: critical, system: redis, target: a, worsened: outage}
            exp_annotations:
              cause: ""
              description: "redis a: No reply. The problem began 20s ago."
              first_step: "Check the server."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable or return errors."
      - alertname: QuorumwatchDiskFault
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, cause: disk_fault, host: h}
            exp_annotations:
              description: "A leader is affected."
              first_step: "New."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty on a host that runs a leader."
