# Leadership. Every rule uses proven facts (quorumwatch_split_brain, counted epochs). None uses sum(is_leader) > 1, which fired in 50 to 64%
# of clean failovers when measured with a 5 s poll interval.
# "As seen from HOST" names the daemon by its `node` or `instance` label. A daemon without these labels uses its own URL.
# Descriptions name a member's host only if it differs from the member's address. The time of an event allows for a scrape interval of 30 s.
groups:
  - name: quorumwatch-leadership
    rules:
      # No `for`, because two leaders that both accept writes lose data immediately.
      - alert: QuorumwatchSplitBrain
        expr: quorumwatch_split_brain{kind="unfenced"} == 1
        labels: {severity: critical}
        annotations:
          summary: Two leaders are accepting writes at the same time (split brain).
          description: >-
            {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
            {{ $cluster := printf "%s,scope=%q,instance=%q" $target $labels.scope $labels.instance -}}
            {{ $leaders := printf "count by (member) (quorumwatch_leader_claim{%s} == 1)" $cluster | query | sortByLabel "member" -}}
            {{ $ordered := printf `sort(max by (member) (quorumwatch_split_brain_leader_order{%[1]s}) > 0
            unless on (member) quorumwatch_leader_claim{%[1]s} == 0)` $cluster | query -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: two members are confirmed to accept writes
            independently of each other, and neither is fenced.
            {{- if eq (len $ordered) 2 }}{{ range $one := $ordered }} The {{ if eq .Value 1.0 }}old{{ else }}new{{ end }} leader is {{ .Labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}.{{ end }}{{ end }}
            {{- if or (gt (len $leaders) 2) (and (eq (len $leaders) 2) (ne (len $ordered) 2)) }} The leaders are
            {{ range $i, $one := $leaders }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}{{ end }}.{{ end }}
            {{- range printf "quorumwatch_split_brain_side_info{%s,state!~'kept|rejoined'}" $cluster | query | sortByLabel "member" }}
            {{ .Labels.member }} {{ .Labels.reason }}.{{ end }}
            {{- if lt (len $leaders) 2 }}
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='members_unseen'})"
            $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} cannot reach {{ .Labels.reason }}.{{ end }}{{ end }}
            {{- with printf "max by (member) (quorumwatch_mysql_group_size{system=%q,target=%q})" $labels.system $labels.target | query | sortByLabel
            "member" }}
            Nodes in each member's partition: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ .Labels.member }} ({{ .Value }}){{ end }}.{{ end }}{{ end }}
            Clients see different data on each side, and the writes accepted by one of them will be lost.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ $sides := printf "quorumwatch_split_brain_side_info{system=%q,target=%q,scope=%q,instance=%q"
            $labels.system $labels.target $labels.scope $labels.instance -}}
            {{ $keep := printf "count by (member, reason) (%s,state='keep'})" $sides | query -}}
            {{ $other := printf "count by (member, state) (%s,state=~'stop|save'})" $sides | query -}}
            {{ $unreachable := printf "%s,state='unreachable'}" $sides | query | sortByLabel "member" -}}
            {{ if and (eq (len $keep) 1) (eq (len $other) 1) }}Keep {{ $keep | first | label "member" }}
            {{- if eq ($other | first | label "state") "stop" }}, which {{ $keep | first | label "reason" }}.
            Stop writes to {{ $other | first | label "member" }} and copy its data before you repair the network.
            {{- else }}. Copy the data of {{ $other | first | label "member" }} before it becomes a replica.{{ end }}
            {{- else if $unreachable }}Find out whether {{ $unreachable | first | label "member" }} is running and serving clients.
            Until then, leave the other side in service and do not repair the network.
            {{- else }}The evidence does not show which side to keep, so you must choose. Compare the sides in the runbook before you stop
            either side or repair the network.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain

      # This alert needs several daemons: their series in Prometheus, or the observations that they share. Each of the leaders must be hidden
      # from some daemon, which a stale scrape during a failover does not cause. `for` outlasts a scrape interval of 30 s.
      - alert: QuorumwatchSplitBrainAcrossDaemons
        expr: >-
          count without (member) (
          max without (instance, node, pod) (quorumwatch_leader_unfenced)
          and ignoring (scope, host) min without (instance, node, pod) (quorumwatch_member_up) == 0
          or max without (instance, node, pod, peer) (quorumwatch_rival_leader)
          ) > 1
          unless max without (instance, node, pod, kind) (quorumwatch_split_brain{kind="unfenced"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Daemons on different sides of a partition see different leaders (split brain).
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} members are leaders at the same
            time, and none is fenced.
            {{- $cluster := printf "system=%q,target=%q,scope=%q" $labels.system $labels.target $labels.scope }}
            {{- range printf "count by (member, peer) (quorumwatch_rival_leader{%s})" $cluster | query | sortByLabel "member" }}
            {{ .Labels.member }} is the leader as seen from {{ .Labels.peer }}.{{ else }}
            {{- range printf "quorumwatch_leader_unfenced{%s}" $cluster | query | sortByLabel "instance" }}
            {{ .Labels.member }} is the leader as seen from
            {{ or .Labels.node .Labels.instance | reReplaceAll ":[0-9]+$" "" }}.{{ end }}{{ end }}
            {{- range printf `ceil((time() + 30 - max by (member) (max_over_time(timestamp(quorumwatch_leader_claim{%[1]s} == 0)[15m:5s]))) / 60)
            and on (member) quorumwatch_leader_claim{%[1]s} == 1` $cluster | query | sortByLabel "member" }}
            {{ .Labels.member }} was promoted within the last {{ .Value }} min.{{ end }}
            Clients on each side see different data. Only one leader's writes will survive the end of the partition.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            No daemon sees both sides, so you must choose the one to keep. Compare their clients and replicas before you stop
            either side or repair the network.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrainAcrossDaemons

      # A daemon on the minority side of a partition cannot see whether the leader was replaced. 5 s is one more probe round. A leader whose
      # commits hang acknowledges no writes, and QuorumwatchCommitsHang pages for that.
      - alert: QuorumwatchIsolatedLeader
        expr: >-
          quorumwatch_leader_isolated == 1
          unless (quorumwatch_postgres_commits_hanging or quorumwatch_mysql_commits_hanging) > 0
        for: 5s
        labels: {severity: critical}
        annotations:
          summary: A leader accepts writes while it is cut off from the majority.
          description: >-
            {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: as seen from
            {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
            {{ $labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $labels.member (stripPort $labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}
            accepts writes while it is cut off from the majority of its cluster. If the other members have promoted a
            new leader, these writes will be lost. Check them from another host.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            Check from another host whether the other members have a leader. If they do, choose the side to keep before you
            stop {{ $labels.member }} or repair the network.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchIsolatedLeader

      # After a wiped disk or a restored backup, members of one target can form two clusters that each elect a leader.
      - alert: QuorumwatchClusterIdentitySplit
        expr: quorumwatch_split_brain{kind="identity"} == 1
        labels: {severity: critical}
        annotations:
          summary: Members of one target report different cluster IDs.
          description: >-
            {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
            {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the members belong to different clusters.
            {{- with printf "count by (member) (quorumwatch_leader_claim{%s,instance=%q} == 1)" $cluster $labels.instance | query | sortByLabel "member" }}
            Current leaders: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target $one.Labels.member (stripPort $one.Labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}{{ end }}.{{ end }}
            Each cluster can elect its own leader, and their data will diverge.
          first_step: >-
            Check the members' addresses, and find out which cluster the clients use. Do not empty a data directory, because it may hold
            the only copy of the data.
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
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} member(s) belong to a different
            cluster, possibly the one from before an upgrade, and receive none of the leader's writes.
            {{- with printf "count by (member) (quorumwatch_member_of_another_cluster{system=%q,target=%q,scope=%q} == 1)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Affected members:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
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
            {{ $order := printf "quorumwatch_split_brain_leader_order{system=%q,target=%q,scope=%q,instance=%q}"
            $labels.system $labels.target $labels.scope $labels.instance -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: a former leader
            {{- with printf "%s == 1" $order | query }} ({{ . | first | label "member" }}){{ end }} has claimed leadership alongside the new leader
            {{- with printf "%s == 2" $order | query }} ({{ . | first | label "member" }}){{ end }} for more than 30 seconds.
            The stale leader cannot commit, but its clients get stale responses or none.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader

      # With `causes.explain`, this alert and QuorumwatchNoLeader page once: the first to fire hides the other, so no page is delayed.
      # In Redis they are separate faults, because the primary does not need the Sentinels' quorum.
      - alert: QuorumwatchQuorumLost
        expr: >-
          quorumwatch_quorum_failures_tolerated < 0
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}
          unless on (instance, system, target, scope) (ALERTS{alertname="QuorumwatchNoLeader", alertstate="firing", severity="critical", system!="redis"}
          and on () quorumwatch_causes_explain)
          unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member="", system!="redis"}
          and on (system, target) quorumwatch_service_checked{operation="write"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Cluster has lost quorum.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ with printf `(topk by (member) (1, sum by (member, host, reason) (increase(quorumwatch_member_probe_failures_total{%[1]s}[2m])) > 0)
            or on (member) count by (member, host) (quorumwatch_member_up{%[1]s})) and on (member) quorumwatch_member_up{%[1]s} == 0`
            (printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance) | query | sortByLabel "member" -}}
            as seen from {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
            fewer than a majority of the voters are up and can reach each other. No response from
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- with .Labels.reason }} ({{ . }}){{ end }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.
            Unless they are running and have a majority, the cluster cannot
            {{- else }}fewer than a majority of the voters are up and can reach each other. The cluster cannot{{ end }}
            {{ if eq $labels.system "redis" }}fail over{{ else }}commit writes{{ end }}.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "redis" }}Start the Sentinels or cluster nodes that are down, or repair the network between them. Do not promote a
            replica while its
            primary is running.
            {{- else }}Start the members that are down, with their existing data, or repair the network between the members. Do not force a
            recovery unless a majority is permanently gone.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost

      # The threshold is the expected failover time of this cluster, shard or lock, plus 15 s. Older daemons do not export it; for them, 45
      # s covers the slowest default, Redis Sentinel's 30 s.
      - alert: QuorumwatchNoLeader
        expr: >-
          (quorumwatch_leader_absent_seconds > quorumwatch_leader_absent_limit_seconds
          or (quorumwatch_leader_absent_seconds > 45 unless quorumwatch_leader_absent_limit_seconds))
          unless on (instance, system, target) quorumwatch:folded:critical{kind="visibility"}
          unless on (instance, system, target, scope) (ALERTS{alertname="QuorumwatchQuorumLost", alertstate="firing", severity="critical", system!="redis"}
          and on () quorumwatch_causes_explain)
        labels: {severity: critical}
        annotations:
          summary: Cluster has no leader.
          description: >-
            {{ $target := printf "system=%q,target=%q" $labels.system $labels.target -}}
            {{ $cluster := printf "%s,scope=%q" $target $labels.scope -}}
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ with printf "quorumwatch_split_brain_unchecked{%s,instance=%q} unless ignoring (member) quorumwatch_leaders{%s} == 0"
            $cluster $labels.instance $cluster | query | sortByLabel "member" -}}
            as seen from {{ or $labels.node $labels.instance $externalURL "this daemon" | reReplaceAll "^https?://|:[0-9]+(/.*)?$" "" }},
            there has been no known leader for {{ $value | humanizeDuration }}. No response from
            {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}{{ end }}.
            {{ with printf "quorumwatch_leader_claim{%s} == 1" $cluster | query | sortByLabel "instance" -}}
            Another daemon reports that {{ . | first | label "member" }} is the leader, so do not promote another member.
            {{- else }}Before you promote a member, make sure that the old leader has stopped.{{ end }}
            {{- else }}there has been no known leader for {{ $value | humanizeDuration }}, so
            {{ if or $labels.scope (eq $labels.system "application") }}the leader's work is not being done{{ else }}writes fail{{ end }}.
            {{- with printf "max by (member, host) (quorumwatch_member_up{%s}) == 0" $target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
            {{- if printf "quorumwatch_quorum_failures_tolerated{%s,instance=%q} < 0" $cluster $labels.instance | query }}
            Fewer than a majority of the voters are available.{{ end }}
            {{- range printf "topk(1, max by (member) (max_over_time(timestamp(quorumwatch_leader_claim{%s,instance=%q} == 1)[15m:5s])))"
            $cluster $labels.instance | query }} The last known leader was {{ .Labels.member }}
            {{- with printf "quorumwatch_member_up{%s,member=%q,host!='',host!=%q}" $target .Labels.member (stripPort .Labels.member)
            | query }} on {{ . | first | label "host" }}{{ end }}
            {{- with printf `topk(1, increase(quorumwatch_member_probe_failures_total{%s,member=%q,instance=%q}[2m]) > 0
            and ignoring (reason) quorumwatch_member_up == 0)` $target .Labels.member $labels.instance
            | query }}, whose probes fail ({{ . | first | label "reason" }}){{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "postgres" "mysql" }}Check whether the last primary is running and writable, and read its log. Before you promote
            a replica, make sure
            that the old primary is down and stays down.
            {{- else if eq $labels.system "redis" }}Check whether the last leader is running, and read its log. Before you promote a replica, make sure that the old primary is down.
            Do not start a primary that has replicas and no persistence.
            {{- else }}Check the {{ if $labels.scope }}processes that can lead {{ $labels.scope }}{{ else }}members{{ end }} and the network between
            them. Start those that are down, and restart any that hang.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoLeader

      # Above 10 per minute, leadership changes faster than clients can follow.
      - alert: QuorumwatchElectionStorm
        expr: quorumwatch_leader_elections_recent{window="1m"} > 10
        labels: {severity: critical}
        annotations:
          summary: Cluster has more than 10 leader elections per minute.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} leader elections in the last
            minute. {{ if $labels.scope }}The leader's work stops{{ else }}Writes can fail or wait{{ end }} during each election.
            {{- with printf "count by (member) (max_over_time(quorumwatch_leader_claim{system=%q,target=%q,scope=%q}[2m]) == 1)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }}
            Recent leaders: {{ range $i, $one := . }}{{ if $i }}, {{ end }}{{ $one.Labels.member }}{{ end }}.{{ end }}
            Check the members' network and disk latency first.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            {{- with printf "bottomk(1, quorumwatch_election_timeout_margin_ratio{system=%q,target=%q} < 1)" $labels.system $labels.target | query -}}
            The round-trip time to {{ . | first | label "member" }} is too long for the election timeout.{{ end }}
          first_step: >-
            Find the member with a slow disk or network, or that keeps restarting. Stop it only if it is not the leader and
            a majority remains without it.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm

      # The count at an unplanned election that followed the previous one within a minute. Such a series is over after 100 s of calm.
      - record: quorumwatch:elections:rapid
        expr: quorumwatch_leader_elections_total{cause="unplanned"} >= quorumwatch_leader_elections_total{cause="unplanned"} offset 1m + 2

      # Each lost leader counts once, however many epochs its replacement took. An election of unknown cause counts only if there was
      # also a failed one. Planned elections (leadership transfer, switchover) do not count.
      # A lock that its own holder keeps losing has no elections. It is reported here unless QuorumwatchLeaderWithoutLock names the holder
      # within a minute.
      - alert: QuorumwatchUnplannedElections
        expr: >-
          (sum without (cause) (increase(quorumwatch_leader_elections_total{cause="unplanned"}[15m]))
          + min without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unknown|failed"}[15m])) > 2.5
          unless ignoring (cause) (last_over_time(quorumwatch:elections:rapid[15m]) == quorumwatch_leader_elections_total{cause="unplanned"}
          unless ignoring (cause) changes(quorumwatch_leader_elections_total{cause!="planned"}[100s]) > 0)
          or max without (reason) (min_over_time(quorumwatch_lock_risk{reason="lapses"}[1m])) == 1
          unless on (instance, scope) max_over_time(quorumwatch_leader_without_lock[5m]) == 1)
          unless on (instance, system, target) (quorumwatch:folded:warning{kind="redundancy", member=""}
          or max_over_time(quorumwatch:folded:reported{kind="redundancy", member=""}[15m]))
        labels: {severity: warning}
        annotations:
          summary: Cluster had repeated unplanned leader elections, or a lock keeps expiring.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}:
            {{ if gt $value 2.5 }}about {{ $value | printf "%.0f" }} unplanned leader elections in the last 15 minutes.
            {{- else }}the lock keeps expiring, and the same holder acquires it again. Its TTL is too short for the renewal interval, or the
            holder keeps pausing or restarting.{{ end }}
            {{- with printf "quorumwatch_leader_elections_total{system=%q,target=%q,scope=%q,cause!='planned'}" $labels.system $labels.target $labels.scope
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
            The latest was within the last {{ . | first | value }} min.{{ end }}
            {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q} == 1)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Current leader:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_of_damage_info{system=%q,target=%q})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
            {{- with printf "bottomk(1, quorumwatch_election_timeout_margin_ratio{system=%q,target=%q} < 1)" $labels.system $labels.target | query -}}
            The round-trip time to {{ . | first | label "member" }} is too long for the election timeout.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections

      # An epoch decreases only after a restored backup or a wiped disk, or when a different cluster uses the same name.
      - alert: QuorumwatchEpochRegression
        expr: increase(quorumwatch_leader_epoch_regressions_total[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A member's leader epoch (term) went backwards.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an epoch decreased in the last 30 minutes.
            The cause is a restored backup, a wiped disk or a different cluster.
            {{- with printf "count by (member) (quorumwatch_member_epoch_regressions_total{system=%q,target=%q,scope=%q} > 0)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Members whose epoch has decreased since the daemon started:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "quorumwatch_leader_epoch_regressions_total{system=%q,target=%q,scope=%q}" $labels.system $labels.target $labels.scope
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[30m:15s]))) / 60)" | query }}
            The latest decrease was within the last {{ . | first | value }} min.{{ end }}
          first_step: >-
            Find out whether a member was restored from a backup or lost its disk. If the whole cluster was restored, tell the owners of
            the data that later writes are missing.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression

      # Clusters of one or two voters tolerate no failure by design. This alert is for clusters that normally tolerate at least one,
      # including a Consul datacenter whose dead server was removed by autopilot.
      - alert: QuorumwatchQuorumAtRisk
        expr: >-
          quorumwatch_quorum_failures_tolerated == 0 and (quorumwatch_quorum_members > 2 or quorumwatch_quorum_expected_members > 2)
          unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster will lose quorum if one more voter fails.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: for more than 5 minutes, the cluster has
            been unable to tolerate another voter failure.
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "count by (member) (quorumwatch_replication_link_up{system=%q,target=%q,scope=%q} == 0 unless on (system, target, member)
            quorumwatch_member_up == 0)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Not replicating:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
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
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: the members report {{ $value }} different
            leaders for the latest epoch.
            {{- with printf "count by (member) (quorumwatch_leader_claim{system=%q,target=%q,scope=%q} == 1)"
            $labels.system $labels.target $labels.scope | query | sortByLabel "member" }} Members that claim leadership:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree

      # Fires if CKQUORUM fails on every reachable Sentinel, or if all are in TILT mode, which ends by itself after 30 s.
      # QuorumwatchQuorumLost covers a lost majority, so that one fault causes one page.
      - alert: QuorumwatchNoFailOver
        expr: >-
          (max without (member) (quorumwatch_sentinel_quorum_reachable) == 0
          or min without (member) (quorumwatch_sentinel_tilt) == 1)
          unless on (system, target) quorumwatch_quorum_failures_tolerated < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Redis Sentinel cannot perform a failover.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no Sentinel can reach enough other Sentinels, or all are in TILT mode. The primary
            may be healthy, but it will not be replaced if it fails.
            {{- with printf "count by (member) (quorumwatch_sentinel_quorum_reachable{system=%q,target=%q} == 0)"
            $labels.system $labels.target | query | sortByLabel "member" }} Sentinels that cannot reach a quorum:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "count by (member) (quorumwatch_sentinel_tilt{system=%q,target=%q} == 1)"
            $labels.system $labels.target | query | sortByLabel "member" }} In TILT mode:
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their port to the others.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver

      # No `for`, because writes are already being rejected.
      - alert: QuorumwatchAlarmActive
        expr: max without (member) (quorumwatch_alarm_active) == 1
        labels: {severity: critical}
        annotations:
          summary: A disk, memory or corruption alarm is active, and the cluster rejects writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the {{ $labels.alarm }} alarm is active
            {{- with printf "count by (member) (quorumwatch_alarm_active{system=%q,target=%q,alarm=%q,member!=''} == 1)"
            $labels.system $labels.target $labels.alarm | query | sortByLabel "member" }} on
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}{{ end }}.
            {{ if eq $labels.alarm "NOSPACE" }}The database has reached its quota, and writes fail until the alarm is disarmed.
            {{- else if eq $labels.alarm "CORRUPT" }}Members hold different data, and writes fail until the alarm is disarmed.
            {{- else if eq $labels.system "rabbitmq" }}A node has reached its {{ $labels.alarm }} limit, so all publishers are blocked.
            {{- else if eq $labels.alarm "stream_full" }}A stream has reached its limit and rejects new messages.
            {{- else if eq $labels.alarm "flood_stage" }}A disk has exceeded the flood-stage watermark, so its indices reject writes.
            {{- else if eq $labels.alarm "read_only" }}The cluster was set to read-only and rejects writes.
            {{- else }}A server has reached its {{ $labels.alarm }} limit and rejects writes.{{ end }}
          first_step: >-
            {{ if eq $labels.alarm "NOSPACE" }}Compact the database, defragment one member at a time with the leader last, and disarm the alarm.
            {{- else if eq $labels.alarm "CORRUPT" }}Compare the members with `etcdctl endpoint hashkv`, and save a snapshot from a member that matches
            the majority.
            {{- else if eq $labels.system "rabbitmq" }}{{ if eq $labels.alarm "disk" }}Free disk space on the node, or start{{ else }}Start{{ end }}
            consumers for the largest queues.
            {{- else if eq $labels.alarm "flood_stage" }}Add disk space to the node, or delete indices that are no longer needed.
            {{- else if eq $labels.alarm "read_only" }}Find out why the cluster was set to read-only before you remove the setting.
            {{- else }}Start the consumers of the largest streams, or raise the limit. Purging a stream deletes its messages.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive

      # Slots count as unserved once their master is suspected (PFAIL). A replica takes over within seconds, and retries after 1 minute.
      - alert: QuorumwatchSlotsUnserved
        expr: >-
          quorumwatch_slots_unserved > 0
          unless on (system, target) (ALERTS{alertname="QuorumwatchWritesFailing", alertstate="firing", member=""}
          and on (system, target) quorumwatch_service_checked{operation="write"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Redis Cluster hash slots have no master.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} of 16384 hash slots have no live master. Their keys cannot be read or
            written.
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          first_step: >-
            Start the nodes that are down, with their existing data. Force a replica to take over only if its master is permanently gone.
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
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchShardWithoutReplica

      # Gossip propagates within seconds, and Consul agents do a full state sync every 30 s. 2 minutes is four of those syncs.
      - alert: QuorumwatchGossipViewsDiffer
        expr: >-
          max without (member) (quorumwatch_gossip_disputed_members) > 0
          unless on (instance, system, target) quorumwatch:folded:warning{kind="redundancy", member=""}
          unless on (system, target) (ALERTS{alertname="QuorumwatchViewsDiffer"} and on () quorumwatch_causes_explain)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Consul servers disagree about which nodes are alive.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} node(s) are alive according to one server but not another. Their
            services may not be discoverable, and their locks are lost.
            {{- range $i, $one := printf "count by (member, reason) (quorumwatch_fault_info{system=%q,target=%q,what='gossip_disputed_members'})"
            $labels.system $labels.target | query | sortByLabel "member" }}{{ if lt $i 3 }} {{ .Labels.member }} has lost {{ .Labels.reason }}.{{ end }}
            {{- else }}
            {{- with printf "count by (member) (quorumwatch_gossip_disputed_members{system=%q,target=%q} > 0)"
            $labels.system $labels.target | query | sortByLabel "member" }} Reported by
            {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}{{ else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer

      # No `for`, because the signal has already waited for the lock's TTL or for three lapses, unless there are two leaders.
      - alert: QuorumwatchLeaderWithoutLock
        expr: quorumwatch_leader_without_lock == 1
        labels: {severity: critical}
        annotations:
          summary: An instance is acting as leader without holding its lock.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} reports that it is the leader
            {{- if printf "quorumwatch_lock_risk{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query }}, but its
            lock {{ $labels.scope }} keeps expiring between renewals. Another instance can acquire the lock in each gap. Check that the TTL is
            longer than the renewal interval.
            {{- else }} but does not hold the lock {{ $labels.scope }}. Stop this instance, because its work may be done twice.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if printf "quorumwatch_lock_risk{system=%q,target=%q,reason='lapses'} == 1" $labels.system $labels.target | query -}}
            Increase the lock's TTL, or fix what delays its renewals. Do not restart the instance.
            {{- else }}Check whether another instance holds the lock and is working. Only then restart {{ $labels.member }}.
            Do not delete the lock.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock

      # Locks usually have a TTL of 15 to 30 s, so after 1 minute every holder has lost its lock.
      - alert: QuorumwatchLocksUnavailable
        expr: >-
          count without (scope, reason) (quorumwatch_lock_unreadable{reason=~"timeout|unavailable"})
          unless ignoring (scope) quorumwatch_lock_in_use
          unless ignoring (scope) (quorumwatch_leader_absent_seconds > 0 or quorumwatch_quorum_failures_tolerated < 0)
          unless quorumwatch_slots_unserved > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Lock reads are failing or timing out.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no lock has been readable for more than 1 minute because of timeouts or server
            errors. Holders probably cannot renew their locks.{{ if eq $labels.system "kubernetes" }} Check the API servers' etcd.{{ end }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='target_incomplete',part='locks'}"
            $labels.system $labels.target | query | sortByLabel "reason" }} Details: {{ . | first | label "reason" }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            {{ if eq $labels.system "kubernetes" }}Check the health of etcd, and the network and certificates between it and the API servers.
            {{- else }}Read a lock with the system's own client, and check the load on the servers.{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLocksUnavailable

      # Only a warning, because a wrong name looks the same as an application that is down.
      - alert: QuorumwatchLockNotInUse
        expr: max without (instance, node, pod) (quorumwatch_lock_in_use) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A configured lock has never been seen held.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no live holder has ever been seen for the lock {{ $labels.scope }}. Either its
            application is down or the name is wrong.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockNotInUse

      # Applies only to targets that set `progress`, which is documented to need a value that changes within 5 minutes.
      - alert: QuorumwatchLeaderStalled
        expr: >-
          quorumwatch_leader_stalled_seconds > quorumwatch_threshold_leader_stalled_seconds
          or (quorumwatch_leader_stalled_seconds > 300 unless quorumwatch_threshold_leader_stalled_seconds)
        labels: {severity: critical}
        annotations:
          summary: Leader is not making progress.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} reports that it is the
            leader, but its progress value has not changed for {{ $value | humanizeDuration }}.
          first_step: >-
            Check whether {{ $labels.member }} is only idle. If it is stuck, save a thread dump and restart it.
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
            {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the attempts to acquire and release a lock
            failed in the last 15 minutes.
            {{- with printf "quorumwatch_lock_canary_failures_total{system=%q,target=%q}" $labels.system $labels.target
            | printf "ceil((time() + 30 - max(max_over_time(timestamp(%[1]s < %[1]s @ end())[15m:15s]))) / 60)" | query }}
            The latest failure was within the last {{ . | first | value }} min.{{ end }}
            {{- with printf "max by (member, host) (quorumwatch_member_up{system=%q,target=%q}) == 0" $labels.system $labels.target
            | query | sortByLabel "member" }} No response from {{ range $i, $one := . }}{{ if lt $i 5 }}{{ if $i }}, {{ end }}{{ .Labels.member }}
            {{- if and .Labels.host (ne .Labels.host (stripPort .Labels.member)) }} on {{ .Labels.host }}{{ end }}
            {{- else if eq $i 5 }} and others{{ end }}{{ end }}.{{ end }}
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause!='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails
