# Written by deploy/kubernetes/render from dashboards/alerts: change the rules there.
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-clock
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Whose clock is wrong. An offset is always an interval that holds the truth; "proved skewed" and "cannot prove in sync" are
  # different things, and only the first is urgent. The limits are those of the target's profile.
  groups:
    - name: quorumwatch-clock
      rules:
        - alert: QuorumwatchClockSkewed
          expr: quorumwatch_clock_state{state="proved_skewed"} == 1
          for: 10s
          labels: {severity: critical}
          annotations:
            summary: A clock is proved to be wrong by more than its system bears.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} is proved to be further from ours than the limit of
              its profile; quorumwatch_clock_offset_seconds says by how much, give or take its bound.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockSkewed
        - alert: QuorumwatchClocksApart
          expr: quorumwatch_clock_skew_state{state="proved_skewed"} == 1
          for: 10s
          labels: {severity: critical}
          annotations:
            summary: Two members' clocks are proved to be too far apart.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: some two members' clocks are proved to be further apart than the limit.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClocksApart
        - alert: QuorumwatchClockOutlier
          expr: quorumwatch_clock_outlier == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: One member's clock contradicts the majority.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} is proved to be out of step with every majority of
              the members.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockOutlier
        - alert: QuorumwatchOwnClockOutlier
          expr: quorumwatch_clock_own_outlier == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: It is the daemon's own clock that is wrong.
            description: "{{ $labels.system }} {{ $labels.target }}: our own clock is proved to be out of step with every majority of the members."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchOwnClockOutlier
        # Long, and no more than a warning: nothing is known to be wrong.
        - alert: QuorumwatchClockUnproved
          expr: quorumwatch_clock_state{state="cannot_prove"} == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A clock could not be proved to be right for a quarter of an hour.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: what is known of the clock of {{ $labels.member }} neither proves it wrong nor right:
              its bound is wider than the limit.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnproved
        - alert: QuorumwatchClockStepped
          expr: increase(quorumwatch_clock_steps_total[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary: A member's clock was set.
            description: "{{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} was set {{ $labels.direction }} within 10 minutes."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockStepped
        # Not what only the kernel denies: chronyd without rtcsync never tells it. Nor STAMP, where 0 also means that nobody knows.
        - alert: QuorumwatchClockUnsynchronised
          expr: quorumwatch_clock_synchronised{source!="stamp"} == 0 unless ignoring (source) quorumwatch_clock_synchronised == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A clock says itself that it is not synchronised.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} says by its {{ $labels.source }} that nothing has kept its clock
              right for a quarter of an hour.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnsynchronised
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-consumers
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # How far consumers are behind, and why. The status is judged over a window of time, so none of
  # these fires while consumers are merely idle.
  # `instance`, `node` and `pod` are taken away: whichever daemon asks the target (placement: one_node), the alert is the same.
  groups:
    - name: quorumwatch-consumers
      rules:
        - alert: QuorumwatchConsumerStopped
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="stopped"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: A consumer group has messages to read and no living member.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: nobody{{ with $labels.consumer_group }} of {{ . }}{{ end }} reads {{ $labels.topic }}, which has
              messages {{ if $labels.consumer_group }}for it{{ else }}and no consumer{{ end }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
        # A group that was deleted on purpose looks the same: a warning, and for an hour only.
        - alert: QuorumwatchConsumerForgotten
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="forgotten"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: The place of a consumer group was forgotten while messages waited.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: how far {{ $labels.consumer_group }} had read {{ $labels.topic }} is not known any more,
              and messages waited for it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
        - alert: QuorumwatchConsumerStalled
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="stalled"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: A consumer group lives and does not move.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ with $labels.consumer_group }}{{ . }} has living members and has committed{{ else }}consumers
              are there and have acknowledged{{ end }} nothing on {{ $labels.topic }} for minutes while messages wait.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
        - alert: QuorumwatchConsumerBlocked
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="blocked"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: An open transaction holds back what consumers may read.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.consumer_group }} has read all of {{ $labels.topic }} that is committed; an
              open transaction holds back the rest.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
        - alert: QuorumwatchConsumerSlow
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="slow"}) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A consumer group falls further and further behind.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} reads {{ $labels.topic }} more slowly than it is
              written, for 10 minutes now.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
        # A job that is no member commits with its checkpoints: while it keeps their pace, the lag of its commits is none.
        - alert: QuorumwatchConsumerLagging
          expr: >-
            max without (instance, node, pod) (quorumwatch_consumer_lag_seconds) > 600
            unless on (system, target, consumer_group, topic) (quorumwatch_consumer_status{status="ok"} == 1
            and on (system, target, consumer_group) quorumwatch_consumer_members{topic=""} == 0)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The oldest unread message is more than 10 minutes old.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ or $labels.consumer_group "the consumer" }} is {{ $value | humanizeDuration }} behind on
              {{ $labels.topic }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
        # Not for groups that lag on purpose and that retention never reaches: the series is absent then.
        - alert: QuorumwatchRetentionOvertakes
          expr: min without (instance, node, pod) (quorumwatch_consumer_retention_seconds) < 3600 and on (system, target, consumer_group, topic) quorumwatch_consumer_lag_messages > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Retention will delete messages that were not read.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in {{ $value | humanizeDuration }} messages of {{ $labels.topic }} may be deleted that
              {{ $labels.consumer_group }} has not read.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
        - alert: QuorumwatchMessagesLost
          expr: max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Messages were deleted before they were read.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: about {{ $value | humanize }} messages of {{ $labels.topic }} were deleted in the last
              15 minutes before {{ $labels.consumer_group }} read them.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
        - alert: QuorumwatchTopicTruncated
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="truncated"}) == 1
          labels: {severity: critical}
          annotations:
            summary: A group has committed beyond the end of the log.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.consumer_group }} has committed more of {{ $labels.topic }} than there is:
              the topic was {{ $labels.status }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated
        - alert: QuorumwatchRebalanceStorm
          expr: max without (instance, node, pod) (increase(quorumwatch_consumer_rebalances_total[15m])) > 10
          labels: {severity: warning}
          annotations:
            summary: A consumer group rebalances all the time.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: about {{ $value | printf "%.0f" }} rebalances of {{ $labels.consumer_group }} in 15
              minutes; unless its members read on meanwhile, nobody reads while one lasts.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

    - name: quorumwatch-kafka
      rules:
        - alert: QuorumwatchPartitionsLeaderless
          expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_leaderless) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Partitions can be neither written nor read.
            description: "kafka {{ $labels.target }}: {{ $value }} partitions have no living leader."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
        - alert: QuorumwatchPartitionsUnderMinIsr
          expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_under_min_isr) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Kafka refuses writes that must be safe.
            description: "kafka {{ $labels.target }}: {{ $value }} partitions have fewer in-sync replicas than min.insync.replicas; writes with acks=all fail."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr
        - alert: QuorumwatchPartitionsUnderReplicated
          expr: max without (instance, node, pod) (quorumwatch_kafka_partitions_under_replicated) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Partitions have too few replicas in sync.
            description: "kafka {{ $labels.target }}: {{ $value }} partitions have fewer in-sync replicas than they should have."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated
        - alert: QuorumwatchCanaryLost
          expr: max without (instance, node, pod) (increase(quorumwatch_kafka_canary_lost_total[15m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Acknowledged messages did not come back.
            description: "kafka {{ $labels.target }}: about {{ $value | humanize }} messages of the canary were acknowledged and never consumed."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost

        # Five minutes are more than an election of partitions or a broker's restart takes.
        - alert: QuorumwatchCanaryFails
          expr: max without (instance, node, pod) (quorumwatch_kafka_canary_up) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The canary can no longer produce or consume.
            description: >-
              kafka {{ $labels.target }}: for more than 5 minutes the daemon's own messages have been refused, or not come back. Other clients may
              fare the same.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-daemon
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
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
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-databases
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Clusters in which no leader speaks for all, and what only MySQL, Cassandra and CockroachDB have.
  groups:
    - name: quorumwatch-databases
      rules:
        # A node that starts is in step within seconds; a split of Mnesia never heals by itself.
        - alert: QuorumwatchMetadataSplit
          expr: max without (instance, node, pod, member) (quorumwatch_rabbitmq_metadata_split) == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: Nodes of RabbitMQ run apart.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              nodes run apart, each side with classic queues and bindings of its own.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMetadataSplit

        # One alert for a cut, which both sides see.
        - alert: QuorumwatchViewsDiffer
          expr: >-
            max without (instance, node, pod, member) (quorumwatch_members_unseen) > 0
            unless on (system, target) quorumwatch_rabbitmq_metadata_split == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Nodes that live take each other for dead.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              a member is cut off from {{ $value }} nodes that live.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer

        # In the eyes of all, and for longer than a restart takes. One that we ask in vain is QuorumwatchMemberUnanswered.
        - alert: QuorumwatchMemberDown
          expr: >-
            min without (instance, node, pod, member) (quorumwatch_members_down) > 0
            unless on (system, target) increase(quorumwatch_probe_members_unanswered_total[2m]) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The cluster misses a node.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $value }} nodes belong to the cluster and are dead.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDown

        # Draining and joining take less. A donor of Galera serves.
        - alert: QuorumwatchMemberNotServing
          expr: min without (instance, node, pod) (quorumwatch_member_serving) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A member answers and does not serve.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} is not serving; the target's page says why.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing

        # Galera takes 5 s to notice a cut, and some more to form a new view.
        - alert: QuorumwatchNoMajority
          expr: max without (instance, node, pod) (quorumwatch_mysql_primary_components) == 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: No part of the cluster has a majority.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              no part of the cluster has a majority, and nothing can be written.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoMajority

        # Members tell different views for a moment at each change.
        - alert: QuorumwatchGroupSplit
          expr: max without (instance, node, pod) (quorumwatch_mysql_primary_components) > 1
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Two parts of a cluster take writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $value }} parts of the cluster say that they have a majority. What one of them accepts will be lost.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit

        # A quarter of the time, for longer than a large transaction explains.
        - alert: QuorumwatchFlowControl
          expr: max without (instance, node, pod, member) (rate(quorumwatch_galera_flow_control_paused_seconds_total[2m])) > 0.25
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A slow node holds Galera back.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              writes wait for a slow node {{ $value | humanizePercentage }} of the time.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFlowControl

        # Between two leaders QuorumwatchSplitBrain tells it.
        - alert: QuorumwatchErrantTransactions
          expr: >-
            max without (instance, node, pod) (quorumwatch_split_brain_diverged_transactions) > 0
            unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: A replica has transactions that its leader has not.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} has {{ $value }} transactions of its own. A fail-over to it spreads them, or stops replication.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions

        # A change spreads within seconds, and drivers wait ten.
        - alert: QuorumwatchSchemaDisagreement
          expr: max without (instance, node, pod) (quorumwatch_cassandra_schema_odd) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: A node of Cassandra has another schema.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              the schema of {{ $labels.member }} is not that of most others.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement

        # One that still streams has a heartbeat.
        - alert: QuorumwatchReplacementFailed
          expr: max without (instance, node, pod, member) (quorumwatch_cassandra_failed_replacements) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The replacement of a node has failed.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              a node began to replace another and fell silent; one copy of its data is missing.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed

        # Each round writes, so a healthy node is never behind for two.
        - alert: QuorumwatchStaleReads
          expr: max without (instance, node, pod) (quorumwatch_cassandra_stale_seconds) > 10
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Reads at ONE give old data.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              reads at ONE through {{ $labels.member }} miss what was written {{ $value | humanizeDuration }} ago.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleReads

        # A lease moves within ten seconds.
        - alert: QuorumwatchRangesUnavailable
          expr: max without (instance, node, pod, member) (quorumwatch_cockroachdb_unavailable_ranges) > 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: Ranges of CockroachDB are not served.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              at least {{ $value }} ranges have no quorum or no leaseholder.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable

        # The warning limit of its clock profile, by the node's own finer measurement. A live migration passes sooner.
        - alert: QuorumwatchClockNearMaxOffset
          expr: max without (instance, node, pod) (quorumwatch_cockroachdb_clock_offset_ratio) > 0.4
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: A node of CockroachDB is close to stopping itself.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              the clock of {{ $labels.member }} is off by {{ $value | humanizePercentage }} of the maximum; at 80% it stops itself.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-infrastructure
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # What clusters stand on: Pacemaker, proxies, names, certificates, storage paths. Those about one host keep `instance`.
  groups:
    - name: quorumwatch-infrastructure
      rules:
        # The daemons may be cut off from each other like the nodes. Where they are not, QuorumwatchSplitBrain proves it.
        - alert: QuorumwatchUnfencedTakeover
          expr: >-
            quorumwatch_pacemaker_unfenced_takeover == 1
            unless on (system, target, scope) quorumwatch_split_brain{kind="unfenced"} == 1
          labels: {severity: critical}
          annotations:
            summary: A resource may run on two nodes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} has started {{ $labels.scope }}, which a lost node may still run: fencing is off.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover

        # Fencing has a minute by default. A part without quorum fences nobody.
        - alert: QuorumwatchNodeUnclean
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_unclean_nodes and quorumwatch_pacemaker_quorate == 1) > 0
          for: 90s
          labels: {severity: critical}
          annotations:
            summary: A lost node is not fenced.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $value }} nodes are lost and not fenced; their resources are not started elsewhere.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean

        # Nodes that start one after the other have none for a while. A part that has it goes on: a warning.
        - alert: QuorumwatchPartitionWithoutQuorum
          expr: min without (instance, node, pod) (quorumwatch_pacemaker_quorate) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A node of Pacemaker has no quorum.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} is in a part without quorum, and starts nothing.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum

        # Nobody notices it before the first failure.
        - alert: QuorumwatchFencingUnavailable
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_fencing_ready) == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Pacemaker cannot fence.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              fencing is off, has failed, or none of its devices runs.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable

        # Longer than planned work takes.
        - alert: QuorumwatchMaintenanceForgotten
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_maintenance_nodes) > 0
          for: 4h
          labels: {severity: warning}
          annotations:
            summary: Pacemaker has been in maintenance for hours.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $value }} nodes have been in maintenance for 4 hours; nothing on them is monitored or failed over.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten

        # Not where all servers are disabled or nobody ever came. For one_up, QuorumwatchNoLeader tells it.
        - alert: QuorumwatchBackendDown
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_usable_servers) == 0
            and on (system, target, member, backend) quorumwatch_backend_expected_servers{expect!="one_up"} > 0
          for: 45s
          labels: {severity: critical}
          annotations:
            summary: A backend has no usable server.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.backend }} of {{ $labels.member }} has no usable server.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDown

        # Fewer than half, or with all_up fewer than all; a deployment passes sooner.
        - alert: QuorumwatchBackendDegraded
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_usable_servers > 0) < max without (instance, node, pod, expect) (
            quorumwatch_backend_expected_servers{expect="all_up"} or quorumwatch_backend_expected_servers / 2)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A backend has too few usable servers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.backend }} of {{ $labels.member }} has only {{ $value }} usable servers.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded

        # Sessions even out within minutes after a restart.
        - alert: QuorumwatchBackendUneven
          expr: max without (instance, node, pod) (quorumwatch_backend_imbalance_ratio) >= 2
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: One server of a backend gets far more than its share.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              a server of {{ $labels.backend }} at {{ $labels.member }} has {{ $value | printf "%.0f" }} times the load of the others, by weight.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven

        # The proxy goes on sending to it, so nothing else ends it.
        - alert: QuorumwatchBackendFailing
          expr: max without (instance, node, pod) (quorumwatch_backend_failure_ratio) > 0.5
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: A server passes its checks and fails its requests.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              a server of {{ $labels.backend }} at {{ $labels.member }} is up and fails {{ $value | humanizePercentage }} of its requests.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing

        # The value is what is proved, so no `for`.
        - alert: QuorumwatchDnsBehind
          expr: >-
            max without (instance, node, pod) (quorumwatch_dns_behind_seconds)
            > on (system, target, name) group_left () max by (system, target, name) (quorumwatch_dns_failover_budget_seconds) + 10
          labels: {severity: critical}
          annotations:
            summary: A name still leads to the old address.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} has given an old address for {{ $labels.name }} for {{ $value | humanizeDuration }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind

        # It is told before it matters.
        - alert: QuorumwatchDnsTtlTooLong
          expr: max without (instance, node, pod) (quorumwatch_dns_ttl_seconds > quorumwatch_dns_failover_budget_seconds)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A name may be cached for longer than a fail-over may take.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              an old address of {{ $labels.name }} may be cached for {{ $value | humanizeDuration }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong

        # A tenth of its life, and two days at most: certificates that live for an hour are well.
        - alert: QuorumwatchCertificateExpires
          expr: >-
            min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
            unless on (system, target) quorumwatch_certificate_refused_seconds{reason="expired"} > 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: A certificate is about to end, or has.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              the certificate of {{ $labels.member }} ({{ $labels.part }}) has {{ $value | humanizeDuration }} left.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires

        # By the certificate's own habit, and until the alert above takes over.
        - alert: QuorumwatchCertificateOverdue
          expr: >-
            min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < quorumwatch_certificate_renewal_seconds
            >= clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A certificate should have been renewed by now.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              the certificate of {{ $labels.member }} ({{ $labels.part }}) has {{ $value | humanizeDuration }} left, and is overdue.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue

        # A clock that is behind ends its refusal by itself: only where that is more than 15 minutes away.
        - alert: QuorumwatchCertificateRefused
          expr: max without (instance, node, pod) (quorumwatch_certificate_refused_seconds{reason="expired"} > 0 or quorumwatch_certificate_refused_seconds > 900)
          labels: {severity: critical}
          annotations:
            summary: A member's clock makes it refuse a good certificate.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              by the clock of {{ $labels.member }} a certificate that is good by ours is {{ $labels.reason }}. Its next handshake fails.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused

        # Members are reloaded one after the other.
        - alert: QuorumwatchCertificateNotLoaded
          expr: max without (instance, node, pod) (quorumwatch_certificate_file_newer) == 1
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: A renewed certificate is not served.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.member }} serves an older certificate than its file has: reload or restart it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded

        # Controllers switch within 30 s; until then only standby paths are left.
        - alert: QuorumwatchPathsLost
          expr: quorumwatch_multipath_usable_paths == quorumwatch_multipath_standby_paths
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: A storage device has no path that carries I/O.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.map }} has no active path; its I/O hangs or fails.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsLost

        # A controller's restart passes sooner.
        - alert: QuorumwatchPathsDegraded
          expr: quorumwatch_multipath_usable_paths > 0 < quorumwatch_multipath_expected_paths
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A storage device has lost paths.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.map }} has only {{ $value }} usable paths.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded

        # Three times, and not three paths of one portal at once.
        - alert: QuorumwatchPathsFlap
          expr: >-
            changes(quorumwatch_multipath_path_faults_total[10m]) > 2
            and increase(quorumwatch_multipath_path_faults_total[10m]) > quorumwatch_multipath_expected_paths
          labels: {severity: warning}
          annotations:
            summary: Paths of a storage device fail again and again.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              paths of {{ $labels.map }} have failed {{ $value }} times in 10 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-leadership
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Who leads. Every rule uses what is proven (quorumwatch_split_brain, counted epochs), never sum(is_leader) > 1, which
  # fired in 50 to 64 % of clean fail-overs when it was measured at a poll of 5 s.
  groups:
    - name: quorumwatch-leadership
      rules:
        # Two leaders that both take writes lose data from the first moment on: no `for`.
        - alert: QuorumwatchSplitBrain
          expr: quorumwatch_split_brain{kind="unfenced"} == 1
          labels: {severity: critical}
          annotations:
            summary: Two leaders take writes at the same time.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: two members are proven to lead at the same instant, and nothing keeps the older
              one from taking writes. What one of them accepts will be lost.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain

        # A wiped disk, a restored backup: members of one name, two clusters that may each elect.
        - alert: QuorumwatchClusterIdentitySplit
          expr: quorumwatch_split_brain{kind="identity"} == 1
          labels: {severity: critical}
          annotations:
            summary: Members of one target belong to different clusters.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: members name different cluster identities, so that each side may elect its own
              leader and go its own way.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit

        # A standby can neither elect nor be written to. One that is kept from before an upgrade stays for days, on purpose:
        # a warning, and only when a copy would long have been made anew.
        - alert: QuorumwatchMembersOfAnotherCluster
          expr: quorumwatch_members_of_another_cluster > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: A standby belongs to another cluster than its leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} of its members belong to another cluster, perhaps the one from before an
              upgrade, and get nothing that the leader writes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster

        # A deposed raft leader cannot commit, so this harms nobody but the clients that hang on it. 30 s are 15 times
        # etcd's longest grace (two election time-outs of 1 s).
        - alert: QuorumwatchStaleLeader
          expr: quorumwatch_split_brain{kind="fenced"} == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A deposed leader does not know that it is deposed.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an older leader has claimed to lead beside the newer one for more than 30 s. It
              cannot commit, but clients that stay with it get no answer or an old one.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader

        # The limit is what a fail-over of this cluster, shard or lock takes by design, and 15 s. Older daemons tell none: 45 s
        # suit the slowest of the defaults, Redis Sentinel's 30 s.
        - alert: QuorumwatchNoLeader
          expr: >-
            quorumwatch_leader_absent_seconds > quorumwatch_leader_absent_limit_seconds
            or (quorumwatch_leader_absent_seconds > 45 unless quorumwatch_leader_absent_limit_seconds)
          labels: {severity: critical}
          annotations:
            summary: Nobody leads.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: nobody has been known to lead for {{ $value | humanizeDuration }}; {{ if $labels.scope }}its work is not done{{ else }}writes fail{{ end }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoLeader

        # More than 10 a minute: leadership changes faster than clients can follow.
        - alert: QuorumwatchElectionStorm
          expr: quorumwatch_leader_elections_recent{window="1m"} > 10
          labels: {severity: critical}
          annotations:
            summary: Leadership changes more than ten times a minute.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} elections in the last minute. Look at the round trips and the disks of
              its members before anything else.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm

        # Planned ones (a transfer, a switch-over) do not count; three within a quarter of an hour are no single crash.
        - alert: QuorumwatchUnplannedElections
          expr: sum without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unplanned|failed"}[15m])) > 2.5
          labels: {severity: warning}
          annotations:
            summary: Leaders are lost again and again.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: about {{ $value | printf "%.0f" }} elections in 15 minutes that nobody asked for.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections

        # An epoch never goes backwards but by a restored backup, a wiped disk or another cluster under the same name.
        - alert: QuorumwatchEpochRegression
          expr: increase(quorumwatch_leader_epoch_regressions_total[30m]) > 0
          labels: {severity: critical}
          annotations:
            summary: A member's epoch went backwards.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an epoch went backwards within the last 30 minutes: a restored backup, a wiped disk
              or another cluster.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression

        - alert: QuorumwatchQuorumLost
          expr: quorumwatch_quorum_failures_tolerated < 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Too few voters can act together.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: fewer voters are alive and reach each other than a majority needs. Nothing can be
              committed, and no Sentinel can fail over.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost

        # A single voter tolerates nothing by design, and so do two; the alert is for clusters that could tolerate more.
        - alert: QuorumwatchQuorumAtRisk
          expr: quorumwatch_quorum_failures_tolerated == 0 and quorumwatch_quorum_members > 2
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The next failure stops the cluster.
            description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: no further voter may fail, for more than 5 minutes now."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk

        - alert: QuorumwatchLeaderViewsDisagree
          expr: quorumwatch_leader_views > 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Members do not agree on who leads.
            description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: members name {{ $value }} different leaders in the newest epoch."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree

        # CKQUORUM of every Sentinel that answers, or all of them in tilt, which ends by itself after 30 s. Where too few can
        # act together QuorumwatchQuorumLost tells it: one fault is one page.
        - alert: QuorumwatchNoFailOver
          expr: >-
            (max without (member) (quorumwatch_sentinel_quorum_reachable) == 0
            or min without (member) (quorumwatch_sentinel_tilt) == 1)
            unless on (system, target) quorumwatch_quorum_failures_tolerated < 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: No Sentinel can fail over.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no Sentinel reaches enough others, or all are in tilt. The primary may be well, but
              nobody will replace it when it fails.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver

        # etcd raises it itself and takes no writes until somebody acts: no `for`.
        - alert: QuorumwatchAlarmActive
          expr: max without (member) (quorumwatch_alarm_active) == 1
          labels: {severity: critical}
          annotations:
            summary: The cluster has raised an alarm and refuses writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the alarm {{ $labels.alarm }} is active. NOSPACE: the database has reached its quota;
              CORRUPT: members hold different data. Nothing can be written until it is disarmed.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive

        # Slots count from when their master is suspected. A replica takes over within seconds of that, and tries again after a minute.
        - alert: QuorumwatchSlotsUnserved
          expr: quorumwatch_slots_unserved > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Slots of a Redis Cluster have no master.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} of 16384 slots have no living master; their keys can be neither read nor written.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved

        # Gossip spreads news within seconds, and Consul's agents exchange all they know every 30 s: this is four times that.
        - alert: QuorumwatchGossipViewsDiffer
          expr: max without (member) (quorumwatch_gossip_disputed_members) > 0
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Servers do not agree on which nodes live.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} nodes are alive for one server and not for another. Their services
              may not be found, and their locks are lost.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer

        # The signal has waited for the lock's time-to-live already, unless two lead: no `for`.
        - alert: QuorumwatchLeaderWithoutLock
          expr: quorumwatch_leader_without_lock == 1
          labels: {severity: critical}
          annotations:
            summary: An instance leads without its lock.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} says that it leads and does not hold {{ $labels.scope }}.
              Stop it: its work may be done twice.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock

        # Only where a target names `progress`, whose reference asks for a value that moves within 5 minutes.
        - alert: QuorumwatchLeaderStalled
          expr: quorumwatch_leader_stalled_seconds > 300
          labels: {severity: critical}
          annotations:
            summary: A leader does no work.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} says that it leads, and
              its progress has stood still for {{ $value | humanizeDuration }}.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled

        # More than 5 %, and three at least: of 30 attempts, an election of the store may cost one or two.
        - alert: QuorumwatchLockCanaryFails
          expr: >-
            increase(quorumwatch_lock_canary_failures_total[15m]) / increase(quorumwatch_lock_canary_attempts_total[15m]) > 0.05
            and increase(quorumwatch_lock_canary_failures_total[15m]) > 2.5
          labels: {severity: warning}
          annotations:
            summary: Locks cannot be taken in time.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the attempts to take and give back a lock failed
              in the last 15 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-queues
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # What only queues have, and events in their order. The alerts of consumers.rules.yml hold for queues too.
  groups:
    - name: quorumwatch-queues
      rules:
        # The signal has seen five deliveries already.
        - alert: QuorumwatchConsumerPoisoned
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="poison"}) == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A message is handed out again and again.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              a message of {{ $labels.topic }} is handed out{{ with $labels.consumer_group }} to {{ . }}{{ end }} again and again, and never done.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned

        # One bad message is what the queue is for; new ones in each quarter of an hour are a fault.
        - alert: QuorumwatchDeadLettersPileUp
          expr: max without (instance, node, pod, state) (delta(quorumwatch_consumer_dead_letters{state="parked"}[15m])) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: Dead letters keep coming.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $labels.topic }} has grown for half an hour, by about {{ $value | printf "%.0f" }} messages in the last 15 minutes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp

        # They are on their way for a moment, and tried again every three minutes.
        - alert: QuorumwatchDeadLettersStuck
          expr: max without (instance, node, pod, state) (quorumwatch_consumer_dead_letters{state="undeliverable"}) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Dead letters cannot be delivered.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ $value }} dead letters stay in {{ $labels.topic }}, since no queue takes them.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck

        # Duplicates are no alert: delivery at least once makes them by design.
        - alert: QuorumwatchEventsMissing
          expr: max without (instance, node, pod) (increase(quorumwatch_events_missing_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events are missing from their stream.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              in the last 15 minutes events of {{ $labels.topic }} never came. The target's page has the first offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing

        # Only where a target names a `sequence`, and so says that the order matters.
        - alert: QuorumwatchEventsOutOfOrder
          expr: max without (instance, node, pod) (increase(quorumwatch_events_out_of_order_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events arrive out of their order.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              in the last 15 minutes events of {{ $labels.topic }} came after a later one of their stream. The target's page has the first offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder

        # Nobody else tells: to a consumer it looks like a duplicate.
        - alert: QuorumwatchEventIdCollisions
          expr: max without (instance, node, pod) (increase(quorumwatch_events_id_collisions_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Different events have the same id.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              in the last 15 minutes events of {{ $labels.topic }} had the id of another. The target's page has the first offset.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-replication
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # How far replicas are behind. Lag in seconds comes from our own history of the leader's positions, so that it needs no
  # foreign clock, is 0 while nothing is written and grows while a replica is cut off.
  # `instance`, `node` and `pod` are taken away: whichever daemon asks the target (placement: one_node), the alert is the same.
  groups:
    - name: quorumwatch-replication
      rules:
        - alert: QuorumwatchReplicationLinkDown
          expr: min without (instance, node, pod) (quorumwatch_replication_link_up) == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: A replica has lost its leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} receives nothing from its leader for more than a minute. A
              fail-over to it would lose what was written since.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

        # 30 s of writes are what most teams accept to lose at most; the second step is where catching up takes long.
        - alert: QuorumwatchReplicationLag
          expr: max without (instance, node, pod) (quorumwatch_replication_lag_seconds) > 30
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: A replica is more than 30 s behind.
            description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is {{ $value | humanizeDuration }} behind its leader."
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
        - alert: QuorumwatchReplicationLagLong
          expr: max without (instance, node, pod) (quorumwatch_replication_lag_seconds) > 600
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: A replica is more than 10 minutes behind.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is {{ $value | humanizeDuration }} behind its leader; it may
              need to be built anew.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong

        - alert: QuorumwatchDivergedWrites
          expr: max without (instance, node, pod) (quorumwatch_split_brain_diverged_bytes) > 0
          labels: {severity: critical}
          annotations:
            summary: A deposed leader holds writes that its successor has not.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value | humanize1024 }}B were written by the older of two leaders only. They are
              lost once it follows the newer one: save them first.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

        # PostgreSQL only. Commits that nobody waits for (synchronous_commit=local) do not hang, however few standbys are there.
        - alert: QuorumwatchCommitsHang
          expr: max without (instance, node, pod) (quorumwatch_postgres_commits_hanging) > 0
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Commits wait for synchronous standbys in vain.
            description: >-
              postgres {{ $labels.target }}: {{ $value }} commits of {{ $labels.member }} wait for synchronous standbys that are not there or
              do not answer.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang
        - alert: QuorumwatchSlotLost
          expr: max without (instance, node, pod) (quorumwatch_postgres_slot_lost) == 1
          labels: {severity: critical}
          annotations:
            summary: Log that a replication slot needs is gone.
            description: >-
              postgres {{ $labels.target }}: slot {{ $labels.slot }} of {{ $labels.member }} has lost log that it needs; its receiver must be
              built anew.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotLost
        # Only what pg_monitor cures: some hosted services grant the other parts to nobody. 15 minutes are enough to set a role up.
        - alert: QuorumwatchReplicationHidden
          expr: max without (instance, node, pod, member, part) (quorumwatch_postgres_hidden{part=~"receiver|senders"}) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: The monitor's role may not see replication.
            description: >-
              postgres {{ $labels.target }}: the monitor's role lacks pg_monitor, so broken links and commits that hang may go unnoticed.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
        # An unused slot keeps log until the disk is full; 10 GiB is past any restart.
        - alert: QuorumwatchSlotHoldsLog
          expr: max without (instance, node, pod) (quorumwatch_postgres_slot_retained_bytes) > 10737418240 and on (system, target, member, slot) quorumwatch_postgres_slot_active == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A replication slot that nobody uses keeps log.
            description: >-
              postgres {{ $labels.target }}: slot {{ $labels.slot }} of {{ $labels.member }} keeps {{ $value | humanize1024 }}B of log, and
              nobody receives from it.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-round-trip
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # How far apart the members are, and what is lost on the way. Loss is called only when it is certain (a sequential test
  # over counted packets), and by whom a round trip is slow: the wire, the peer or we ourselves.
  groups:
    - name: quorumwatch-round-trip
      rules:
        - alert: QuorumwatchPacketLoss
          expr: quorumwatch_rtt_loss_confirmed{direction="any"} == 1
          labels: {severity: warning}
          annotations:
            summary: Packets to a member are lost.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: it is certain that about one packet in a hundred or more is lost on the way to
              {{ $labels.member }} or back ({{ $labels.method }}); quorumwatch_rtt_loss_direction_ratio says which way.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss
        # A member that no longer answers at all is a matter of its own target; this is for a path that swallows most.
        - alert: QuorumwatchHeavyPacketLoss
          expr: quorumwatch_rtt_loss_ratio > 0.2 and on (system, target, member, method) quorumwatch_rtt_loss_samples >= 100
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: More than a fifth of the packets to a member are lost.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the packets to {{ $labels.member }} are lost
              ({{ $labels.method }}, of 100 and more in the last minute).
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss
        # etcd's own rule: the election time-out is at least ten round trips. 1.5 leaves time
        # to act before the first flap.
        - alert: QuorumwatchElectionMarginLow
          expr: quorumwatch_election_timeout_margin_ratio < 1.5
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Round trips come close to the election time-out.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the election time-out is only {{ $value | printf "%.1f" }} times ten round trips to
              {{ $labels.member }}. Below 1 elections are to be expected without any failure.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionMarginLow
        - alert: QuorumwatchHeartbeatMarginLow
          expr: quorumwatch_heartbeat_margin_ratio < 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: A round trip takes longer than a heartbeat.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: one round trip in a hundred to {{ $labels.member }} takes longer than the heartbeat
              interval.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeartbeatMarginLow
        - alert: QuorumwatchRoundTripSlow
          expr: quorumwatch_rtt_slow{part!="self"} == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The way to a member takes longer than it did.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 5 minutes {{ $labels.member }} has been slower than at its best within the hour,
              and what is slow is the {{ $labels.part }} ({{ $labels.method }}).
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow
        - alert: QuorumwatchMethodDegraded
          expr: quorumwatch_rtt_method_degraded == 1
          for: 15m
          labels: {severity: info}
          annotations:
            summary: Round trips are measured by a poorer method than was asked for.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} is measured by {{ $labels.method }}, as nothing better can be had;
              the log says which setting would allow more.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMethodDegraded
        # 1 % of segments sent again is where throughput of a TCP connection breaks down; 100 segments are no chance.
        - alert: QuorumwatchTcpRetransmits
          expr: >-
            rate(quorumwatch_tcp_retransmits_total[5m]) / rate(quorumwatch_tcp_segments_sent_total[5m]) > 0.01
            and rate(quorumwatch_tcp_retransmits_total[5m]) > 0.3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: TCP sends much again to a peer.
            description: >-
              {{ $value | humanizePercentage }} of the segments to {{ $labels.peer }} ({{ $labels.port_class }}) are sent again, for 5 minutes
              now.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTcpRetransmits
