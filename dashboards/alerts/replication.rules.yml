# Replication lag. Lag in seconds comes from the daemon's own history of the leader's positions. It therefore needs no remote clock, is 0
# while nothing is written, and grows while a replica is disconnected. `instance`, `node` and `pod` are dropped so that the alert is the
# same whichever daemon probes the target (placement: one_node).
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

      # A member that is cut off from its peers is reported by the next alert, which folds its lag and the reduced failure tolerance.
      # An override that makes one of those a page replaces "warning" in this name, so the page is not folded.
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
            {{ range printf "topk(1, quorumwatch_problem_info{code='link_down',system=%q,target=%q,scope=%q,member=%q})"
            $labels.system $labels.target $labels.scope $labels.member | query }}{{ .Labels.text }}{{ end }}
          cause: >-
            {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
            and on (system, target, host) quorumwatch_member_up{member=%q})`
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='link_down',system=%q,target=%q,scope=%q,member=%q})"
            $labels.system $labels.target $labels.scope $labels.member | query }}{{ .Labels.first_step }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

      # Most teams accept losing at most 30 s of writes. The second threshold, 10 minutes, is where catching up takes a long time.
      # A quorumwatch_threshold_* series exists only if `thresholds` sets it. Otherwise the default applies.
      - alert: QuorumwatchReplicationLag
        expr: >-
          max without (instance, node, pod) ((quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_seconds
          or (quorumwatch_replication_lag_seconds > 30 unless quorumwatch_threshold_replication_lag_seconds))
          unless on (instance, system, target, scope, member) quorumwatch:folded:warning:link
          unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replication lag exceeds the warning threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }}
            {{- $paused := false }}{{ $down := false }}{{ $bound := false }}
            {{- range printf `topk(1, max by (member, host) (quorumwatch_member_up{%s}))
            or max(quorumwatch_replication_lag_is_lower_bound{%[1]s,scope=%q}) == 1
            or max by (target) (quorumwatch_postgres_replay_paused{%[1]s}) == 1`
            (printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member) $labels.scope | query -}}
            {{ if .Labels.target }}{{ $paused = true }}{{ else if .Labels.member }}{{ $down = eq .Value 0.0 }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else }}{{ $bound = true }}{{ end }}{{ end }}
            is {{ if $down }}unreachable, and is {{ end }}{{ if $bound }}at least {{ end -}}
            {{ $value | humanizeDuration }} behind its leader{{ if $paused }}, and its WAL replay is paused{{ end }}.
          cause: >-
            {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
            and on (system, target, host) quorumwatch_member_up{member=%q})`
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            Check whether the replica is running and its lag is falling. If its replay is paused or blocked, find out why before you resume
            it. Do not fail over to this replica.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
      - record: quorumwatch:scraped:replication_lag_long
        expr: >-
          (quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_critical_seconds
          or (quorumwatch_replication_lag_seconds > 600 unless quorumwatch_threshold_replication_lag_critical_seconds))
          unless on (instance, system, target, member) quorumwatch:folded:critical{kind="redundancy"} or quorumwatch:scraped:replication_lag_long
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchReplicationLagLong
        expr: max without (instance, node, pod) (quorumwatch:scraped:replication_lag_long)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Replication lag exceeds the critical threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }}
            {{- $paused := false }}{{ $down := false }}{{ $bound := false }}
            {{- range printf `topk(1, max by (member, host) (quorumwatch_member_up{%s}))
            or max(quorumwatch_replication_lag_is_lower_bound{%[1]s,scope=%q}) == 1
            or max by (target) (quorumwatch_postgres_replay_paused{%[1]s}) == 1`
            (printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member) $labels.scope | query -}}
            {{ if .Labels.target }}{{ $paused = true }}{{ else if .Labels.member }}{{ $down = eq .Value 0.0 }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else }}{{ $bound = true }}{{ end }}{{ end }}
            is {{ if $down }}unreachable, and is {{ end }}{{ if $bound }}at least {{ end -}}
            {{ $value | humanizeDuration }} behind its leader{{ if $paused }}, and its WAL replay is paused{{ end }}.
          first_step: >-
            Check whether {{ $labels.member }} is running and its lag is falling. Make sure that the leader keeps the log that it needs,
            and do not fail over to it.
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
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}
            They amount to {{ .Value | humanize }}B.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='diverged_writes',system=%q,target=%q,scope=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

      - alert: QuorumwatchCommitsHang
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:replication_problem{code="commits_hang"}) == 2
        labels: {severity: critical}
        annotations:
          summary: Commits on the database primary are hanging.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.text }}
            {{- if ge .Value 1.0 }} The problem began {{ .Value | humanizeDuration }} ago.{{ end }}{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:replication_text{code='commits_hang',system=%q,target=%q,scope=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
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
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} no longer waits for a replica to acknowledge its commits. If it
            fails now, its latest commits may be lost.
          first_step: >-
            Start or reconnect a semi-synchronous replica, and let it catch up before any failover.
          host: &host >-
            {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
            {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback
      - record: quorumwatch:scraped:slot_lost
        expr: >-
          quorumwatch_postgres_slot_lost or quorumwatch:scraped:slot_lost
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchSlotLost
        expr: max without (instance, node, pod) (quorumwatch:scraped:slot_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: WAL required by a PostgreSQL replication slot has been removed.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} has lost WAL that it requires. The standby or
            subscriber that uses the slot must be rebuilt.
          first_step: >-
            Find the standby or subscriber that uses slot {{ $labels.slot }}. Rebuild it, unless it can fetch the missing WAL from an archive.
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
            postgres {{ $labels.target }}: the monitoring role lacks pg_monitor, so broken replication links and blocked commits may go
            undetected.
            {{- with printf "count by (member) (quorumwatch_postgres_hidden{system=%q,target=%q,part=~'receiver|senders'} == 1)"
            $labels.system $labels.target | query | sortByLabel "member" }} Affected members:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            On the primary, grant pg_monitor to the monitoring role.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
      # A slot retains WAL until the disk is full, so the size is never folded. 10 GiB is more than accumulates during a restart.
      # Change capture on quiet tables stays connected and confirms no unrelated WAL, so a connected consumer may retain 1 GiB.
      - alert: QuorumwatchSlotHoldsLog
        expr: >-
          max without (instance, node, pod) ((quorumwatch_postgres_slot_retained_bytes > quorumwatch_threshold_slot_retained_bytes
          or (quorumwatch_postgres_slot_retained_bytes > 10737418240 unless quorumwatch_threshold_slot_retained_bytes))
          and on (system, target, member, slot) quorumwatch_postgres_slot_active == 0
          or quorumwatch_postgres_slot_retained_bytes >= 1073741824 * min_over_time(quorumwatch_postgres_slot_active[2m])
          and quorumwatch_postgres_slot_stalled_seconds > 60
          unless quorumwatch_threshold_slot_retained_bytes
          unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL replication slot is not advancing and retains WAL.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} is not advancing and retains
            {{ $value | humanize }}B of WAL.
          first_step: >-
            Check the server's free disk space, and start or repair the slot's consumer. A consumer whose slot is dropped must be rebuilt.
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
            {{ $labels.system }} {{ $labels.target }} would not survive the loss of
            {{- $hosts := printf "quorumwatch_single_point_of_failure{system=%q,target=%q,instance=%q}"
            $labels.system $labels.target $labels.instance | query | sortByLabel "host" }}
            {{- range $i, $host := $hosts }}{{ if $i }} or{{ end }} {{ $host.Labels.host }}{{ else }} one host{{ end }}.
            {{- with $hosts }} Without {{ . | first | label "host" }}: {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Check that the Hosts page matches the real machines. Add a member and let it catch up before you remove another.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSinglePointOfFailure
