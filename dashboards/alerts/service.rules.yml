# Whether the cluster does its clients' work, and keeps its data.
# QuorumwatchWritesFailing and QuorumwatchReadsFailing have two rules each: a page for the target, and a warning for a spare member.
groups:
  - name: quorumwatch-service
    rules:
      # The seconds without a successful write check, in a cluster that regains its leader or its quorum only for moments. Each of those
      # moments restarts the wait of the other alerts, and the check rarely gets a chance to fail.
      - record: quorumwatch:writes:interrupted
        expr: >-
          60 * max_over_time(quorumwatch_service_checked{operation="write"}[15m])
          unless on (instance, system, target) max_over_time(quorumwatch_service_up{operation="write"}[1m]) == 1
          and on (instance, system, target) (resets(quorumwatch_leader_absent_seconds{scope=""}[2m]) > 1
          or changes(quorumwatch_quorum_failures_tolerated{scope="", system!="redis"}[2m]) > 2
          and min_over_time(quorumwatch_quorum_failures_tolerated{scope=""}[2m]) < 0)
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}

      # No `for`, because the limit includes the wait. The conditions after `unless` raise pages of their own. Some of those wait
      # longer than a failed write check needs, so with the check this alert fires instead of them, unless they were first. The last clause
      # keeps the page while a restarted daemon counts up to the limit again, and until QuorumwatchNoLeader takes over.
      - alert: QuorumwatchWritesFailing
        expr: >-
          max without (instance, node, pod) (
          quorumwatch_service_outage_seconds{operation="write"} > quorumwatch_service_outage_limit_seconds
          unless on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0
          or quorumwatch_shards_leaderless > 0 or quorumwatch_kafka_partitions_leaderless > 0
          or quorumwatch_kafka_partitions_under_min_isr > 0 or quorumwatch_alarm_active == 1
          or (quorumwatch_quorum_failures_tolerated{scope="", system!="redis"} < 0 or quorumwatch_mysql_primary_components == 0
          or quorumwatch_slots_unserved > 0 or quorumwatch_commits_hanging > 0 or quorumwatch_postgres_commits_hanging > 0
          or quorumwatch_mysql_commits_hanging > 0) unless on (instance, system, target) quorumwatch_service_checked{operation="write"})
          unless on (system, target) (ALERTS{alertname=~"Quorumwatch(TargetDown|NoMajority|SlotsUnserved|CommitsHang)", alertstate="firing"}
          or ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", system!="redis"})
          or quorumwatch:writes:interrupted unless on (system, target) (
          (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", scope="", system!="redis"}
          or ALERTS{alertname="QuorumwatchNoLeader", alertstate="firing", scope=""})
          unless on (system, target) ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""})
          or (quorumwatch_service_outage_seconds{operation="write"} or last_over_time(quorumwatch_service_outage_seconds{operation="write"}[3m])
          and on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0 <= quorumwatch_leader_absent_limit_seconds))
          and on (system, target) ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""})
        keep_firing_for: 20s
        labels: {severity: critical}
        annotations:
          summary: Writes to the cluster fail.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: writes have been failing for at least {{ $value | humanizeDuration }}.
            {{- range printf "topk(3, count by (member, reason) (quorumwatch_service_failure_info{system=%q,target=%q,operation='write'}))"
            $labels.system $labels.target | query | sortByLabel "member" }} {{ with .Labels.member }}{{ . }}: {{ end }}{{ .Labels.reason }}.{{ end }}
            {{- if printf "quorumwatch:writes:interrupted{system=%q,target=%q}" $labels.system $labels.target | query }}
            The cluster keeps losing its leader or its quorum.{{ end }}
            {{- with printf "{__name__=~'quorumwatch_(postgres_|mysql_)?commits_hanging',system=%q,target=%q} > 0" $labels.system $labels.target
            | query }} Commits are waiting for replicas{{ if eq $labels.system "mysql" }} or for the binary log{{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            Check the log, the free disk space and the limits of the failing member. Never delete a WAL or transaction log manually, and
            stop the old primary before any failover.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

      # Also for a check that fails anew twice in every 2 minutes. QuorumwatchMemberUnanswered reports a member whose probes do that too.
      - alert: QuorumwatchWritesFailing
        expr: >-
          min without (instance, node, pod) ((quorumwatch_service_up{operation="write"} == 0
          or changes(quorumwatch_service_up{operation="write"}[2m]) > 2
          unless on (instance, system, target, member) changes(quorumwatch_member_up[2m]) > 2)
          unless on (instance, system, target) (quorumwatch_service_outage_seconds{operation="write"}
          or quorumwatch_leader_absent_seconds{scope=""} > 0 or quorumwatch_quorum_failures_tolerated{scope=""} < 0
          or quorumwatch_alarm_active == 1)
          unless on (instance, system, target, member) (quorumwatch_member_serving == 0 or quorumwatch:folded:warning{kind="redundancy"}))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member cannot write, but other members serve the clients.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has been unable to write, constantly or repeatedly, for more than 5 minutes
            {{- with printf "quorumwatch_service_failure_info{system=%q,target=%q,member=%q,operation='write'}"
            $labels.system $labels.target $labels.member | query }}: {{ . | first | label "reason" }}{{ end }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchWritesFailing

      # An outage of both operations is one page.
      - alert: QuorumwatchReadsFailing
        expr: >-
          max without (instance, node, pod) (
          quorumwatch_service_outage_seconds{operation="read"} > quorumwatch_service_outage_limit_seconds
          unless on (instance, system, target) (quorumwatch_leader_absent_seconds{scope=""} > 0
          or quorumwatch_quorum_failures_tolerated{scope=""} < 0 or quorumwatch_mysql_primary_components == 0
          or quorumwatch_slots_unserved > 0 or quorumwatch_shards_leaderless > 0 or quorumwatch_kafka_partitions_leaderless > 0
          or quorumwatch_alarm_active{alarm="CORRUPT"} == 1 or quorumwatch_service_outage_seconds{operation="write"})
          or quorumwatch_service_outage_seconds{operation="read"}
          and on (system, target) ALERTS{alertname="QuorumwatchReadsFailing", alertstate="firing", member=""})
        keep_firing_for: 20s
        labels: {severity: critical}
        annotations:
          summary: The cluster responds, but reads fail.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: reads have been failing for at least {{ $value | humanizeDuration }}.
            {{- range printf "topk(3, count by (member, reason) (quorumwatch_service_failure_info{system=%q,target=%q,operation='read'}))"
            $labels.system $labels.target | query | sortByLabel "member" }} {{ .Labels.member }}: {{ .Labels.reason }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            Check the log of the failing member and its connections to the others. Do not restart a server that is loading its data.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReadsFailing

      # A member that has lost its leader is already reported as that.
      - alert: QuorumwatchReadsFailing
        expr: >-
          min without (instance, node, pod) ((quorumwatch_service_up{operation="read"} == 0
          or changes(quorumwatch_service_up{operation="read"}[2m]) > 2
          unless on (instance, system, target, member) changes(quorumwatch_member_up[2m]) > 2)
          unless on (instance, system, target) (quorumwatch_service_outage_seconds
          or quorumwatch_leader_absent_seconds{scope=""} > 0 or quorumwatch_quorum_failures_tolerated{scope=""} < 0
          or quorumwatch_slots_unserved > 0)
          unless on (instance, system, target, member) (quorumwatch_member_serving == 0 or quorumwatch_replication_link_up == 0
          or quorumwatch_service_up{operation="write"} == 0 or quorumwatch:folded:warning{kind="redundancy"}))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member cannot serve reads, but other members can.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: reads through {{ $labels.member }} have been failing, constantly or repeatedly, for more than 5 minutes
            {{- with printf "quorumwatch_service_failure_info{system=%q,target=%q,member=%q,operation='read'}"
            $labels.system $labels.target $labels.member | query }}: {{ . | first | label "reason" }}{{ end }}.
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
            {{ $labels.system }} {{ $labels.target }}: for 4 minutes, at least a third of the checks have taken longer than 400 ms.
            {{- range printf `topk(3, max by (member, operation) (quantile_over_time(0.67,
            quorumwatch_service_duration_seconds{system=%q,target=%q}[2m])) > 0.4)` $labels.system $labels.target | query | sortByLabel "member" }}
            A {{ .Labels.operation }}{{ with .Labels.member }} through {{ . }}{{ end }} takes {{ .Value | humanizeDuration }}.{{ end }}
            {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=''} == 1)" $labels.system $labels.target | query }}
            {{- if eq (len .) 1 }} The leader is {{ . | first | label "member" }}.{{ end }}{{ end }}
            Check the members' disk latency and CPU, and the network between them.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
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
            {{- with printf "quorumwatch_member_restarts_total{system=%q,target=%q,member=%q}" $labels.system $labels.target $labels.member
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[20m:15s]))) / 60)" | query }}
            The latest restart was within the last {{ . | first | value }} min.{{ end }}
            Its log shows why it stopped.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberRestarting

      - alert: QuorumwatchClusterReset
        expr: max without (instance, node, pod) (quorumwatch_cluster_reset) == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The cluster has a new identity or has lost its log.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ if eq $labels.reason "identity" }}the members report a different cluster identity than before
            {{- else }}the cluster's log is less than half as long as before{{ end }}. Unless the cluster was rebuilt or restored on purpose, its
            data is missing.
            {{- with printf "floor((time() - min(ALERTS_FOR_STATE{alertname='QuorumwatchClusterReset',system=%q,target=%q,scope=%q})) / 60) > 0"
            $labels.system $labels.target $labels.scope | query }} This was detected {{ . | first | value }} min ago.{{ end }}
          first_step: >-
            Unless the reset was intended, stop the applications that write to the cluster, and pause the jobs that overwrite or expire
            backups. Copy the old data directories before you start a server on them.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterReset

      # The signal needs three rounds, also after a restart of the daemon.
      - alert: QuorumwatchMemberDiverged
        expr: max without (instance, node, pod) (quorumwatch_member_diverged) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A member holds different data than its peers.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has applied the same log as its peers, but its revision differs
            from theirs. Clients get different results depending on the member that they use.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_diverged',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Observed: {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Check that the other members agree with each other and form a quorum without {{ $labels.member }}. Save a snapshot from one of
            them before you remove any member.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMemberDiverged
