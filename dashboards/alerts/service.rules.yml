# Whether the cluster does its clients' work, and keeps its data.
# QuorumwatchWritesFailing and QuorumwatchReadsFailing have two rules each: a page for the target, and a warning for a spare member.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-service
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:service_problem
        expr: >-
          quorumwatch_problem{code=~"writes_failing|reads_failing|cluster_reset|member_diverged"} == 2
          or quorumwatch:scraped:service_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:service_text
        expr: >-
          quorumwatch_problem_info{code=~"writes_failing|reads_failing|cluster_reset|member_diverged"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:service_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      - alert: QuorumwatchWritesFailing
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:service_problem{code="writes_failing"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}writes failing{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="member_writes_failing"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: {{ if $labels.scope }}reads failing{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ else }}outage{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="member_reads_failing"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
          unless on (instance, system, target) ((quorumwatch:folded:warning or quorumwatch_service_outage_seconds)
          unless on (system, target) ALERTS{alertname="QuorumwatchServiceSlow", alertstate="firing"}
          or min without (member, method) (quorumwatch_rtt_seconds) > 0.1))
        for: 4m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}service slow{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}member restarting{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: lost or inconsistent data{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: lost or inconsistent data{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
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

      # Some limits are read only every two minutes. The alert about the effect of a limit prevents this warning, but does not end it.
      - alert: QuorumwatchHeadroomLow
        expr: >-
          min without (instance, node, pod) (last_over_time(quorumwatch_headroom_ratio[3m])) < 0.1
          unless on (system, target) quorumwatch_problem{code=~"(shard_)?alarm_active|(writes|reads)_failing"} == 2
          unless on (system, target, member) quorumwatch_problem{code=~"member_(writes|reads)_failing"} == 2
          unless on (member) label_replace(quorumwatch_problem{code=~"disk_fault|leader_disk_fault"} == 2, "member", "$1", "host", "(.+)")
          or min without (instance, node, pod) (last_over_time(quorumwatch_headroom_ratio[3m])) < 0.1
          and on (system, target, member) ALERTS{alertname="QuorumwatchHeadroomLow", alertstate="firing"}
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}headroom low{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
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
