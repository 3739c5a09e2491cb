# Clock skew. An offset is always an interval that contains the true value. "Proven skewed" and "cannot be proven in sync" are different
# states, and only the first can page. The target's `clock_profile` has the warning threshold and the critical threshold.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-clock
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:clock_problem
        expr: >-
          quorumwatch_problem{code=~"clock_skewed|member_clock_skewed|clocks_apart"} == 2
          or quorumwatch:scraped:clock_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:clock_text
        expr: >-
          quorumwatch_problem_info{code=~"clock_skewed|member_clock_skewed|clocks_apart"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:clock_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchHostClockSkewed
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:clock_problem{code="clock_skewed"}) == 2
        labels:
          severity: critical
          fault: 'clock fault{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: 'clock fault{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: 'clock fault{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
          unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchClockUnproved", alertstate="firing"})
          unless on (instance, system, target, member) quorumwatch_member_up == 0
        for: 15m
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target, member) ((quorumwatch:folded:warning{kind="clock"}
          or max_over_time(quorumwatch:folded:reported{kind="clock"}[10m]))
          unless on (system, target, member) ALERTS{alertname="QuorumwatchClockStepped", alertstate="firing"})
        # Leaves time to find a skewed host clock as the cause.
        for: 30s
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
