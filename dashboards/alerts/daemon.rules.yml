# The daemon itself: a monitor that fails in silence is worse than none.
groups:
  - name: quorumwatch-daemon
    rules:
      # Whichever daemon asks the target, the alert is the same (placement: one_node).
      - alert: QuorumwatchTargetDown
        expr: min without (instance, node, pod) (quorumwatch_probe_success) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Nobody of a target answers.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no member could be asked for more than a minute. Its other alerts say nothing until
            one answers.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTargetDown
      # A quarter of the rounds, whatever the interval: one member that fails in half of them is told as well. A target of which
      # nobody answers is QuorumwatchTargetDown's, but not one whose rounds fail now and then. An outage that is over stays in the
      # window for 5 minutes, and must not fire then.
      - alert: QuorumwatchMemberUnanswered
        expr: >-
          max without (instance, node, pod) (
          sum without (reason) (increase(quorumwatch_probe_members_unanswered_total[5m]))
          / increase(quorumwatch_probe_rounds_total[5m])) > 0.25
          unless on (system, target) max_over_time(quorumwatch_probe_success[5m]) == 0
          unless on (system, target) sum by (system, target) (increase(quorumwatch_probe_members_unanswered_total[2m])) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member of a target does not answer.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value | printf "%.1f" }} members a round could not be asked, for more than 5 minutes;
            /api/v1/targets says why.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered
      # The loop's own promise is 5 ms; 100 ms make round trips and time-outs untrue.
      - alert: QuorumwatchLoopLag
        expr: histogram_quantile(0.99, rate(quorumwatch_event_loop_lag_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The daemon is short of CPU.
          description: "{{ $value | humanizeDuration }} pass until the daemon's loop gets its turn (99th percentile): its measurements are late."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLoopLag
      - alert: QuorumwatchRoundsMissed
        expr: sum by (system, target) (increase(quorumwatch_probe_rounds_missed_total[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: Rounds of a target were left out.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: about {{ $value | printf "%.0f" }} rounds were left out in 15 minutes, because the one
            before had not ended or the daemon was late.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed
      - alert: QuorumwatchConfigNotLoaded
        expr: quorumwatch_config_last_reload_successful == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The configuration on disk is not the one that runs.
          description: The last reload failed; the old configuration runs on, and a restart will fail. The log says why.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded
      # Two looks at a file, or a few at a name, may meet somebody who is just replacing it.
      - alert: QuorumwatchMembersNotFound
        expr: quorumwatch_members_discovery_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The list of a target's members cannot be brought up to date.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a file or a name that its members are found by gives nothing new. Those that are known are
            asked; one that is new is not. The log says why.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersNotFound
      # It stops after the failure of a task, so that mostly the next one tells it, for an hour.
      - alert: QuorumwatchTaskFailed
        expr: >-
          increase(quorumwatch_coroutine_failures_total[15m]) > 0
          or quorumwatch_started_after_failure == 1 and time() - process_start_time_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: The daemon failed, and was started again.
          description: It ended by a fault of its own, or was killed. While it was down nobody watched; the end of its log before that says why.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed
      - alert: QuorumwatchSeriesDropped
        expr: increase(quorumwatch_series_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The daemon left series out because there were too many.
          description: "About {{ $value | humanize }} samples were left out in 15 minutes."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped
      - alert: QuorumwatchWallClockJumped
        expr: increase(quorumwatch_wall_clock_jumps_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The wall clock of the daemon's own machine was set.
          description: Times in logs and alerts changed; durations, lags and round trips did not, as they are measured by another clock.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped
      - alert: QuorumwatchNotificationsFail
        expr: rate(quorumwatch_notifications_errors_total[5m]) > 0 and on (alertmanager) quorumwatch_notifications_queue_length > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: An Alertmanager does not take alerts.
          description: "{{ $labels.alertmanager }} has not acknowledged what it was sent for more than a minute. Others are told as ever."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
      - alert: QuorumwatchRuleFails
        expr: increase(quorumwatch_rule_evaluation_failures_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A rule cannot be evaluated.
          description: "Rules of {{ $labels.rule_group }} fail, so that their alerts neither begin nor end; /api/v1/rules says why."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRuleFails
      - alert: QuorumwatchAlertStateNotSaved
        expr: increase(quorumwatch_alert_state_save_errors_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The state of alerts cannot be saved.
          description: Alerts go out all the same, but a restart would forget how long they have been pending. Look at the disk under --storage.path.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved
      - alert: QuorumwatchPeersSilent
        expr: quorumwatch_placement_silent_peers > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Daemons do not answer each other.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} of the daemons that come first for it do not answer this one. They are gone,
            or cut off and ask it, too; the status page names them.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent
