# Replication lag. Lag in seconds comes from the daemon's own history of the leader's positions. It therefore needs no remote clock, is 0
# while nothing is written, and grows while a replica is disconnected. `instance`, `node` and `pod` are dropped so that the alert is the
# same whichever daemon probes the target (placement: one_node).
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-replication
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:replication_problem
        expr: >-
          quorumwatch_problem{code=~"replication_lag_long|diverged_writes|commits_hang|slot_lost"} == 2
          or quorumwatch:scraped:replication_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:replication_text
        expr: >-
          quorumwatch_problem_info{code=~"replication_lag_long|diverged_writes|commits_hang|slot_lost"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:replication_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchReplicationLinkDown
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="link_down"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: replication lag{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: split brain{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}partial outage{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) ALERTS{alertname="QuorumwatchSemiSyncFallback", alertstate="firing"})) == 0
          unless on (system, target, member) quorumwatch_leader_claim == 0
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}semi sync fallback{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: slot lost{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
      # quorumwatch_postgres_slot_retained_bytes exceeds `slot_retained_bytes`, or 10 GiB for an inactive slot. Unless that key is set, a slot also
      # warns if it stops advancing, and is inactive or retains 1 GiB. A failover slot that waits for a standby always warns.
      - alert: QuorumwatchSlotHoldsLog
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="slot_holds_log"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target) ((quorumwatch_problem{code=~"quorum_at_risk|sentinels_unreachable"} == 2
          or quorumwatch_problem{code="quorum_at_risk"} and on (instance, system, target) quorumwatch:folded:reported{kind="redundancy", member=""}
          or quorumwatch_redis_shard_replicas == 0)
          unless on (system, target) ALERTS{alertname="QuorumwatchSinglePointOfFailure", alertstate="firing"})
        for: 15m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}single point of failure{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
