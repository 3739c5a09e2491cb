# Alerts about quorumwatch itself. A monitor that fails silently is worse than no monitor.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-daemon
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:daemon_problem
        expr: >-
          quorumwatch_problem{code=~"monitor_isolated|host_unreachable|host_partitioned|link_failing|link_degraded|leader_disk_fault|disk_fault|probing_blocked|probing_at_risk|target_down|target_unobserved"} == 2
          or quorumwatch:scraped:daemon_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:daemon_text
        expr: >-
          quorumwatch_problem_info{code=~"monitor_isolated|host_unreachable|host_partitioned|link_failing|link_degraded|leader_disk_fault|disk_fault|probing_blocked|probing_at_risk|target_down|target_unobserved"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:daemon_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchMonitorIsolated
        expr: max without (code) (quorumwatch:scraped:daemon_problem{code="monitor_isolated"}) == 2
        labels:
          severity: critical
          fault: '{{ if $labels.kind }}several hosts: {{ else }}{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ end }}network fault{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.kind }}several hosts: {{ else }}{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ end }}unreachable{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
      # A network fault only warns, because a cluster that it harms has a page of its own.
      - alert: QuorumwatchHostPartitioned
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="host_partitioned"}) == 2
        labels:
          severity: warning
          fault: '{{ if $labels.kind }}several hosts: {{ else }}{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ end }}network fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code=~"link_failing|link_degraded"}) == 2
        labels:
          severity: warning
          fault: '{{ if $labels.kind }}several hosts: {{ else }}{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ end }}network fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: A network path is cut, unstable or degraded.
          description: >-
            {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code=~'link_failing|link_degraded',host=%q,peer=%q,daemon=%q})"
            $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:daemon_text{code=~'link_failing|link_degraded',host=%q,peer=%q,daemon=%q})"
            $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code=~'link_failing|link_degraded',host=%q,peer=%q,daemon=%q})"
            $labels.host $labels.peer $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
      - alert: QuorumwatchDiskFault
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code="leader_disk_fault"}) == 2
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}disk fault{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}disk fault{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}probing blocked{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}probing blocked{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
      - alert: QuorumwatchTargetDown
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:daemon_problem{code=~"target_down|target_unobserved"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}target down{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="member_unanswered"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
      - alert: QuorumwatchMonitoringIncomplete
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="monitoring_incomplete"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}monitoring incomplete{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
          part: verdict
          reason: unsupported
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}memory near limit{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}loop lag{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: The quorumwatch event loop lagged in the last 5 minutes (CPU starvation).
          description: >-
            The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} is starved of CPU time, so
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
        labels:
          severity: warning
          fault: 'quorumwatch: rounds missed (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: quorumwatch skipped probe rounds of a target.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: quorumwatch skipped about
            {{ printf (or (and (lt $value 100.0) "%.0f") "%.2g") $value | humanize }} probe rounds in the last 15 minutes, so it may detect a fault
            late. The previous probe round was still running, or the daemon was delayed.
            {{- range printf "topk(1, increase(quorumwatch_probe_rounds_missed_total{system=%q,target=%q,instance!=''}[15m]))"
            $labels.system $labels.target | query }} The daemon on {{ or .Labels.node .Labels.instance }} skipped the most.{{ end }}
          first_step: >-
            If many targets are affected, check the daemon's CPU limit. Otherwise increase this target's `interval`, or lower its `timeout`.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed
      - alert: QuorumwatchConfigNotLoaded
        expr: quorumwatch_config_last_reload_successful == 0
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}config not loaded{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}members not found{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}task failed{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}series dropped{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: 'clock fault (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}notifications fail{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: quorumwatch cannot deliver alerts to any Alertmanager.
          description: >-
            The daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has alerts that it cannot deliver.
            {{ $labels.alertmanager }} has been unreachable or has rejected them for more than 1 minute, and no other Alertmanager accepts all of them.
          first_step: >-
            Check whether {{ $labels.alertmanager }} is running and reachable from
            {{ or $labels.node $labels.daemon $externalLabels.daemon $labels.instance "the quorumwatch host" }}, and read the delivery error in the
            daemon's log. Until delivery works, watch the status page for firing alerts.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
      - alert: QuorumwatchNotificationsFail
        expr: >-
          rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
          and ignoring (alertmanager) (quorumwatch_notifications_queue_length
          unless (rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0))
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}notifications fail{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: quorumwatch cannot deliver alerts to one of its Alertmanagers.
          description: >-
            {{ $labels.alertmanager }} has not accepted some alerts of the
            daemon{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} for more than 1 minute.
            Another Alertmanager of this daemon is not failing.
          first_step: >-
            Check whether {{ $labels.alertmanager }} is running, and read the delivery error in the daemon's log.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
      - alert: QuorumwatchRuleFails
        expr: increase(quorumwatch_rule_evaluation_failures_total[5m]) > 0
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}rule fails{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}alert state not saved{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
          quorumwatch_placement_silent_peers > 0 unless on (instance) (quorumwatch:folded:reported{cause="host_unreachable"}
          unless on (instance) ALERTS{alertname="QuorumwatchPeersSilent", alertstate="firing"})
          or max without (instance, node, pod) (quorumwatch_member_up == 1
          and on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
          unless on (instance, system, target, member) (quorumwatch:folded:reported{kind="reachability"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchPeersSilent", alertstate="firing"}))
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}peers silent{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
