# Written by deploy/kubernetes/render from dashboards/alerts: change the rules there.
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-clock
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Clock skew. An offset is always an interval that contains the true value. "Proven skewed" and "cannot be proven in sync" are different
  # states, and only the first can page. The target's `clock_profile` has the warning threshold and the critical threshold.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-clock
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:clock_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:clock_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:clock_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:clock_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchHostClockSkewed
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:clock_problem{code="clock_skewed"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A host's clock disagrees with the majority of hosts.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='clock_skewed',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='clock_skewed',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='clock_skewed',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostClockSkewed
        # This rule belongs to the folding rules of daemon.rules.yml. It folds QuorumwatchCertificateRefused.
        - record: quorumwatch:folded:critical
          expr: >-
            quorumwatch_cause_symptom_seconds{kind="clock"}
            and on (cause, host, peer) quorumwatch_problem_info{severity="critical", target=""}
          labels: {kind: clock}
        # quorumwatch_clock_offset_seconds exceeds the critical threshold of `clock_profile`, or 5 minutes if it has none.
        - alert: QuorumwatchClockSkewed
          expr: max without (code) (quorumwatch:scraped:clock_problem{code="member_clock_skewed"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Clock offset exceeds the system's tolerance.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='member_clock_skewed',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='member_clock_skewed',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_clock_skewed',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockSkewed
        # quorumwatch_clock_skew_seconds exceeds the same threshold of `clock_profile`.
        - alert: QuorumwatchClocksApart
          expr: max without (code) (quorumwatch:scraped:clock_problem{code="clocks_apart"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Clock skew between two members exceeds the system's tolerance.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='clocks_apart',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:clock_text{code='clocks_apart',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='clocks_apart',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClocksApart
        # quorumwatch_clock_offset_seconds differs from that of most members by more than the warning threshold of `clock_profile`. Without a
        # majority, the reference is the clock of the quorumwatch host or of another member.
        - alert: QuorumwatchClockOutlier
          expr: max without (code) (quorumwatch_problem{code="clock_outlier"}) == 2
          labels: {severity: warning}
          annotations:
            summary: A member's clock offset exceeds the warning threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='clock_outlier',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='clock_outlier',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='clock_outlier',system=%q,target=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockOutlier
        # quorumwatch_clock_offset_seconds of most members exceeds the warning threshold of `clock_profile`, and they agree with each other.
        - alert: QuorumwatchOwnClockOutlier
          expr: max without (code) (quorumwatch_problem{code="own_clock_outlier"}) == 2
          labels: {severity: warning}
          annotations:
            summary: The quorumwatch host's clock disagrees with the majority of members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='own_clock_outlier',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='own_clock_outlier',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='own_clock_outlier',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchOwnClockOutlier
        # A long `for` and only a warning, because nothing is known to be wrong.
        - alert: QuorumwatchClockUnproved
          expr: >-
            quorumwatch_clock_state{state="cannot_prove"} == 1
            unless on (instance, system, target, member) (quorumwatch_mesh_reflector_up == 0 and on (instance) quorumwatch_causes_explain)
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
            unless on (instance, system, target, member) (quorumwatch_member_up == 0
            and on (instance) quorumwatch_causes_explain)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Clock offset has been too uncertain to verify for 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 15 minutes, quorumwatch has been unable to determine whether the clock of {{ $labels.member }}
              is correct, because {{ if printf "quorumwatch_member_up{system=%q,target=%q,member=%q,instance=%q} == 0"
              $labels.system $labels.target $labels.member $labels.instance | query }}the member is unreachable{{ else
              }}the measurement is less precise than the tolerance{{ end }}.
            first_step: >-
              If the member responds, add a more precise source, such as an NTP `clocks` target. Do not change a clock because of this alert.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnproved
        # A step far below the warning threshold does no harm.
        - alert: QuorumwatchClockStepped
          expr: >-
            increase(quorumwatch_clock_steps_total[10m]) > 0
            unless ignoring (direction) (
            max_over_time(quorumwatch_clock_last_step_seconds[10m])
            < ignoring (member, profile, severity) group_left () quorumwatch_clock_limit_seconds{severity="warning"} / 4
            )
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="clock"}
            or max_over_time(quorumwatch:folded:reported{kind="clock"}[10m]))
          # Leaves time to find a skewed host clock as the cause.
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member's clock was stepped (time jump).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock of {{ $labels.member }} was stepped {{ $labels.direction }}
              {{- with printf "quorumwatch_clock_steps_total{system=%q,target=%q,member=%q,direction=%q,instance=%q}" $labels.system $labels.target
              $labels.member $labels.direction $labels.instance
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[10m:15s]))) / 60)" | query }}
              {{- range . }} within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}{{ end }}{{ else }} within the last 10
              minutes{{ end }}. Timestamps from before and after the step are not comparable.
            first_step: >-
              Check that the clock is now correct, and read the log of the host's time service to find out why it was stepped.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockStepped
        # The kernel's flag alone is not enough, because chronyd without rtcsync never sets it. STAMP is excluded because its 0 can also mean
        # unknown.
        - alert: QuorumwatchClockUnsynchronised
          expr: quorumwatch_clock_synchronised{source!="stamp"} == 0 unless ignoring (source) quorumwatch_clock_synchronised == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A member reports that its clock is not synchronised.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ if eq $labels.member "localhost" }}{{ or $labels.node $labels.daemon $externalLabels.daemon $labels.instance "the quorumwatch host" }}{{ else }}{{
              $labels.member }}{{ end }}
              has reported for 15 minutes that its clock is not synchronised, so the clock may drift.
              {{- if eq $labels.source "kernel" }} This is the kernel's status, which chronyd updates only if its configuration has `rtcsync`.
              {{- else }} The source of this status is {{ $labels.source }}.{{ end }}
            first_step: >-
              Check that the host's time service is running and reaches its NTP servers. Starting the service may step the clock.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockUnsynchronised

        # Kept for compatibility: no shipped rule reads these series.
        - record: quorumwatch:scraped:clock_skewed
          expr: >-
            quorumwatch_clock_state{state="proved_skewed"} == 1
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="clock"} or quorumwatch:scraped:clock_skewed
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:clocks_apart
          expr: >-
            quorumwatch_clock_skew_state{state="proved_skewed"} == 1
            unless on (instance, system, target) quorumwatch:folded:critical{kind="clock", member=""} or quorumwatch:scraped:clocks_apart
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-consumers
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Consumer lag and its causes. The status is evaluated over a time window, so none of these alerts fires for consumers that are only idle.
  # `instance`, `node` and `pod` are dropped so that the alert is the same whichever daemon probes the target (placement: one_node).
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-consumers
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:consumer_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:consumer_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:consumer_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:consumer_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        # quorumwatch_consumer_status is "stopped", and the consumer is expected to run (docs/concepts.md#when-a-consumer-pages).
        - alert: QuorumwatchConsumerStopped
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_stopped"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Consumer group has a backlog and no active members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_stopped',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
        # quorumwatch_consumer_status is "stopped", and the consumer is not declared. It may be a leftover or a scheduled job.
        - alert: QuorumwatchConsumerStopped
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_inactive"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Consumer group has a backlog and no active members.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_inactive',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_inactive',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_inactive',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStopped
        # A deliberately deleted group looks the same, so this is a warning and lasts only 1 hour.
        - alert: QuorumwatchConsumerForgotten
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="forgotten"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumer group lost its committed offsets while it had a backlog.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the group "{{ $labels.consumer_group }}" has lost its committed offsets on
              "{{ $labels.topic }}" while it had unconsumed messages. When it starts again, it may skip or repeat messages.
            first_step: >-
              Unless the group was deleted on purpose, keep its application stopped until you have restored its position.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerForgotten
        # quorumwatch_consumer_status is "stalled". `consumer_window` sets the period of that status.
        - alert: QuorumwatchConsumerStalled
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_stalled"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Consumer group is not making progress.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_stalled',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_stalled',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_stalled',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_stalled',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_lag >-
              {{ range printf "ALERTS{alertname=~'QuorumwatchPartitionsLeaderless|QuorumwatchRebalanceStorm',system=%q,target=%q}"
              $labels.system $labels.target | query | sortByLabel "alertname" }}
              {{- if eq .Labels.alertname "QuorumwatchPartitionsLeaderless" }}The cluster has partitions without a leader.
              {{ else if eq .Labels.consumer_group $labels.consumer_group }}The consumer group keeps rebalancing. {{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
        # A consumer that is expected to run has made no progress on a partition for 15 minutes, or for its longer `consumer_window`.
        - alert: QuorumwatchConsumerStalled
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_hung"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Consumer group has a backlog and has made no progress for a long time.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_hung',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_lag
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerStalled
        # quorumwatch_consumer_status is "blocked". `consumer_window` sets the period of that status.
        - alert: QuorumwatchConsumerBlocked
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_blocked"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Consumer group is blocked by an open transaction.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_blocked',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerBlocked
        # quorumwatch_consumer_status is "slow". `consumer_window` sets the period of that status.
        - alert: QuorumwatchConsumerSlow
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_slow"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Consumer lag keeps growing.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_slow',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerSlow
        # quorumwatch_consumer_lag_seconds exceeds `consumer_lag` (10 minutes). The default does not apply to a job that commits at its
        # usual interval.
        - alert: QuorumwatchConsumerLagging
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="consumer_lagging"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Consumer lag exceeds the warning threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_lagging',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_lag
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagging
        # quorumwatch_consumer_lag_seconds exceeds `consumer_lag_critical`. That threshold has no default, because only a team knows
        # which lag is worth a page.
        - alert: QuorumwatchConsumerLagLong
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="consumer_lag_long"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Consumer lag exceeds the critical threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='consumer_lag_long',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_lag
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerLagLong
        # quorumwatch_consumer_retention_seconds is below `retention_margin` (1 hour).
        - alert: QuorumwatchRetentionOvertakes
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:consumer_problem{code="retention_overtakes"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Retention is about to delete unconsumed messages.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:consumer_text{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='retention_overtakes',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
        # The same for a consumer that has not been seen in regular use, such as a leftover group.
        - alert: QuorumwatchRetentionOvertakes
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="retention_near"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Retention is about to delete unconsumed messages.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='retention_near',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRetentionOvertakes
        - alert: QuorumwatchMessagesLost
          expr: >-
            max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])
            unless on (instance, system, target, consumer_group, topic) last_over_time(quorumwatch_consumer_in_use[15m]) == 0) > 0
          labels: {severity: critical}
          annotations: &messages_lost
            summary: Messages were deleted before they were consumed.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ if lt $value 1.5 }}at least one message of "{{ $labels.topic }}"
              was{{ else }}{{ if eq $labels.system "kafka" }}about{{ else }}at least{{ end }}
              {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} messages of "{{ $labels.topic }}" were{{ end }} deleted in the
              last 15 minutes, before {{ with $labels.consumer_group }}the group "{{ . }}"{{ else }}a consumer{{ end }} had read
              {{ if lt $value 1.5 }}it{{ else }}them{{ end }}.
              {{- range printf "quorumwatch_consumer_lost_messages_total{system=%q,target=%q,consumer_group=%q,topic=%q}" $labels.system $labels.target
              $labels.consumer_group $labels.topic
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest loss was detected within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if eq $labels.system "kafka" }}Increase the retention of "{{ $labels.topic }}"
              {{- else if eq $labels.system "redis" }}Change MAXLEN or MINID in the producer of "{{ $labels.topic }}" to keep more entries
              {{- else }}Raise the limits of "{{ $labels.topic }}"{{ end }},
              if there is enough space, to stop the loss. Then tell the owner of the data.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesLost
        # The same for a consumer that has not been seen in regular use, such as a leftover group.
        - alert: QuorumwatchMessagesLost
          expr: >-
            max without (instance, node, pod) (increase(quorumwatch_consumer_lost_messages_total[15m])
            and on (instance, system, target, consumer_group, topic) last_over_time(quorumwatch_consumer_in_use[15m]) == 0) > 0
          labels: {severity: warning}
          annotations: *messages_lost
        - record: quorumwatch:scraped:topic_truncated
          expr: >-
            quorumwatch_consumer_status{status="truncated"} == 1 or quorumwatch:scraped:topic_truncated
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchTopicTruncated
          expr: max without (instance, node, pod) (quorumwatch:scraped:topic_truncated{status="truncated"}) == 1
          labels: {severity: critical}
          annotations:
            summary: Consumer group's committed offset is beyond the log end offset.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: "{{ $labels.topic }}" was truncated, and has lost messages that the group
              "{{ $labels.consumer_group }}" had already consumed. The group's committed offset is now beyond the end of the log.
            first_step: >-
              Stop the group "{{ $labels.consumer_group }}", save its offsets and tell the owner of "{{ $labels.topic }}". Keep the group's output,
              which may be the only copy of the lost messages.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTopicTruncated
        - alert: QuorumwatchRebalanceStorm
          expr: >-
            max without (instance, node, pod) (increase(quorumwatch_consumer_rebalances_total[15m]) > last_over_time(quorumwatch_threshold_rebalances[15m])
            or (increase(quorumwatch_consumer_rebalances_total[15m]) > 10 unless last_over_time(quorumwatch_threshold_rebalances[15m])))
          labels: {severity: warning}
          annotations:
            summary: Consumer group rebalanced too often in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the group "{{ $labels.consumer_group }}" rebalanced about {{ $value | printf "%.0f" }} times in
              the last 15 minutes. Consumption stops during each rebalance unless the group rebalances incrementally.
            first_step: >-
              Check the consumers' logs for crashes, and for batches that take longer than `max.poll.interval.ms`.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRebalanceStorm

        # Kept for compatibility: no shipped rule reads these series.
        - record: quorumwatch:scraped:consumer_stopped
          expr: >-
            quorumwatch_consumer_status{status="stopped"} == 1 or quorumwatch:scraped:consumer_stopped
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:consumer_lag_long
          expr: >-
            quorumwatch_consumer_lag_seconds > quorumwatch_threshold_consumer_lag_critical_seconds or quorumwatch:scraped:consumer_lag_long
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:retention_overtakes
          expr: >-
            (quorumwatch_consumer_retention_seconds < quorumwatch_threshold_retention_margin_seconds
            or (quorumwatch_consumer_retention_seconds < 3600 unless quorumwatch_threshold_retention_margin_seconds))
            and on (instance, system, target, consumer_group, topic) quorumwatch_consumer_lag_messages > 0
            or quorumwatch:scraped:retention_overtakes
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

    - name: quorumwatch-kafka
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:kafka_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:kafka_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:kafka_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:kafka_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchPartitionsLeaderless
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code=~"partitions_leaderless|shards_leaderless"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Partitions or shards are offline (no leader).
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'partitions_leaderless|shards_leaderless',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_damage >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsLeaderless
        - alert: QuorumwatchPartitionsUnderMinIsr
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:kafka_problem{code="under_min_isr"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Kafka partitions are below min ISR and reject acks=all writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:kafka_text{code='under_min_isr',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='under_min_isr',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='under_min_isr',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderMinIsr
        # quorumwatch_kafka_partitions_under_replicated is above 0. It has no configurable threshold.
        - alert: QuorumwatchPartitionsUnderReplicated
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="under_replicated"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Kafka partitions are under-replicated.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='under_replicated',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionsUnderReplicated
        - alert: QuorumwatchCanaryLost
          expr: max without (instance, node, pod) (increase(quorumwatch_kafka_canary_lost_total[15m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Kafka lost acknowledged canary messages.
            description: >-
              kafka {{ $labels.target }}: in the last 15 minutes, the brokers acknowledged {{ if lt $value 1.5 }}a test message{{ else }}about
              {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} test messages{{ end }} that quorumwatch could not read back.
              Other producers may have lost messages too.
              {{- range printf "quorumwatch_kafka_canary_lost_total{system=%q,target=%q}" $labels.system $labels.target
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
              The latest loss was detected within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}
            first_step: >-
              Check the brokers' logs for an unclean leader election or a truncated log. The messages may only be late, so also check
              quorumwatch_kafka_canary_late_total.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryLost

        # 5 minutes is longer than a partition leader election or a broker restart.
        - alert: QuorumwatchCanaryFails
          expr: max without (instance, node, pod) (quorumwatch_kafka_canary_up) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Kafka canary cannot produce or consume.
            description: >-
              kafka {{ $labels.target }}: for more than 5 minutes, quorumwatch has been unable to produce or consume its test messages (the canary).
              Other clients may be affected too.
              {{- with printf "count by (member) (quorumwatch_kafka_broker_up{system=%q,target=%q} == 0)" $labels.system $labels.target | query | sortByLabel "member" }}
              {{ if eq (len .) 1 }}The unavailable broker is{{ else }}The unavailable brokers are{{ end }}
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and
              others{{ end }}{{ end }}.{{ end }}
            first_step: >-
              Read the canary's error in the quorumwatch log, and check whether other clients can produce and consume.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-daemon
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Alerts about quorumwatch itself. A monitor that fails silently is worse than no monitor.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-daemon
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:daemon_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:daemon_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:daemon_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:daemon_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchMonitorIsolated
          expr: max without (code) (quorumwatch:scraped:daemon_problem{code="monitor_isolated"}) == 2
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot reach most other hosts.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='monitor_isolated',host=%q,instance=%q})"
              $labels.host $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='monitor_isolated',host=%q,instance=%q})"
              $labels.host $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='monitor_isolated',host=%q,instance=%q})"
              $labels.host $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitorIsolated
        # Only a warning, because clusters tolerate the loss of one host, and any damage pages by itself.
        - alert: QuorumwatchHostUnreachable
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="host_unreachable"}) == 2
          labels: {severity: warning}
          annotations:
            summary: A host is unreachable.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='host_unreachable',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='host_unreachable',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='host_unreachable',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostUnreachable
        # Critical, because clients that still reach the host get stale data or write to a former leader.
        - alert: QuorumwatchHostPartitioned
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="host_partitioned"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A host is cut off from its peers (network partition).
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='host_partitioned',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='host_partitioned',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='host_partitioned',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostPartitioned
        - alert: QuorumwatchLinkFault
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="link_failing"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A network path loses more than 20% of its packets.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='link_failing',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='link_failing',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='link_failing',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
        - alert: QuorumwatchLinkFault
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="link_degraded"}) == 2
          labels: {severity: warning}
          annotations:
            summary: A network path is cut, unstable or degraded.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='link_degraded',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='link_degraded',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='link_degraded',host=%q,peer=%q,daemon=%q})"
              $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
        - alert: QuorumwatchDiskFault
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="leader_disk_fault"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A disk is faulty on a host that runs a leader.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='leader_disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='leader_disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='leader_disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
        - alert: QuorumwatchDiskFault
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="disk_fault"}) == 2
          labels: {severity: warning}
          annotations:
            summary: A disk is faulty.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='disk_fault',host=%q,daemon=%q})"
              $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
        - alert: QuorumwatchProbingBlocked
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="probing_blocked"}) == 2
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot probe its targets.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='probing_blocked',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='probing_blocked',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='probing_blocked',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
        - alert: QuorumwatchProbingBlocked
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="probing_at_risk"}) == 2
          labels: {severity: warning}
          annotations:
            summary: quorumwatch may soon be unable to probe its targets.
            description: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='probing_at_risk',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code='probing_at_risk',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='probing_at_risk',cause=%q,host=%q,daemon=%q})"
              $labels.cause $labels.host $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
        # These three rules decide which symptoms are folded (docs/causes.md). The first has those whose cause has an alert that is firing, or
        # was within the 2 minutes in which clusters recover. A single process is reported by QuorumwatchMemberUnanswered.
        - record: quorumwatch:folded:reported
          expr: >-
            quorumwatch_cause_symptom_seconds and on (cause, host, peer) last_over_time(quorumwatch_problem_info{severity!="", target=""}[150s])
            or quorumwatch_cause_symptom_seconds{cause="process_unresponsive"}
            and on (system, target, host) last_over_time(quorumwatch_problem_info{code="member_unanswered", severity!=""}[150s])
        # A warning waits 5.5 minutes for the alert of its cause, so folding never produces silence.
        - record: quorumwatch:folded:warning
          expr: quorumwatch:folded:reported or quorumwatch_cause_symptom_seconds < 330
        # A warning reads this series if an override makes it critical. A page is folded only under another page, except for the symptoms of
        # a member that is down. clock.rules.yml records the same for clocks.
        - record: quorumwatch:folded:critical
          expr: >-
            quorumwatch_cause_symptom_seconds{kind!="clock"}
            and on (cause, host, peer) quorumwatch_problem_info{severity="critical", target=""}
            or quorumwatch:folded:warning{cause=~"host_unreachable|process_unresponsive", kind=~"reachability|redundancy", member!=""}
        # The targets in the second clause have no clients, so the alert for their host is enough.
        - record: quorumwatch:scraped:folded_targets
          expr: >-
            quorumwatch:folded:warning{cause="host_unreachable", member=""} or quorumwatch:scraped:folded_targets
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchTargetDown
          expr: >-
            max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code=~"target_down|target_unobserved"}
            unless on (instance, system, target) quorumwatch:scraped:folded_targets{cause="host_unreachable", member="", system=~"certificates|clocks|nodes"}) == 2
          labels: {severity: critical}
          annotations:
            summary: All members of the target are unreachable or return errors.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code=~'target_down|target_unobserved',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code=~'target_down|target_unobserved',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'target_down|target_unobserved',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'target_down|target_unobserved',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_target >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTargetDown
        - alert: QuorumwatchMemberUnanswered
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="member_unanswered"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="reachability"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member of the target is unreachable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_unanswered',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_unanswered',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='member_unanswered',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_unanswered',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_host >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,host=%q,cause!='clock_skewed'})"
              $labels.system $labels.target $labels.host | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered
        # Requests that need an unreachable member fail on the other members too.
        - alert: QuorumwatchMonitoringIncomplete
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="monitoring_incomplete"}
            unless (quorumwatch_problem{reason=~"timeout|unavailable"} and on (instance, system, target) quorumwatch:folded:warning{kind="reachability"})
            unless on (instance, system, target) quorumwatch:folded:warning{kind="visibility"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: Monitoring of the target is incomplete.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='monitoring_incomplete',system=%q,target=%q,part=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.part $labels.reason $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='monitoring_incomplete',system=%q,target=%q,part=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.part $labels.reason $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='monitoring_incomplete',system=%q,target=%q,part=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.part $labels.reason $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitoringIncomplete
        # Fires only in Prometheus, for a daemon that is older than these rules.
        - alert: QuorumwatchMonitoringIncomplete
          expr: >-
            count without (system, target) (quorumwatch_probe_success unless on (instance, system, target) quorumwatch_health)
          for: 5m
          labels: {severity: warning, part: verdict, reason: unsupported}
          annotations:
            summary: The daemon is older than the alert rules.
            description: >-
              The daemon{{ with or $labels.node $labels.instance }} on {{ . }}{{ end }} does not export quorumwatch_health, so these rules cannot report
              an outage of its targets.
            first_step: >-
              Upgrade the daemon, or load the rules of its release.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitoringIncomplete
        # An outage of all targets adds up to half to the daemon's own memory. For a daemon that is alone in its cgroup, this is two thirds of the limit.
        - alert: QuorumwatchMemoryNearLimit
          expr: >-
            quorumwatch_memory_used_bytes / quorumwatch_memory_limit_bytes
            and quorumwatch_memory_used_bytes + process_resident_memory_bytes / 2 > quorumwatch_memory_limit_bytes
          for: 10m
          keep_firing_for: 10m
          labels: {severity: warning}
          annotations:
            summary: The quorumwatch daemon may exceed its memory limit during an outage.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} uses
              {{ $value | printf "%.2g" | humanizePercentage }} of its memory limit, without reclaimable cache. An outage of many targets can add half
              to the daemon's memory, and the kernel would then kill it.
            first_step: >-
              Raise the daemon's memory limit to twice the memory in use.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemoryNearLimit
        # The event loop is designed for a delay of 5 ms. At 100 ms, round-trip times and timeouts are inaccurate.
        - alert: QuorumwatchLoopLag
          expr: histogram_quantile(0.99, rate(quorumwatch_event_loop_lag_seconds_bucket[5m])) > 0.1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The quorumwatch event loop lagged in the last 5 minutes (CPU starvation).
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} is short of CPU time, so
              its round-trip times and timeouts are inaccurate. In the last 5 minutes, 1% of its work was delayed by
              {{ $value | printf "%.2g" | humanizeDuration }} or more.
            first_step: >-
              Check the CPU limit of the daemon and the load of its host. Give the daemon one core, or probe less often.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLoopLag
        # Keeps the configured labels of a target. For a target without any, the alert has only `system` and `target`.
        # One or two pauses of the daemon, as in a migration of its virtual machine, are reported for only 90 s.
        - alert: QuorumwatchRoundsMissed
          expr: >-
            (sum without (instance, node, pod) (increase(quorumwatch_probe_rounds_missed_total[15m])) and on (system, target) quorumwatch_target_labels
            or on (system, target) sum by (system, target) (increase(quorumwatch_probe_rounds_missed_total[15m]))) > 3
            unless on (system, target) (max by (system, target) (changes(quorumwatch_probe_rounds_missed_total[15m])) < 3
            and max by (system, target) (quorumwatch_probe_rounds_missed_total - quorumwatch_probe_rounds_missed_total offset 90s) == 0)
          labels: {severity: warning}
          annotations:
            summary: quorumwatch skipped probe rounds of a target.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: quorumwatch skipped about
              {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} probe rounds in the last 15 minutes, so it may detect a fault
              late. The previous round was still running, or the daemon was delayed.
              {{- range printf "topk(1, increase(quorumwatch_probe_rounds_missed_total{system=%q,target=%q,instance!=''}[15m]))"
              $labels.system $labels.target | query }} The daemon on {{ or .Labels.node .Labels.instance }} skipped the most.{{ end }}
            first_step: >-
              If many targets are affected, check the daemon's CPU limit. Otherwise increase this target's `interval`, or lower its `timeout`.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed
        - alert: QuorumwatchConfigNotLoaded
          expr: quorumwatch_config_last_reload_successful == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch configuration reload failed.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} could not load the
              configuration on disk. The previous configuration is still active, and a restart will fail.
              {{ with printf "quorumwatch_config_last_reload_error_info{instance=%q}" $labels.instance | query -}}
              The error is: {{ . | first | label "reason" }}{{ else }}The log shows the error.{{ end }}
            first_step: >-
              Fix the file, check it with `quorumwatch check`, and reload the daemon. Do not restart the daemon until the check passes.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded
        # Two reads of a file, or a few DNS lookups, can fail while the file or record is being replaced.
        - alert: QuorumwatchMembersNotFound
          expr: quorumwatch_members_discovery_failed == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Service discovery for a target's members is failing.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the discovery of members is failing.
              {{- range printf "count by (reason) (quorumwatch_members_discovery_error{system=%q,target=%q})" $labels.system $labels.target
              | query | sortByLabel "reason" }}{{ $reason := .Labels.reason }}
              {{ if eq $reason "file" }}A file with members is missing or invalid.
              {{- else if eq $reason "dns" }}A DNS name does not resolve.
              {{- else if eq $reason "config" }}The configuration cannot be applied, for example because a password file is missing.
              {{- else if eq $reason "unavailable" }}The Kubernetes API server is unavailable.
              {{- else if eq $reason "tls" }}The TLS handshake with the Kubernetes API server fails.
              {{- else if eq $reason "authentication" }}The Kubernetes API server rejects the credentials.
              {{- else if eq $reason "permission" }}The account lacks permission to read Pods or EndpointSlices.
              {{- else if eq $reason "unreadable" }}The reply of the Kubernetes API server is invalid.
              {{- else if eq $reason "limit" }}The selector matches too much.
              {{- else if eq $reason "no_pods" }}No Pod matches the selector.
              {{- end }}{{ end }}
              Known members are still probed, but new members are not discovered.
            first_step: >-
              Read the error in the daemon's log, and repair the file, the DNS name or the access to Kubernetes that it names.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersNotFound
        # The daemon exits when a task fails, so the next process usually reports the failure, for 1 hour.
        - alert: QuorumwatchTaskFailed
          expr: >-
            increase(quorumwatch_coroutine_failures_total[15m]) > 0
            or quorumwatch_started_after_failure == 1 and time() - process_start_time_seconds < 3600
          labels: {severity: warning}
          annotations:
            summary: quorumwatch crashed or was killed, and has restarted.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} had an internal error, was
              killed or went down with its host
              {{- range printf "ceil((time() - max(process_start_time_seconds{instance=%q,job=%q})) / 60) > 0" $labels.instance $labels.job | query }},
              and restarted within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}{{ end }}. It monitored nothing while it
              was down.
            first_step: >-
              Read the daemon's last log lines before the restart, and check the kernel log for an out-of-memory kill.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed
        - alert: QuorumwatchSeriesDropped
          expr: increase(quorumwatch_series_dropped_total[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: quorumwatch dropped series because the series limit was reached.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has reached its series
              limit, and dropped {{ if lt $value 1.5 }}a sample{{ else }}about {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }}
              samples{{ end }} in the last 15 minutes. Dashboards lack some series of the largest targets, but outages still page.
            first_step: >-
              Select fewer consumer groups, topics or queues in the largest targets, or split the targets between two daemons.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped
        - alert: QuorumwatchWallClockJumped
          expr: increase(quorumwatch_wall_clock_jumps_total[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: The wall clock of the quorumwatch host was stepped (time jump).
            description: >-
              The clock of {{ or $labels.node $labels.daemon $externalLabels.daemon $labels.instance "the quorumwatch host" }} was stepped in the last
              15 minutes
              {{- range printf "quorumwatch_wall_clock_last_jump_seconds{instance=%q}" $labels.instance | query }}, most recently
              {{ if lt .Value 0.0 }}backward{{ else }}forward{{ end }} by
              {{ .Value | printf "%.2g" | humanizeDuration | reReplaceAll "^-| 0[hms]" "" }}{{ end }}.
              Timestamps in logs and alerts have shifted. Measurements of lag and round-trip time are not affected.
            first_step: >-
              Check that the clock is now correct, for example with `chronyc tracking`. If it keeps jumping, check that only one time service runs.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped
        # A page if all Alertmanagers of a daemon fail, and otherwise a warning.
        - record: quorumwatch:scraped:notifications_fail
          expr: >-
            rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
            unless ignoring (alertmanager) (quorumwatch_notifications_queue_length unless (rate(quorumwatch_notifications_errors_total[5m]) > 0
            and quorumwatch_notifications_queue_length > 0)) or quorumwatch:scraped:notifications_fail
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchNotificationsFail
          expr: quorumwatch:scraped:notifications_fail
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: quorumwatch cannot deliver alerts to any Alertmanager.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} cannot deliver any alert.
              {{ $labels.alertmanager }} has not acknowledged notifications for more than 1 minute, and no other Alertmanager works, so the alerts are
              queued.
            first_step: >-
              Check whether {{ $labels.alertmanager }} is running and reachable from
              {{ or $labels.node $labels.daemon $externalLabels.daemon $labels.instance "the quorumwatch host" }}. Until delivery works, watch the
              status page for firing alerts.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
        - alert: QuorumwatchNotificationsFail
          expr: >-
            rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
            and ignoring (alertmanager) (quorumwatch_notifications_queue_length
            unless (rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0))
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch cannot deliver alerts to one of its Alertmanagers.
            description: >-
              {{ $labels.alertmanager }} has not acknowledged notifications from the
              daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} for more than 1 minute.
              Another Alertmanager of this daemon is not failing.
            first_step: >-
              Check whether {{ $labels.alertmanager }} is running, and read the delivery error in the daemon's log.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
        - alert: QuorumwatchRuleFails
          expr: increase(quorumwatch_rule_evaluation_failures_total[5m]) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch rule evaluations failed in the last 5 minutes.
            description: >-
              Rules in the group "{{ $labels.rule_group }}" failed to evaluate in the last 5 minutes. While a rule fails, its alerts can neither fire
              nor resolve.
            first_step: >-
              Read the rule's error at /api/v1/rules of the daemon, and fix or remove the rule.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRuleFails
        - alert: QuorumwatchAlertStateNotSaved
          expr: increase(quorumwatch_alert_state_save_errors_total[5m]) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: quorumwatch failed to save alert state to disk in the last 5 minutes.
            description: >-
              The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} cannot save its alert
              state. Alerts are still delivered, but a restart would lose how long they have been pending.
            first_step: >-
              Check the free space and the permissions of the directory in --storage.path. Avoid a restart until the state is saved again.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved
        # The second part is a node of the mesh that replies to ICMP or TCP, but whose daemon has gone.
        - alert: QuorumwatchPeersSilent
          expr: >-
            quorumwatch_placement_silent_peers > 0 unless on (instance) quorumwatch:folded:reported{cause="host_unreachable"}
            or max without (instance, node, pod) (quorumwatch_member_up == 1
            and on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
            unless on (instance, system, target, member) quorumwatch:folded:reported{kind="reachability"})
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Peer quorumwatch daemons are unreachable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ with $labels.member }}the quorumwatch daemon on {{ . }} is probably not running, so that
              node's clock and disks are not monitored. The node is reachable, but its STAMP reflector does not reply.
              {{- else }}{{ if eq $value 1.0 }}1 daemon that takes precedence for this target does{{ else }}{{ $value }} daemons that take precedence
              for this target do{{ end }} not respond, so this daemon probes the target. If the cause is a network partition, the target is probed
              twice.{{ end }}
            first_step: >-
              {{ with $labels.member }}Check whether the daemon on {{ . }} is running, and whether its UDP port is open.
              {{- else }}Find the silent daemons on the status page, and start them. If a host is gone for good, remove it from
              `placement.peers`.{{ end }}
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-databases
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Clusters without a single leader, and alerts specific to MySQL, Cassandra and CockroachDB.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-databases
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:databases_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:databases_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:databases_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:databases_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchMetadataSplit
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:databases_problem{code="metadata_split"}) == 2
          labels: {severity: critical}
          annotations:
            summary: RabbitMQ cluster is partitioned (split brain).
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='metadata_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='metadata_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='metadata_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMetadataSplit

        # One alert per network partition, although both sides see it.
        - alert: QuorumwatchViewsDiffer
          expr: >-
            max without (instance, node, pod, member) (quorumwatch_members_unseen
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}) > 0
            unless on (system, target) quorumwatch_rabbitmq_metadata_split == 1
            unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
            unless on (system, target) quorumwatch_pacemaker_quorate == 0
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Running nodes report each other as down (possible network partition).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a member cannot reach {{ $value }} running node{{ if ne $value 1.0 }}s{{ end }}, so the network
              may be partitioned.
              {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{%s,what='members_unseen'} or on ()
              quorumwatch_members_unseen{%[1]s} > 0)"
              (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}{{ if lt $i 3 }}
              {{ .Labels.member }} {{ with .Labels.reason }}cannot reach {{ . }}{{ else }}reports an unreachable node{{ end }}.{{ end }}{{ end }}
            first_step: >-
              Check the network and the firewall between the named nodes, in both directions.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchViewsDiffer

        # All members must report the node as down, for longer than a restart takes. QuorumwatchMemberUnanswered covers a member whose probes
        # fail.
        - alert: QuorumwatchMemberDown
          expr: >-
            min without (instance, node, pod, member) (quorumwatch_members_down) > 0
            unless on (system, target) increase(quorumwatch_probe_members_unanswered_total[2m]) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A cluster node is down.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the cluster has reported {{ $value }} of its nodes as down for 10 minutes
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='members_down'}"
              $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}.
            first_step: >-
              Check whether the node is running and reachable from its peers, and read its log. Do not stop another node in the meantime.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDown

        - alert: QuorumwatchMemberNotServing
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="member_not_serving"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member is reachable but not serving clients.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_not_serving',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberNotServing

        - alert: QuorumwatchNoMajority
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:databases_problem{code="no_majority"}) == 2
          labels: {severity: critical}
          annotations:
            summary: MySQL cluster has lost quorum (no primary component).
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='no_majority',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='no_majority',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='no_majority',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='no_majority',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoMajority

        - alert: QuorumwatchGroupSplit
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:databases_problem{code="group_split"}) == 2
          labels: {severity: critical}
          annotations:
            summary: MySQL cluster has several primary components (split brain).
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='group_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='group_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='group_split',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGroupSplit

        # Paused 25% of the time, for longer than a large transaction can explain. If the pauses were continuous, 20 s without one end
        # the alert. Intermittent pauses must leave the window.
        - alert: QuorumwatchFlowControl
          expr: >-
            max without (instance, node, pod, member) (rate(quorumwatch_galera_flow_control_paused_seconds_total[2m])
            unless (rate(quorumwatch_galera_flow_control_paused_seconds_total[20s]) == 0
            and min_over_time(rate(quorumwatch_galera_flow_control_paused_seconds_total[20s])[2m:10s] offset 2m) > 0)) > 0.25
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Galera flow control is throttling writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a slow node pauses the writes of the whole cluster
              {{ $value | printf "%.2g" | humanizePercentage }} of the time.
              {{- with printf "topk(1, quorumwatch_galera_receive_queue_length{system=%q,target=%q} > 0)" $labels.system $labels.target | query }}
              {{ . | first | label "member" }} has the longest receive queue.{{ end }}
            first_step: >-
              Check the disk, the CPU and any running backup on the node with the longest receive queue.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFlowControl

        # QuorumwatchSplitBrain covers divergence between two primaries.
        - alert: QuorumwatchErrantTransactions
          expr: >-
            max without (instance, node, pod) (quorumwatch_split_brain_diverged_transactions) > 0
            unless on (system, target) quorumwatch_split_brain{kind="unfenced"} == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: MySQL replica has errant transactions.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the replica {{ $labels.member }} has {{ if eq $value 1.0 }}1
              transaction{{ else }}{{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} transactions{{ end }} that its primary does
              not have. A failover to this replica would spread the difference or break replication.
            first_step: >-
              Find out what wrote to the replica, and do not fail over to it. Save its data before you rebuild it.
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchErrantTransactions

        # A schema change propagates within seconds, and drivers wait 10 s for it.
        - alert: QuorumwatchSchemaDisagreement
          expr: max without (instance, node, pod) (quorumwatch_cassandra_schema_odd) == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Cassandra nodes disagree on the schema version.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the schema version of {{ $labels.member }} differs from that of most other nodes
              {{- range printf "topk(1, quorumwatch_fault_info{system=%q,target=%q,what='cassandra_schema_odd',member=%q})"
              $labels.system $labels.target $labels.member | query }}: {{ .Labels.reason }}{{ end }}. Queries that use a recent schema change may fail
              there.
            first_step: >-
              Pause schema changes, and compare the versions with `nodetool describecluster`.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSchemaDisagreement

        # A replacement node that is still streaming has a heartbeat and is not counted.
        - alert: QuorumwatchReplacementFailed
          expr: max without (instance, node, pod, member) (quorumwatch_cassandra_failed_replacements) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Cassandra node replacement has failed.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a node started to replace another node and then stopped responding. One replica of
              its data is missing.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='cassandra_failed_replacements'}"
              $labels.system $labels.target | query | sortByLabel "reason" }} The failed node is {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Read the log of the replacement node. Do not stop another node in the meantime.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplacementFailed

        # Every probe round writes, so a healthy node is never two rounds behind.
        - alert: QuorumwatchStaleReads
          expr: >-
            max without (instance, node, pod) (quorumwatch_cassandra_stale_seconds > quorumwatch_threshold_stale_reads_seconds
            or (quorumwatch_cassandra_stale_seconds > 10 unless quorumwatch_threshold_stale_reads_seconds))
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Cassandra reads at consistency level ONE return stale data.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: reads at consistency level ONE through {{ $labels.member }} return stale data. They lack a
              write that was made
              {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }} ago.
            first_step: >-
              Check the node for dropped mutations with `nodetool tpstats`, and check its connections to the other nodes.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleReads

        - alert: QuorumwatchRangesUnavailable
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:databases_problem{code="ranges_unavailable"}) == 2
          labels: {severity: critical}
          annotations:
            summary: CockroachDB ranges are unavailable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:databases_text{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='ranges_unavailable',system=%q,target=%q,daemon=%q})"
              $labels.system $labels.target $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRangesUnavailable

        # A leftover replica of a merged range trips its breaker in a healthy cluster.
        - alert: QuorumwatchCircuitBreakerTripped
          expr: >-
            max without (instance, node, pod) (quorumwatch_cockroachdb_tripped_replicas) > 0
            unless on (system, target) quorumwatch_cockroachdb_unavailable_ranges > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: CockroachDB replica circuit breaker is tripped.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value }} replica{{ if ne $value 1.0 }}s{{ end }} on {{ $labels.member }}
              {{ if eq $value 1.0 }}has{{ else }}have{{ end }} a tripped circuit breaker, so requests to {{ if eq $value 1.0 }}it{{ else }}them{{ end }}
              fail. All nodes are live, and no range is reported as unavailable.
            first_step: >-
              Search the node's log for the affected ranges, and check its disk and its connections to the other nodes.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCircuitBreakerTripped

        # The warning threshold of the clock profile, applied to the node's own, more precise measurement. A live migration takes less than 2
        # minutes.
        - alert: QuorumwatchClockNearMaxOffset
          expr: max without (instance, node, pod) (quorumwatch_cockroachdb_clock_offset_ratio) > 0.4
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: CockroachDB node's clock offset is approaching max-offset.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the clock offset of {{ $labels.member }} has reached
              {{ $value | printf "%.2g" | humanizePercentage }} of the cluster's `max-offset`. The node shuts down at 80%.
            first_step: >-
              Check the time service on the node, for example with `chronyc tracking`. Do not step the clock under a running node.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClockNearMaxOffset
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-infrastructure
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Infrastructure that clusters depend on: Pacemaker, proxies, DNS, certificates and storage paths. Alerts about one host keep `instance`.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-infrastructure
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:infrastructure_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:infrastructure_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:infrastructure_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:infrastructure_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        # The daemons may be partitioned just like the nodes. When they are not, QuorumwatchSplitBrain proves the fault.
        - record: quorumwatch:scraped:unfenced_takeover
          expr: >-
            quorumwatch_pacemaker_unfenced_takeover == 1 unless on (instance, system, target, scope) quorumwatch_split_brain{kind="unfenced"} == 1
            or quorumwatch:scraped:unfenced_takeover
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchUnfencedTakeover
          expr: quorumwatch:scraped:unfenced_takeover
          labels: {severity: critical}
          annotations:
            summary: Pacemaker resource may be running on two nodes (takeover without fencing).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the resource "{{ $labels.scope }}" may be running on two nodes. {{ $labels.member }} has
              started it, but fencing is disabled, so it may also still run on a lost node.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unfenced_takeover',member=%q,scope=%q}"
              $labels.system $labels.target $labels.member $labels.scope | query | sortByLabel "reason" }} The lost node is
              {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check whether the lost node is running. If both nodes run the resource, power off the one that clients do not use.
              Compare their data before it rejoins.
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover

        # The default fencing timeout is 1 minute. A partition without quorum does not fence.
        - record: quorumwatch:scraped:node_unclean
          expr: >-
            quorumwatch_pacemaker_unclean_nodes and quorumwatch_pacemaker_quorate == 1 or quorumwatch:scraped:node_unclean
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchNodeUnclean
          expr: max without (instance, node, pod, member) (quorumwatch:scraped:node_unclean) > 0
          for: 90s
          labels: {severity: critical}
          annotations:
            summary: Pacemaker node is unclean (lost and not fenced).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ if eq $value 1.0 }}1 node is lost and has{{ else }}{{ $value }} nodes are lost and
              have{{ end }} not been fenced
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unclean_nodes'}"
              $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. Pacemaker will not start the
              resources of an unclean node elsewhere.
            first_step: >-
              Check whether the unclean node still serves clients. Power it off only if the other nodes can take over.
              Run `stonith_admin --confirm` only when you are certain that it is off.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean

        - alert: QuorumwatchCloneStopped
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="clone_stopped"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Pacemaker clone is not running on any node.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCloneStopped

        # Only a warning, because a partition with quorum keeps running.
        - alert: QuorumwatchPartitionWithoutQuorum
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="member_without_quorum"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: Pacemaker node is in a partition without quorum.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum

        # Without this alert, the problem goes unnoticed until the first node failure.
        - alert: QuorumwatchFencingUnavailable
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_fencing_ready) == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Pacemaker fencing (STONITH) is unavailable.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: Pacemaker cannot fence a lost node:
              {{ with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_fencing_ready'}"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ . | first | label "reason" }}{{ else }}fencing is disabled, has failed
              or has no running device{{ end }}. After a network partition, resources may run twice or not at all.
            first_step: >-
              Repair or add the fence device. Enable fencing only after that, because Pacemaker starts no resource if fencing is enabled without a
              device.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable

        # 4 hours is longer than planned maintenance takes.
        - alert: QuorumwatchMaintenanceForgotten
          expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_maintenance_nodes) > 0
          for: 4h
          labels: {severity: warning}
          annotations:
            summary: Pacemaker has been in maintenance mode for more than 4 hours.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ if eq $value 1.0 }}1 node has{{ else }}{{ $value }} nodes have{{ end }} been in maintenance
              mode for 4 hours
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_maintenance_nodes'}"
              $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. Resources in maintenance mode
              are neither monitored nor failed over.
            first_step: >-
              Find out whether the maintenance is over. Check that the resources run where the cluster expects them before you turn maintenance mode
              off.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten

        - alert: QuorumwatchBackendDown
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="backend_down"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Load balancer backend cannot serve requests.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDown

        # Only a warning, because a backup server may be a full replacement. One that returns 503 raises QuorumwatchBackendDown.
        - alert: QuorumwatchBackendOnBackup
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_on_backup
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy", cause="host_unreachable"}) == 1
            unless on (system, target, member, backend) quorumwatch_backend_all_requests_failing == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend has only backup servers left.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the backend "{{ $labels.backend }}" on {{ $labels.member }} has no usable regular server, so
              its backup servers receive all requests.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }}
              {{ $servers := . | first | label "reason" }}The server{{ if match "^[^ ]+,|^[^ ]+ and " $servers }}s{{ end }} {{ $servers }}.{{ end }}
            first_step: >-
              Check whether the backup servers provide the service or only a maintenance page. Start the regular servers, or roll back their latest
              deployment.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendOnBackup

        # Fewer than half of the servers, or fewer than all with all_up. A deployment takes less than 5 minutes.
        - alert: QuorumwatchBackendDegraded
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_usable_servers > 0
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy", cause="host_unreachable"})
            < max without (instance, node, pod, expect) (
            quorumwatch_backend_expected_servers{expect="all_up"} or quorumwatch_backend_expected_servers / 2)
            unless on (system, target, member, backend) (quorumwatch_backend_on_backup == 1 or quorumwatch_backend_all_requests_failing == 1)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend has too few usable servers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the backend "{{ $labels.backend }}" on {{ $labels.member }} has only {{ $value }} usable
              server{{ if ne $value 1.0 }}s{{ end }}.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }}
              {{ $servers := . | first | label "reason" }}The server{{ if match "^[^ ]+,|^[^ ]+ and " $servers }}s{{ end }} {{ $servers }}.{{ end }}
            first_step: >-
              Start the servers that are down. If they were retired, disable them in the proxy.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded

        # Sessions even out within minutes after a restart.
        - alert: QuorumwatchBackendUneven
          expr: max without (instance, node, pod) (quorumwatch_backend_imbalance_ratio) >= 2
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Load balancer backend is unevenly loaded.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a server of the backend "{{ $labels.backend }}" on {{ $labels.member }} has
              {{ $value | printf "%.2g" | humanize }} times the load of the other servers, adjusted for weight, so its requests may be slow.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_imbalance_ratio',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server
              {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check whether the other servers have reached `maxconn`. If old connections cause the imbalance, make the clients reconnect.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven

        # The proxy keeps sending requests to the server, so the fault does not clear by itself.
        - alert: QuorumwatchBackendFailing
          expr: >-
            max without (instance, node, pod) (quorumwatch_backend_failure_ratio) > 0.5
            unless on (system, target, member, backend) quorumwatch_backend_all_requests_failing == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Backend server passes health checks but fails requests.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a server of the backend "{{ $labels.backend }}" on {{ $labels.member }} fails
              {{ $value | printf "%.2g" | humanizePercentage }} of its requests, and the proxy keeps using it.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_failure_ratio',member=%q,backend=%q}"
              $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server
              {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              If the other servers are healthy, disable the failing server in the proxy. Then read its log.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing

        - alert: QuorumwatchDnsNameMissing
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="name_missing"}) == 2
          labels: {severity: critical}
          annotations:
            summary: DNS name does not resolve.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
              $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
              $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
              $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
              $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsNameMissing

        # No `for`, because the value is already a proven duration.
        - record: quorumwatch:scraped:dns_behind
          expr: >-
            quorumwatch_dns_behind_seconds > on (instance, system, target, name) group_left () max by (instance, system, target, name) (quorumwatch_dns_failover_budget_seconds) + 10
            unless on (instance, system, target, name) quorumwatch_dns_name_missing == 1 or quorumwatch:scraped:dns_behind
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchDnsBehind
          expr: max without (instance, node, pod) (quorumwatch:scraped:dns_behind)
          labels: {severity: critical}
          annotations:
            summary: DNS name still resolves to the old address.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has returned a stale address for "{{ $labels.name }}" for
              {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_behind_seconds',member=%q,name=%q}"
              $labels.system $labels.target $labels.member $labels.name | query | sortByLabel "reason" }}:
              {{ . | first | label "reason" | reReplaceAll "; stale for.*" "" }}{{ end }}. Its clients may connect to the wrong server.
            cause: >-
              {{ range printf "quorumwatch_dns_failover_age_seconds{system=%q,target=%q,name=%q} < %f + 120" $labels.system $labels.target $labels.name $value | query
              }}The
              target that the name follows failed over
              {{ .Value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }}
              ago.{{ end }}
            first_step: >-
              Check the record of "{{ $labels.name }}" on the primary DNS server, and update it if it is wrong. If it is correct, flush the name or
              transfer the zone on {{ $labels.member }}.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind

        # For servers whose SOA serials do not show which one is stale. Zone transfers take less than 10 minutes.
        - alert: QuorumwatchDnsServersDisagree
          expr: >-
            max without (instance, node, pod) (quorumwatch_dns_authoritative_conflict) == 1
            unless on (system, target, name) (quorumwatch_dns_behind_seconds > 0 or quorumwatch_dns_name_missing == 1)
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Authoritative DNS servers return different answers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the authoritative servers return entirely different answers for "{{ $labels.name }}"
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_authoritative_conflict',name=%q}"
              $labels.system $labels.target $labels.name | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. The address that
              a client gets depends on the server that its resolver queries.
            first_step: >-
              Find out which answer is correct. Then fix the record on the primary DNS server, increase the serial and reload the zone.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsServersDisagree

        # Warns before a failover is affected.
        - alert: QuorumwatchDnsTtlTooLong
          expr: max without (instance, node, pod) (quorumwatch_dns_ttl_seconds > quorumwatch_dns_failover_budget_seconds)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: DNS TTL exceeds the failover budget.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: after a failover, clients may keep using the old address of "{{ $labels.name }}" for
              {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }},
              which is longer than `failover_budget` allows. Nothing fails at present.
            first_step: >-
              Lower the TTL of the record. If this delay is acceptable, increase `failover_budget` instead.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong

        # 10% of the certificate's lifetime and at most 2 days, so that healthy 1-hour certificates do not fire.
        - record: quorumwatch:scraped:certificate_expires
          expr: >-
            quorumwatch_certificate_expiry_seconds < clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800)
            unless on (instance, system, target) quorumwatch_certificate_refused_seconds{reason="expired"} > 0
            or quorumwatch:scraped:certificate_expires
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchCertificateExpires
          expr: min without (instance, node, pod) (quorumwatch:scraped:certificate_expires)
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: TLS certificate has expired or expires soon.
            description: >-
              {{ $time := $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" -}}
              {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.part "authority" }}a CA{{ else }}the{{ end }} certificate
              {{ if eq $labels.part "file" }}in{{ else }}of{{ end }} {{ $labels.member }} {{ if lt $value 0.0 }}expired {{ $time }} ago, so connections that
              depend on it fail.
              {{- else }}expires in {{ $time }}. After that, connections that depend on it fail.{{ end }}
            first_step: >-
              Renew the certificate of {{ $labels.member }} and reload the server. If the CA changes, all clients and servers must trust the new
              CA first.
              {{- if eq $labels.part "authority" }} If this CA is retired and nothing depends on it, remove it from the bundle instead.{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires

        # QuorumwatchCertificateExpires covers expired certificates. Members are checked every minute.
        - record: quorumwatch:scraped:certificate_invalid
          expr: >-
            quorumwatch_certificate_invalid{reason!="expired"} or quorumwatch:scraped:certificate_invalid
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchCertificateInvalid
          expr: max without (instance, node, pod) (quorumwatch:scraped:certificate_invalid) == 1
          for: 90s
          labels: {severity: critical}
          annotations:
            summary: Clients reject a TLS certificate.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: clients that verify the certificate of {{ $labels.member }} cannot connect, because it
              {{ if eq $labels.reason "wrong_name" }}is for another name{{ else if eq $labels.reason "untrusted" }}has no valid chain to a trusted
              CA{{ else }}is not valid yet{{ end }}
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_invalid',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}.
            first_step: >-
              {{ if eq $labels.reason "wrong_name" }}Compare the names in the certificate of {{ $labels.member }} with the name that clients use.
              {{- else if eq $labels.reason "untrusted" }}Check that {{ $labels.member }} sends its full certificate chain, and that clients trust the CA.
              {{- else }}Compare the start date of the certificate of {{ $labels.member }} with the current time.{{ end }}
              If the certificate was just replaced and the previous one is still valid, restore it.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid

        # Based on when this certificate is usually renewed. Fires until QuorumwatchCertificateExpires takes over.
        - alert: QuorumwatchCertificateOverdue
          expr: >-
            min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < quorumwatch_certificate_renewal_seconds
            >= clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: TLS certificate renewal is overdue.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.part "authority" }}a CA{{ else }}the{{ end }} certificate
              {{ if eq $labels.part "file" }}in{{ else }}of{{ end }} {{ $labels.member }} expires in
              {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }},
              and should have been renewed by now.
            first_step: >-
              Find out why the renewal has not happened. Renew the certificate, and reload the server.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue

        # A member whose clock is behind accepts the certificate eventually, so that case fires only if the wait exceeds 15 minutes.
        - record: quorumwatch:scraped:certificate_refused
          expr: >-
            (quorumwatch_certificate_refused_seconds{reason="expired"} > 0 or quorumwatch_certificate_refused_seconds > 900)
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="clock"} or quorumwatch:scraped:certificate_refused
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchCertificateRefused
          expr: max without (instance, node, pod) (quorumwatch:scraped:certificate_refused)
          # Leaves time for QuorumwatchHostClockSkewed to fire first.
          for: 15s
          labels: {severity: critical}
          annotations:
            summary: Clock skew makes a member reject a valid TLS certificate.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the next TLS handshake of {{ $labels.member }} will fail. By its clock, a certificate is
              {{ $labels.reason | reReplaceAll "_" " " }}, although it is valid by the clock of
              {{ or $labels.daemon $externalLabels.daemon "the quorumwatch host" }}.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check the time service on the host of {{ $labels.member }}, for example with `chronyc tracking`.
              Do not step the clock under a running database.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused

        # Allows time to reload the members one at a time.
        - alert: QuorumwatchCertificateNotLoaded
          expr: max without (instance, node, pod) (quorumwatch_certificate_file_newer) == 1
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: Renewed TLS certificate has not been loaded.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} still serves an old certificate, although its certificate file has been
              renewed. Connections will fail when the old one expires.
              {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_file_newer',member=%q}"
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} The file is {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Reload the server. If that needs a restart, restart one member at a time, and move the leadership away first.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded

        # Controllers fail over within 30 s. Until then, only standby paths remain.
        - record: quorumwatch:scraped:paths_lost
          expr: >-
            quorumwatch_multipath_usable_paths == quorumwatch_multipath_standby_paths or quorumwatch:scraped:paths_lost
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchPathsLost
          expr: quorumwatch:scraped:paths_lost
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Multipath device has no active path.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the device
              "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has no active
              path, so its I/O hangs or fails.
            first_step: >-
              Run `multipath -ll` on the host, and restore one path of "{{ $labels.map }}". Do not disable queueing, because that fails all queued I/O.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsLost

        # A controller restart takes less than 5 minutes.
        - alert: QuorumwatchPathsDegraded
          expr: quorumwatch_multipath_usable_paths > 0 < quorumwatch_multipath_expected_paths
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Multipath device has lost paths.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the device
              "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has lost
              redundancy, and has only {{ $value }} usable path{{ if ne $value 1.0 }}s{{ end }} left.
            first_step: >-
              Run `multipath -ll` on the host to find the failed paths. Repair their link, or log in to their portal again.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded

        # Requires 3 separate failures. Three paths of one portal that fail together do not count.
        - alert: QuorumwatchPathsFlap
          expr: >-
            changes(quorumwatch_multipath_path_faults_total[10m]) > 2
            and increase(quorumwatch_multipath_path_faults_total[10m]) > quorumwatch_multipath_expected_paths
          labels: {severity: warning}
          annotations:
            summary: Multipath device had flapping paths in the last 10 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: paths of the device
              "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} have failed
              {{ $value }} times in the last 10 minutes. I/O can pause at each failure.
            first_step: >-
              Run `multipath -ll` on the host, and check the error counters and the MTU of the failing link. Disable that link only if the other paths
              are healthy.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-leadership
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Leadership. Every rule uses proven facts (quorumwatch_split_brain, counted epochs). None uses sum(is_leader) > 1, which fired in 50 to 64%
  # of clean failovers when measured with a 5 s poll interval.
  # Descriptions name the daemon by its `node` or `instance` label. A daemon without these labels uses its own URL, unless that is loopback.
  # The time of an event allows for a scrape interval of 30 s.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-leadership
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:leadership_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:leadership_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:leadership_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:leadership_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchSplitBrain
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code="split_brain"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A split brain was detected.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='split_brain',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='split_brain',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            sides: >-
              {{ range printf "topk(1, quorumwatch_problem_sides_info{code='split_brain',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='split_brain',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_damage >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain

        # This alert needs several daemons: their series in Prometheus, or the observations that they share. Each of the leaders must be hidden
        # from some daemon, which a stale scrape during a failover does not cause. `for` outlasts a scrape interval of 30 s.
        # Daemons may differ in `daemon`, `instance`, `node` and `pod`. Any other label separates sites.
        - record: quorumwatch:scraped:rivals
          expr: >-
            count without (member) (
            max without (daemon, instance, node, pod) (quorumwatch_leader_unfenced)
            and ignoring (scope, host) min without (daemon, instance, node, pod) (quorumwatch_member_up) == 0
            or max without (daemon, instance, node, pod, peer) (quorumwatch_rival_leader)
            ) > 1
            unless max without (daemon, instance, node, pod, kind) (quorumwatch_split_brain{kind="unfenced"}) == 1
        - record: quorumwatch:scraped:rivals_since
          expr: quorumwatch:scraped:rivals_since and quorumwatch:scraped:rivals or 0 * quorumwatch:scraped:rivals + time()
        # The claims of a conflict that has lasted for the alert's `for`, once every leader's claim has been scraped again.
        - record: quorumwatch:scraped:rival_claims
          expr: >-
            group without (member, peer) (quorumwatch_leader_unfenced or quorumwatch_rival_leader)
            * ignoring (daemon, instance, node, pod) group_left () (quorumwatch:scraped:rivals
            and quorumwatch:scraped:rivals_since <= time() - 29 < min without (member) (
            max without (daemon, instance, node, pod, peer) (timestamp(quorumwatch_leader_unfenced) or timestamp(quorumwatch_rival_leader))))
            or quorumwatch:scraped:rival_claims
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        # An unconfirmed conflict makes the alert pending, but ends before the alert fires.
        - record: quorumwatch:scraped:split_across_daemons
          expr: >-
            quorumwatch:scraped:rivals and quorumwatch:scraped:rivals_since > time() - 29
            or max without (daemon, instance, node, pod) (quorumwatch:scraped:rival_claims)
        - alert: QuorumwatchSplitBrainAcrossDaemons
          expr: quorumwatch:scraped:split_across_daemons
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Daemons on different sides of a partition see different leaders (split brain).
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} members are leaders at the same time, and
              none is fenced.
              {{- $site := printf "scope=%q" $labels.scope }}
              {{- range $name, $is := $labels }}{{ if ne $name "__name__" }}{{ $site = printf "%s,%s=%q" $site $name $is }}{{ end }}{{ end }}
              {{- range printf `(count by (member, peer) (quorumwatch_rival_leader{%[1]s}) or on () quorumwatch_leader_unfenced{%[1]s})
              or ceil((time() + 30 - max by (member) (max_over_time(timestamp(quorumwatch_leader_claim{%[1]s} == 0)[15m:5s]))) / 60)
              and on (member) quorumwatch_leader_claim{%[1]s} == 1` $site | query | sortByLabel "member" }}
              {{ .Labels.member }} {{ with or .Labels.peer (or .Labels.node .Labels.instance | reReplaceAll ":[0-9]+$" "") }}is the leader as seen from
              {{ . }}
              {{- else }}was promoted within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}{{ end }}.{{ end }}
              If both sides take writes, their data will differ, and the writes of one side will be lost.
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              No daemon sees both sides, so you must choose the one to keep. Until then, block the writes on one side as the
              runbook describes, and compare the sides. Do not stop any server or repair the network yet.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons

        # A daemon on the minority side of a partition cannot see whether the leader was replaced.
        - alert: QuorumwatchIsolatedLeader
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code="isolated_leader"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A leader accepts writes while it is cut off from the majority.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='isolated_leader',system=%q,target=%q,scope=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
              {{- with or $labels.node $labels.instance $externalURL | reReplaceAll "^https?://|:[0-9]+(/.*)?$" ""
              | reReplaceAll `^(127[.0-9]+|localhost|\[::1\])$` "" }} This was observed from {{ . }}.{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='isolated_leader',system=%q,target=%q,scope=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='isolated_leader',system=%q,target=%q,scope=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='isolated_leader',system=%q,target=%q,scope=%q,member=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.instance | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader

        - alert: QuorumwatchClusterIdentitySplit
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code="identity_split"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Members of one target report different cluster IDs.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='identity_split',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='identity_split',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='identity_split',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit

        # A standby can neither elect a leader nor accept writes, and one from before an upgrade may be kept for days deliberately. So this is
        # a warning, and fires only after a rebuild would have finished.
        - alert: QuorumwatchMembersOfAnotherCluster
          expr: quorumwatch_members_of_another_cluster > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: A standby belongs to a different cluster than its leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ if eq $value 1.0 }}1 member
              belongs{{ else }}{{ $value }} members belong{{ end }} to a different cluster, possibly the one from before an upgrade
              {{- with printf "count by (member) (quorumwatch_member_of_another_cluster{system=%q,target=%q,scope=%q} == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }}:
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and
              others{{ end }}{{ end }}{{ end }}.
              Such a member receives none of the leader's writes.
            first_step: >-
              Check that the primary has your data before you rebuild the standby, which may have the only copy.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster

        # A stale Raft leader cannot commit, so only the clients connected to it are affected. 30 s is 15 times etcd's longest grace period
        # (two election timeouts of 1 s).
        - alert: QuorumwatchStaleLeader
          expr: >-
            quorumwatch_split_brain{kind="fenced"} == 1
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A former leader still claims leadership (stale leader).
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: a former leader has kept claiming leadership for more
              than 30 seconds. It cannot commit, but its clients get stale responses or none.
              {{- range printf "sort(quorumwatch_split_brain_leader_order{system=%q,target=%q,scope=%q,instance=%q} > 0)"
              $labels.system $labels.target $labels.scope $labels.instance | query }}
              The {{ if eq .Value 1.0 }}former{{ else }}new{{ end }} leader is {{ .Labels.member }}.{{ end }}
            first_step: >-
              Check that the new leader accepts writes, and move the clients there. Then check the disk and the network of the former leader.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader

        - alert: QuorumwatchQuorumLost
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code=~"quorum_lost|failover_quorum_lost"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Cluster has lost quorum.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'quorum_lost|failover_quorum_lost',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
              {{- with or $labels.node $labels.instance $externalURL | reReplaceAll "^https?://|:[0-9]+(/.*)?$" ""
              | reReplaceAll `^(127[.0-9]+|localhost|\[::1\])$` "" }} This was observed from {{ . }}.{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'quorum_lost|failover_quorum_lost',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'quorum_lost|failover_quorum_lost',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'quorum_lost|failover_quorum_lost',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost

        # In Prometheus, the description also says whether another daemon of the site sees a leader. That daemon's scrape must be at least
        # 10 s (a probe round and its timeout) newer than the problem.
        - record: quorumwatch:scraped:recent_claims
          expr: >-
            quorumwatch_leader_claim == 1 and timestamp(quorumwatch_leader_claim) - 10 >= ignoring (daemon, instance, node, pod, member, code) group_left ()
            max without (daemon, instance, node, pod, code, exported_code, text, first_step, severity) (
            timestamp(quorumwatch_problem_info{code=~"no_leader|lock_not_held"}) - quorumwatch_problem_info)
        - alert: QuorumwatchNoLeader
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code=~"no_leader|lock_not_held"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Cluster has no leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf `sort_desc(topk(1, quorumwatch:scraped:leadership_text{code=~"no_leader|lock_not_held",%[1]s,instance=%[2]q,worsened=%[3]q})
              or -topk(1, quorumwatch:scraped:recent_claims{%[1]s,instance!=%[2]q} == 1
              and ignoring (daemon, instance, node, pod, member, code, exported_code, worsened) quorumwatch_problem{%[1]s,instance=%[2]q}))`
              (printf "system=%q,target=%q,scope=%q" $labels.system $labels.target $labels.scope) $labels.instance $labels.worsened | query }}
              {{- or .Labels.text (printf " Another daemon reports that %s is the leader, so do not promote another member." .Labels.member) }}{{ end }}
              {{- with or $labels.node $labels.instance $externalURL | reReplaceAll "^https?://|:[0-9]+(/.*)?$" ""
              | reReplaceAll `^(127[.0-9]+|localhost|\[::1\])$` "" }} This was observed from {{ . }}.{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'no_leader|lock_not_held',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'no_leader|lock_not_held',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'no_leader|lock_not_held',system=%q,target=%q,scope=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoLeader

        # Above 10 per minute, leadership changes faster than clients can follow.
        - record: quorumwatch:scraped:election_storm
          expr: >-
            quorumwatch_leader_elections_recent{window="1m"} > 10 or quorumwatch:scraped:election_storm
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchElectionStorm
          expr: quorumwatch:scraped:election_storm
          labels: {severity: critical}
          annotations:
            summary: Cluster has more than 10 leader elections per minute.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: there were {{ $value }} leader elections in the last
              minute. {{ if $labels.scope }}The leader's work stops{{ else }}Writes can fail or wait{{ end }} during each election.
              {{- with printf "count by (member) (max_over_time(quorumwatch_leader_claim{system=%q,target=%q,scope=%q}[2m]) == 1)"
              $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} The recent {{ if eq (len .) 1 }}leader was{{ else }}leaders
              were{{ end }}
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and
              others{{ end }}{{ end }}.{{ end }}
            cause: &cause_of_elections >-
              {{ range printf `count by (reason) (quorumwatch_cause_of_damage_info{%s} or quorumwatch_leader_election_info{%[1]s,scope=%q})
              or bottomk(1, quorumwatch_election_timeout_margin_ratio{%[1]s,method=~"peer_probe|heartbeat|route_ping|mesh"} < 1)
              or topk(1, quorumwatch:member_rtt:risen{%[1]s,source!="coordinates"}) or topk(1, max by (member) (
              quantile_over_time(0.75, quorumwatch_rtt_seconds{%[1]s}[2m]) > 2 * min_over_time(quorumwatch_rtt_seconds{%[1]s}[15m]) + 0.1))`
              (printf "system=%q,target=%q" $labels.system $labels.target) $labels.scope | query | sortByLabel "reason" }}
              {{- $time := .Value | printf "%.2g" | humanizeDuration }}
              {{- if .Labels.reason }}{{ .Labels.reason }}
              {{- else if .Labels.peer }}The round-trip time from {{ .Labels.member }} to {{ .Labels.peer }} has risen to {{ $time }}.
              {{- else if .Labels.method }}The round-trip time between {{ .Labels.member }} and the other members is too long for the election timeout.
              {{- else }}The response time of {{ .Labels.member }} has risen to {{ $time }}.{{ end }} {{ end }}
            first_step: >-
              Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and a majority remains without
              it.
              {{- if $labels.scope }} If this is a lock that workers take in turn, remove it from the target instead.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm

        # The count at an election that followed the previous one within a minute. Such a series is over after 100 s of calm.
        - record: quorumwatch:elections:rapid
          expr: >-
            sum without (cause) (quorumwatch_leader_elections_total{cause=~"unplanned|unknown"})
            >= sum without (cause) (quorumwatch_leader_elections_total{cause=~"unplanned|unknown"} offset 1m) + 2

        # An election of unknown cause may be a handover. A rolling restart of five voters explains five, even if the servers do not report
        # restarts, and each reported restart explains one up to 5 minutes later. Locks and their applications can change hands by design.
        - record: quorumwatch:elections:frequent
          expr: >-
            sum without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unplanned|unknown", system!="application"}[15m])) > 5.5
            unless sum without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unplanned|unknown"}[15m]))
            - ignoring (scope) group_left () sum without (member) (increase(quorumwatch_member_restarts_total[20m])) < 2.5
            unless last_over_time(quorumwatch_lock_in_use[15m])

        # Each lost leader counts once, however many epochs its replacement took. An election of unknown cause counts if elections are
        # frequent, or if there was also a failed one. Planned elections (leadership transfer, switchover) do not count.
        - record: quorumwatch:elections:repeated
          expr: >-
            (quorumwatch:elections:frequent
            or sum without (cause) (increase(quorumwatch_leader_elections_total{cause="unplanned"}[15m]))
            + min without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unknown|failed"}[15m])) > 2.5)
            unless (last_over_time(quorumwatch:elections:rapid[15m])
            == sum without (cause) (quorumwatch_leader_elections_total{cause=~"unplanned|unknown"})
            unless ignoring (cause) changes(quorumwatch_leader_elections_total{cause!="planned"}[100s]) > 0)

        # A lock that its own holder keeps losing has no elections. It is reported here unless QuorumwatchLeaderWithoutLock names the holder
        # within a minute.
        - alert: QuorumwatchUnplannedElections
          expr: >-
            (quorumwatch:elections:repeated
            or max without (reason) (min_over_time(quorumwatch_lock_risk{reason="lapses"}[1m])) == 1
            unless on (instance, scope) max_over_time(quorumwatch_leader_without_lock[5m]) == 1)
            unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
            or max_over_time(quorumwatch:folded:reported{kind="redundancy", member=""}[15m]))
          labels: {severity: warning}
          annotations:
            summary: Cluster had repeated leader elections, or a lock keeps expiring.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ if gt $value 2.5 }}about
              {{ $value | printf "%.0f" }} leader elections in the last 15 minutes were unplanned or of unknown cause.
              {{- else }}the lock keeps expiring, and the same holder acquires it again. Its TTL is too short for the renewal interval, or the holder
              keeps pausing or restarting.{{ end }}
              {{- $target := printf "system=%q,target=%q" $labels.system $labels.target }}
              {{- range printf `ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)
              or count by (member) (quorumwatch_leader_claim{%[2]s,scope=%[3]q} == 1) or topk(1,
              quorumwatch_problem_info{code="missing_members",%[2]s})`
              (printf "quorumwatch_leader_elections_total{%s,scope=%q,cause!='planned'}" $target $labels.scope) $target $labels.scope | query }}
              {{ if .Labels.member }}The current leader is {{ .Labels.member }}.{{ else if .Labels.text }}{{ .Labels.text }}
              {{- else }}The latest was within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}{{ end }}
            cause: *cause_of_elections
            first_step: >-
              {{ if gt $value 2.5 }}Compare the election times in `quorumwatch report` with restarts and deployments. Then read the logs of the former
              leaders.
              {{- else }}Read the holder's log for pauses and restarts, and compare the lock's TTL with its renewal interval.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections

        # An epoch decreases only after a restored backup or a wiped disk, or when a different cluster uses the same name.
        - alert: QuorumwatchEpochRegression
          expr: increase(quorumwatch_leader_epoch_regressions_total[30m]) > 0
          labels: {severity: critical}
          annotations:
            summary: A member's leader epoch (term) went backwards.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: a leader epoch (term) went backwards in the last 30
              minutes, so committed writes may be missing. The cause is a restored backup, a wiped disk or a different cluster.
              {{- $cluster := printf "{system=%q,target=%q,scope=%q}" $labels.system $labels.target $labels.scope }}{{ $members := "" }}
              {{- range printf `ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[30m:15s]))) / 60)
              or topk(5, count by (member) (quorumwatch_member_epoch_regressions_total%[2]s > 0))`
              (print "quorumwatch_leader_epoch_regressions_total" $cluster) $cluster | query | sortByLabel "member" }}
              {{- with .Labels.member }}{{ $members = print $members (and $members ", ") . }}
              {{- else }} The latest decrease was within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}{{ end }}
              {{- with $members }} Since the daemon started, the epoch has decreased on {{ . }}.{{ end }}
            first_step: >-
              Find out whether a member was restored from a backup or lost its disk. If the whole cluster was restored, tell the owners of
              the data that later writes are missing.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression

        - alert: QuorumwatchQuorumAtRisk
          expr: >-
            max without (code) (quorumwatch_problem{code="quorum_at_risk"}
            unless on (instance, system, target, scope) quorumwatch:folded:warning:link
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: Cluster will lose quorum if one more voter fails.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='quorum_at_risk',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='quorum_at_risk',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='quorum_at_risk',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='quorum_at_risk',system=%q,target=%q,scope=%q,instance=%q})"
              $labels.system $labels.target $labels.scope $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk

        - alert: QuorumwatchLeaderViewsDisagree
          expr: >-
            quorumwatch_leader_views > 1
            unless on (instance, system, target, scope) (quorumwatch_split_brain{kind="unfenced"} == 1 and on (instance) quorumwatch_causes_explain)
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Members disagree about which member is the leader.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the members report {{ $value }} different leaders, so
              clients may reach the wrong one.
              {{- range printf `(quorumwatch_leader_dissent_info{%s} unless on () count(quorumwatch_leader_claim{%[1]s} == 1) > 1)
              or topk(5, quorumwatch_leader_claim{%[1]s} == 1)`
              (printf "system=%q,target=%q,scope=%q,instance=%q" $labels.system $labels.target $labels.scope $labels.instance)
              | query | sortByLabel "member" }} {{ or .Labels.reason (printf "The member %q claims leadership." .Labels.member) }}{{ end }}
            first_step: >-
              {{ if printf "count(quorumwatch_leader_claim{system=%q,target=%q,scope=%q,instance=%q} == 1) > 1"
              $labels.system $labels.target $labels.scope $labels.instance | query -}}
              Ask each member that claims leadership for its role, and find out which of them the clients use. Do not stop or demote any of them yet.
              {{- else }}Compare the configuration and the log of each member that names a different leader with those of the majority.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree

        - alert: QuorumwatchNoFailOver
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code=~"sentinels_unreachable|sentinels_in_tilt"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Redis Sentinel cannot perform a failover.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'sentinels_unreachable|sentinels_in_tilt',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'sentinels_unreachable|sentinels_in_tilt',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'sentinels_unreachable|sentinels_in_tilt',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'sentinels_unreachable|sentinels_in_tilt',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver

        - alert: QuorumwatchAlarmActive
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code=~"alarm_active|shard_alarm_active"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A disk, memory or corruption alarm is active, and the cluster rejects writes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'alarm_active|shard_alarm_active',system=%q,target=%q,alarm=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.alarm $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code=~'alarm_active|shard_alarm_active',system=%q,target=%q,alarm=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.alarm $labels.instance $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code=~'alarm_active|shard_alarm_active',system=%q,target=%q,alarm=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.alarm $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'alarm_active|shard_alarm_active',system=%q,target=%q,alarm=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.alarm $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive

        - alert: QuorumwatchSlotsUnserved
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code="slots_unserved"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Redis Cluster hash slots have no master.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='slots_unserved',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='slots_unserved',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='slots_unserved',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='slots_unserved',system=%q,target=%q,instance=%q})"
              $labels.system $labels.target $labels.instance | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved

        # 10 minutes leave time to restart a node, or to add the replica of a new shard.
        - alert: QuorumwatchShardWithoutReplica
          expr: >-
            quorumwatch_redis_shard_replicas == 0
            and ignoring (scope) (quorumwatch_redis_shard_replicas > 0 or quorumwatch_redis_failed_nodes > 0)
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A Redis Cluster shard has no replica.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the shard with slots {{ $labels.scope }} has no live replica and cannot fail over.
              {{- range printf "topk(1, quorumwatch_problem_info{code='missing_members',system=%q,target=%q})"
              $labels.system $labels.target | query }} {{ .Labels.text }}{{ end }}
            first_step: >-
              Check why the shard's replica is down or disconnected, or add a replica. Do not restart the shard's primary in the meantime.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica

        # Gossip propagates within seconds, and Consul agents do a full state sync every 30 s. 2 minutes is four of those syncs.
        - alert: QuorumwatchGossipViewsDiffer
          expr: >-
            max without (member) (quorumwatch_gossip_disputed_members) > 0
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
            unless on (system, target) (quorumwatch_members_unseen > 0 and on () quorumwatch_causes_explain)
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consul servers disagree about which nodes are alive.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the servers disagree about whether {{ if eq $value 1.0 }}1 node is{{ else }}{{ $value }} nodes
              are{{ end }} alive. The services of such a node may not be discoverable, and its locks are lost.
              {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{%s,what='gossip_disputed_members'} or on ()
              quorumwatch_gossip_disputed_members{%[1]s} > 0)"
              (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}{{ if lt $i 3 }}
              {{ .Labels.member }} has lost {{ or .Labels.reason "a node" }}.{{ end }}{{ end }}
            first_step: >-
              Compare `consul members` on each server, and check that the gossip port is open between the nodes, for TCP and UDP.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer

        # No `for`, because the signal has already waited for the lock's TTL or for three lapses, unless there are two leaders.
        - record: quorumwatch:scraped:lock_lapses
          expr: >-
            quorumwatch_lock_risk{reason="lapses"} or quorumwatch:scraped:lock_lapses
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:leader_without_lock
          expr: >-
            quorumwatch_leader_without_lock == 1 or quorumwatch:scraped:leader_without_lock
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchLeaderWithoutLock
          expr: quorumwatch:scraped:leader_without_lock
          labels: {severity: critical}
          annotations:
            summary: An instance is acting as leader without holding its lock.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} reports that it is the leader
              {{- if printf "quorumwatch:scraped:lock_lapses{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query }}, but
              its
              lock "{{ $labels.scope }}" keeps expiring between renewals. Another instance can acquire the lock in each gap, and do the same work.
              {{- else }} but does not hold the lock "{{ $labels.scope }}". Its work may be done twice.{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              {{ if printf "quorumwatch:scraped:lock_lapses{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query -}}
              Increase the lock's TTL, or fix what delays its renewals. Do not restart the instance.
              {{- else }}Check whether another instance holds the lock and is working. Only then restart {{ $labels.member }}.
              Do not delete the lock.{{ end }}
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock

        - alert: QuorumwatchLocksUnavailable
          expr: max without (code) (quorumwatch:scraped:leadership_problem{code="locks_unavailable"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Lock reads are failing or timing out.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='locks_unavailable',system=%q,target=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:leadership_text{code='locks_unavailable',system=%q,target=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.instance $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='locks_unavailable',system=%q,target=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='locks_unavailable',system=%q,target=%q,instance=%q,worsened=%q})"
              $labels.system $labels.target $labels.instance $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLocksUnavailable

        # Only a warning, because a wrong name looks the same as an application that is down.
        - alert: QuorumwatchLockNotInUse
          expr: max without (instance, node, pod) (quorumwatch_lock_in_use) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A configured lock has never been seen held.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: no live holder has ever been seen for the lock "{{ $labels.scope }}". Either its application is
              down or the name is wrong.
            first_step: >-
              Check that the application is running, and that it uses the lock name in the quorumwatch configuration.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockNotInUse

        # Applies only to targets that set `progress`, which is documented to need a value that changes within 5 minutes.
        - record: quorumwatch:scraped:leader_stalled
          expr: >-
            quorumwatch_leader_stalled_seconds > quorumwatch_threshold_leader_stalled_seconds or (quorumwatch_leader_stalled_seconds > 300
            unless quorumwatch_threshold_leader_stalled_seconds) or quorumwatch:scraped:leader_stalled
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - alert: QuorumwatchLeaderStalled
          expr: quorumwatch:scraped:leader_stalled
          labels: {severity: critical}
          annotations:
            summary: Leader is not making progress.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the leader {{ $labels.member }} has made no progress
              for
              {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
              | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }}.
              It still reports that it is the leader, which can keep another instance from taking over.
            first_step: >-
              Check whether {{ $labels.member }} is only idle. If it is stuck, save a thread dump and restart it.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled

        # More than 5% and at least 3 failures, because an election in the lock store can fail 1 or 2 of 30 attempts.
        - alert: QuorumwatchLockCanaryFails
          expr: >-
            increase(quorumwatch_lock_canary_failures_total[15m]) / increase(quorumwatch_lock_canary_attempts_total[15m]) > 0.05
            and increase(quorumwatch_lock_canary_failures_total[15m]) > 2.5
          labels: {severity: warning}
          annotations:
            summary: Lock canary failed to acquire locks in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $value | printf "%.2g" | humanizePercentage }} of quorumwatch's attempts to acquire and
              release a test lock (the canary) failed in the last 15 minutes. Applications may be unable to acquire their locks too.
              {{- $target := printf "system=%q,target=%q" $labels.system $labels.target }}
              {{- range printf `ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)
              or topk(1, quorumwatch_problem_info{code="missing_members",%[2]s})` (printf "quorumwatch_lock_canary_failures_total{%s}" $target) $target
              | query }} {{ with .Labels.text }}{{ . }}{{ else }}The latest failure was within the last {{ if gt .Value 1.0 }}{{ .Value }}
              minutes{{ else }}minute{{ end }}.{{ end }}{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Read the canary's error in the quorumwatch log, and check whether applications can acquire their locks.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-queues
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Alerts specific to queues and to event ordering. The alerts in consumers.rules.yml also apply to queues.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-queues
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:queues_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:queues_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:queues_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:queues_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        # The signal has already seen 5 deliveries.
        - alert: QuorumwatchConsumerPoisoned
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="poison"}) == 1
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A message is being redelivered repeatedly (poison message).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a message in "{{ $labels.topic }}" keeps being redelivered{{ with $labels.consumer_group }} to
              the group "{{ . }}"{{ end }}, and is never acknowledged. The consumer probably fails on it each time.
            first_step: >-
              Find the error in the consumer's log, and fix or roll back the consumer. Do not discard the message without its owner's consent.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerPoisoned

        - alert: QuorumwatchConsumerFailing
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="failing"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Consumers reject messages or move them to an error queue.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the consumers of "{{ $labels.topic }}" fail to process messages. They reject messages, which
              are then dropped, or move most of them to an error, dead-letter or retry queue.
            first_step: >-
              Find the error in the consumers' logs, and check their latest deployment and their dependencies.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConsumerFailing

        - alert: QuorumwatchMessagesAbandoned
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="abandoned"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: An old message was delivered and never acknowledged.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: a message of "{{ $labels.topic }}" was delivered long ago, and is still unacknowledged.
              {{ with $labels.consumer_group }}The group "{{ . }}"{{ else }}The consumer{{ end }} is making progress on the other messages.
            first_step: >-
              Check whether the consumer that received the message is still working on it. If it is not, let another consumer claim the message.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMessagesAbandoned

        # A warning, because nothing proves that the queue needs a consumer.
        - alert: QuorumwatchQueueUnattended
          expr: max without (instance, node, pod) (quorumwatch_consumer_status{status="unattended"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Queue of uncertain purpose has a backlog and no consumer.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the queue "{{ $labels.topic }}" has a backlog and no consumer. quorumwatch does not know
              whether it should have one.
            first_step: >-
              Find out from the queue's owner whether it should have a consumer. If so, start the consumer. Otherwise set the queue's `purpose` under
              `consumers`.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnattended

        - alert: QuorumwatchQueueUnavailable
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:queues_problem{code="queue_unavailable"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Queue, consumer or mirror is down.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:queues_text{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:queues_text{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='queue_unavailable',system=%q,target=%q,consumer_group=%q,topic=%q,daemon=%q})"
              $labels.system $labels.target $labels.consumer_group $labels.topic $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQueueUnavailable

        # An occasional bad message is what the queue is for. New ones in every 15-minute window indicate a fault.
        - alert: QuorumwatchDeadLettersPileUp
          expr: max without (instance, node, pod, state) (delta(quorumwatch_consumer_dead_letters{state="parked"}[15m])) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: Dead-letter queue grew in the last 15 minutes.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the dead-letter queue "{{ $labels.topic }}" grew by {{ if lt $value 1.5 }}1
              message{{ else }}about {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} messages{{ end }} in the last 15 minutes,
              and has kept growing for over 30 minutes. These messages were not processed.
            first_step: >-
              Inspect a recent dead letter for its original queue and the reason, and read the log of that queue's consumer.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersPileUp

        # Dead letters are briefly in transit, and delivery is retried every 3 minutes.
        - alert: QuorumwatchDeadLettersStuck
          expr: max without (instance, node, pod, state) (quorumwatch_consumer_dead_letters{state="undeliverable"}) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Dead-lettered messages cannot be delivered.
            description: >-
              {{ $count := "1 message" }}{{ if gt $value 1.0 }}{{ $count = printf "%.0f messages" $value }}{{ end -}}
              {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.system "redis" }}the group "{{ $labels.consumer_group }}" has rejected at
              least {{ $count }} of "{{ $labels.topic }}" with XNACK FATAL. Such messages stay pending.
              {{- else }}"{{ $labels.topic }}" holds {{ $count }} that cannot be dead-lettered, because no queue accepts its dead letters.{{ end }}
            first_step: >-
              {{ if eq $labels.system "redis" }}List the rejected messages with XPENDING, and read the workers' logs for the reason.
              {{- else }}Check that the dead-letter exchange exists, and that a queue with free space is bound to it.{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDeadLettersStuck

        # Duplicates raise no alert, because at-least-once delivery produces them by design.
        - alert: QuorumwatchEventsMissing
          expr: max without (instance, node, pod) (increase(quorumwatch_events_missing_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events are missing from a stream (sequence gap).
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, the sequence of events in "{{ $labels.topic }}" had a gap, so its
              consumers may have missed events.
            first_step: >-
              Find the first affected offset on the status page, and check the producer's log for failed sends at that time.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsMissing

        # Applies only to targets that set `sequence`, which declares that order matters.
        - alert: QuorumwatchEventsOutOfOrder
          expr: max without (instance, node, pod) (increase(quorumwatch_events_out_of_order_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Events in a stream are out of order.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in "{{ $labels.topic }}" arrived after a later event of the same
              stream. Consumers may have applied them in the wrong order.
            first_step: >-
              Find the first affected offset on the status page, and check the producer's retries and partition key.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventsOutOfOrder

        # Nothing else detects this, because a consumer treats the second event as a duplicate.
        - alert: QuorumwatchEventIdCollisions
          expr: max without (instance, node, pod) (increase(quorumwatch_events_id_collisions_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: Different events have the same event ID.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: in the last 15 minutes, events in "{{ $labels.topic }}" reused the ID of a different event.
              Consumers may have dropped them as duplicates.
            first_step: >-
              Find the first affected offset on the status page, and check how the producers generate event IDs.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEventIdCollisions
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-replication
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Replication lag. Lag in seconds comes from the daemon's own history of the leader's positions. It therefore needs no remote clock, is 0
  # while nothing is written, and grows while a replica is disconnected. `instance`, `node` and `pod` are dropped so that the alert is the
  # same whichever daemon probes the target (placement: one_node).
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-replication
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:replication_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:replication_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:replication_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:replication_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        # A member that is cut off from its peers is reported by the next alert, which folds the reduced failure tolerance.
        # An override that makes QuorumwatchQuorumAtRisk a page replaces "warning" in this name, so the page is not folded.
        - record: quorumwatch:folded:warning:link
          expr: >-
            group without (text, first_step) (quorumwatch_problem_info{code="link_down", severity!=""})
            and on (instance, system, target) quorumwatch_cause_info{cause="member_isolated"} and on (instance) quorumwatch_causes_explain
        - alert: QuorumwatchReplicationLinkDown
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="link_down"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: Replication link from a replica to its leader is down.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='link_down',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='link_down',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='link_down',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='link_down',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_member >-
              {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
              and on (system, target, host) quorumwatch_member_up{member=%q})`
              $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

        # quorumwatch_replication_lag_seconds exceeds `replication_lag` (30 s). Most teams accept losing at most that much of their writes.
        - alert: QuorumwatchReplicationLag
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="replication_lag"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Replication lag exceeds the warning threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='replication_lag',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='replication_lag',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='replication_lag',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='replication_lag',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_member
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
        # quorumwatch_replication_lag_seconds exceeds `replication_lag_critical` (10 minutes), where catching up takes a long time.
        - alert: QuorumwatchReplicationLagLong
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:replication_problem{code="replication_lag_long"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Replication lag exceeds the critical threshold.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='replication_lag_long',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='replication_lag_long',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='replication_lag_long',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='replication_lag_long',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong

        # Keeps firing for 15 minutes after the split brain, because ending the split discards these writes.
        - alert: QuorumwatchDivergedWrites
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:replication_problem{code="diverged_writes"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Writes reached only one side of a split brain.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='diverged_writes',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='diverged_writes',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='diverged_writes',system=%q,target=%q,scope=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_damage >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

        - alert: QuorumwatchCommitsHang
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:replication_problem{code="commits_hang"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Commits on the database primary are hanging.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.scope $labels.member $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang
        # A replica that restarts is back within 5 minutes. Replicas often have the setting too, in case they are promoted.
        - alert: QuorumwatchSemiSyncFallback
          expr: >-
            min without (instance, node, pod) (quorumwatch_mysql_semi_sync_active
            unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}) == 0
            unless on (system, target, member) quorumwatch_leader_claim == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: MySQL semi-synchronous replication has fallen back to asynchronous.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the primary {{ $labels.member }} no longer waits for a replica to acknowledge its commits. If
              it fails now, its latest commits may be lost.
            first_step: >-
              Check why the semi-synchronous replicas do not acknowledge, and let them catch up before any failover.
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback
        # quorumwatch_postgres_slot_lost is 1. It has no configurable threshold.
        - alert: QuorumwatchSlotLost
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:replication_problem{code="slot_lost"}) == 2
          labels: {severity: critical}
          annotations:
            summary: PostgreSQL has invalidated a replication slot.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='slot_lost',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='slot_lost',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='slot_lost',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotLost
        # Covers only what pg_monitor grants, because some hosted services do not allow the other privileges. 15 minutes is enough to set up a
        # role.
        - alert: QuorumwatchReplicationHidden
          expr: max without (instance, node, pod, member, part) (quorumwatch_postgres_hidden{part=~"receiver|senders"}) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: PostgreSQL monitoring role lacks permission to see replication status.
            description: >-
              postgres {{ $labels.target }}: the monitoring role lacks pg_monitor
              {{- with printf "count by (member) (quorumwatch_postgres_hidden{system=%q,target=%q,part=~'receiver|senders'} == 1)"
              $labels.system $labels.target | query | sortByLabel "member" }} on
              {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and
              others{{ end }}{{ end }}{{ end }},
              so broken replication links and blocked commits may go undetected.
            first_step: >-
              On the primary, grant pg_monitor to the monitoring role.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
        # quorumwatch_postgres_slot_retained_bytes exceeds `slot_retained_bytes`, or 10 GiB for an inactive slot. Unless that key is set, a slot also
        # warns if it stops advancing, and is inactive or retains 1 GiB. A failover slot that waits for a standby always warns.
        - alert: QuorumwatchSlotHoldsLog
          expr: max without (code, instance, node, pod) (quorumwatch_problem{code="slot_holds_log"}) == 2
          labels: {severity: warning}
          annotations:
            summary: PostgreSQL replication slot is not advancing, or retains too much WAL.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='slot_holds_log',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='slot_holds_log',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='slot_holds_log',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='slot_holds_log',system=%q,target=%q,member=%q,slot=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.slot $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog

        - alert: QuorumwatchSinglePointOfFailure
          # One alert for each target, so that it does not start again when a failover moves the weakness to another host.
          expr: >-
            count without (host, reason) (quorumwatch_single_point_of_failure{host!=""})
            unless on (instance, system, target) quorumwatch_problem{code=~"quorum_at_risk|sentinels_unreachable"} == 2
            unless on (instance, system, target) quorumwatch_redis_shard_replicas == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Cluster would not survive the loss of one host.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the cluster would not survive the loss of
              {{- $hosts := printf "quorumwatch_single_point_of_failure{system=%q,target=%q,instance=%q}"
              $labels.system $labels.target $labels.instance | query | sortByLabel "host" }}
              {{- range $i, $host := $hosts }}{{ if $i }} or{{ end }} {{ $host.Labels.host }}{{ else }} one host{{ end }}.
              {{- with $hosts }} Without {{ . | first | label "host" }}, {{ . | first | label "reason" }}.{{ end }}
            first_step: >-
              Check that quorumwatch's Hosts page matches the real machines. If it does, add a member on another host, and let it catch up before you
              remove one.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSinglePointOfFailure

        # Kept for compatibility: no shipped rule reads these series.
        - record: quorumwatch:scraped:replication_lag_long
          expr: >-
            (quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_critical_seconds
            or (quorumwatch_replication_lag_seconds > 600 unless quorumwatch_threshold_replication_lag_critical_seconds))
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="redundancy"} or quorumwatch:scraped:replication_lag_long
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:slot_lost
          expr: >-
            quorumwatch_postgres_slot_lost or quorumwatch:scraped:slot_lost
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-round-trip
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Network latency and packet loss. Loss is reported only when a sequential test over counted packets confirms it. A slow round trip is
  # attributed to the network, the peer or the quorumwatch host.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-round-trip
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:round_trip_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:round_trip_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:round_trip_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:round_trip_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        # quorumwatch_rtt_loss_confirmed is 1. It has no configurable threshold.
        - alert: QuorumwatchPacketLoss
          expr: max without (code) (quorumwatch_problem{code="packet_loss"}) == 2
          labels: {severity: warning}
          annotations:
            summary: Packet loss on the network path to a member.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
            effects: &effects >-
              {{ range printf `sum by (system, target) (increase(quorumwatch_leader_elections_total{cause!="planned",instance=%q}[15m])) >= 1
              and on (system, target) (quorumwatch_cause_info{cause="bad_path"} and on (host) quorumwatch_member_up{system=%q,target=%q,member=%q})`
              $labels.instance $labels.system $labels.target $labels.member | query | sortByLabel "target" -}}
              {{ .Labels.system }} {{ .Labels.target }} has a member behind this path, and had
              {{ if lt .Value 1.5 }}an election{{ else }}about {{ printf "%.0f" .Value }} elections{{ end }} in the last 15 minutes. {{ end }}
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss
        # quorumwatch_rtt_loss_ratio exceeds 0.2 over at least 100 packets. It has no configurable threshold.
        - alert: QuorumwatchHeavyPacketLoss
          expr: max without (code) (quorumwatch:scraped:round_trip_problem{code="heavy_packet_loss"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Packet loss to a member exceeded 20% in the last minute.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:round_trip_text{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:round_trip_text{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
              $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
            effects: *effects
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss
        # The methods in both margin rules are the times between members. Any other method is Consul's estimate, or the
        # daemon's own response time.
        # etcd recommends an election timeout of at least 10 round trips, which is a margin of 1. A higher threshold would warn
        # permanently about a cluster that follows this advice.
        - alert: QuorumwatchElectionMarginLow
          expr: >-
            quorumwatch_election_timeout_margin_ratio{method=~"peer_probe|heartbeat|route_ping|mesh"} < 1
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
            or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: The round-trip time between members is too long for the election timeout.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: elections can happen although nothing has failed, because the round-trip time between
              {{ $labels.member }} and the other members is too long. The election timeout is only {{ $value | printf "%.2g" | humanizePercentage }} of
              the recommended 10 round trips.
              {{- range printf "topk(1, quorumwatch_member_rtt_seconds{%s,member=%q} or quorumwatch_member_rtt_seconds{%[1]s,peer=%[2]q})"
              (printf "system=%q,target=%q,instance=%q,source=%q" $labels.system $labels.target $labels.instance $labels.method) $labels.member | query
              }}
              A round trip from {{ .Labels.member }} to {{ .Labels.peer }} takes {{ .Value | printf "%.2g" | humanizeDuration }}.{{ end }}
            first_step: >-
              Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the election timeout on all
              of them.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionMarginLow
        - alert: QuorumwatchHeartbeatMarginLow
          expr: >-
            quorumwatch_heartbeat_margin_ratio{method=~"peer_probe|heartbeat|route_ping|mesh"} < 1
            unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
            or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: The round-trip time between members exceeds the heartbeat interval.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the round-trip time between {{ $labels.member }} and the other members is longer than the
              heartbeat interval, which makes needless elections more likely.
              {{- range printf "topk(1, quorumwatch_member_rtt_seconds{%s,member=%q} or quorumwatch_member_rtt_seconds{%[1]s,peer=%[2]q})"
              (printf "system=%q,target=%q,instance=%q,source=%q" $labels.system $labels.target $labels.instance $labels.method) $labels.member | query
              }}
              A round trip from {{ .Labels.member }} to {{ .Labels.peer }} takes {{ .Value | printf "%.2g" | humanizeDuration }}.{{ end }}
            first_step: >-
              Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the heartbeat interval on
              all of them.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeartbeatMarginLow
        # The pairs of members whose time has been far above its baseline for a minute. The mesh counts only if the servers do not
        # measure the pair, because the cluster may use another network.
        - record: quorumwatch:member_rtt:risen
          expr: >-
            quorumwatch_member_rtt_seconds
            and min_over_time(quorumwatch_member_rtt_seconds[1m]) > 2 * quorumwatch_member_rtt_baseline_seconds + 0.01
            unless (quorumwatch_member_rtt_seconds{source="mesh"} and ignoring (source) quorumwatch_member_rtt_seconds{source!~"mesh|coordinates"})
          labels: {part: members}
        # Any busy host replies a millisecond later than an idle one. 10 ms are a tenth of etcd's heartbeat interval.
        # All pairs of a cluster share one alert, with part="members". A cause at either end folds a pair.
        # Consul's coordinates raise no alert, because one slow server distorts the estimates between the healthy ones.
        # A daemon's mesh may have only the opposite direction of a pair, so the first step looks for both.
        - alert: QuorumwatchRoundTripSlow
          expr: >-
            quorumwatch_rtt_slow{part!="self"} == 1
            unless (quorumwatch_rtt_slow{part="peer"} and ignoring (part) avg_over_time(quorumwatch_rtt_peer_held_seconds[2m]) < 0.01)
            unless on (instance, system, target, member) quorumwatch_member_up == 0
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
            or max without (member, peer, source) (quorumwatch:member_rtt:risen{source!="coordinates"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
            unless on (instance, system, target, peer) label_replace(quorumwatch:folded:warning{kind="latency"}, "peer", "$1", "member", "(.*)"))
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A round-trip time or a response time has increased.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: for 5 minutes,
              {{- $daemon := printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance }}
              {{- $series := "quorumwatch_rtt_seconds" }}{{ if eq $labels.part "peer" }}{{ $series = "quorumwatch_rtt_peer_held_seconds" }}{{ end }}
              {{- $times := printf "%s{%s,member=%q,method=%q}" $series $daemon $labels.member $labels.method
              | printf "max by (method) (%[1]s) or min(min_over_time(%[1]s[30m])) < max(%[1]s) / 1.5" }}
              {{ if eq $labels.part "members" }}the round-trip time between members has been more than twice as long as usual.
              {{- $times = printf `topk(1, quorumwatch:member_rtt:risen{%s})
              or quorumwatch_member_rtt_baseline_seconds{%[1]s} and ignoring (part) topk(1, quorumwatch:member_rtt:risen{%[1]s})`
              (print $daemon ",source!='coordinates'") }}
              {{- else if eq $labels.system "nodes" "clocks" }}round trips to {{ $labels.member }} have been slow, because of a delay
              {{ if eq $labels.part "wire" }}in the network{{ else }}in that host's replies{{ end }}.
              {{- else }}{{ $labels.member }} has responded to the daemon more slowly than at its best in the last hour. The response time
              includes the network and the server's own work.{{ end }}
              {{- $best := "" }}{{ range query $times }}{{ $time := .Value | printf "%.2g" | humanizeDuration }}
              {{- if .Labels.part }} It is now {{ $time }} from {{ .Labels.member }} to {{ .Labels.peer }}.
              {{- else if .Labels.method }} The delay is now {{ $time }}.
              {{- else if .Labels.peer }}{{ $best = print " The usual time of this pair is " $time "." }}
              {{- else }}{{ $best = print " Its lowest recent value was " $time "." }}{{ end }}{{ end }}{{ $best }}
            first_step: >-
              {{ if eq $labels.part "members" }}{{ range printf `topk(1, max by (member, peer) (quorumwatch_member_rtt_seconds{%s,source="mesh"}
              or label_join(label_join(label_join(quorumwatch_member_rtt_seconds{%[1]s,source="mesh"}, "from", "", "member"), "member", "", "peer"), "peer", "", "from"))
              < on (member, peer) quorumwatch:member_rtt:risen{%[1]s,source!~"mesh|coordinates"} / 2) unless on ()
              quorumwatch_member_rtt_seconds{%[1]s,source="mesh"} > 2 * quorumwatch_member_rtt_baseline_seconds{%[1]s} + 0.01`
              (printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance) | query -}}
              The network is fast: the mesh measures {{ .Value | printf "%.2g" | humanizeDuration }} between the hosts of {{ .Labels.member }} and {{ .Labels.peer }}.
              Check the members for CPU starvation, such as an exhausted CPU limit. If the cluster uses another network than the mesh, check that too.
              {{- else }}Check the path between these members for saturation or a changed route, and both hosts for CPU starvation.{{ end }}
              {{- else if eq $labels.system "nodes" "clocks" }}Check the {{ if eq $labels.part "wire" }}path to {{ $labels.member }} for saturation
              or a changed route{{ else }}CPU load of {{ $labels.member }}{{ end }}.
              {{- else }}Check the member's load, and the path from the daemon to the member.{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow
        - alert: QuorumwatchMethodDegraded
          expr: >-
            quorumwatch_rtt_method_degraded == 1
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="reachability"}
            unless on (instance, system, target, member) (quorumwatch_mesh_reflector_up == 0 and on (instance) quorumwatch_causes_explain)
          for: 15m
          labels: {severity: info}
          annotations:
            summary: Round-trip time is measured with a less accurate method than configured.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the round-trip time to {{ $labels.member }} is measured with {{ $labels.method }}, which is
              less precise than the configured method. Clients are not affected.
            first_step: >-
              Read the daemon's log, which shows the setting that would enable a better method.
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMethodDegraded
        # TCP throughput collapses at a retransmission rate of 1%. The second condition, about 100 segments, rules out chance.
        # The third ends the alert soon after a repair. A peer is an address, so any reported link fault or dead host folds it.
        - alert: QuorumwatchTcpRetransmits
          expr: >-
            rate(quorumwatch_tcp_retransmits_total[5m]) / rate(quorumwatch_tcp_segments_sent_total[5m]) > 0.01
            and rate(quorumwatch_tcp_retransmits_total[5m]) > 0.3
            and rate(quorumwatch_tcp_retransmits_total[2m]) > 0
            unless on (instance) quorumwatch:folded:reported{cause=~"bad_path|link_fault|host_unreachable|monitor_isolated"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The TCP retransmission rate to a peer was high in the last 5 minutes.
            description: >-
              The host{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} {{ . }}{{ else }} of quorumwatch{{ end }}
              retransmitted {{ $value | printf "%.2g" | humanizePercentage }} of its TCP segments to {{ $labels.peer }} in the last 5 minutes, so
              {{ if eq $labels.port_class "other" "" }}these{{ else }}its {{ $labels.port_class }}{{ end }} connections are slow.
            first_step: >-
              Check the path to {{ $labels.peer }} with `ping`, with both small and large packets.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTcpRetransmits

        # Kept for compatibility: no shipped rule reads this series.
        - record: quorumwatch:scraped:heavy_packet_loss
          expr: >-
            quorumwatch_rtt_loss_ratio > 0.2 and on (system, target, member, method) quorumwatch_rtt_loss_samples >= 100
            unless on (instance, system, target, member) quorumwatch:folded:critical{kind="reachability"} or quorumwatch:scraped:heavy_packet_loss
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-scrapes
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Prometheus watches the daemons. If the daemons send their own alerts, load only this file into Prometheus. The daemon skips this group.
  # The daemons of one site differ only in `daemon`, `instance`, `node` and `pod`.
  groups:
    - name: quorumwatch-scrapes
      rules:
        # The start time of each daemon as of 30 s ago. The other files hold a daemon's pages while its last scrape lacks this value, that is,
        # if the scrape failed or the daemon has just restarted. The series ends 9 minutes after the last scrape, when a dead daemon's own
        # alerts expire, or a minute after another instance has taken the daemon's name.
        - record: quorumwatch:daemon:start
          expr: >-
            (last_over_time(process_start_time_seconds[9m] offset 30s) or last_over_time(process_start_time_seconds[1m]))
            and (quorumwatch_targets or last_over_time(quorumwatch_targets[9m])
            unless ignoring (instance, node, pod) (quorumwatch_targets{daemon!=""} and quorumwatch_targets offset 1m))

        # 1 if the daemon probes clusters, 0 if it measures only nodes, and -1 if it has never been scraped. The value is remembered for as long
        # as the daemon is a scrape target.
        - record: quorumwatch:daemon:probes_clusters
          expr: >-
            up == 1 and on (job, instance) last_over_time(quorumwatch_probe_success{system!~"host|nodes|clocks"}[1h])
            or 0 * quorumwatch_targets and up
            or last_over_time(quorumwatch:daemon:probes_clusters[1h]) and up
            or (up{job=~".*quorumwatch.*"} == 0) - 1

        # A site whose daemons have all left service discovery pages for an hour, because Pods that cannot be scheduled look the same.
        # A daemon that has never been scraped counts if it is a replica of the chart, or if no daemon of its site is scraped.
        # A dead daemon cannot serve the runbook, so `first_step` must be enough to act on.
        - alert: QuorumwatchDaemonNotScraped
          expr: >-
            group without (daemon, instance, node, pod) (last_over_time(quorumwatch:daemon:probes_clusters[1h]) == 1
            or quorumwatch:daemon:probes_clusters{pod=~".+-clusters-[0-9]+"} == -1
            or quorumwatch:daemon:probes_clusters == -1 unless ignoring (daemon, instance, node, pod) quorumwatch_targets)
            unless ignoring (daemon, instance, node, pod) (quorumwatch:daemon:probes_clusters == 1 and up == 1)
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: Prometheus cannot scrape any daemon that probes clusters.
            description: >-
              For 5 minutes, Prometheus has not scraped any daemon of the job {{ $labels.job }} that probes this site's clusters.
              The state of the clusters is unknown to Prometheus.
              The runbook link needs a running daemon. The package has a copy in /usr/share/doc/quorumwatch/dashboards/runbooks.
            first_step: >-
              Check whether the daemons are running, with `systemctl status quorumwatch` or `kubectl get pods`. If they are down, read their logs
              and start them, because no outage pages until then. If they are running, read the scrape error on the Targets page of Prometheus.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped

        # 5 minutes outlast a restart or a reboot. A replaced Pod or a removed node has no `up` series.
        - alert: QuorumwatchDaemonNotScraped
          expr: up == 0 and quorumwatch:daemon:probes_clusters
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Prometheus cannot scrape a daemon.
            description: >-
              Scrapes of the daemon {{ with $labels.daemon }}{{ . }} {{ end }}at {{ $labels.instance }} have failed for 5 minutes.
            first_step: >-
              Check whether the daemon is running, with `systemctl status quorumwatch` or `kubectl get pods`. If it is down, read its log
              and start it. If it is running, read the scrape error on the Targets page of Prometheus.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-service
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Whether the cluster does its clients' work, and keeps its data.
  # QuorumwatchWritesFailing and QuorumwatchReadsFailing have two rules each: a page for the target, and a warning for a spare member.
  # Rules that start with `max without (code` are generated from verdict.toml (README.md).
  groups:
    - name: quorumwatch-service
      rules:
        # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
        - record: quorumwatch:scraped:service_problem
          expr: >-
            quorumwatch_problem == 2 or quorumwatch:scraped:service_problem
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
        - record: quorumwatch:scraped:service_text
          expr: >-
            quorumwatch_problem_info or quorumwatch:scraped:service_text
            and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
            unless ignoring (text, first_step, severity) quorumwatch_problem_info

        - alert: QuorumwatchWritesFailing
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:service_problem{code="writes_failing"}) == 2
          labels: {severity: critical}
          annotations:
            summary: Writes to the cluster fail.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='writes_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='writes_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='writes_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='writes_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: &cause_of_damage >-
              {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

        - alert: QuorumwatchWritesFailing
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="member_writes_failing"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member cannot write, but other members serve the clients.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_writes_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_writes_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_writes_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

        - alert: QuorumwatchReadsFailing
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:service_problem{code="reads_failing"}) == 2
          labels: {severity: critical}
          annotations:
            summary: The cluster responds, but reads fail.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='reads_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='reads_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.first_step }}{{ end }}
            members: >-
              {{ range printf "topk(1, quorumwatch_problem_members_info{code='reads_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='reads_failing',system=%q,target=%q,daemon=%q,worsened=%q})"
              $labels.system $labels.target $labels.daemon $labels.worsened | query }}{{ .Labels.text }}{{ end }}
            cause: *cause_of_damage
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing

        - alert: QuorumwatchReadsFailing
          expr: >-
            max without (code, instance, node, pod) (quorumwatch_problem{code="member_reads_failing"}
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 2
          for: 30s
          labels: {severity: warning}
          annotations:
            summary: A member cannot serve reads, but other members can.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_reads_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch_problem_info{code='member_reads_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_reads_failing',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing

        # A healthy cluster completes a check in milliseconds, and one that spans continents in up to 300 ms. The quantile also catches a
        # problem that comes and goes. A daemon that is far from every member would measure its own distance.
        - alert: QuorumwatchServiceSlow
          expr: >-
            max without (instance, node, pod, member, operation) (
            quantile_over_time(0.67, quorumwatch_service_duration_seconds[2m]) > 0.4
            unless on (instance, system, target) (quorumwatch:folded:warning or quorumwatch_service_outage_seconds
            or min without (member, method) (quorumwatch_rtt_seconds) > 0.1))
          for: 4m
          labels: {severity: warning}
          annotations:
            summary: The cluster serves reads or writes slowly.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: the cluster is slow. For 4 minutes, at least a third of quorumwatch's test requests
              have taken longer than 400ms.
              {{- range printf `topk(3, max by (member, operation) (quantile_over_time(0.67, quorumwatch_service_duration_seconds{%s}[2m])) > 0.4)
              or count by (member) (quorumwatch_leader_claim{%[1]s,scope=""} == 1)` (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}
              {{ if .Labels.operation }}A {{ .Labels.operation }}{{ with .Labels.member }} through {{ . }}{{ end }} takes {{ .Value | printf "%.2g" | humanizeDuration }}.
              {{- else }}The leader is {{ .Labels.member }}.{{ end }}{{ end }}
            cause: >-
              {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
              $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            first_step: >-
              Check the members' disk latency and CPU, and the network between them.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchServiceSlow

        # Restarts that the alert of a host, disk or link has already reported.
        - record: quorumwatch:folded:restarts
          expr: >-
            quorumwatch_member_restarts_total
            and on (instance, system, target, member) quorumwatch:folded:reported{kind="redundancy", cause!="process_unresponsive"}

        # Kubernetes waits up to 5 minutes between restarts, so a crash loop has three in the window, and an upgrade with a rollback has two.
        - record: quorumwatch:restarts:repeated
          expr: >-
            (quorumwatch_member_restarts_total - min_over_time(quorumwatch_member_restarts_total[20m])
            unless quorumwatch_member_restarts_total - max_over_time(quorumwatch:folded:restarts[20m]) < 3
            unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy", cause!="process_unresponsive"}) >= 3
        # The count at a restart that followed the previous one within a minute.
        - record: quorumwatch:restarts:rapid
          expr: quorumwatch_member_restarts_total >= quorumwatch_member_restarts_total offset 1m + 2

        # A restarted daemon needs time to count three again. A backoff at most doubles, so a rapid loop is over after 100 s without a restart.
        - alert: QuorumwatchMemberRestarting
          expr: >-
            max without (instance, node, pod) (last_over_time(quorumwatch:restarts:repeated[15m]))
            unless max without (instance, node, pod) (quorumwatch_member_restarts_total offset 100s
            == last_over_time(quorumwatch:restarts:rapid[35m]) == quorumwatch_member_restarts_total)
          labels: {severity: warning}
          annotations:
            summary: A member restarted repeatedly.
            description: >-
              {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} restarted {{ $value }} times within 20 minutes.
              {{- range printf "quorumwatch_member_restarts_total{system=%q,target=%q,member=%q}" $labels.system $labels.target $labels.member
              | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[20m:15s]))) / 60)" | query }}
              The latest restart was within the last {{ if gt .Value 1.0 }}{{ .Value }} minutes{{ else }}minute{{ end }}.{{ end }}
            first_step: >-
              Read the member's log before its latest start, and check the kernel log for out-of-memory kills.
            host: &host >-
              {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
              {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberRestarting

        - alert: QuorumwatchClusterReset
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:service_problem{code="cluster_reset"}) == 2
          labels: {severity: critical}
          annotations:
            summary: The cluster has a new identity or has lost its log.
            description: >-
              {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='cluster_reset',system=%q,target=%q,scope=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.reason $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='cluster_reset',system=%q,target=%q,scope=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.reason $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='cluster_reset',system=%q,target=%q,scope=%q,reason=%q,daemon=%q})"
              $labels.system $labels.target $labels.scope $labels.reason $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterReset

        - alert: QuorumwatchMemberDiverged
          expr: max without (code, instance, node, pod) (quorumwatch:scraped:service_problem{code="member_diverged"}) == 2
          labels: {severity: critical}
          annotations:
            summary: A member holds different data than its peers.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='member_diverged',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            first_step: >-
              {{ range printf "topk(1, quorumwatch:scraped:service_text{code='member_diverged',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
            resolution: >-
              {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_diverged',system=%q,target=%q,member=%q,daemon=%q})"
              $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDiverged

        # Some limits are read only every two minutes. Once a limit is reached, the alert about its effect takes over.
        - alert: QuorumwatchHeadroomLow
          expr: >-
            min without (instance, node, pod) (last_over_time(quorumwatch_headroom_ratio[3m])) < 0.1
            unless on (system, target) quorumwatch_problem{code=~"alarm_active|shard_alarm_active|writes_failing|reads_failing"} == 2
            unless on (system, target, member) quorumwatch_problem{code=~"member_writes_failing|member_reads_failing"} == 2
            unless on (member) label_replace(quorumwatch_problem{code=~"disk_fault|leader_disk_fault"} == 2, "member", "$1", "host", "(.+)")
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A member is close to a hard limit.
            description: >-
              {{ $labels.system }} {{ $labels.target }}:
              {{ if eq $labels.member "localhost" }}{{ or $labels.node $labels.daemon $externalLabels.daemon $labels.instance "the quorumwatch host" }}{{ else }}{{
              $labels.member }}{{ end }}
              has only {{ $value | printf "%.2g" | humanizePercentage }} of its
              {{ if eq $labels.resource "disk" }}disk space{{ else if eq $labels.resource "quota" }}storage
              quota{{ else }}{{ $labels.resource | reReplaceAll "_ids" " IDs" }}{{ end }}
              {{- with $labels.name }} {{ if eq $labels.resource "connections" }}to{{ else }}in{{ end }} "{{ . }}"{{ end }} left. Requests fail when the
              limit is reached.
            first_step: >-
              {{ if eq $labels.resource "disk" }}Find out what fills the disk, and extend the file system. Never delete a server's data or log files
              manually.
              {{- else if eq $labels.resource "connections" }}Find the client that holds the most connections, and reduce its pool.
              {{- else if match "_ids$" $labels.resource }}Find the old transaction or replication slot that holds back VACUUM, and then vacuum the
              oldest tables.
              {{- else }}Find out what uses the {{ $labels.resource }} and how fast that grows. Reduce the use, or raise the limit.{{ end }}
            host: *host
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeadroomLow

        # Kept for compatibility: no shipped rule reads this series.
        - record: quorumwatch:writes:interrupted
          expr: >-
            60 * max_over_time(quorumwatch_service_checked{operation="write"}[15m])
            and on (instance, system, target) quorumwatch_health{impact="outage"} == 2
            unless on (instance, system, target) max_over_time(quorumwatch_service_up{operation="write"}[1m]) == 1
