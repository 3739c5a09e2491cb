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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: loop lag (warning)"}
            exp_annotations:
              description: "The daemon on broken is starved of CPU time, so its round-trip times and timeouts are inaccurate. In the last 5 minutes, 1% of its work was delayed by 990ms or more."
              first_step: "Check the CPU limit of the daemon and the load of its host. Give the daemon one core, or probe less often."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: memory near limit (warning)"}
            exp_annotations:
              description: "The daemon on broken uses 70% of its memory limit, without reclaimable cache. An outage of many targets can add half to the daemon's memory, and the kernel would then kill it."
              first_step: "Raise the daemon's memory limit to twice the memory in use."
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
          - exp_labels: {severity: "warning", system: "etcd", target: "broken", fault: "quorumwatch: rounds missed (warning)"}
            exp_annotations:
              description: "etcd broken: quorumwatch skipped about 15 probe rounds in the last 15 minutes, so it may detect a fault late. The previous probe round was still running, or the daemon was delayed."
              first_step: "If many targets are affected, check the daemon's CPU limit. Otherwise increase this target's `interval`, or lower its `timeout`."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed"
              summary: "quorumwatch skipped probe rounds of a target."
          - exp_labels: {severity: "warning", system: "etcd", target: "owned", team: "a", fault: "quorumwatch: rounds missed (warning)"}
            exp_annotations:
              description: "etcd owned: quorumwatch skipped about 15 probe rounds in the last 15 minutes, so it may detect a fault late. The previous probe round was still running, or the daemon was delayed. The daemon on n1 skipped the most."
              first_step: "If many targets are affected, check the daemon's CPU limit. Otherwise increase this target's `interval`, or lower its `timeout`."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: config not loaded (warning)"}
            exp_annotations:
              description: "The daemon on broken could not load the configuration on disk. The previous configuration is still active, and a restart will fail. The log shows the error."
              first_step: "Fix the file, check it with `quorumwatch check`, and reload the daemon. Do not restart the daemon until the check passes."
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
          - exp_labels: {severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: the discovery of members is failing. A DNS name does not resolve. The account lacks permission to read Pods or EndpointSlices. Known members are still probed, but new members are not discovered."
              first_step: "Read the error in the daemon's log, and repair the file, the DNS name or the access to Kubernetes that it names."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: task failed (warning)"}
            exp_annotations: &failed
              description: "The daemon on broken had an internal error, was killed or went down with its host. It monitored nothing while it was down."
              first_step: "Read the daemon's last log lines before the restart, and check the kernel log for an out-of-memory kill."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed"
              summary: "quorumwatch crashed or was killed, and has restarted."
          - exp_labels: {instance: "restarted", severity: "warning", fault: "quorumwatch: task failed (warning)"}
            exp_annotations:
              description: "The daemon on restarted had an internal error, was killed or went down with its host, and restarted within the last 4 minutes. It monitored nothing while it was down."
              first_step: "Read the daemon's last log lines before the restart, and check the kernel log for an out-of-memory kill."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: series dropped (warning)"}
            exp_annotations:
              description: "The daemon on broken has reached its series limit, and dropped about 7 samples in the last 15 minutes. Dashboards lack some series of the largest targets, but outages still page."
              first_step: "Select fewer consumer groups, topics or queues in the largest targets, or split the targets between two daemons."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "clock fault (warning)"}
            exp_annotations:
              description: "The clock of broken was stepped in the last 15 minutes. Timestamps in logs and alerts have shifted. Measurements of lag and round-trip time are not affected."
              first_step: "Check that the clock is now correct, for example with `chronyc tracking`. If it keeps jumping, check that only one time service runs."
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
          - exp_labels: {alertmanager: "http://a", instance: "single", severity: "critical", fault: "quorumwatch: notifications fail"}
            exp_annotations:
              description: "The daemon on single has alerts that it cannot deliver. http://a has been unreachable or has rejected them for more than 1 minute, and no other Alertmanager accepts all of them."
              first_step: "Check whether http://a is running and reachable from single, and read the delivery error in the daemon's log. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://a", instance: "both", severity: "critical", fault: "quorumwatch: notifications fail"}
            exp_annotations:
              description: "The daemon on both has alerts that it cannot deliver. http://a has been unreachable or has rejected them for more than 1 minute, and no other Alertmanager accepts all of them."
              first_step: "Check whether http://a is running and reachable from both, and read the delivery error in the daemon's log. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://b", instance: "both", severity: "critical", fault: "quorumwatch: notifications fail"}
            exp_annotations:
              description: "The daemon on both has alerts that it cannot deliver. http://b has been unreachable or has rejected them for more than 1 minute, and no other Alertmanager accepts all of them."
              first_step: "Check whether http://b is running and reachable from both, and read the delivery error in the daemon's log. Until delivery works, watch the status page for firing alerts."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to any Alertmanager."
          - exp_labels: {alertmanager: "http://a", instance: "one", severity: "warning", fault: "quorumwatch: notifications fail (warning)"}
            exp_annotations:
              description: "http://a has not accepted some alerts of the daemon on one for more than 1 minute. Another Alertmanager of this daemon is not failing."
              first_step: "Check whether http://a is running, and read the delivery error in the daemon's log."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "quorumwatch cannot deliver alerts to one of its Alertmanagers."
      - alertname: QuorumwatchNotificationsFail
        eval_time: 7m
        exp_alerts:
          - exp_labels: {alertmanager: "http://a", instance: "both", severity: "warning", fault: "quorumwatch: notifications fail (warning)"}
            exp_annotations:
              description: "http://a has not accepted some alerts of the daemon on both for more than 1 minute. Another Alertmanager of this daemon is not failing."
              first_step: "Check whether http://a is running, and read the delivery error in the daemon's log."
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
          - exp_labels: {rule_group: "broken", severity: "warning", fault: "quorumwatch: rule fails (warning)"}
            exp_annotations:
              description: "Rules in the group \"broken\" failed to evaluate in the last 5 minutes. While a rule fails, its alerts can neither fire nor resolve."
              first_step: "Read the rule's error at /api/v1/rules of the daemon, and fix or remove the rule."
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
          - exp_labels: {instance: "broken", severity: "warning", fault: "quorumwatch: alert state not saved (warning)"}
            exp_annotations:
              description: "The daemon on broken cannot save its alert state. Alerts are still delivered, but a restart would lose how long they have been pending."
              first_step: "Check the free space and the permissions of the directory in --storage.path. Avoid a restart until the state is saved again."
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
          - exp_labels: {severity: "warning", system: "kafka", target: "broken", fault: "kafka broken: warnings"}
            exp_annotations:
              description: "kafka broken: 2 daemons that take precedence for this target do not respond, so this daemon probes the target. If the cause is a network partition, the target is probed twice."
              first_step: "Find the silent daemons on the status page, and start them. If a host is gone for good, remove it from `placement.peers`."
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
          - exp_labels: {severity: "warning", system: "nodes", target: "mesh", member: "node3", host: "node3", fault: "nodes mesh: warnings"}
            exp_annotations:
              description: "nodes mesh: the quorumwatch daemon on node3 is probably not running, so that node's clock and disks are not monitored. The node is reachable, but its STAMP reflector does not reply."
              first_step: "Check whether the daemon on node3 is running, and whether its UDP port is open."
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
          - exp_labels: {severity: critical, system: redis, target: a, fault: "redis a: outage"}
            exp_annotations:
              cause: ""
              description: "redis a: The login fails."
              first_step: "Check the password."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable or return errors."
          - exp_labels: {severity: critical, system: redis, target: a, worsened: outage, fault: "redis a: outage (worsened: outage)"}
            exp_annotations:
              cause: ""
              description: "redis a: No reply."
              first_step: "Check the server."
              members: ""
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "All members of the target are unreachable or return errors."
      - alertname: QuorumwatchDiskFault
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, cause: disk_fault, host: h, fault: "host h: disk fault"}
            exp_annotations:
              description: "A leader is affected."
              first_step: "New."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty on a host that runs a leader."
