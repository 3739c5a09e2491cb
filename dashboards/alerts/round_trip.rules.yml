# Network latency and packet loss. Loss is reported only when a sequential test over counted packets confirms it. A slow round trip is
# attributed to the network, the peer or the quorumwatch host.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-round-trip
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:round_trip_problem
        expr: >-
          quorumwatch_problem{code=~"heavy_packet_loss"} == 2
          or quorumwatch:scraped:round_trip_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:round_trip_text
        expr: >-
          quorumwatch_problem_info{code=~"heavy_packet_loss"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:round_trip_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      # quorumwatch_rtt_loss_confirmed is 1. It has no configurable threshold.
      - alert: QuorumwatchPacketLoss
        expr: max without (code) (quorumwatch_problem{code="packet_loss"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Packet loss on the network path to a member.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
          effects: &effects >-
            {{ range printf `sum by (system, target) (quorumwatch_leader_elections_recent{window="15m",instance=%q}) >= 1
            and on (system, target) (quorumwatch_cause_info{cause="bad_path"} and on (host) quorumwatch_member_up{system=%q,target=%q,member=%q})`
            $labels.instance $labels.system $labels.target $labels.member | query | sortByLabel "target" -}}
            {{ .Labels.system }} {{ .Labels.target }} has a member behind this path, and had
            {{ if lt .Value 1.5 }}an election{{ else }}{{ printf "%.0f" .Value }} elections{{ end }} in the last 15 minutes. {{ end }}
          host: &host >-
            {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
            {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss
      # quorumwatch_rtt_loss_ratio exceeds 0.2 over at least 100 packets. It has no configurable threshold.
      - alert: QuorumwatchHeavyPacketLoss
        expr: max without (code) (quorumwatch:scraped:round_trip_problem{code="heavy_packet_loss"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Packet loss to a member exceeded 20% in the last minute.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:round_trip_text{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:round_trip_text{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='heavy_packet_loss',system=%q,target=%q,member=%q,method=%q,instance=%q})"
            $labels.system $labels.target $labels.member $labels.method $labels.instance | query }}{{ .Labels.text }}{{ end }}
          effects: *effects
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss
      # The methods in both margin rules are the times between members. They exclude Consul's estimate.
      # etcd recommends an election timeout of at least 10 round trips, which is a margin of 1. A higher threshold would warn
      # permanently about a cluster that follows this advice.
      - alert: QuorumwatchElectionMarginLow
        expr: >-
          quorumwatch_election_timeout_margin_ratio{method=~"peer_probe|heartbeat|route_ping|mesh"} < 1
          unless on (instance, system, target, member) ((quorumwatch:folded:warning{kind="latency"}
          or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          unless on (system, target, member) ALERTS{alertname="QuorumwatchElectionMarginLow", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}election margin low{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: The round-trip time between members is too long for the election timeout.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: elections can happen although nothing has failed, because the round-trip time between
            {{ $labels.member }} and the other members is too long. The election timeout is only {{ $value | printf "%.2g" | humanizePercentage }} of
            the recommended 10 round trips.
            {{- range printf "topk(1, quorumwatch_member_rtt_seconds{%s,member=%q} or quorumwatch_member_rtt_seconds{%[1]s,peer=%[2]q})"
            (printf "system=%q,target=%q,instance=%q,source=%q" $labels.system $labels.target $labels.instance $labels.method) $labels.member | query
            }}
            A round trip from {{ .Labels.member }} to {{ .Labels.peer }} takes {{ .Value | printf "%.2g" | humanizeDuration }}.{{ end }}
          first_step: >-
            Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the election timeout on all
            of them.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionMarginLow
      - alert: QuorumwatchHeartbeatMarginLow
        expr: >-
          quorumwatch_heartbeat_margin_ratio{method=~"peer_probe|heartbeat|route_ping|mesh"} < 1
          unless on (instance, system, target, member) ((quorumwatch:folded:warning{kind="latency"}
          or max_over_time(quorumwatch:folded:reported{kind="latency"}[5m]))
          unless on (system, target, member) ALERTS{alertname="QuorumwatchHeartbeatMarginLow", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}heartbeat margin low{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: The round-trip time between members exceeds the heartbeat interval.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the round-trip time between {{ $labels.member }} and the other members is longer than the
            heartbeat interval, which makes needless elections more likely.
            {{- range printf "topk(1, quorumwatch_member_rtt_seconds{%s,member=%q} or quorumwatch_member_rtt_seconds{%[1]s,peer=%[2]q})"
            (printf "system=%q,target=%q,instance=%q,source=%q" $labels.system $labels.target $labels.instance $labels.method) $labels.member | query
            }}
            A round trip from {{ .Labels.member }} to {{ .Labels.peer }} takes {{ .Value | printf "%.2g" | humanizeDuration }}.{{ end }}
          first_step: >-
            Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the heartbeat interval on
            all of them.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchHeartbeatMarginLow
      # The pairs of members whose time has been far above its baseline for a minute. The mesh counts only if the servers do not
      # measure the pair, because the cluster may use another network.
      - record: quorumwatch:member_rtt:risen
        expr: >-
          quorumwatch_member_rtt_seconds
          and min_over_time(quorumwatch_member_rtt_seconds[1m]) > 2 * quorumwatch_member_rtt_baseline_seconds + 0.01
          unless (quorumwatch_member_rtt_seconds{source="mesh"} and ignoring (source) quorumwatch_member_rtt_seconds{source!~"mesh|coordinates"})
        labels: {part: members}
      # The causes of one member can differ only in their own `peer`, and label_replace() fails on duplicates.
      - record: quorumwatch:folded:member_rtt
        expr: >-
          quorumwatch:member_rtt:risen and on (instance, system, target, member) quorumwatch:folded:warning{kind="latency"}
          or quorumwatch:member_rtt:risen
          and on (instance, system, target, peer)
          label_replace(max without (peer) (quorumwatch:folded:warning{kind="latency"}), "peer", "$1", "member", "(.*)")
      # Any busy host replies a millisecond later than an idle one. 10 ms are a tenth of etcd's heartbeat interval.
      # All pairs of a cluster share one alert, with part="members". A cause at either end folds a pair.
      # Consul's coordinates raise no alert, because one slow server distorts the estimates between the healthy ones.
      # A daemon's mesh may have only the opposite direction of a pair, so the first step looks for both.
      - alert: QuorumwatchRoundTripSlow
        expr: >-
          quorumwatch_rtt_slow{part!="self"} == 1
          unless (quorumwatch_rtt_slow{part="peer"} and ignoring (part) avg_over_time(quorumwatch_rtt_peer_held_seconds[2m]) < 0.01)
          unless on (instance, system, target, member) quorumwatch_member_up == 0
          unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="latency"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchRoundTripSlow", alertstate="firing"})
          or max without (member, peer, source) (quorumwatch:member_rtt:risen{source!="coordinates"}
          unless (quorumwatch:folded:member_rtt unless on (system, target) ALERTS{alertname="QuorumwatchRoundTripSlow", alertstate="firing"}))
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}round trip slow{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: A round-trip time or a response time has increased.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: for 5 minutes,
            {{- $daemon := printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance }}
            {{- $series := "quorumwatch_rtt_seconds" }}{{ if eq $labels.part "peer" }}{{ $series = "quorumwatch_rtt_peer_held_seconds" }}{{ end }}
            {{- $times := printf "%s{%s,member=%q,method=%q}" $series $daemon $labels.member $labels.method
            | printf "max by (method) (%[1]s) or min(min_over_time(%[1]s[30m])) < max(%[1]s) / 1.5" }}
            {{ if eq $labels.part "members" }}the round-trip time between members has been more than twice as long as usual.
            {{- $times = printf `topk(1, quorumwatch:member_rtt:risen{%s})
            or quorumwatch_member_rtt_baseline_seconds{%[1]s} and ignoring (part) topk(1, quorumwatch:member_rtt:risen{%[1]s})`
            (print $daemon ",source!='coordinates'") }}
            {{- else if eq $labels.system "nodes" "clocks" }}round trips to {{ $labels.member }} have been slow, because of a delay
            {{ if eq $labels.part "wire" }}in the network{{ else }}in that host's replies{{ end }}.
            {{- else }}{{ $labels.member }} has responded to the daemon more slowly than at its best in the last hour. The response time
            includes the network and the server's own work.{{ end }}
            {{- $best := "" }}{{ range query $times }}{{ $time := .Value | printf "%.2g" | humanizeDuration }}
            {{- if .Labels.part }} It is now {{ $time }} from {{ .Labels.member }} to {{ .Labels.peer }}.
            {{- else if .Labels.method }} The delay is now {{ $time }}.
            {{- else if .Labels.peer }}{{ $best = print " The usual time of this pair is " $time "." }}
            {{- else }}{{ $best = print " Its lowest recent value was " $time "." }}{{ end }}{{ end }}{{ $best }}
          first_step: >-
            {{ if eq $labels.part "members" }}{{ range printf `topk(1, max by (member, peer) (quorumwatch_member_rtt_seconds{%s,source="mesh"}
            or label_join(label_join(label_join(quorumwatch_member_rtt_seconds{%[1]s,source="mesh"}, "from", "", "member"), "member", "", "peer"), "peer", "", "from"))
            < on (member, peer) quorumwatch:member_rtt:risen{%[1]s,source!~"mesh|coordinates"} / 2) unless on ()
            quorumwatch_member_rtt_seconds{%[1]s,source="mesh"} > 2 * quorumwatch_member_rtt_baseline_seconds{%[1]s} + 0.01`
            (printf "system=%q,target=%q,instance=%q" $labels.system $labels.target $labels.instance) | query -}}
            The network is fast: the mesh measures {{ .Value | printf "%.2g" | humanizeDuration }} between the hosts of {{ .Labels.member }} and {{ .Labels.peer }}.
            Check the members for CPU starvation, such as an exhausted CPU limit. If the cluster uses another network than the mesh, check that too.
            {{- else }}Check the path between these members for saturation or a changed route, and both hosts for CPU starvation.{{ end }}
            {{- else if eq $labels.system "nodes" "clocks" }}Check the {{ if eq $labels.part "wire" }}path to {{ $labels.member }} for saturation
            or a changed route{{ else }}CPU load of {{ $labels.member }}{{ end }}.
            {{- else }}Check the member's load, and the path from the daemon to the member.{{ end }}
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow
      - alert: QuorumwatchMethodDegraded
        expr: >-
          quorumwatch_rtt_method_degraded == 1
          unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="reachability"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchMethodDegraded", alertstate="firing"})
          unless on (instance, system, target, member) quorumwatch_mesh_reflector_up == 0
        for: 15m
        labels:
          severity: info
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}method degraded{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (info){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Round-trip time is measured with a less accurate method than configured.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the round-trip time to {{ $labels.member }} is measured with {{ $labels.method }}, which is
            less precise than the configured method. Clients are not affected.
          first_step: >-
            Read the daemon's log, which shows the setting that would enable a better method.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMethodDegraded
      # TCP throughput collapses at a retransmission rate of 1%. The second condition, about 100 segments, rules out chance.
      # The third ends the alert soon after a repair. Segments that the peer had already received show no loss. A peer is an address, so any reported link fault or dead host folds it.
      - alert: QuorumwatchTcpRetransmits
        expr: >-
          rate(quorumwatch_tcp_retransmits_total[5m]) / rate(quorumwatch_tcp_segments_sent_total[5m]) > 0.01
          and rate(quorumwatch_tcp_retransmits_total[5m]) > 0.3
          and rate(quorumwatch_tcp_retransmits_total[2m]) > 0
          unless (rate(quorumwatch_tcp_retransmits_total[5m]) - rate(quorumwatch_tcp_spurious_retransmits_total[5m]))
          / rate(quorumwatch_tcp_segments_sent_total[5m]) <= 0.01
          unless on (instance) (quorumwatch:folded:reported{cause=~"bad_path|link_fault|host_unreachable|monitor_isolated"}
          unless on (instance) ALERTS{alertname="QuorumwatchTcpRetransmits", alertstate="firing"})
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}tcp retransmits{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: The TCP retransmission rate to a peer was high in the last 5 minutes.
          description: >-
            The host{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} {{ . }}{{ else }} of quorumwatch{{ end }}
            retransmitted {{ $value | printf "%.2g" | humanizePercentage }} of its TCP segments to {{ $labels.peer }} in the last 5 minutes, so
            {{ if eq $labels.port_class "other" "" }}these{{ else }}its {{ $labels.port_class }}{{ end }} connections are slow.
          first_step: >-
            Check the path to {{ $labels.peer }} with `ping`, with both small and large packets.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchTcpRetransmits
