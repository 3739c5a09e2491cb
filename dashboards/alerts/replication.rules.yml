# Replication lag. Lag in seconds comes from the daemon's own history of the leader's positions. It therefore needs no remote clock, is 0
# while nothing is written, and grows while a replica is disconnected. `instance`, `node` and `pod` are dropped so that the alert is the
# same whichever daemon probes the target (placement: one_node).
groups:
  - name: quorumwatch-replication
    rules:
      - alert: QuorumwatchReplicationLinkDown
        expr: >-
          min without (instance, node, pod) (quorumwatch_replication_link_up
          unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"}) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replication link from a replica to its leader is down.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} has received nothing
            from its leader for more than 1 minute.
            {{- $leaders := printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q,member!=%q} == 1)"
            $labels.system $labels.target $labels.scope $labels.member | query }}
            {{- if eq (len $leaders) 1 }} The current leader is {{ $leaders | first | label "member" }}.{{ end }}
            {{- with printf "quorumwatch_replication_furthest_ahead{system=%q,target=%q,scope=%q} == 1" $labels.system $labels.target
            $labels.scope | query }} No leader is reachable. No replica has applied more than
            {{ . | sortByLabel "member" | first | label "member" }}.{{ end }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='member_up',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Its probes fail: {{ . | first | label "reason" }}.{{ end }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='mysql_replication_stopped',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Replication is stopped: {{ . | first | label "reason" }}.{{ end }}
          cause: >-
            {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
            and on (system, target, host) quorumwatch_member_up{member=%q})`
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

      # Most teams accept losing at most 30 s of writes. The second threshold, 10 minutes, is where catching up takes a long time.
      # A quorumwatch_threshold_* series exists only if `thresholds` sets it. Otherwise the default applies.
      - alert: QuorumwatchReplicationLag
        expr: >-
          max without (instance, node, pod) ((quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_seconds
          or (quorumwatch_replication_lag_seconds > 30 unless quorumwatch_threshold_replication_lag_seconds))
          unless on (instance, system, target, member) quorumwatch:folded:warning{kind="redundancy"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replication lag exceeds the warning threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is
            {{ $member := printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member -}}
            {{ if printf "max(quorumwatch_member_up{%s}) == 0" $member | query }}unreachable, and is {{ end -}}
            {{ if printf "quorumwatch_replication_lag_is_lower_bound{%s,scope=%q} == 1" $member $labels.scope | query }}at least {{ end -}}
            {{ $value | humanizeDuration }} behind its leader.
          cause: >-
            {{ range printf `count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!="clock_skewed"}
            and on (system, target, host) quorumwatch_member_up{member=%q})`
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
      - alert: QuorumwatchReplicationLagLong
        expr: >-
          max without (instance, node, pod) ((quorumwatch_replication_lag_seconds > quorumwatch_threshold_replication_lag_critical_seconds
          or (quorumwatch_replication_lag_seconds > 600 unless quorumwatch_threshold_replication_lag_critical_seconds))
          unless on (instance, system, target, member) quorumwatch:folded:critical{kind="redundancy"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Replication lag exceeds the critical threshold.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is
            {{ $member := printf "system=%q,target=%q,member=%q" $labels.system $labels.target $labels.member -}}
            {{ if printf "max(quorumwatch_member_up{%s}) == 0" $member | query }}unreachable, and is {{ end -}}
            {{ if printf "quorumwatch_replication_lag_is_lower_bound{%s,scope=%q} == 1" $member $labels.scope | query }}at least {{ end -}}
            {{ $value | humanizeDuration }} behind its leader and may have to be rebuilt.
          first_step: >-
            Check whether {{ $labels.member }} is running and its lag is falling. Make sure that the leader keeps the log that it needs,
            and do not fail over to it.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong

      # Keeps firing for 15 minutes after the split brain, by design: ending the split discards these writes, often within seconds.
      - alert: QuorumwatchDivergedWrites
        expr: max without (instance, node, pod) (quorumwatch_split_brain_diverged_bytes) > 0
        labels: {severity: critical}
        annotations:
          summary: Writes reached only one side of a split brain.
          description: >-
            {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
            {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
            {{ $order := printf "max by (member) (quorumwatch_split_brain_leader_order{%s})" $cluster -}}
            {{ $side := printf "count by (member) (quorumwatch_split_brain_side_info{%s" $cluster -}}
            {{ $former := printf "%s,state=~'save|rejoined'})" $side | query -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value | humanize1024 }}B were written
            {{ if eq (len $former) 1 }}only to {{ $former | first | label "member" }}, which is no longer a leader.
            {{- range printf "%s,state=~'keep|kept'})" $side | query }} {{ .Labels.member }} does not have them.{{ end }}
            {{- else }}only to the older of two leaders, so clients of the new leader do not see them.
            {{- range $one := printf "sort(%s > 0)" $order | query }} The {{ if eq .Value 1.0 }}old{{ else }}new{{ end }} leader is {{ .Labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}.
            {{- else }}{{ with query $order | sortByLabel "member" }} The leaders were
            {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ end }}.{{ end }}{{ end }}{{ end }}
            {{- with printf "floor((time() - min(ALERTS_FOR_STATE{alertname='QuorumwatchDivergedWrites',system=%q,target=%q,scope=%q})) / 60) > 0"
            $labels.system $labels.target $labels.scope | query }} This was detected {{ . | first | value }} min ago.{{ end }}
            A member discards such writes when it becomes a replica.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ $sides := printf "quorumwatch_split_brain_side_info{system=%q,target=%q,scope=%q" $labels.system $labels.target $labels.scope -}}
            {{ $keep := printf "count by (member, reason) (%s,state='keep'})" $sides | query -}}
            {{ $other := printf "count by (member, state) (%s,state=~'stop|save'})" $sides | query -}}
            {{ $rejoined := printf "%s,state='rejoined'}" $sides | query | sortByLabel "member" -}}
            {{ $unreachable := printf "%s,state='unreachable'}" $sides | query | sortByLabel "member" -}}
            {{ if and (eq (len $keep) 1) (eq (len $other) 1) }}Keep {{ $keep | first | label "member" }}
            {{- if eq ($other | first | label "state") "stop" }}, which {{ $keep | first | label "reason" }}.
            Stop writes to {{ $other | first | label "member" }} and copy its data before you repair the network.
            {{- else }}. Copy the data of {{ $other | first | label "member" }} before it becomes a replica.{{ end }}
            {{- else if $rejoined }}{{ $rejoined | first | label "member" }} has rejoined the cluster, so no server needs a repair.
            The discarded writes remain only in a copy, if one was made.
            {{- else if $unreachable }}Find out whether {{ $unreachable | first | label "member" }} is running and serving clients.
            Until then, leave the other side in service and do not repair the network.
            {{- else }}The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop
            either side or repair the network.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

      # PostgreSQL commits with synchronous_commit=local never wait, however few standbys there are.
      - alert: QuorumwatchCommitsHang
        expr: >-
          max without (instance, node, pod) (quorumwatch_postgres_commits_hanging or quorumwatch_mysql_commits_hanging
          or quorumwatch_commits_hanging) > 0
          unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
          and on (system, target) quorumwatch_service_checked{operation="write"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Commits on the database primary are hanging.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ if eq $labels.system "mysql" "postgres" }}{{ $value }} commit(s){{ else }}writes{{ end }} on {{ $labels.member }} are waiting for
            {{ if eq $labels.system "mysql" }}a semi-synchronous replica, or for the binary log's disk.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='mysql_commits_hanging',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} Reason: {{ . | first | label "reason" }}.{{ end }}
            {{- else if eq $labels.system "postgres" }}synchronous standbys that are missing or not responding.
            {{- else }}a majority of the voters, because too few members that hold data are replicating.{{ end }}
            {{- with printf "count by (member) (quorumwatch_replication_link_up{system=%q,target=%q,scope=%q} == 0)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Not replicating:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "postgres" }}Start or reconnect the synchronous standby, which completes the waiting commits. Do not turn off synchronous
            replication without the data's owner.
            {{- else if eq $labels.system "mysql" }}Check the semi-synchronous replicas, and the free disk space on {{ $labels.member }}. Do not
            delete binary logs that
            a replica still needs.
            {{- else }}Bring back the members that are not replicating, or end a backup that locks them.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang
      # A replica that restarts is back within 5 minutes. Replicas often have the setting too, in case they are promoted.
      - alert: QuorumwatchSemiSyncFallback
        expr: >-
          min without (instance, node, pod) (quorumwatch_mysql_semi_sync_active) == 0
          unless on (system, target, member) quorumwatch_leader_claim == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: MySQL semi-synchronous replication has fallen back to asynchronous.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} no longer waits for a replica to acknowledge its commits. If it
            fails now, its latest commits may be lost.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSemiSyncFallback
      - alert: QuorumwatchSlotLost
        expr: max without (instance, node, pod) (quorumwatch_postgres_slot_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: WAL required by a PostgreSQL replication slot has been removed.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} has lost WAL that it requires. The standby or
            subscriber that uses the slot must be rebuilt.
          first_step: >-
            Find the standby or subscriber that uses slot {{ $labels.slot }}. Rebuild it, unless it can fetch the missing WAL from an archive.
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
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
      # An inactive slot retains WAL until the disk is full. 10 GiB is more than accumulates during a restart.
      - alert: QuorumwatchSlotHoldsLog
        expr: >-
          max without (instance, node, pod) (quorumwatch_postgres_slot_retained_bytes > quorumwatch_threshold_slot_retained_bytes
          or (quorumwatch_postgres_slot_retained_bytes > 10737418240 unless quorumwatch_threshold_slot_retained_bytes))
          and on (system, target, member, slot) quorumwatch_postgres_slot_active == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Inactive PostgreSQL replication slot is retaining WAL.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} on {{ $labels.member }} is inactive and retains
            {{ $value | humanize1024 }}B of WAL.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog
