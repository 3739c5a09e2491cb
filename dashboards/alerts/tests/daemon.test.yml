# Each alert: it fires for what is broken, not for what is fine, and not for what is unknown (a series that ended).
rule_files: [../daemon.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchTargetDown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_probe_success{system="etcd",target="broken"}', values: "0x10"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="fine"}', values: "1x10"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchTargetDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: no member could be asked for more than a minute. Its other alerts say nothing until one answers."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTargetDown"
              summary: "Nobody of a target answers."
  - name: QuorumwatchMemberUnanswered
    interval: 1m
    input_series:
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="broken",reason="timeout"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="broken"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="half of the time",reason="timeout"}', values: "0+6x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="half of the time"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="half of the time"}', values: "0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="once a minute",reason="timeout"}', values: "0+1x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="once a minute"}', values: "0+1x20"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="once a minute"}', values: "1x20"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="fine",reason="timeout"}', values: "0x5 1x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="fine"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="restarted",reason="timeout"}', values: "0x3 24x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="restarted"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="unknown",reason="timeout"}', values: "0 stale"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="unknown"}', values: "0 stale"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="down",reason="timeout"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="down"}', values: "0+12x20"}
      - {series: 'quorumwatch_probe_success{system="etcd",target="down"}', values: "0x20"}
    alert_rule_test:
      - {alertname: QuorumwatchMemberUnanswered, eval_time: 4m, exp_alerts: []}
      - alertname: QuorumwatchMemberUnanswered
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: 1.0 members a round could not be asked, for more than 5 minutes; /api/v1/targets says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered"
              summary: "A member of a target does not answer."
          - exp_labels: {severity: "warning", system: "etcd", target: "half of the time"}
            exp_annotations:
              description: "etcd half of the time: 0.5 members a round could not be asked, for more than 5 minutes; /api/v1/targets says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered"
              summary: "A member of a target does not answer."
          - exp_labels: {severity: "warning", system: "etcd", target: "once a minute"}
            exp_annotations:
              description: "etcd once a minute: 1.0 members a round could not be asked, for more than 5 minutes; /api/v1/targets says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered"
              summary: "A member of a target does not answer."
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
              description: "989.2ms pass until the daemon's loop gets its turn (99th percentile): its measurements are late."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLoopLag"
              summary: "The daemon is short of CPU."
  - name: QuorumwatchRoundsMissed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="broken"}', values: "0+1x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="fine"}', values: "0x5 1x20"}
      - {series: 'quorumwatch_probe_rounds_missed_total{system="etcd",target="unknown"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchRoundsMissed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: about 15 rounds were left out in 15 minutes, because the one before had not ended or the daemon was late."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed"
              summary: "Rounds of a target were left out."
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
              description: "The last reload failed; the old configuration runs on, and a restart will fail. The log says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded"
              summary: "The configuration on disk is not the one that runs."
  - name: QuorumwatchMembersNotFound
    interval: 1m
    input_series:
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="fine"}', values: "1 1 1 0x20"}
      - {series: 'quorumwatch_members_discovery_failed{system="etcd",target="unknown"}', values: "1 stale"}
    alert_rule_test:
      - {alertname: QuorumwatchMembersNotFound, eval_time: 4m, exp_alerts: []}
      - alertname: QuorumwatchMembersNotFound
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "etcd", target: "broken"}
            exp_annotations:
              description: "etcd broken: a file or a name that its members are found by gives nothing new. Those that are known are asked; one that is new is not. The log says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMembersNotFound"
              summary: "The list of a target's members cannot be brought up to date."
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
              description: "It ended by a fault of its own, or was killed. While it was down nobody watched; the end of its log before that says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed"
              summary: "The daemon failed, and was started again."
          - {exp_labels: {instance: "restarted", severity: "warning"}, exp_annotations: *failed}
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
              description: "About 7 samples were left out in 15 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped"
              summary: "The daemon left series out because there were too many."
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
              description: "Times in logs and alerts changed; durations, lags and round trips did not, as they are measured by another clock."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped"
              summary: "The wall clock of the daemon's own machine was set."
  - name: QuorumwatchNotificationsFail
    interval: 1m
    input_series:
      - {series: 'quorumwatch_notifications_errors_total{alertmanager="http://broken"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_errors_total{alertmanager="http://fine"}', values: "0+5x10"}
      - {series: 'quorumwatch_notifications_queue_length{alertmanager="http://broken"}', values: "3x10"}
      - {series: 'quorumwatch_notifications_queue_length{alertmanager="http://fine"}', values: "0x10"}
    alert_rule_test:
      - alertname: QuorumwatchNotificationsFail
        eval_time: 5m
        exp_alerts:
          - exp_labels: {alertmanager: "http://broken", severity: "critical"}
            exp_annotations:
              description: "http://broken has not acknowledged what it was sent for more than a minute. Others are told as ever."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail"
              summary: "An Alertmanager does not take alerts."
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
              description: "Rules of broken fail, so that their alerts neither begin nor end; /api/v1/rules says why."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRuleFails"
              summary: "A rule cannot be evaluated."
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
              description: "Alerts go out all the same, but a restart would forget how long they have been pending. Look at the disk under --storage.path."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved"
              summary: "The state of alerts cannot be saved."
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
              description: "kafka broken: 2 of the daemons that come first for it do not answer this one. They are gone, or cut off and ask it, too; the status page names them."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent"
              summary: "Daemons do not answer each other."
  - name: QuorumwatchMemberUnanswered does not fire after all are back
    interval: 10s
    input_series:
      - {series: 'quorumwatch_probe_rounds_total{system="etcd",target="back"}', values: "0+1x80"}
      - {series: 'quorumwatch_probe_members_unanswered_total{system="etcd",target="back",reason="refused"}', values: "0x29 0+3x13 39x40"}
    alert_rule_test:
      - {alertname: QuorumwatchMemberUnanswered, eval_time: 11m, exp_alerts: []}
