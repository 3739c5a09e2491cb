# Alerts about quorumwatch itself. A monitor that fails silently is worse than no monitor.
groups:
  - name: quorumwatch-daemon
    rules:
      # The alerts for causes come first, so that the rules below see them fire in the same evaluation (docs/causes.md).
      # This one must fire before the critical alerts that it replaces: after 30 s, ahead of QuorumwatchTargetDown, or earlier if a
      # member on the daemon's own host is about to raise QuorumwatchNoLeader or QuorumwatchQuorumLost. It keeps firing for up to
      # 1 minute while that member rejoins, or if the isolation has ended twice in 3 minutes.
      - alert: QuorumwatchMonitorIsolated
        expr: >-
          quorumwatch_cause{cause="monitor_isolated"} and on (instance) (
          quorumwatch_cause{cause="monitor_isolated"} offset 30s
          or (quorumwatch_leader_absent_seconds > 0) > quorumwatch_leader_absent_limit_seconds - 10
          or quorumwatch_quorum_failures_tolerated offset 15s < 0)
          or last_over_time(quorumwatch_cause{cause="monitor_isolated"}[1m])
          and on (instance) ALERTS{alertname="QuorumwatchMonitorIsolated", alertstate="firing"}
          and on (instance) (quorumwatch_leader_absent_seconds > 0 or quorumwatch_quorum_failures_tolerated < 0
          or resets((1 * quorumwatch_cause{cause="monitor_isolated"}
          or 0 * last_over_time(quorumwatch_cause{cause="monitor_isolated"}[1m]))[3m:5s]) > 1)
        keep_firing_for: 15s
        labels: {severity: critical}
        annotations:
          summary: quorumwatch cannot reach any other host.
          description: >-
            {{ with printf "quorumwatch_cause_info{cause='monitor_isolated',host=%q,instance=%q}" $labels.host $labels.instance | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Their state is unknown to this daemon. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='monitor_isolated',host=%q,instance=%q})" $labels.host $labels.instance
            | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            Check from another host whether the clusters are up, then check the network of the quorumwatch host
            {{- with $labels.host }} {{ . }}{{ end }}. Do not fail over because of this alert.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitorIsolated
      # Only a warning, because clusters tolerate the loss of one host, and any damage pages by itself. 5 minutes allow for a reboot.
      - alert: QuorumwatchHostUnreachable
        expr: max without (instance, node, pod) (quorumwatch_cause{cause="host_unreachable"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A host is unreachable.
          description: >-
            {{ with printf "quorumwatch_cause_info{cause='host_unreachable',host=%q}" $labels.host | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            None of its endpoints has responded for 5 minutes. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='host_unreachable',host=%q})" $labels.host
            | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            Check whether {{ $labels.host }} is running and connected, and start it or repair its network. If it ran a primary that was
            replaced manually, keep clients away from it first.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostUnreachable
      # Critical, because clients that still reach the host get stale data or write to a former leader. A partition that has ended
      # twice in 3 minutes is flapping, and the alert then keeps firing for 1 minute.
      - alert: QuorumwatchHostPartitioned
        expr: >-
          max without (instance, node, pod) (quorumwatch_cause{cause="host_partitioned"}
          or last_over_time(quorumwatch_cause{cause="host_partitioned"}[1m])
          and on (host) ALERTS{alertname="QuorumwatchHostPartitioned", alertstate="firing"}
          and resets((1 * quorumwatch_cause{cause="host_partitioned"}
          or 0 * last_over_time(quorumwatch_cause{cause="host_partitioned"}[1m]))[3m:5s]) > 1)
        for: 1m
        keep_firing_for: 15s
        labels: {severity: critical}
        annotations:
          summary: A host is cut off from its peers (network partition).
          description: >-
            {{ with printf "quorumwatch_cause_info{cause='host_partitioned',host=%q}" $labels.host | query }}{{ . | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Its members may serve stale data. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (quorumwatch_cause_info{cause='host_partitioned',host=%q})" $labels.host
            | query | sortByLabel "target" }}{{ if $i }}, {{ end }}{{ $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            Check the firewall and the routes of {{ $labels.host }}. Leave it in service, because it may run the only primary of a cluster.
            If there is a split brain, follow that runbook before you repair the network.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHostPartitioned
      # Each of the next three alerts is a page or a warning, by the level that the daemon gives its cause.
      # A path pages at the loss at which QuorumwatchHeavyPacketLoss does, and must fire before that alert.
      - alert: QuorumwatchLinkFault
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="link_fault"}) == 2
        for: 30s
        keep_firing_for: 15s
        labels: {severity: critical}
        annotations:
          summary: A network path loses more than 20% of its packets.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            {{ if printf "quorumwatch_cause_info{cause='link_fault',host=%q,peer=%q,reason=~'.*(is slow|loses packets|intermittently).*'}"
            $labels.host $labels.peer | query }}Check the network interfaces for errors, drops and saturation
            {{- else }}Check the latest changes to the firewall, the routes and the MTU{{ end }}
            on {{ or $labels.host "the quorumwatch host" }}{{ with $labels.peer }} and {{ . }}{{ end }}.
            If there is a split brain, follow that runbook before you repair the network.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
      - alert: QuorumwatchLinkFault
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="link_fault"}) == 1
        for: 1m
        keep_firing_for: 15s
        labels: {severity: warning}
        annotations:
          summary: A network path is cut, unstable or degraded.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            {{ if printf "quorumwatch_cause_info{cause='link_fault',host=%q,peer=%q,reason=~'.*(is slow|loses packets|intermittently).*'}"
            $labels.host $labels.peer | query }}Check the network interfaces for errors, drops and saturation
            {{- else }}Check the latest changes to the firewall, the routes and the MTU{{ end }}
            on {{ or $labels.host "the quorumwatch host" }}{{ with $labels.peer }} and {{ . }}{{ end }}.
            If there is a split brain, follow that runbook before you repair the network.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLinkFault
      # A disk pages if its host runs a leader, whose writes may fail without a check that shows it.
      - alert: QuorumwatchDiskFault
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="disk_fault"}) == 2
        for: 30s
        keep_firing_for: 15s
        labels: {severity: critical}
        annotations:
          summary: A disk is faulty on a host that runs a leader.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            The leaders on this host may be unable to write. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            Check the free space and the kernel log on {{ $labels.host }}, and extend the disk if it is full. Never delete a WAL or
            transaction log manually.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
      - alert: QuorumwatchDiskFault
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause="disk_fault"}) == 1
        for: 1m
        keep_firing_for: 15s
        labels: {severity: warning}
        annotations:
          summary: A disk is faulty on a host that runs no leader.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            Check the free space and the kernel log on {{ $labels.host }}, and extend the disk if it is full. Never delete a WAL or
            transaction log manually.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDiskFault
      # The page fires ahead of QuorumwatchTargetDown. The warning leaves 3 of the 5 minutes for which cached addresses are used.
      - alert: QuorumwatchProbingBlocked
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause=~"resolver_failing|login_rejected"}) == 2
        for: 15s
        keep_firing_for: 15s
        labels: {severity: critical}
        annotations:
          summary: quorumwatch cannot probe its targets.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            The state of at least one cluster is unknown. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            {{ if eq $labels.cause "login_rejected" }}Check the password or certificate that quorumwatch uses, update it and reload the daemon.
            {{- else }}Check the DNS servers that the quorumwatch host uses.{{ end }}
            Do not fail over because of this alert.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
      - alert: QuorumwatchProbingBlocked
        expr: max without (instance, node, pod) (quorumwatch_cause_level{cause=~"resolver_failing|login_rejected"}) == 1
        for: 2m
        keep_firing_for: 15s
        labels: {severity: warning}
        annotations:
          summary: quorumwatch may soon be unable to probe its targets.
          description: >-
            {{ $info := printf "quorumwatch_cause_info{cause=%q,host=%q,peer=%q}" $labels.cause $labels.host $labels.peer -}}
            {{ with query $info }}{{ . | sortByLabel "reason" | first | label "reason" }}{{ else }}The fault is no longer observed.{{ end }}
            Most members are still probed. Affected targets:
            {{ range $i, $t := printf "count by (system, target) (%s)" $info | query | sortByLabel "target" }}{{ if $i }}, {{ end }}
            {{- $t.Labels.system }} {{ $t.Labels.target }}{{ else }}none at the moment{{ end }}.
          first_step: >-
            {{ if eq $labels.cause "login_rejected" }}Check the password or certificate that quorumwatch uses, update it and reload the daemon.
            {{- else }}Check the DNS servers that the quorumwatch host uses.{{ end }}
            Do not fail over because of this alert.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked
      # These three rules decide which symptoms are folded (docs/causes.md). The first has those whose cause has an alert that is firing, or
      # was within the 2 minutes in which clusters recover. A single process is reported by QuorumwatchMemberUnanswered.
      - record: quorumwatch:folded:reported
        expr: >-
          quorumwatch_cause_symptom_seconds and on (cause, host, peer) max_over_time(ALERTS{alertstate="firing", cause!="", target=""}[150s])
          or quorumwatch_cause_symptom_seconds{cause="process_unresponsive"}
          and on (system, target, host) max_over_time(ALERTS{alertname="QuorumwatchMemberUnanswered", alertstate="firing"}[150s])
      # A warning waits 5 minutes for the alert of its cause, and 30 s more while that alert is pending. So folding never produces silence.
      - record: quorumwatch:folded:warning
        expr: >-
          quorumwatch:folded:reported or quorumwatch_cause_symptom_seconds < 300
          or quorumwatch_cause_symptom_seconds < 330 and on (host) ALERTS{alertstate="pending", host!=""}
      # A page is folded only under another page. clock.rules.yml records the same for clocks.
      - record: quorumwatch:folded:critical
        expr: >-
          quorumwatch_cause_symptom_seconds{kind!="clock"}
          and on (cause, host, peer) ALERTS{alertstate="firing", severity="critical", cause!="", target=""}
      # The alert is the same whichever daemon probes the target (placement: one_node).
      - alert: QuorumwatchTargetDown
        expr: >-
          min without (instance, node, pod) (quorumwatch_probe_success
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}) == 0
          unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
          and on (system, target) quorumwatch_service_checked{operation="write"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: All members of the target are unreachable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: every probe has failed for more than 1 minute
            {{- with printf `(topk by (member) (1, sum by (member, host, reason) (increase(quorumwatch_member_probe_failures_total{%[1]s}[2m])) > 0)
            or on (member) count by (member, host) (quorumwatch_member_up{%[1]s})) and on (member) quorumwatch_member_up{%[1]s} == 0`
            (printf "system=%q,target=%q" $labels.system $labels.target) | query | sortByLabel "member" }}:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- with .Labels.reason }} ({{ . }}){{ end }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}{{ end }}.
            {{- range $i, $one := printf "count by (reason) (quorumwatch_fault_info{system=%q,target=%q,what='member_up'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ if lt $i 2 }} Error: {{ .Labels.reason }}.{{ end }}{{ end }}
            {{- range printf "topk(1, sum by (reason) (increase(quorumwatch_member_probe_failures_total{system=%q,target=%q}[2m])) > 0)"
            $labels.system $labels.target | query }}
            {{- if eq .Labels.reason "refused" }} Connections are refused, so clients that use these addresses probably fail too.
            {{- else if eq .Labels.reason "timeout" }} The servers hang or the network drops packets. Clients may be affected too.
            {{- else if eq .Labels.reason "unreachable" }} The hosts have no route or no address. Clients may be affected too.
            {{- else if eq .Labels.reason "protocol" }} The responses are not the expected ones. Check the port and the TLS settings.
            {{- else if eq .Labels.reason "credentials" }} quorumwatch cannot obtain an OAuth token or AWS credentials, so it has not contacted the members.
            {{- else if eq .Labels.reason "rejected" }} The login or a certificate is rejected, or the servers accept no more clients.{{ end }}{{ end }}
            Other alerts for this target cannot be evaluated until a member responds.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ $reason := "" }}{{ range printf "topk(1, sum by (reason) (increase(quorumwatch_member_probe_failures_total{system=%q,target=%q}[2m])) > 0)"
            $labels.system $labels.target | query }}{{ $reason = .Labels.reason }}{{ end -}}
            {{ if eq $reason "refused" }}Check whether the servers are running. If they are not, read their logs and start them with their existing data.
            Do not start a primary that was replaced or has lost its data.
            {{- else if eq $reason "rejected" "protocol" "credentials" }}Connect with the system's own client from the quorumwatch host. If that
            works, compare its address, credentials and TLS settings with those of quorumwatch.
            {{- else }}Connect with the system's own client from another host. If that works, check the network of the quorumwatch host, and
            otherwise the servers and their hosts.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTargetDown
      # The threshold is 25% of the rounds at any interval, or any share if the member fails anew twice in every 2 minutes.
      # QuorumwatchTargetDown covers a target that is completely unreachable, but not one whose rounds fail intermittently. A finished
      # outage stays in the window for 5 minutes and must not fire the alert.
      # Counters catch every round, whereas scrapes of quorumwatch_member_up could miss all failures. That series shows flapping, and ends
      # the alert for a removed member and 30 s after a single outage. A flapping member must respond for 90 s.
      # The reason is not a label, because a change of reason would start a new alert.
      - alert: QuorumwatchMemberUnanswered
        expr: >-
          max without (instance, node, pod) (
          sum without (reason) (increase(quorumwatch_member_probe_failures_total[5m]))
          / increase(quorumwatch_member_probes_total[5m]) > 0.25 * (changes(quorumwatch_member_up[2m]) < bool 3)
          unless sum without (reason) (increase(quorumwatch_member_probe_failures_total[90s])) == 0
          unless (sum without (reason) (increase(quorumwatch_member_probe_failures_total[30s])) == 0
          and quorumwatch_member_up == 1 and changes(quorumwatch_member_up[10m]) < 3)
          unless on (instance, system, target, member) quorumwatch:folded:warning{kind="reachability"})
          unless on (system, target) max_over_time(quorumwatch_probe_success[5m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member of the target is unreachable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }}
            {{- if and $labels.host (ne $labels.host (stripPort $labels.member)) }} on {{ $labels.host }}{{ end }}
            failed {{ $value | humanizePercentage }} of its probes in the last 5 minutes
            {{- with printf "topk(1, increase(quorumwatch_member_probe_failures_total{system=%q,target=%q,member=%q}[5m]))"
            $labels.system $labels.target $labels.member | query }} (reason: {{ . | first | label "reason" }}){{ end }}.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_up',member=%q}"
            $labels.system $labels.target $labels.member | printf "%[1]s or on () last_over_time(%[1]s[1m])" | query | sortByLabel "reason" }}
            Error: {{ . | first | label "reason" }}.{{ else }} The target's status page shows the full error.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,host=%q,cause!='clock_skewed'})"
            $labels.system $labels.target $labels.host | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberUnanswered
      # Also for a gap that ends twice in every 2 minutes, which would otherwise restart the wait. Requests that wait for an unreachable
      # member time out on the other members too.
      - alert: QuorumwatchMonitoringIncomplete
        expr: >-
          max without (instance, node, pod) ((quorumwatch_target_incomplete > 0
          or last_over_time(quorumwatch_target_incomplete[1m]) > 0
          and resets((1 * quorumwatch_target_incomplete or 0 * last_over_time(quorumwatch_target_incomplete[1m]))[2m:5s]) > 1)
          unless (last_over_time(quorumwatch_target_incomplete{reason="timeout"}[1m])
          and on (instance, system, target) quorumwatch:folded:warning{kind="reachability"})
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Monitoring of the target is incomplete.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: monitoring of {{ $labels.part | reReplaceAll "_" " " }} has been incomplete for more than
            5 minutes, so related alerts may not fire.
            {{ if eq $labels.reason "permission" }}The server denies access. Check the credentials and permissions of the monitoring account.
            {{- else if eq $labels.reason "timeout" }}The server does not reply in time. Raise the target's timeout or reduce the server's load.
            {{- else if eq $labels.reason "limit" }}A size limit was reached. Raise it, exclude what you do not need, or split the target.
            {{- else if eq $labels.reason "missing" }}Something named in the configuration does not exist. Correct the name or remove it.
            {{- else if eq $labels.reason "unreadable" }}The data cannot be read or parsed. Check its format and the target's configuration.
            {{- else if eq $labels.reason "unsupported" }}The server's settings hide the data. Change the setting.
            {{- else }}Requests for it fail. Check the server's health and logs.{{ end }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='target_incomplete',part=%q}"
            $labels.system $labels.target $labels.part | printf "%[1]s or on () last_over_time(%[1]s[1m])" | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.
            {{- else }} The warning on the target's status page has the details.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMonitoringIncomplete
      # The event loop is designed for a delay of 5 ms. At 100 ms, round-trip times and timeouts are inaccurate.
      - alert: QuorumwatchLoopLag
        expr: histogram_quantile(0.99, rate(quorumwatch_event_loop_lag_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The quorumwatch event loop lagged in the last 5 minutes (CPU starvation).
          description: >-
            In the last 5 minutes, the 99th percentile scheduling delay of the event loop was {{ $value | humanizeDuration }}, so
            measurements were delayed.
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
            {{ $labels.system }} {{ $labels.target }}: about {{ $value | printf "%.0f" }} probe rounds were skipped in the last 15 minutes,
            because the previous probe round was still running or the daemon was delayed.
            {{- range printf "topk(1, increase(quorumwatch_probe_rounds_missed_total{system=%q,target=%q,instance!=''}[15m]))"
            $labels.system $labels.target | query }} The daemon on {{ or .Labels.node .Labels.instance }} skipped the most.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundsMissed
      - alert: QuorumwatchConfigNotLoaded
        expr: quorumwatch_config_last_reload_successful == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: quorumwatch configuration reload failed.
          description: >-
            The configuration on disk could not be loaded. The previous configuration is still active, and a restart will fail. The log
            shows the error.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchConfigNotLoaded
      # Two reads of a file, or a few DNS lookups, can fail while the file or record is being replaced.
      - alert: QuorumwatchMembersNotFound
        expr: quorumwatch_members_discovery_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Service discovery for a target's members is failing.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: discovery is failing.
            {{- range printf "count by (reason) (quorumwatch_members_discovery_error{system=%q,target=%q})" $labels.system $labels.target
            | query | sortByLabel "reason" }}{{ $reason := .Labels.reason }}
            {{ if eq $reason "file" }}A file with members is missing or invalid.
            {{- else if eq $reason "dns" }}A DNS name does not resolve.
            {{- else if eq $reason "config" }}The configuration cannot be applied, for example because a password file is missing.
            {{- else if eq $reason "unavailable" }}The Kubernetes API server is unavailable.
            {{- else if eq $reason "tls" }}The TLS handshake with the Kubernetes API server fails.
            {{- else if eq $reason "authentication" }}The Kubernetes API server rejects the credentials.
            {{- else if eq $reason "permission" }}The account lacks permission to list and watch Pods.
            {{- else if eq $reason "unreadable" }}The reply of the Kubernetes API server is invalid.
            {{- else if eq $reason "limit" }}The selector matches too much.
            {{- else if eq $reason "no_pods" }}No Pod matches the selector.
            {{- end }}{{ end }}
            Known members are still probed, but new members are not discovered. The log shows the error.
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
            The daemon{{ with or $labels.node $labels.instance }} on {{ . }}{{ end }} had an internal error, was killed or went down with its host
            {{- with printf "ceil((time() - max(process_start_time_seconds{instance=%q,job=%q})) / 60) > 0" $labels.instance $labels.job
            | query }}, and restarted within the last {{ . | first | value }} min{{ end }}.
            Nothing was monitored while it was down. The last log lines before the restart show the cause.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTaskFailed
      - alert: QuorumwatchSeriesDropped
        expr: increase(quorumwatch_series_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: quorumwatch dropped series because the series limit was reached.
          description: >-
            About {{ $value | humanize }} samples were dropped in the last 15 minutes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSeriesDropped
      - alert: QuorumwatchWallClockJumped
        expr: increase(quorumwatch_wall_clock_jumps_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The wall clock of the quorumwatch host was stepped (time jump).
          description: >-
            The clock was stepped in the last 15 minutes
            {{- with printf "quorumwatch_wall_clock_last_jump_seconds{instance=%q}" $labels.instance | query }}, most recently by
            {{ . | first | value | printf "%+.1f" }} s{{ end }}. Timestamps in logs and alerts have shifted. Durations, lag and round-trip
            times are not affected, because they use a monotonic clock.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWallClockJumped
      # A page if all Alertmanagers of a daemon fail, and otherwise a warning.
      - alert: QuorumwatchNotificationsFail
        expr: >-
          rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0
          unless ignoring (alertmanager) (quorumwatch_notifications_queue_length
          unless (rate(quorumwatch_notifications_errors_total[5m]) > 0 and quorumwatch_notifications_queue_length > 0))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: quorumwatch cannot deliver alerts to any Alertmanager.
          description: >-
            {{ $labels.alertmanager }} has not acknowledged notifications for more than 1 minute. This daemon has no other working
            Alertmanager, so its alerts are queued.
          first_step: >-
            Check whether {{ $labels.alertmanager }} is running and reachable from the quorumwatch host. Until delivery works, watch
            the status page for firing alerts.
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
            {{ $labels.alertmanager }} has not acknowledged notifications for more than 1 minute. Another Alertmanager of this
            daemon is not failing.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNotificationsFail
      - alert: QuorumwatchRuleFails
        expr: increase(quorumwatch_rule_evaluation_failures_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: quorumwatch rule evaluations failed in the last 5 minutes.
          description: >-
            Rules in group {{ $labels.rule_group }} failed to evaluate in the last 5 minutes. While a rule fails, its alerts can neither
            fire nor resolve. /api/v1/rules shows the error.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRuleFails
      - alert: QuorumwatchAlertStateNotSaved
        expr: increase(quorumwatch_alert_state_save_errors_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: quorumwatch failed to save alert state to disk in the last 5 minutes.
          description: >-
            Alerts are still delivered, but a restart would lose how long they have been pending. Check the disk that holds --storage.path.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlertStateNotSaved
      # The second part is a node of the mesh that replies to ICMP or TCP, but whose daemon has gone.
      - alert: QuorumwatchPeersSilent
        expr: >-
          quorumwatch_placement_silent_peers > 0
          or max without (instance, node, pod) (quorumwatch_member_up == 1
          and on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
          unless on (instance, system, target, member) quorumwatch:folded:reported{kind="reachability"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Peer quorumwatch daemons are unreachable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ with $labels.member }}{{ . }} is reachable, but its STAMP reflector does not reply.
            The quorumwatch daemon on that node is probably not running, or its UDP port is blocked.
            {{- else }}{{ $value }} daemon(s) that take precedence for this target do not respond to this
            daemon. They are either down, or partitioned and probing the target too. The status page lists them.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPeersSilent
