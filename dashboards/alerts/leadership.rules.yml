# Leadership. Every rule uses proven facts (quorumwatch_split_brain, counted epochs). None uses sum(is_leader) > 1, which fired in 50 to 64%
# of clean failovers when measured with a 5 s poll interval.
# Descriptions name the daemon by its `node` or `instance` label. A daemon without these labels uses its own URL, unless that is loopback.
# The time of an event allows for a scrape interval of 30 s.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-leadership
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:leadership_problem
        expr: >-
          quorumwatch_problem{code=~"split_brain|isolated_leader|identity_split|quorum_lost|failover_quorum_lost|no_leader|lock_not_held|sentinels_unreachable|sentinels_in_tilt|alarm_active|shard_alarm_active|slots_unserved|locks_unavailable"} == 2
          or quorumwatch:scraped:leadership_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:leadership_text
        expr: >-
          quorumwatch_problem_info{code=~"split_brain|isolated_leader|identity_split|quorum_lost|failover_quorum_lost|no_leader|lock_not_held|sentinels_unreachable|sentinels_in_tilt|alarm_active|shard_alarm_active|slots_unserved|locks_unavailable"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:leadership_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchSplitBrain
        expr: max without (code) (quorumwatch:scraped:leadership_problem{code="split_brain"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: split brain{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}split brain{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.system "redis" }}split brain{{ else }}{{ if $labels.scope }}partial outage{{ else }}outage{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: lost or inconsistent data{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}members of another cluster{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) ALERTS{alertname="QuorumwatchStaleLeader", alertstate="firing"})
        for: 30s
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}stale leader{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.system "redis" }}no failover{{ else }}{{ if $labels.scope }}partial outage{{ else }}outage{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}partial outage{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}election storm{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target) ((quorumwatch:folded:warning{kind="redundancy", member=""}
          or max_over_time(quorumwatch:folded:reported{kind="redundancy", member=""}[15m]))
          unless on (system, target) ALERTS{alertname="QuorumwatchUnplannedElections", alertstate="firing"})
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}unplanned elections{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}lost or inconsistent data{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        expr: max without (code) (quorumwatch_problem{code="quorum_at_risk"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target, scope) (quorumwatch_split_brain{kind="unfenced"} == 1
          unless on (system, target, scope) ALERTS{alertname="QuorumwatchLeaderViewsDisagree", alertstate="firing"})
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) ALERTS{alertname="QuorumwatchLeaderViewsDisagree", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}leader views disagree{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.system "redis" }}no failover{{ else }}no fail over{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}alarm active{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: partial outage{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          (quorumwatch_shards_without_replica > 0 or quorumwatch_redis_shard_replicas == 0
          and ignoring (scope) (quorumwatch_redis_shard_replicas > 0 or quorumwatch_redis_failed_nodes > 0))
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) ALERTS{alertname="QuorumwatchShardWithoutReplica", alertstate="firing"})
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}shard without replica{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: A shard has no replica.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ if $labels.scope }}the shard with slots {{ $labels.scope }} has{{ else if eq $value 1.0 }}a shard has{{ else }}at least {{ $value }} shards have{{ end }}
            no live replica and cannot fail over.
            {{- range printf "topk(1, quorumwatch_problem_info{code='missing_members',system=%q,target=%q})"
            $labels.system $labels.target | query }} {{ .Labels.text }}{{ end }}
          first_step: >-
            {{ if $labels.scope }}Check why the shard's replica is down or disconnected, or add a replica.
            {{- else }}Find out why the replica is unassigned, with GET /_cluster/allocation/explain.{{ end }}
            Do not restart the shard's primary in the meantime.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica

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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}leader without lock{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}locks unavailable{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}lock not in use{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}leader stalled{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}lock canary fails{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
